/** What `run` is to measure, and the settings that it gets. Whatever means nothing to it is refused. */
import { findImplementation } from '../../cluster/implementations/registry.ts'
import { readCommit } from '../../machine/commit.ts'
import { parseDuration } from '../../machine/duration.ts'
import { UserError } from '../../machine/errors.ts'
import type { RunOptions } from '../../run/run-options.ts'
import { settingsFrom } from './cluster-flags.ts'

type Flags = Readonly<Record<string, unknown>> & {
  readonly transport: string
  readonly realtime?: boolean
}

export async function measuredProgram(
  asked: string | undefined,
  flags: Flags,
  note: (text: string) => void,
): Promise<Pick<RunOptions, 'preset' | 'protocol' | 'program'>> {
  if (asked !== undefined && parseDuration(asked).ok) {
    const suggestion = `Did you mean --duration ${asked}?`
    throw new UserError(`unexpected argument ${asked}`, { suggestion, exitCode: 2 })
  }
  const implementation = findImplementation(asked ?? 'swimbench')
  const { preset, protocol, turned } = settingsFrom(flags, implementation)
  const program = await implementation.open(preset, note, turned)
  if (program.isOurs) return { preset, protocol }
  const ofOurs = flags.realtime ? '--realtime' : flags.transport !== 'auto' && '--transport'
  if (ofOurs) throw new UserError(`${ofOurs} does not apply to ${program.name}`, { exitCode: 2 })
  const isKnown = implementation.presets.length > 0
  const commit = program.checkout === undefined ? null : await readCommit(program.checkout)
  return { preset: isKnown ? preset : null, protocol, program: { ...program, commit } }
}
