/** A run as tables for data analysis tools, with a row per event. Times are relative to the start of the measurement. */

import { timedNouns } from '../../metrics/latency/rtt-assumptions.ts'
import { cycleAt, type ProbeTable } from '../../records/probe-table.ts'
import type { RunRecord } from '../../records/run-record.ts'
import type { Hop, UnansweredPing } from '../../records/unanswered-ping.ts'
import type { ViewChange } from '../../records/view-change.ts'

type Value = string | number | null

export type RunColumn = {
  readonly name: string
  readonly holds: 'text' | 'number' | 'count'
  /** The column's meaning and unit. */
  readonly about: string
  readonly values: readonly Value[]
}

export type RunTable = {
  readonly name: string
  readonly about: string
  readonly columns: readonly RunColumn[]
}

export type RunData = {
  readonly record: RunRecord
  readonly probes: ProbeTable | undefined
  readonly views: readonly ViewChange[]
  readonly unanswered: readonly UnansweredPing[]
}

export function runTables(data: RunData): RunTable[] {
  return [probesOf(data), viewsOf(data), packetsOf(data), disseminationOf(data), faultsOf(data)]
}

type Columns<Row> = Readonly<
  Record<string, readonly [RunColumn['holds'], about: string, of: (row: Row) => Value]>
>

/** Every table starts with a run id column, so that the tables of several runs can be queried together. */
function tableOf<Row>(
  { id }: RunRecord,
  name: string,
  about: string,
  rows: readonly Row[],
  columns: Columns<Row>,
): RunTable {
  const run = { name: 'run', holds: 'text', about: 'id of the run', values: rows.map(() => id) }
  return {
    name,
    about,
    columns: [
      run as RunColumn,
      ...Object.entries(columns).map(([column, [holds, description, valueOfRow]]) => {
        return { name: column, holds, about: description, values: rows.map(valueOfRow) }
      }),
    ],
  }
}

function probesOf({ record, probes }: RunData): RunTable {
  const rows = Array.from({ length: probes?.length ?? 0 }, (_, row) => ({
    ...cycleAt(probes as ProbeTable, row),
    cycles: probes?.cycles[row] as number,
  }))
  const { probe, ping, countedCycle } = timedNouns(record)
  return tableOf(record, 'probes', `the ${countedCycle}s`, rows, {
    agent: ['text', `member that sent the ${probe}`, ({ agent }) => agent],
    target: ['text', 'probed member', ({ target }) => target],
    intended_s: ['number', 'scheduled time, in seconds', ({ intendedAtS }) => intendedAtS],
    sent_s: ['number', `when the ${ping} was sent, in seconds`, ({ sentAtS }) => sentAtS],
    answer_s: [
      'number',
      'seconds until the first ack; null when it timed out, and in parallel runs',
      ({ answerS }) => (Number.isNaN(answerS) || record.parallel ? null : answerS),
    ],
    outcome: [
      'text',
      '`acked`, `acked-indirect` (through a relay or over TCP) or `timed-out`',
      ({ outcome }) => outcome,
    ],
    cycles: [
      'count',
      'number of cycles the row represents; above 1 only in long runs',
      ({ cycles }) => cycles,
    ],
  })
}

function viewsOf({ record, views }: RunData): RunTable {
  const about = 'member state changes; long runs cover a subset of observers'
  return tableOf(record, 'views', about, views, {
    at_s: ['number', 'time of the change, in seconds', ({ atS }) => atS],
    agent: ['text', 'observer', ({ agent }) => agent],
    member: ['text', 'member whose state changed', ({ member }) => member],
    status: ['text', '`alive`, `suspect`, `dead`, `left` or `reaped`', ({ status }) => status],
    incarnation: [
      'count',
      'incarnation number of the member; null if not reported',
      (row) => row.incarnation,
    ],
    why: ['text', 'reason for the change; null if not reported', ({ why }) => why],
    accuser: [
      'text',
      'original reporter of the suspicion; null if it is the observer or is not reported',
      ({ by }) => by,
    ],
  })
}

