/** Suspicions and probes, by member. */

import { type Cell, type Table, tableOf } from '../../documents/document.ts'
import { ABSENT, formatCount, formatDuration, formatPercent } from '../../formatting/format.ts'
import type { Diagnosis } from '../diagnose.ts'
import { only } from '../history/events.ts'
import { type Answers, answersAround, type Suspicion } from '../suspicions.ts'
import { writerText } from './advice-context.ts'
import { outcomeText } from './suspicion-steps.ts'
import { timeText } from './time-text.ts'

const ROWS_SHORT = 5
const ROWS_MAX = 500

/** The members that take part in most suspicions come first. */
export function suspicionTable({ suspicions, history }: Diagnosis): Table | undefined {
  const suspected = Map.groupBy(suspicions, ({ member }) => member)
  const reported = Map.groupBy(suspicions, ({ by }) => by)
  reported.delete('')
  const total = (member: string): number =>
    (suspected.get(member)?.length ?? 0) + (reported.get(member)?.length ?? 0)
  const rows = [...new Set([...suspected.keys(), ...reported.keys()])]
    .sort((one, other) => total(other) - total(one))
    .map((member): Cell[] => {
      const suspicionsOfMember = suspected.get(member) ?? []
      const refuted = suspicionsOfMember.filter(({ outcome }) => outcome === 'refuted').length
      const deaths = new Set(suspicionsOfMember.flatMap(({ episode }) => episode.death ?? [])).size
      const { length } = suspicionsOfMember
      const counts = [length, refuted, deaths, total(member) - length]
      return [writerText(member, history), ...counts.map(countCell)]
    })
  const columns = ['member', 'suspected', 'refuted', 'declared dead', 'suspected others']
  const table = tableOf('Suspicions', { columns, rows }, { rowsShort: ROWS_SHORT })
  return table && { ...table, isSortable: true }
}

/** The latest suspicions of or by one member. */
export function timelineTable(
  suspicions: readonly Suspicion[],
  diagnosis: Diagnosis,
): Table | undefined {
  const share = ({ probes, answered }: Answers): string =>
    probes === 0 ? ABSENT : `${answered} of ${probes}`
  const rows = suspicions.slice(-ROWS_MAX).map((suspicion) => {
    const { startedAtS, by, member, finding: problem } = suspicion
    const { toAccuser, ofAccused } = answersAround(suspicion, diagnosis.history)
    const cause = problem ? `${problem.cause} (${problem.member ?? 'cluster'})` : ABSENT
    const time = timeText(startedAtS, diagnosis, 3)
    return [
      time,
      writerText(by, diagnosis.history) || ABSENT,
      writerText(member, diagnosis.history),
      outcomeText(suspicion),
      share(toAccuser),
      share(ofAccused),
      cause,
    ]
  })
  const columns = [
    'time',
    'reporter',
    'suspect',
    'outcome',
    'acks to reporter',
    'acks from suspect',
    'likely cause',
  ]
  const look = { texts: [0, 1, 2, 3, 6], ranks: [0, 0, 0, 0, 2, 2, 1] }
  const table = tableOf('Timeline', { columns, rows }, look)
  const more = `the latest ${ROWS_MAX} of ${formatCount(suspicions.length)}`
  return table && suspicions.length > ROWS_MAX ? { ...table, more } : table
}

/**
 * Probe statistics per target. An ack through a relay or over TCP counts as a failed direct probe. If `by` is given,
 * only that member's probes are counted.
 */
export function peerTable({ history }: Diagnosis, by?: string): Table | undefined {
  const events =
    by === undefined ? history.events : history.of(by).filter((one) => one.observer === by)
  const states = new Map<string, string>()
  for (const { traits, subject } of events) {
    if (traits.kind === 'membership') states.set(subject, traits.state)
  }
  const probes = events.filter(({ traits }) => traits.kind === 'probe' && !traits.isLogged)
  const rows = [...Map.groupBy(probes, ({ subject }) => subject)]
    .map(([member, peerProbes]) => {
      const acked = only(peerProbes, 'probe:acked')
      const missed = peerProbes.length - acked.length
      const count = missed + acked.length * history.successWeight
      const rttsS = acked.flatMap(({ value }) => value ?? []).sort((one, other) => one - other)
      return { member, count, share: missed / count, medianS: rttsS[rttsS.length >> 1] }
    })
    .sort((one, other) => other.share - one.share)
    .map(({ member, count, share, medianS }): Cell[] => [
      member,
      countCell(count),
      { text: formatPercent(share), sortBy: share },
      { text: formatDuration(medianS), sortBy: medianS },
      states.get(member) ?? ABSENT,
    ])
  const probesHeading = history.successWeight > 1 ? 'probes (estimated)' : 'probes'
  const columns = ['peer', probesHeading, 'no direct ack', 'median RTT', 'last state']
  const look = { texts: [0, 4], ranks: [0, 1, 0, 0, 0], rowsShort: ROWS_SHORT }
  return tableOf('Peers', { columns, rows }, look)
}

function countCell(count: number): Cell {
  return { text: formatCount(count), sortBy: count }
}
