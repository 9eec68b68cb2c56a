/**
 * The report of `simulate SUBJECT --advise`: the confirmed settings beside the defaults, and how to apply them. `Wish`
 * is the user's targets, and `inOtherWords` holds the settings in each program's configuration syntax.
 */

import {
  asideOf,
  type Block,
  type Cell,
  chartsOf,
  type Lead,
  part,
  presentOf,
  type Table,
  tableOf,
  textOf,
} from '../../documents/document.ts'
import {
  ABSENT,
  formatBytes,
  formatCount,
  formatDuration,
  formatDurationShort,
  formatNumber,
  formatPercent,
  plural,
} from '../../formatting/format.ts'
import type { LibraryAdvice, TriedSettings } from '../advising/library-advice.ts'
import { faultOf } from '../advising/library-search.ts'
import { LATE_MAX, meetsGoalOnAverage, runsToTell, type Wish } from '../advising/wish.ts'
import { adviceQuestion, MISSED, UNCLEAR } from '../sweep-questions.ts'
import { tradeOffCharts } from './trade-off.ts'

/** Printed before the search starts, and in its report. */
export const SEARCH_METHOD =
  'The search starts with the slowest probing and the longest suspicion timeout that should meet the goal. It shortens them if detection is late, and adds redundancy (retransmissions, gossip targets or relays) if updates are lost or healthy members are declared dead. Settings that pass are judged on fresh seeds alone'

const PROGRAMS: Readonly<Record<string, { readonly title: string; readonly note?: string }>> = {
  memberlist: { title: 'Go' },
  Consul: {
    title: 'Consul',
    note: "The same six settings, for every agent. Consul embeds its own memberlist version and adds Serf's traffic; neither was simulated.",
  },
  foca: {
    title: 'Rust',
    note: "Needs foca's std feature, and an identity that implements renew, as the simulated members have.",
  },
  swimbench: { title: 'Try it on real processes' },
}

/** Below this suspicion timeout the report warns, because an ordinary runtime or VM pause can last almost as long. */
const SHORT_SUSPICION_S = 3
/** The factor by which to increase the runs of an inconclusive result. Four times as many halve the interval. */
export const MORE_RUNS = 4

export type AdviceReport = {
  readonly verdict: Lead
  readonly blocks: readonly (Block | undefined)[]
}

/**
 * A limitation of the result, with an optional command that addresses it. It is not a `Warning` because the terminal
 * summary omits a warning's advice, and the command must stay visible there.
 */
type Caveat = { readonly text: string; readonly command?: string }

export function libraryAdviceReport(
  advice: LibraryAdvice,
  userGoal: Wish,
  search: { readonly id: string; readonly isOver: boolean },
): AdviceReport {
  const { advised, defaults, tried } = advice
  const resumeCommand = `swimbench simulate --resume ${search.id}`
  const caveats = advised
    ? [
        shortSuspicionCaveat(advised),
        identityRenewalCaveat(advised),
        unboundedRateCaveat(advised, userGoal, resumeCommand),
      ]
    : [
        search.isOver
          ? nextStep(tried, userGoal, resumeCommand)
          : { text: 'No settings are confirmed yet. To continue:', command: resumeCommand },
      ]
  return {
    verdict: adviceVerdict(advice, userGoal, search.isOver),
    blocks: [
      advised && comparisonTable(advised, defaults, userGoal),
      advised && textOf(aboutDefaults(advised, defaults, userGoal)),
      ...Object.entries(advised?.inOtherWords ?? {}).map(([program, lines]) => {
        const { title, note = '' } = PROGRAMS[program] ?? { title: program }
        return part('answer', `for-${program}`, title, [{ kind: 'code', lines }, asideOf(note)])
      }),
      part('answer', 'tried', 'Settings tried', [
        triedTable(advice, userGoal),
        chartsOf(tradeOffCharts(advice, userGoal), []),
      ]),
      caveatsPart(presentOf(caveats)),
      part('reference', 'method', 'Search method', [textOf(SEARCH_METHOD)]),
    ],
  }
}

export function caveatsPart(caveats: readonly Caveat[]): Block | undefined {
  const blocks = caveats.flatMap(({ text, command }): (Block | undefined)[] =>
    command === undefined
      ? [textOf(text)]
      : [
          { kind: 'text', text },
          { kind: 'code', lines: [command] },
        ],
  )
  return part('answer', 'limits', 'Limits of this result', blocks)
}

