/** The parts of a run's report with what the members reported about themselves: counters, gauges and errors. */

import { asideOf, type Block, listOf, type Part, part, tableOf } from '../../documents/document.ts'
import { formatCount, formatNumber, plural } from '../../formatting/format.ts'
import { timedNouns } from '../../metrics/latency/rtt-assumptions.ts'
import type { RunRecord } from '../../records/run-record.ts'

export function counterPart(record: RunRecord): Part | undefined {
  const { counters, updates } = record
  if (counters === undefined) return undefined
  const { values, gauges } = counters
  const isUnknown =
    values.some(({ total }) => total === null) || gauges.some(({ mean }) => mean === null)
  return part(updates ? 'answer' : 'detail', 'counters', 'Counters of the members', [
    tableOf('Counters', {
      columns: [
        'counter, all members',
        'total',
        'per second',
        updates ? 'per update' : `per ${timedNouns(record).countedCycle}`,
      ],
      rows: values.map(({ name, total, perSecond, perCycle, perUpdate }) => [
        name,
        ...[total, perSecond, updates ? perUpdate : perCycle].map(formatNumber),
      ]),
    }),
    tableOf('Gauges', {
      columns: ['gauge, per member', 'mean', 'max'],
      rows: gauges.map(({ name, mean, max }) => [name, formatNumber(mean), formatNumber(max)]),
    }),
    asideOf(
      isUnknown
        ? 'Some were reported too rarely to cover the measured time. Report them every second, or in answer to {"command": "report"}.'
        : '',
    ),
  ])
}

const ERRORS_MAX = 5

/** Names the crash reports that would have been failures without the adapter's pattern. */
export function expectedCrashesText({ expectedCrashes = [] }: RunRecord): string | undefined {
  const named = expectedCrashes.map(
    ({ signature, count }) => `“${signature}” (${plural(count, 'time')})`,
  )
  if (named.length === 0) return undefined
  return `Members survived crash reports that the adapter expects: ${named.join(', ')}`
}

/** The most frequent warnings and errors. */
export function errorsPart({ errors = [], errorsCut }: RunRecord): Block | undefined {
  const logged = errors.filter(({ level }) => level !== 'unknown')
  const items = logged.slice(0, ERRORS_MAX).map(({ count, members, example }) => ({
    text: { text: example, look: 'code' } as const,
    notes: [`${plural(count, 'time')}, first by ${members[0]}`],
  }))
  const more = logged.length - items.length
  return part('detail', 'errors', "Members' errors and warnings", [
    listOf(items),
    asideOf(more === 0 ? '' : `record.json has ${formatCount(more)} more.`),
    asideOf(
      errorsCut === undefined
        ? ''
        : `Members flooded their logs, so ${plural(errorsCut, 'line')} were cut, and these counts are too low.`,
    ),
  ])
}
