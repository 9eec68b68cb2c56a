/**
 * The live page's document: the current membership views and their diagnosis, in the same words and charts as the final
 * report.
 */

import { clusterSizeChart } from '../../charts/cluster-size.ts'
import { shortNames } from '../../charts/short-names.ts'
import { updatesOverTime } from '../../charts/update-charts.ts'
import {
  asideOf,
  asSentence,
  type Block,
  type Cell,
  chartsOf,
  type Document,
  type HeadlineNumber,
  numberOf,
  part,
  presentOf,
  type Table,
  tableOf,
  type VerdictBlock,
} from '../../documents/document.ts'
import {
  ABSENT,
  firstFew,
  formatCount,
  formatDuration,
  formatPercent,
  plural,
} from '../../formatting/format.ts'
import { decide, headlineOf } from '../../judgement/decide.ts'
import { isolationsOf } from '../../metrics/detection/isolations.ts'
import { outagesOf } from '../../metrics/detection/outages.ts'
import { assumptionsText } from '../../metrics/latency/rtt-assumptions.ts'
import { rateText, updateProblems } from '../../metrics/updates.ts'
import { changesOf } from '../../metrics/views/cluster-sizes.ts'
import type { Updates } from '../../records/updates.ts'
import { rttOverTime } from '../charts/rtt-over-time.ts'
import { liveQuestion } from '../judge-run.ts'
import { thresholdTable } from '../report/threshold-table.ts'
import { diagnosisParts } from './live-diagnosis.ts'
import { activeSuspicionRows, stateEventsOf } from './live-events.ts'
import { aboutPath, evidencePath, type LiveNote, type LiveState, runningOf } from './live-state.ts'
import { viewMatrix } from './view-matrix.ts'

/** The largest cluster for which the matrix of membership views is drawn. A larger matrix would be unreadable. */
const MATRIX_MAX = 200
const EVENTS_MAX = 14
const ROWS_MAX = 50
const DETECTIONS_MAX = 5

/** The content of the live page. `command` names the command that serves it. */
export function liveDocument(
  command: string,
  state: LiveState,
  notes: readonly LiveNote[],
): Document {
  const { title, durationS, members, story, sizes, faults, updates, rttAssumptions } = state
  const { probes } = story
  const addresses = members.map(({ address }) => address)
  const hasMatrix = members.length <= MATRIX_MAX
  const suspicions = activeSuspicionRows(state)
  const actualStates = actualStatesOf(state)
  const counts = countsOf(state, actualStates)
  return {
    command,
    title,
    verdict: withUpdates(liveVerdict(state, actualStates), updates),
    about: presentOf([`${formatDuration(durationS)} measured`, story.label || undefined]),
    blocks: presentOf<Block>([
      {
        kind: 'numbers',
        numbers: [...numbersOf(state, suspicions.length), ...updateNumbers(updates)],
      },
      part('answer', 'views', 'Now', [hasMatrix ? chartsOf([viewMatrix(state)]) : counts]),
      part('answer', 'news', 'Events', [
        tableOf(
          'Active suspicions',
          { columns: ['suspect', 'reporters', 'duration', 'time left'], rows: suspicions },
          { texts: [0, 1] },
        ),
        crashesOf(state),
        eventList(state, notes),
      ]),
      ...diagnosisParts(state),
      part('answer', 'pictures', 'Over time', [
        chartsOf([
          ...(updates
            ? updatesOverTime({
                updates,
                durationS,
                faults,
                perAgent: addresses.map((agent) => ({ agent })),
              })
            : []),
          probes === undefined || probes.length === 0
            ? undefined
            : rttOverTime({
                probes: probes,
                durationS,
                faults,
                probeTimeoutS: undefined,
                rttAssumptions,
              }),
          clusterSizeChart(changesOf(sizes), { members: addresses, durationS, faults }),
        ]),
        asideOf(assumptionsText(state)),
      ]),
      hasMatrix ? part('answer', 'members', 'Members', [counts]) : undefined,
      part('answer', 'thresholds', 'Thresholds so far', [thresholdTable(state, false)]),
    ]),
  }
}

/** The actual state of each member, regardless of how its peers see it. */
function actualStatesOf({ members, faults, durationS }: LiveState): string[] {
  const addresses = members.map(({ address }) => address)
  const outages = [...outagesOf(faults), ...isolationsOf(faults, addresses)]
  const ongoingOutages = outages.filter(({ toS, kind }) => toS > durationS && kind !== 'apart')
  const outageKinds = new Map(ongoingOutages.map(({ member, kind }) => [member, kind]))
  return members.map(({ address, isRunning }) => {
    if (!isRunning) return outageKinds.get(address) === 'leave' ? 'left' : 'down'
    const kind = outageKinds.get(address)
    return kind === 'pause' ? 'paused' : kind === 'cut' ? 'isolated' : 'running'
  })
}

