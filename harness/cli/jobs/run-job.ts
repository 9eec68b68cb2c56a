/** `run`, from arguments to the stored record. */
import { Args } from '@oclif/core'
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
      "Implementation to measure: serf, memberlist, or a command such as './mine --bind {address} --join {seeds}'. Default: the built-in agent.",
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
  const isTimed =
    parsed.metadata.flags['duration']?.setFromDefault !== true ||
    flags.duration !== parsed.flags.duration
  const duration = flags.ui && !isTimed ? UI_DURATION_MS : flags.duration
  const options = await runOptionsFrom({ ...flags, duration }, frontend.signal, measured)
  const { recordRun } = await import('../../run/run.ts')
  const page = await frontend.livePage(flags, { command: 'run', hasHands: true })
  const network = flags.ui ? await networkToPlayWith(options) : options.network
  return runOutcome(await recordRun({ ...options, network }, shownOn(page, display)), flags)
}