function adviceVerdict({ advised, tried }: LibraryAdvice, userGoal: Wish, isOver: boolean): Lead {
  const inTime = `${100 * (1 - LATE_MAX)} % of crashes within ${formatDurationShort(userGoal.withinS)}`
  const deathRate = `fewer than ${plural(userGoal.deathsPerDay, 'false death')} per day`
  if (advised === undefined) {
    const count = plural(tried.length, 'configuration')
    if (!isOver) return { question: UNCLEAR, text: `The search was interrupted after ${count}` }
    const goal = `full detection of ${inTime}, with ${deathRate}`
    return tried.some((one) => isUndecided(one, userGoal))
      ? { question: UNCLEAR, word: 'Inconclusive', text: `The runs are too few to confirm ${goal}` }
      : { question: MISSED, text: `No setting meets the goal, of ${count} tried: ${goal}` }
  }
  const { simulatedS, falseDeathsPerDayMax } = advised.metrics
  const detects = `With ${advised.isDefault ? 'the defaults' : advised.label}, all members detect ${inTime}`
  const noFalseDeaths = `no false death in ${formatDurationShort(simulatedS)} of simulated time (at most ${formatNumber(falseDeathsPerDayMax)} per day)`
  const text =
    advised.standing === 'good'
      ? `${detects}, with ${deathRate}`
      : `${detects}. There was ${noFalseDeaths}`
  return { question: adviceQuestion(advised.standing), text }
}

function comparisonTable(
  advised: TriedSettings,
  defaults: TriedSettings | undefined,
  { withinS }: Wish,
): Table | undefined {
  const sides = advised.isDefault ? [advised] : presentOf([advised, defaults])
  const row = (name: string, cell: (side: TriedSettings) => string): string[] => [
    name,
    ...sides.map((side) => cell(side)),
  ]
  const rows = [
    row('full detection time, median', ({ metrics }) => detectionText(metrics.detectionMedianS)),
    row('full detection time, p95', ({ metrics }) => detectionText(metrics.detectionP95S)),
    row(`crashes later than ${formatDurationShort(withinS)}`, lateText),
    row('late share, 95 % CI', ({ judged }) => rangeText(judged.late?.interval, formatPercent)),
    row('false suspicions', (side) => countText(side, side.metrics.falseSuspicions)),
    row('false deaths', countText),
    row('false deaths per day, 95 % CI', ({ judged }) => rangeText(judged.deaths?.interval)),
    row('sent per member, no crashes', ({ metrics }) => rateText(metrics.idleBytesPerSecond)),
    row('sent per member, with crashes', ({ metrics }) => rateText(metrics.bytesPerSecond)),
  ]
  const names = advised.isDefault ? ['defaults (recommended)'] : ['recommended', 'defaults']
  const columns = ['', ...names.slice(0, sides.length)]
  return tableOf('The recommended settings and the defaults', { columns, rows })
}

/** States how the recommended settings were confirmed, and whether the defaults also passed. */
function aboutDefaults(
  advised: TriedSettings,
  defaults: TriedSettings | undefined,
  userGoal: Wish,
): string | undefined {
  const confirmed = `Confirmed in ${plural(advised.records.length, 'run')} with fresh seeds`
  if (advised.isDefault)
    return `${confirmed}. Nothing needs to change: the lines below restate the defaults`
  return defaults && faultOf(defaults.records, userGoal) === undefined
    ? `${confirmed}. The defaults also passed ${plural(defaults.records.length, 'run')}, but were not confirmed`
    : confirmed
}

function triedTable({ tried, advised }: LibraryAdvice, userGoal: Wish): Table | undefined {
  const rows = tried.map((one): Cell[] => [
    one.label,
    one === advised ? { text: 'recommended', tone: 'good' } : resultCell(one, userGoal),
    detectionText(one.metrics.detectionP95S),
    lateText(one),
    countText(one),
    rateText(one.metrics.bytesPerSecond),
  ])
  const columns = ['settings', 'result', 'p95', 'late', 'false deaths', 'sent']
  return tableOf('Settings tried', { columns, rows }, { texts: [0, 1], ranks: [0, 0, 0, 3, 1, 2] })
}

