/**
 * Deprecated fields of run records, as release 0.1.0 named them. They are added when a record is written
 * or handed to another program. Parsing drops them, and nothing in swimbench reads them.
 */
import type { RunRecord } from './run-record.ts'

export type AddFields = <T extends object, Fields extends object>(
  value: T,
  fields: Fields,
) => T & Fields

export const withFields: AddFields = (value, fields) => ({ ...value, ...fields })

export function withFormerFields(record: RunRecord, add: AddFields = withFields) {
  const { config, implementation, detection, faults, slowest, bareRtt } = record
  const copy = {
    ...record,
    config: add(config, {
      protocol: implementation.settings,
      // The cast is wrong only if a user-defined scenario has a non-numeric option named `crashes`.
      crashes: (config.scenarioOptions['crashes'] ?? null) as number | null,
    }),
    detection: detection.map((one) =>
      add(one, { crashedAtS: one.goneAtS, restartedAtS: one.backAtS }),
    ),
    faults: faults.map((one) =>
      add(one, { atS: one.startedAtS, member: one.to?.length === 1 ? one.to[0] : null }),
    ),
    slowest: slowest.map((one) => add(one, { rttS: one.answerS })),
  }
  return add(copy, { floor: bareRtt })
}
