/** One run of several: what keeps it from its end is a reason to tell, and no reason to stop. */
import { cpuShortage } from '../../../analysis/figures/cpu-shortage.ts'
import type { RunRecord } from '../../../analysis/records/run-record.ts'
import { UserError } from '../../machine/errors.ts'
import { recordRun } from '../../run/run.ts'
import type { RunObserver, RunOptions } from '../../run/run-options.ts'

/** The record of a run that came to its end; else what kept it from that. */
export async function attempt(
  options: RunOptions,
  observer: RunObserver,
  perform = recordRun,
): Promise<RunRecord | string> {
  try {
    const record = await perform(options, {
      progress: (progress) => observer.progress(progress),
      // Who was killed when is in its record; told of every run, it would bury what they come to.
      note() {},
      spectator: observer.spectator,
    })
    const shortage = cpuShortage(record)
    if (shortage !== undefined) return `short of CPU: ${shortage}`
    if (record.outcome === 'complete') return record
    return record.warnings[0]?.message ?? `run outcome: ${record.outcome}`
  } catch (error) {
    if (error instanceof UserError) return error.message
    throw error
  }
}