function liveVerdict(
  { members, views, isPartial, faults }: LiveState,
  actualStates: readonly string[],
): VerdictBlock {
  const healthy = [...members.keys()].filter((member) => actualStates[member] === 'running')
  const misjudged = new Set<number>()
  let hasAllViews = true
  let hasAnyView = false
  for (const observer of healthy) {
    const row = views[observer] ?? []
    for (const peer of healthy) {
      hasAnyView ||= observer !== peer && !!row[peer]
      if (observer === peer || row[peer] === 'alive') continue
      if (isPartial && !row[peer]) hasAllViews = false
      else misjudged.add(peer)
    }
  }
  const misjudgedMembers = healthy.filter((peer) => misjudged.has(peer))
  if (misjudgedMembers.length === 0) {
    const qualifier = healthy.length === members.length ? '' : ' healthy'
    const ofViews = hasAllViews
      ? `All ${healthy.length}${qualifier} members see each other alive.`
      : 'No false suspicions observed.'
    const exited = faults.flatMap(({ kind, to }) => (kind === 'died' ? (to ?? []) : []))
    const sentence = exited.length > 0 ? `Exited unexpectedly: ${firstFew(exited, 3)}.` : ofViews
    return headlineOf(decide(liveQuestion(hasAnyView || healthy.length === 1, exited), sentence))
  }
  const names = misjudgedMembers.map((peer) => members[peer]?.address ?? '')
  const nameList = firstFew(names, 3)
  return { tone: 'attention', text: `Running, but not seen as alive by every member: ${nameList}.` }
}

function numbersOf({ members, rttP50S, views }: LiveState, suspicions: number) {
  const running = members.filter(({ isRunning }) => isRunning).length
  const dead = members.filter((_, peer) =>
    members.some(({ isRunning }, observer) => isRunning && views[observer]?.[peer] === 'dead'),
  ).length
  return [
    numberOf('Members', formatCount(running), `of ${members.length}`),
    ...(rttP50S === null ? [] : [numberOf('RTT p50', formatDuration(rttP50S))]),
    numberOf('Suspicions', formatCount(suspicions), 'active now'),
    numberOf('Declared dead', formatCount(dead), 'by at least one member'),
  ]
}

/** Missing deliveries may still arrive and the run is not over, so only the other problems change the headline. */
function withUpdates(verdict: VerdictBlock, updates: Updates | undefined): VerdictBlock {
  const problems = (updates ? updateProblems({ updates }) : []).flatMap(({ kind, summary }) =>
    kind === 'missed' || kind === 'unjudged' ? [] : `${asSentence(summary)}.`,
  )
  if (problems.length === 0) return verdict
  return { tone: 'attention', text: [...problems, verdict.text].join(' ') }
}

function updateNumbers(updates: Updates | undefined): HeadlineNumber[] {
  if (updates === undefined) return []
  const { rate, published, latency, missed, verdict } = updates
  return [
    numberOf('Updates published', formatCount(published), rateText(rate)),
    {
      label: 'Update latency p50',
      value: formatDuration(latency.rough.p50),
      note: `p99 ${formatDuration(latency.rough.p99)}`,
      alarming: verdict === 'saturated',
    },
    {
      label: 'Not yet delivered',
      value: formatPercent(missed),
      note: 'of the deliveries that are due',
      alarming: Boolean(missed),
    },
  ]
}

/** The detection times of recent crashes, newest first. */
function crashesOf({ detection, members }: LiveState): Table | undefined {
  const shortName = shortNames(members.map(({ address }) => address))
  const rows = detection
    .toReversed()
    .slice(0, DETECTIONS_MAX)
    .map(({ member, firstSuspectS, firstDeadS, allDeadS }): Cell[] => [
      { text: shortName(member), leadsTo: evidencePath(member) },
      ...[firstSuspectS, firstDeadS, allDeadS].map(formatDuration),
    ])
  const columns = ['crashed', 'suspected after', 'dead after', 'full detection']
  return tableOf('Crash detection times', { columns, rows })
}

/** The event feed of injected faults and state changes, newest first. */
function eventList(state: LiveState, notes: readonly LiveNote[]): Block {
  const shortName = shortNames(state.members.map(({ address }) => address))
  const injectedEvents = notes.map(({ atS, text }) => ({
    atS,
    text: text.split(' ').map(shortName).join(' '),
  }))
  const events = [...injectedEvents, ...stateEventsOf(state)].sort(
    (one, other) => other.atS - one.atS,
  )
  if (events.length === 0) return { kind: 'text', text: 'No events yet.' }
  const items = events.slice(0, EVENTS_MAX).map(({ atS, text }) => ({
    text: [{ text: `${formatDuration(atS)}  `, look: 'quiet' as const }, text],
  }))
  return { kind: 'list', items }
}

/** Counts how many peers see each member in each state. Members that the fewest peers see as alive come first. */
function countsOf(state: LiveState, actualStates: readonly string[]): Table | undefined {
  const { members, views } = state
  const running = runningOf(state)
  const rows = members.map(({ address }, peer) => {
    const tally = { alive: 0, suspect: 0, dead: 0, left: 0, reaped: 0 }
    for (const observer of running) {
      const status = views[observer]?.[peer]
      if (observer !== peer && status) tally[status] += 1
    }
    const { alive, suspect, dead, left, reaped } = tally
    const counts = [alive, suspect, dead, left + reaped]
    return { address, condition: actualStates[peer] ?? '', counts, alive }
  })
  rows.sort((one, other) => one.alive - other.alive)
  const cells = rows
    .slice(0, ROWS_MAX)
    .map(({ address, condition, counts }): Cell[] => [
      { text: address, leadsTo: aboutPath(address) },
      condition,
      ...counts.map((count) => (count === 0 ? ABSENT : formatCount(count))),
    ])
  const columns = [
    'member',
    'actual state',
    'seen alive by',
    'suspected by',
    'declared dead by',
    'seen as left by',
  ]
  const table = tableOf('Member states', { columns, rows: cells }, { texts: [0, 1] })
  const omittedRows = rows.length - cells.length
  return table && omittedRows > 0
    ? { ...table, more: `and ${plural(omittedRows, 'member')} not shown` }
    : table
}
