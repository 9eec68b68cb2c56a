/** `run`, from arguments to the stored record. */
import { join } from 'node:path'
import { Args } from '@oclif/core'
import { writeDuration } from '../../machine/duration.ts'
import { UserError } from '../../machine/errors.ts'
import { networkToPlayWith, shownOn } from '../command-line/live-page.ts'
import { withConfigFile } from '../flags/config-file.ts'
import { runFlags, runOptionsFrom } from '../flags/run-flags.ts'
import { flagsOfOwnScenario } from '../flags/scenario-flags.ts'
import type { Frontend } from './frontend.ts'
import { type RunOutcome, runOutcome } from './outcome.ts'
import { parseArguments } from './parse-arguments.ts'

/** The default duration with --ui leaves time to interact with the cluster. */
const UI_DURATION_MS = 600_000

export const runArgs = {
  what: Args.string({
    description:
      "Implementation to measure: a name that doctor lists (NAME or NAME@version), an adapter file such as ./mine.ts, or a command such as './mine --bind {address} --join {seeds}'. Default: the built-in agent.",
    ignoreStdin: true,
  }),
}

export async function runJob(argv: readonly string[], frontend: Frontend): Promise<RunOutcome> {
  const shapes = { ...runFlags, ...(await flagsOfOwnScenario(argv, runFlags)) }
  const parsed = await parseArguments(argv, shapes, runArgs)
  const flags = await withConfigFile(parsed, shapes)
  const display = frontend.runDisplay(flags)
  const { measuredProgram } = await import('../flags/measured-program.ts')
  const measured = await measuredProgram(parsed.args.what, flags, (text) => display.note(text))
  const isGiven = (name: 'duration' | 'warmup') =>
    parsed.metadata.flags[name]?.setFromDefault !== true || flags[name] !== parsed.flags[name]
  const duration = flags.ui && !isGiven('duration') ? UI_DURATION_MS : flags.duration
  const neededMs = measured.program?.warmupMs ?? 0
  const warmup = isGiven('warmup') ? flags.warmup : Math.max(flags.warmup, neededMs)
  if (warmup < neededMs) {
    display.note(
      `Warning: ${measured.program?.name} needs --warmup ${writeDuration(neededMs)} to reach its steady state.`,
    )
  }
  const options = await runOptionsFrom({ ...flags, duration, warmup }, frontend.signal, measured)
  const { recordRun } = await import('../../run/run.ts')
  const page = await frontend.livePage(flags, { command: 'run', hasHands: true })
  const network = flags.ui ? await networkToPlayWith(options) : options.network
  const record = await recordRun({ ...options, network }, shownOn(page, display))
  const failure = record.warnings.find(({ code }) => code === 'adapter-failed')
  if (failure === undefined) return runOutcome(record, flags)
  const output = join(options.tracesDir, record.id, 'events.jsonl')
  throw new UserError(failure.message, {
    suggestion: `${failure.advice} The members' output is in ${output}`,
  })
}
