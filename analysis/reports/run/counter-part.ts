/** The counters and gauges that the members reported about themselves. */
import { formatNumber } from '../../formatting/format.ts'
import type { RunRecord } from '../../records/run-record.ts'
import { asideOf, type Part, part, tableOf } from '../document.ts'

export function counterPart({ counters, updates }: RunRecord): Part | undefined {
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
        updates ? 'per update' : 'per probe cycle',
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
