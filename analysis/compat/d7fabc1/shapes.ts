/** Converts values between their shape in 0.1.0 and their current shape. */
import type { Fault } from '../../records/fault.ts'
import type { AddFields } from '../../records/former-fields.ts'
import type { ProbeTable } from '../../records/probe-table.ts'
import { faultsOf } from '../../records/record-format-1.ts'
import { parseRunRecord, type RunRecord } from '../../records/run-record.ts'

export type AnyProbeTable =
  | ProbeTable
  | (Omit<ProbeTable, 'answerS' | 'cycles'> & { readonly rttS: Float64Array })

type FaultEvent = { readonly kind: string; readonly member: string; readonly atS: number }
export type AnyFaults = readonly (Fault | FaultEvent)[]

/** The aliases are not enumerable, so the value still compares and serializes as it did in 0.2.0. */
export const withAliases: AddFields = (value, aliases) => {
  const copy = { ...value, ...aliases }
  for (const key of Reflect.ownKeys(aliases))
    Object.defineProperty(copy, key, { enumerable: false })
  return copy
}

/** Programs may pass a record of format 1 that they read with `JSON.parse`. */
export function currentRecord<R extends Partial<RunRecord>>(record: R): R | RunRecord {
  if (Number(record.schemaVersion) !== 1) return record
  const parsed = parseRunRecord(JSON.stringify(record))
  if (!parsed.ok) throw new TypeError(`invalid run record: ${parsed.problem}`)
  return parsed.record
}

/** Extends a function whose first argument is a record to both record formats. */
export function forBothFormats<R extends Partial<RunRecord>, Rest extends unknown[], Result>(
  current: (record: R, ...rest: Rest) => Result,
): (record: R, ...rest: Rest) => Result {
  return (record, ...rest) => current(currentRecord(record) as R, ...rest)
}

export function currentProbes(table: AnyProbeTable): ProbeTable {
  if ('answerS' in table) return table
  return { ...table, answerS: table.rttS, cycles: new Uint32Array(table.length).fill(1) }
}

export function currentFaults(faults: AnyFaults): Fault[] {
  const events = faults.flatMap((one): Parameters<typeof faultsOf>[0] => {
    if ('startedAtS' in one) return []
    if (['restart', 'resume', 'join'].includes(one.kind)) return [{ ...one, kind: 'restart' }]
    const kind = (['crash', 'died', 'pause', 'leave'] as const).find((name) => name === one.kind)
    return kind === undefined ? [] : [{ ...one, kind }]
  })
  return [...faults.filter((one) => 'startedAtS' in one), ...faultsOf(events)]
}
