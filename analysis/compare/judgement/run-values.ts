/** Extracts the values and conditions that comparisons use from a run record. */

import { spoiledIn } from '../../judgement/findings/assess-run.ts'
import { bareRttP50S, METRICS } from '../../metrics/catalogue.ts'
import { circumstancesOf, settingsOf } from '../../metrics/circumstances.ts'
import { methodsOf } from '../../metrics/measurement-methods.ts'
import type { RunValues } from '../../records/comparison.ts'
import type { RunRecord } from '../../records/run-record.ts'
import { rttErrorOf } from '../metrics/block-weights.ts'

/** A run's position in an interleaved measurement. */
export type Place = Required<Pick<RunValues, 'block' | 'order'>>

export function runValues(record: RunRecord, place?: Place): RunValues {
  const rttError = rttErrorOf(record)
  const isSpoiled = spoiledIn(record)
  return {
    id: record.id,
    values: Object.fromEntries(
      METRICS.map(({ id, of }) => [id, isSpoiled(id) ? null : (of(record) ?? null)]),
    ),
    ...place,
    startedAt: record.startedAt,
    bareRttP50S: bareRttP50S(record),
    ...(rttError !== undefined && { rttError }),
    probes: record.probes.sent,
    ...(record.rttAssumptions && { rttAssumptions: record.rttAssumptions }),
    dirty: record.commit?.dirty === true,
    // Default settings are included too, so that a comparison warns if a commit changed them.
    circumstances: { ...circumstancesOf(record), ...settingsOf(record) },
    methods: methodsOf(record),
    ...(record.counters && { counters: record.counters }),
  }
}
