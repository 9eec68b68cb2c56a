/** A run as tables for data analysis tools, with a row per event. Times are relative to the start of the measurement. docs/reference/formats.md describes the columns. */

import { timedNouns } from '../../metrics/latency/rtt-assumptions.ts'
import { cycleAt, type ProbeTable } from '../../records/probe-table.ts'
import type { RunRecord } from '../../records/run-record.ts'
import type { Hop, UnansweredPing } from '../../records/unanswered-ping.ts'
import type { ViewChange } from '../../records/view-change.ts'

type Value = string | number | null

export type RunColumn = {
  readonly name: string
  readonly holds: 'text' | 'number' | 'count'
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

type Columns<Row> = Readonly<Record<string, readonly [RunColumn['holds'], of: (row: Row) => Value]>>

/** Every table starts with a run id column, so that the tables of several runs can be queried together. */
function tableOf<Row>(
  { id }: RunRecord,
  name: string,
  about: string,
  rows: readonly Row[],
  columns: Columns<Row>,
): RunTable {
  const run = { name: 'run', holds: 'text', values: rows.map(() => id) }
  return {
    name,
    about,
    columns: [
      run as RunColumn,
      ...Object.entries(columns).map(([column, [holds, valueOfRow]]) => {
        return { name: column, holds, values: rows.map(valueOfRow) }
      }),
    ],
  }
}

function probesOf({ record, probes }: RunData): RunTable {
  const rows = Array.from({ length: probes?.length ?? 0 }, (_, row) => ({
    ...cycleAt(probes as ProbeTable, row),
    cycles: probes?.cycles[row] as number,
  }))
  const { countedCycle } = timedNouns(record)
  return tableOf(record, 'probes', `the ${countedCycle}s`, rows, {
    agent: ['text', ({ agent }) => agent],
    target: ['text', ({ target }) => target],
    intended_s: ['number', ({ intendedAtS }) => intendedAtS],
    sent_s: ['number', ({ sentAtS }) => sentAtS],
    answer_s: [
      'number',
      ({ answerS }) => (Number.isNaN(answerS) || record.parallel ? null : answerS),
    ],
    outcome: ['text', ({ outcome }) => outcome],
    cycles: ['count', ({ cycles }) => cycles],
  })
}

function viewsOf({ record, views }: RunData): RunTable {
  const about = 'member state changes; long runs cover a subset of observers'
  return tableOf(record, 'views', about, views, {
    at_s: ['number', ({ atS }) => atS],
    agent: ['text', ({ agent }) => agent],
    member: ['text', ({ member }) => member],
    status: ['text', ({ status }) => status],
    incarnation: ['count', (row) => row.incarnation],
    why: ['text', ({ why }) => why],
    accuser: ['text', ({ by }) => by],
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
    agent: ['text', ({ agent }) => agent],
    target: ['text', ({ target }) => target],
    pinged_s: ['number', ({ pingedAtS }) => pingedAtS],
    packet: ['text', ({ kind }) => kind],
    sender: ['text', ({ from }) => from],
    receiver: ['text', ({ to }) => to],
    sent_s: ['number', ({ sentAtS }) => sentAtS],
    arrived_s: ['number', ({ arrivedAtS }) => arrivedAtS],
  })
}

function disseminationOf({ record }: RunData): RunTable {
  const rows = Object.entries(record.witnessed?.newsAge ?? {})
  const about = 'dissemination time of membership updates'
  return tableOf(record, 'news', about, rows, {
    members: ['count', () => record.config.nodes],
    status: ['text', ([status]) => status],
    heard: ['count', ([, { count }]) => count],
    p50_s: ['number', ([, { p50 }]) => p50],
    p99_s: ['number', ([, { p99 }]) => p99],
    max_s: ['number', ([, { max }]) => max],
  })
}

function faultsOf({ record }: RunData): RunTable {
  const names = (members: readonly string[] | null) => members?.join(' ') ?? null
  return tableOf(record, 'faults', 'injected faults', record.faults, {
    kind: ['text', ({ kind }) => kind],
    senders: ['text', ({ from }) => names(from)],
    members: ['text', ({ to }) => names(to)],
    amount: ['number', (row) => row.amount],
    started_s: ['number', ({ startedAtS }) => startedAtS],
    ended_s: ['number', ({ endedAtS }) => endedAtS],
    agreed_s: ['number', ({ agreedAtS }) => agreedAtS],
    protocol: ['text', (row) => row.protocol ?? null],
    larger_than_bytes: ['number', (row) => row.largerThanBytes ?? null],
    value: ['text', (row) => row.value ?? null],
  })
}
