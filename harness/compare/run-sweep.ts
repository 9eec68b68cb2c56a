/** `run --sweep`: the sweep of `compare`, for one subject. */
import { flagName, type Input, refuse } from '../machine/option.ts'
import type { Session } from '../measurements/session.ts'
import { withConfigFile } from '../run/options/config-file.ts'
import { runOptions } from '../run/perform-run.ts'
import { resolveSubject } from '../subjects/default-subject.ts'
import type { SweepOutcome } from '../sweep/write-sweep.ts'
import { compareOptions, performCompare } from './perform-compare.ts'

const RUNS_PER_POINT = 3

export async function performRunSweep(
  subject: string | undefined,
  callerInput: Input,
  session: Session,
): Promise<SweepOutcome> {
  const { sweep, ...runInput } = callerInput
  const { config: _, ...input } = await withConfigFile(runOptions, runInput)
  const entries = Object.entries(input).filter(([, value]) => [value ?? []].flat().length > 0)
  const [conflict] = entries.find(([name]) => name in runOptions && !(name in compareOptions)) ?? []
  if (conflict !== undefined)
    refuse(`--${flagName(conflict)} cannot be used with --sweep`, 'Remove one of the two flags.')
  const { spec, cluster } = await resolveSubject(subject, input, (text) => session.note(text))
  const sweepInput = { ...Object.fromEntries(entries), ...cluster, sweep, blocks: RUNS_PER_POINT }
  return (await performCompare([spec ?? 'swimbench'], sweepInput, session)) as SweepOutcome
}
