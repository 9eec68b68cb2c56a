/** HashiCorp's memberlist, the library under Serf, Consul and Nomad. A bare `memberlist` prefers Debian's copy. */

import { libraryAdapter } from '../../building/libraries/library-adapter.ts'
import { thisMachine } from '../../machine/doctor/examine.ts'
import { builtIn } from '../from-adapter.ts'
import type { KnownImplementation } from '../implementation.ts'
import { examineBothCopies, installedCopyNote } from '../installed-copy.ts'
import { memberlistDeadlines } from './deadlines.ts'
import { MEMBERLIST_FEATURES } from './features.ts'
import { GO_MEMBER, JOIN_NOTE, RETRANSMIT_STEP } from './go-member.ts'
import { DEBIAN_PACKAGE, installedLibrary, library } from './library.ts'
import { simulator } from './simulator.ts'

/** The header of a compound message, the length of one part, and its type. A larger broadcast is never sent. */
const BROADCAST_HEADER_BYTES = 5
/** In the random case, a packet may also have a checksum and encryption. As `broadcastBytesMax` in contract.go. */
const ALL_HEADER_BYTES = 64

const fromRegistry = libraryAdapter(library)

export const memberlist: KnownImplementation = builtIn({
  ...GO_MEMBER,
  ...fromRegistry,
  packages: `golang-go ${DEBIAN_PACKAGE}`,
  async findVersion(machine, at) {
    const installed = at === undefined ? await installedLibrary(machine) : undefined
    return installed?.pinned ?? fromRegistry.findVersion(machine, at)
  },
  examine: async (machine) =>
    examineBothCopies(library, (await installedLibrary(machine))?.pinned, machine),
  async prepare(request) {
    const installed = request.at === undefined ? await installedLibrary(thisMachine()) : undefined
    if (installed === undefined) return fromRegistry.prepare(request)
    request.note(installedCopyNote(library, installed.pinned))
    return libraryAdapter(installed).prepare(request)
  },
  notes: [JOIN_NOTE],
  facts: {
    takesFractionalInterval: true,
    hasSideCall: true,
    fieldVersion: library.pinned,
    causes: { lossDeaths: RETRANSMIT_STEP, recovery: 'leaves rejoining to the application' },
  },
  updates: {
    delivery: 'each',
    repairMs: 0,
    bytesMax({ protocol, own, features }) {
      const { UDPBufferSize = protocol.datagramBytesMax, labelBytes = 0 } = features ?? {}
      const headerBytes = features ? ALL_HEADER_BYTES + Number(labelBytes) : BROADCAST_HEADER_BYTES
      return Number(own?.['UDPBufferSize']?.value ?? UDPBufferSize) - headerBytes
    },
  },
  simulator,
  features: {
    ...MEMBERLIST_FEATURES,
    metaBytes: [null, null, 16, 512],
    stateBytes: [null, null, null, 100, 20_000],
    delegates: [null, true],
  },
  // In the order of `calls` in exercise.go.
  callNames: [
    'UpdateNode',
    'Members',
    'Keyring',
    'QueueBroadcast',
    'TransmitLimitedQueue',
    'SendReliable',
    'SendBestEffort',
    'Ping',
    'Join',
  ],
  guarantees: (protocol, features) => ({
    ...memberlistDeadlines(protocol, features),
    notGuaranteed: {
      'graceful-leave': 'NotifyLeave does not distinguish a graceful leave from a failure.',
      'long-partition':
        'memberlist forgets dead members and never contacts them again. The application must rejoin.',
      ...(features?.['DisableTcpPings'] && { 'udp-blocked': 'TCP probes are off.' }),
      ...(features?.['IndirectChecks'] === 0 && { 'cut-link': 'Indirect probes are off.' }),
    },
  }),
})
