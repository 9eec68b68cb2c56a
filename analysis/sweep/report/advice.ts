/**
 * The report of `simulate --advise` without a subject: settings for the built-in agent, and what each choice costs.
 * `Wish` is the user's targets, and `figures` are metrics.
 */

import {
  type Block,
  type Lead,
  numberColumn,
  part,
  type ReportWarning,
  type Table,
  type Tone,
  tableOfItems,
  textColumn,
  textOf,
  warningsOf,
} from '../../documents/document.ts'
import {
  ABSENT,
  formatCount,
  formatDurationShort,
  formatNumber,
  formatPercent,
  plural,
} from '../../formatting/format.ts'
import { shellWord } from '../../formatting/shell-word.ts'
import { advised, hoursOf, type Standing, type Tried, triedOf } from '../advising/search.ts'
import { LATE_MAX, meetsGoalOnAverage, runsToTell, type Wish } from '../advising/wish.ts'
import type { RunsFigure } from '../repeated-runs.ts'
import { figureText } from '../runs-figure-text.ts'
import type { MeasuredPoint } from '../survey.ts'
import { adviceQuestion, MISSED, UNCLEAR } from '../sweep-questions.ts'
import { type AdviceReport, caveatsPart, MORE_RUNS, rangeText } from './advice-library.ts'

/** Describes the search order; printed before the search starts. */
export const ADVICE_RULE =
  'The search tries the built-in agent with the presets wan, lan and local, then probe intervals from 5s down to 100ms, each with suspicion timeouts from long to short. It skips settings that cannot meet the detection time. The first configuration that meets both targets is recommended: presets need no tuning, and each later configuration sends more messages or has more false positives'

const OUR_AGENT_ONLY =
  "This result holds for swimbench's own agent only: others can have far more false deaths with the same settings. For memberlist (Serf, Consul) or foca, name the library:"

const COLUMN_LEGEND =
  '“late” is the share of crashes not fully detected in time. “healthy dead/day” is the 95 % interval for healthy members declared dead'

const SLOW_MEMBERS =
  'Slow members are a common cause of false positives. To include them, add --scenario crash-and-starve'

type TriedPoint = Tried<MeasuredPoint>

const RESULT_LABELS: Readonly<Record<Standing, { readonly text: string; readonly tone: Tone }>> = {
  good: { text: 'meets targets', tone: 'good' },
  unseen: { text: 'needs more runs', tone: 'attention' },
  slow: { text: 'too slow', tone: 'bad' },
  wrong: { text: 'false positives', tone: 'bad' },
  open: { text: 'inconclusive', tone: 'attention' },
}

/** The headline and blocks that a search for settings adds to the sweep report. */
export function adviceOf(
  points: readonly MeasuredPoint[],
  goal: Wish,
  sweep: {
    readonly id: string
    readonly planned?: number | undefined
    readonly args?: readonly string[]
  },
): AdviceReport {
  const tried = points.map((point) => triedOf(point, goal))
  const best = advised(tried)
  const promising = tried.find(
    ({ standing, judged }) => standing === 'open' && meetsGoalOnAverage(judged, goal),
  )
  const moreRunsCommand = (runs: number) => `swimbench simulate --resume ${sweep.id} --runs ${runs}`
  const warnings: ReportWarning[] = []
  if (best?.standing === 'unseen') {
    const { records } = best.point
    const hours = hoursOf(records)
    const runs = runsToTell(goal, hours / records.length)
    warnings.push({
      message: `No healthy member was declared dead in ${formatDurationShort(hours * 3600)}: the false positive rate is between 0 and ${formatNumber(best.judged.deaths?.interval[1])} per day`,
      advice: `To check that it is below ${formatCount(goal.deathsPerDay)}: ${moreRunsCommand(runs)}`,
    })
  } else if (best === undefined && promising) {
    const { name, records } = promising.point
    warnings.push({
      message: `${name} met the targets on average over ${plural(records.length, 'run')}, but the result is not significant`,
      advice: `Add runs: ${moreRunsCommand(MORE_RUNS * records.length)}`,
    })
  }
  return {
    verdict: adviceVerdict(best, tried.length, goal, sweep.planned !== undefined),
    blocks: [
      warningsOf(warnings),
      triedTable(tried),
      part('answer', 'options', 'Recommended settings', [best && optionsOf(best.point)]),
      caveatsPart([{ text: OUR_AGENT_ONLY, command: libraryCommand(goal, sweep.args) }]),
      part('detail', 'rule', 'Search method', [textOf(ADVICE_RULE, COLUMN_LEGEND, SLOW_MEMBERS)]),
    ],
  }
}

