/** Opens the subject that a command measures, with the settings in its options. */

import type { SimulatedSubject } from '../../cluster/simulation/library/simulated-subject.ts'
import { parseDuration } from '../../machine/duration.ts'
import { refuse, type Values } from '../../machine/option.ts'
import type { Subject } from '../../subjects/subject.ts'
import { type RunOptions, soleAgent } from '../run-options.ts'
import { readOwnSettings } from './own-settings.ts'
import { type protocolOptions, settingsRequest } from './protocol.ts'

type Settings = Partial<
  Values<typeof protocolOptions> &
    Pick<RunOptions, 'transport' | 'nodes'> & {
      readonly folder: string | undefined
      readonly set: readonly string[] | undefined
    }
>

export type MeasuredSubject = Subject & {
  readonly run: Pick<RunOptions, 'preset' | 'protocol' | 'program'>
}

export async function openMeasured(
  spec: string | undefined,
  values: Settings,
  note: (text: string) => void,
  settings = settingsRequest(values),
): Promise<MeasuredSubject> {
  if (spec !== undefined && parseDuration(spec).ok) {
    refuse(`unexpected argument ${spec}`, `Did you mean --duration ${spec}?`)
  }
  const { openSubject } = await import('../../subjects/subject.ts')
  const validatedSubject = await checkOwnSettings(spec, values, note)
  const own = validatedSubject?.run.simulator.own
  const subject = {
    ...(await openSubject(spec, { ...settings, own, note, folder: values.folder })),
    ...(validatedSubject && {
      protocol: validatedSubject.protocol,
      guarantees: validatedSubject.guarantees,
    }),
  }
  const { program, preset, protocol } = subject
  const { transport = 'auto' } = values
  if (!program.isOurs && transport !== 'auto') {
    refuse(`--transport does not apply to ${program.name}`)
  }
  return {
    ...subject,
    run: { preset, protocol, program: program.isOurs ? soleAgent(program.commit) : program },
  }
}

/** Validates the settings of `--set` with the library's simulator. Returns undefined if there are none. */
async function checkOwnSettings(
  spec = 'swimbench',
  values: Settings,
  note: (text: string) => void,
): Promise<SimulatedSubject | undefined> {
  const { set = [], nodes = 2 } = values
  if (set.length === 0) return undefined
  const own = readOwnSettings(set)
  const { findImplementation } = await import('../../subjects/registry.ts')
  const { name, simulated } = findImplementation(spec)
  if (simulated === undefined) {
    refuse(
      `${name} does not support --set`,
      'It is for memberlist and foca. Use the protocol flags, such as --probe-interval.',
    )
  }
  const { openSimulated } = await import('../../cluster/simulation/library/simulated-subject.ts')
  return await openSimulated(spec, { ...settingsRequest(values), own, nodes, note })
}
