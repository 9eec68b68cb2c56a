/** The faults that were injected during a capture. */

import { type Part, part, tableOf, textOf } from '../documents/document.ts'
import { faultText } from '../formatting/fault-text.ts'
import { formatCount, plural } from '../formatting/format.ts'
import type { CaptureRecord } from '../records/capture-record.ts'
import type { Fault } from '../records/fault.ts'

const ROWS_MAX = 50

/** The end of the report's title, such as ` during churn`. */
export function faultsTitle({ scenario, faults = [] }: CaptureRecord): string {
  if (scenario === undefined) return ''
  if (scenario.name !== 'steady') return ` during ${scenario.name}`
  return faults.length > 0 ? ' with network faults' : ''
}

/** `scenario churn, seed 7 (3 × leave, 2 × crash)`. Undefined if no faults were requested. */
export function faultsLabel({ scenario, faults = [], peers }: CaptureRecord): string | undefined {
  if (scenario === undefined) return undefined
  const kinds = [...Map.groupBy(faults, ({ kind }) => kind)].flatMap(([kind, ofKind]) =>
    ofKind.length === 1 ? ofKind.map(faultText) : `${formatCount(ofKind.length)} × ${kind}`,
  )
  const {
    joins: join = 0,
    leaves: leave = 0,
    crashes: crash = 0,
    pauses: pause = 0,
  } = peers?.changes ?? {}
  for (const [kind, count] of Object.entries({ leave, crash, pause, join })) {
    if (count > 0) kinds.push(`${formatCount(count)} × ${kind}`)
  }
  return `scenario ${scenario.name}, seed ${scenario.seed} (${kinds.join(', ') || 'no fault'})`
}

export function faultsPart({ faults = [] }: CaptureRecord): Part | undefined {
  const omitted = faults.length - ROWS_MAX
  return part('detail', 'faults', 'Injected faults', [
    tableOf('Injected faults', {
      columns: ['fault', 'from', 'until'],
      rows: faults.slice(0, ROWS_MAX).map(rowOf),
    }),
    omitted > 0 ? textOf(`The record lists ${plural(omitted, 'more fault')}`) : undefined,
  ])
}

function rowOf(fault: Fault): string[] {
  const { startedAtS, endedAtS } = fault
  return [
    faultText(fault),
    startedAtS < 0 ? 'warm-up' : `${startedAtS.toFixed(1)} s`,
    endedAtS === null ? 'end' : `${endedAtS.toFixed(1)} s`,
  ]
}
