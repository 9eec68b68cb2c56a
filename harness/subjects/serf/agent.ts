/** An installed `serf agent`, read through its log. Suspicions come from the packet observer. */
import { UPDATE_ID_CHARS } from '../../../agent/contract.ts'
import type { Machine } from '../../machine/doctor/doctor-check.ts'
import { thisMachine } from '../../machine/doctor/examine.ts'
import { versionIn } from '../../machine/tools/requirements.ts'
import type { BuiltInAdapter } from '../from-adapter.ts'
import { examineBothCopies, installedCopyNote } from '../installed-copy.ts'
import { JOIN_NOTE } from '../memberlist/go-member.ts'
import { MEMBERLIST_SETTINGS } from '../memberlist/settings.ts'
import { swimDetection } from '../swim-detection.ts'
import { debianVersion } from '../versions.ts'
import { serfGuarantees, USER_EVENTS } from './guarantees.ts'
import { library } from './library.ts'

export const serfAgent: BuiltInAdapter = {
  name: 'serf',
  packages: 'serf',
  isServer: true,
  isIn: library.isIn,
  findVersion,
  examine: async (machine) => examineBothCopies(library, await findVersion(machine), machine),
  async prepare({ note }) {
    const version = await findVersion(thisMachine())
    note(installedCopyNote(library, version ?? 'agent'))
    return { program: ['serf', 'agent'], version }
  },
  command: ({ program, name, address, port, advertise, key, preset, seeds }) => [
    ...program,
    `-node=${name}`,
    `-bind=${address}`,
    ...(advertise === address ? [] : [`-advertise=${advertise}`]),
    ...(key === undefined ? [] : [`-encrypt=${key}`]),
    `-profile=${preset}`,
    rpcFlag(port),
    ...seeds.map((seed) => `-retry-join=${seed}`),
    '-retry-interval=1s',
  ],
  ready: /^==> Serf agent running!/,
  patterns: {
    alive: /serf: EventMemberJoin: (?<name>\S+) (?<host>\S+)/,
    dead: /serf: EventMemberFailed: (?<name>\S+) (?<host>\S+)/,
    left: /serf: EventMemberLeave(?: \(forced\))?: (?<name>\S+) (?<host>\S+)/,
    reaped: /serf: EventMemberReap: (?<name>\S+)/,
    update: /agent: Received event: user-event: (?<payload>\S+)/,
  },
  // The log has only the name of an event, so the name is the start of the payload.
  publish: ({ exec, port }, payload) =>
    exec([
      ...['serf', 'event', '-coalesce=false', rpcFlag(port)],
      ...[payload.slice(0, UPDATE_ID_CHARS), payload.slice(UPDATE_ID_CHARS)],
    ]),
  leave: 'SIGINT',
  decoder: 'memberlist',
  overridable: ['key', 'name', 'advertise'],
  // The agent has profiles, but no options for single settings.
  presets: ['lan', 'wan', 'local'],
  fixedSettings: MEMBERLIST_SETTINGS,
  notes: [
    JOIN_NOTE,
    "Changes are read from the agent's log, before it coalesces them for event handlers.",
  ],
  predictDetection: swimDetection,
  updates: USER_EVENTS,
  guarantees: serfGuarantees,
}

/** Members may share a host, so each uses its gossip port, on a loopback address where no member gossips. */
function rpcFlag(port: number): string {
  return `-rpc-addr=127.77.0.1:${port}`
}

async function findVersion(machine: Machine): Promise<string | undefined> {
  const output = await machine.run('serf', ['version'])
  if (output === undefined) return undefined
  // Debian's build reports an outdated development version.
  const packaged = output.text.includes('-dev') ? await debianVersion(machine, 'serf') : undefined
  return packaged ?? versionIn(output.text)
}