function packetsOf({ record, unanswered }: RunData): RunTable {
  const rows = unanswered.flatMap(({ agent, target, ping, answer, relays }) => {
    const packet = (kind: string, from: string, to: string, hop: Hop | null) =>
      hop === null ? [] : [{ ...hop, kind, from, to, agent, target, pingedAtS: ping.sentAtS }]
    return [
      ...packet('ping', agent, target, ping),
      ...packet('answer', target, agent, answer),
      ...relays.flatMap(
        ({ relay, request, ping: relayed, answer: relayedAnswer, word: relayReply }) => [
          ...packet('request', agent, relay, request),
          ...packet('relayed-ping', relay, target, relayed),
          ...packet('relayed-answer', target, relay, relayedAnswer),
          ...packet('word', relay, agent, relayReply),
        ],
      ),
    ]
  })
  const about = 'packets of probes that were not acknowledged in time'
  return tableOf(record, 'packets', about, rows, {
    agent: ['text', 'member that sent the ping', ({ agent }) => agent],
    target: ['text', 'probed member', ({ target }) => target],
    pinged_s: ['number', 'when that ping was sent, in seconds', ({ pingedAtS }) => pingedAtS],
    packet: [
      'text',
      '`ping`, `answer`, `request` (to a relay), `relayed-ping`, `relayed-answer` or `word` (the relay’s ack or nack)',
      ({ kind }) => kind,
    ],
    sender: ['text', 'sender', ({ from }) => from],
    receiver: ['text', 'recipient', ({ to }) => to],
    sent_s: ['number', 'send time, in seconds', ({ sentAtS }) => sentAtS],
    arrived_s: [
      'number',
      'arrival time, in seconds; null if the packet was lost',
      ({ arrivedAtS }) => arrivedAtS,
    ],
  })
}

function disseminationOf({ record }: RunData): RunTable {
  const rows = Object.entries(record.witnessed?.newsAge ?? {})
  const about = 'dissemination time of membership updates'
  return tableOf(record, 'news', about, rows, {
    members: ['count', 'initial cluster size', () => record.config.nodes],
    status: ['text', 'member state in the update', ([status]) => status],
    heard: ['count', 'number of first deliveries', ([, { count }]) => count],
    p50_s: ['number', 'median, in seconds; null with too few samples', ([, { p50 }]) => p50],
    p99_s: ['number', 'p99, in seconds; null with too few samples', ([, { p99 }]) => p99],
    max_s: ['number', 'maximum, in seconds', ([, { max }]) => max],
  })
}

function faultsOf({ record }: RunData): RunTable {
  const names = (members: readonly string[] | null) => members?.join(' ') ?? null
  return tableOf(record, 'faults', 'injected faults', record.faults, {
    kind: ['text', '`crash`, `pause`, `cut`, `loss` …', ({ kind }) => kind],
    senders: [
      'text',
      'source members, separated by spaces; null means all',
      ({ from }) => names(from),
    ],
    members: [
      'text',
      'affected members, separated by spaces; null means all',
      ({ to }) => names(to),
    ],
    amount: ['number', 'share of packets, or seconds; null if not applicable', (row) => row.amount],
    started_s: ['number', 'start time, in seconds', ({ startedAtS }) => startedAtS],
    ended_s: [
      'number',
      'end time, in seconds; null if the fault lasted until the end of the run',
      ({ endedAtS }) => endedAtS,
    ],
    agreed_s: [
      'number',
      'time of reconvergence, in seconds; null if it never happened or was not measured',
      ({ agreedAtS }) => agreedAtS,
    ],
    protocol: [
      'text',
      '`udp` or `tcp` if only that protocol was affected, otherwise null',
      (row) => row.protocol ?? null,
    ],
    larger_than_bytes: [
      'number',
      'only packets above this size were affected; null means all sizes',
      (row) => row.largerThanBytes ?? null,
    ],
    value: [
      'text',
      'name or address of a misconfigured member, otherwise null',
      (row) => row.value ?? null,
    ],
  })
}
