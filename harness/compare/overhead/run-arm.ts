/** Makes one run of one arm: an ordinary run, whose files are kept only if somebody asked for them. */
import { join } from 'node:path'
import type { RunRecord } from '../../../analysis/records/run-record.ts'
import { UserError } from '../../machine/errors.ts'
import { temporaryFolder } from '../../machine/files/temporary-folder.ts'
import { recordRun } from '../../run/run.ts'
import type { RunObserver } from '../../run/run-options.ts'
import type { OverheadOptions, PlannedRun } from './plan.ts'

/** The record, or the error that kept the run from having one. */
export async function runArm(
  { round, arm }: PlannedRun,
  options: OverheadOptions,
  observer: RunObserver,
): Promise<RunRecord | UserError> {
  const { nodes, durationMs, warmupMs, preset, protocol, transport, seed, keepDir, signal } =
    options
  await using temporary = keepDir === undefined ? await temporaryFolder() : undefined
  const folder = keepDir ?? temporary?.path ?? '.'
  try {
    const record = await recordRun(
      {
        name: `overhead-${seed}-${round}-${arm.name}`,
        scenario: 'steady',
        nodes,
        agentsPerProcess: 1,
        basePort: 0,
        durationMs,
        warmupMs,
        preset,
        protocol: { ...protocol, contextOnWire: arm.contextOnWire },
        // The same for all arms of a round, so that their agents make the same choices.
        seed: (seed + round) % 2 ** 32,
        scenarioOptions: {},
        spans: arm.spans,
        transport,
        bareRtt: false,
        ...(arm.tool !== undefined && { tool: arm.tool }),
        resultsDir: join(folder, 'results'),
        tracesDir: join(folder, 'traces'),
        signal,
      },
      observer,
    )
    if (record.outcome !== 'failed') return record
    return new UserError(record.warnings[0]?.message ?? 'the run failed')
  } catch (error) {
    if (error instanceof UserError) return error
    throw error
  }
}
