/**
 * Serf, by HashiCorp: agents around memberlist. Who is a member stands in their log, whose times are whole seconds: a
 * line happened when it was heard. Of suspicions it tells neither those that came from others nor how they ended, so
 * all of them are left to the packet observer.
 */
import type { AgentEvent } from '../../../agent/contract.ts'
import type { PresetName } from '../../../agent/protocol/presets.ts'
import { MemberlistDecoder } from '../../../analysis/readers/decoders/memberlist.ts'
import type { Machine } from '../../machine/doctor/finding.ts'
import { identityOf } from './identity.ts'
import type { KnownImplementation, MemberOptions, Said } from './implementation.ts'
import { MEMBERLIST_SETTINGS } from './memberlist-settings.ts'
import { debianVersion, installedVersion, versionIn } from './versions.ts'

/** Serf's way to say that a member is taken for something. */
const VERDICTS = { Join: 'alive', Failed: 'dead', Leave: 'left', Reap: 'reaped' } as const
const VERDICT = /\[INFO\] serf: EventMember(Join|Failed|Leave|Reap): (\S+)/
const JOINED = /\[INFO\] agent: joined: [1-9]/
const LISTENS = '==> Serf agent running!'

export const serf: KnownImplementation = {
  name: 'serf',
  presets: ['lan', 'wan', 'local'],
  // Its agents have no options for them, only profiles.
  knobs: [],
  packages: 'serf',
  async findVersion(machine: Machine) {
    const told = await machine.run('serf', ['version'])
    // Debian's build says the version of some other day.
    return told && ((await debianVersion(machine, 'serf')) ?? versionIn(told.text))
  },
  async open(preset) {
    const implementation = { name: 'serf', version: await installedVersion(serf) }
    return {
      name: 'serf',
      isOurs: false,
      overridable: ['key', 'name', 'advertise'],
      settings: MEMBERLIST_SETTINGS,
      start: (member) => ({ file: 'serf', args: agentFlags(member, preset) }),
      translate: (line, said) =>
        line === LISTENS ? { event: 'ready', ...said, implementation } : eventIn(line, said),
      signals: { leave: 'SIGINT', stop: 'SIGTERM' },
      decoder: () => new MemberlistDecoder(),
    }
  },
}

function agentFlags(member: MemberOptions, preset: PresetName): string[] {
  const { join, overrides } = member
  const { address, advertise, name } = identityOf(member)
  return [
    'agent',
    `-node=${name}`,
    `-bind=${address}`,
    ...(advertise === address ? [] : [`-advertise=${advertise}`]),
    ...(overrides?.key === undefined ? [] : [`-encrypt=${overrides.key.base64}`]),
    `-profile=${preset}`,
    // Any free one: several may be on one host.
    '-rpc-addr=127.0.0.1:0',
    ...join.map((seed) => `-retry-join=${seed}`),
    '-retry-interval=1s',
  ]
}

/** What a line of its log says that the contract has a word for. */
export function eventIn(line: string, said: Said): AgentEvent | undefined {
  const [, verdict, member = ''] = VERDICT.exec(line) ?? []
  if (verdict !== undefined) {
    const state = VERDICTS[verdict as keyof typeof VERDICTS]
    return { event: 'member', ...said, peer: member, state }
  }
  return JOINED.test(line) ? { event: 'joined', ...said } : undefined
}