/**
 * The command that repeats this search for memberlist. `--runs` and `--duration` are dropped, because a
 * library search needs different values.
 */
function libraryCommand(
  { withinS }: Wish,
  args = ['--advise', `${withinS}s`] as readonly string[],
): string {
  const isRunsOrDurationFlag = (word = ''): boolean => /^--(?:runs|duration)$/.test(word)
  const keptArgs = args.filter(
    (word, at) => !isRunsOrDurationFlag(word) && !isRunsOrDurationFlag(args[at - 1]),
  )
  return ['swimbench', 'simulate', 'memberlist', ...keptArgs].map(shellWord).join(' ')
}

/** A one-line progress message with a configuration's result. */
export function standingText(point: MeasuredPoint, goal: Wish): string {
  return `${point.name}: ${RESULT_LABELS[triedOf(point, goal).standing].text}`
}

function adviceVerdict(
  best: TriedPoint | undefined,
  tried: number,
  goal: Wish,
  isInterrupted: boolean,
): Lead {
  const { withinS, deathsPerDay } = goal
  const inTime = `${100 * (1 - LATE_MAX)} % of crashes are fully detected within ${formatDurationShort(withinS)}`
  const deathRate = `with fewer than ${plural(deathsPerDay, 'healthy member')} declared dead per day`
  if (best === undefined && isInterrupted) {
    const soFar = `${plural(tried, 'configuration')} tried so far`
    return { question: UNCLEAR, text: `The search was interrupted, with ${soFar}` }
  }
  if (best === undefined) {
    return {
      question: MISSED,
      text: `No configuration was shown to meet the targets (${tried} tried): ${inTime}, ${deathRate}`,
    }
  }
  const detects = `With ${best.point.name}, ${inTime}`
  const text = best.standing === 'good' ? `${detects}, ${deathRate}` : detects
  return { question: adviceQuestion(best.standing), text }
}

function triedTable(tried: readonly TriedPoint[]): Table | undefined {
  if (tried.length === 0) return undefined
  const meanText = (figure: RunsFigure | undefined) => (figure ? figureText(figure).mean : ABSENT)
  return tableOfItems('Configurations in the order tried', tried, [
    textColumn('configuration', 0, ({ point }) => configurationText(point)),
    textColumn('suspicion', 0, ({ point }) => point.settings['suspicion'] ?? ''),
    textColumn('result', 0, ({ standing }) => RESULT_LABELS[standing]),
    numberColumn('late', 1, ({ judged }) => formatPercent(judged.late?.mean)),
    textColumn('95 % CI', 4, ({ judged }) => rangeText(judged.late?.interval, formatPercent)),
    textColumn('healthy dead/day', 1, ({ judged }) => rangeText(judged.deaths?.interval)),
    numberColumn('messages/s', 3, ({ point }) => meanText(point.figures.messages)),
    numberColumn('sent/s', 2, ({ point }) => meanText(point.figures.bytes)),
  ])
}

/**
 * The table cells that identify a configuration. To save width, they omit the settings that vary only between presets.
 */
function configurationText({ settings }: MeasuredPoint): string {
  const { preset, 'probe-interval': interval } = settings
  return interval === undefined ? `preset ${preset}` : `probe-interval ${interval}`
}

/**
 * The recommended settings as options for the built-in agent. The equivalent lines for memberlist and Serf appear only
 * in `--json`, because this search did not test those implementations.
 */
function optionsOf({ inOtherWords = {} }: MeasuredPoint): Block | undefined {
  const lines = inOtherWords['swimbench']
  return lines && { kind: 'code', lines }
}