function resultCell({ records, stage }: TriedSettings, userGoal: Wish): Cell {
  const fault = faultOf(records, userGoal)
  if (fault) return { text: fault === 'slow' ? 'too slow' : 'false deaths', tone: 'bad' }
  return stage === 'search' ? 'screened only' : { text: 'not confirmed', tone: 'attention' }
}

/** Whether the settings reached the confirmation stage and met the goal on average, so more runs could confirm them. */
function isUndecided({ stage, judged }: TriedSettings, userGoal: Wish): boolean {
  return stage === 'confirmation' && meetsGoalOnAverage(judged, userGoal)
}

/** If no false death occurred but the runs were too short to bound the rate, states how many runs that would take. */
function unboundedRateCaveat(
  advised: TriedSettings,
  userGoal: Wish,
  resumeCommand: string,
): Caveat | undefined {
  if (advised.standing !== 'unseen') return undefined
  const hoursEach = advised.metrics.simulatedS / 3600 / advised.records.length
  const runs = runsToTell(userGoal, hoursEach)
  return {
    text: `Showing fewer than ${plural(userGoal.deathsPerDay, 'false death')} per day takes ${formatDurationShort(Math.ceil(runs * hoursEach) * 3600)} of simulated time, ${formatCount(runs / advised.records.length)} times this confirmation:`,
    command: `${resumeCommand} --runs ${runs}`,
  }
}

function shortSuspicionCaveat({ suspicionS }: TriedSettings): Caveat | undefined {
  if (suspicionS === null || suspicionS >= SHORT_SUSPICION_S) return undefined
  return {
    text: `A member that stalls for ${formatDurationShort(suspicionS)}, as in a garbage collection, can be declared dead. The simulated members never lack CPU, so try the settings on your own machines`,
  }
}

/** Warns that foca renews its identity after a false suspicion, which is also why it fails the `short-pause` case. */
function identityRenewalCaveat({ inOtherWords, metrics }: TriedSettings): Caveat | undefined {
  if (inOtherWords?.['foca'] === undefined || !metrics.falseSuspicions) return undefined
  return {
    text: 'In foca 2.0.0, a member that refutes a suspicion is still told that it is down, and renews its identity. So expect renewals after false suspicions. They count as false deaths only if a peer reports the member as down',
  }
}

/**
 * Suggests what to do when no settings were confirmed: add runs if a result was inconclusive. Otherwise names the
 * settings that came closest, so that the user knows which part of the goal to relax.
 */
function nextStep(
  tried: readonly TriedSettings[],
  userGoal: Wish,
  resumeCommand: string,
): Caveat | undefined {
  const undecided = tried.find((one) => isUndecided(one, userGoal))
  if (undecided !== undefined) {
    return {
      text: `With ${undecided.label}, the goal was met on average over ${plural(undecided.records.length, 'run')}, but not significantly. To add runs:`,
      command: `${resumeCommand} --runs ${MORE_RUNS * undecided.records.length}`,
    }
  }
  const [fastest] = tried
    .filter(({ metrics }) => metrics.falseDeaths === 0 && metrics.detectionP95S !== null)
    .toSorted((a, b) => Number(a.metrics.detectionP95S) - Number(b.metrics.detectionP95S))
  const nearestMiss = fastest
    ? `The fastest settings without a false death were ${fastest.label}, with a p95 of ${formatDuration(fastest.metrics.detectionP95S)} in ${plural(fastest.records.length, 'run')}`
    : 'All settings tried had false deaths or missed crashes'
  return { text: `${nearestMiss}. Allow more time with --advise, or raise --false-deaths` }
}

function detectionText(seconds: number | null): string {
  return seconds === null ? 'missed' : formatDuration(seconds)
}

function lateText({ metrics: { lateCrashes, crashes } }: TriedSettings): string {
  return `${formatCount(lateCrashes)} of ${formatCount(crashes)}`
}

function countText({ metrics }: TriedSettings, count = metrics.falseDeaths): string {
  return count === null
    ? ABSENT
    : `${formatCount(count)} in ${formatDurationShort(metrics.simulatedS)}`
}

function rateText(bytes: number | null): string {
  return bytes === null ? ABSENT : `${formatBytes(bytes)}/s`
}

export function rangeText(
  range: readonly [number, number] | undefined,
  format: (value: number) => string = formatNumber,
): string {
  if (range === undefined) return ABSENT
  const [low, high] = range
  return low === 0 ? `at most ${format(high)}` : `${format(low)} … ${format(high)}`
}
