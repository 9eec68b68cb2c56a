/** memberlist on virtual time. The program is `simulator.go`. */
import type { Finding } from '../../../analysis/records/findings/finding.ts'
import { goModule } from '../../building/libraries/go.ts'
import { type Disagreement, disagreementWarnings, HEAVY_LOSS } from '../disagreements.ts'
import type { LibrarySimulator } from '../simulator.ts'
import { APPLICATION, library, MODULE } from './library.ts'
import { configOverrides } from './settings.ts'

const PARTS = ['member', 'gossip', 'network', 'tcp', 'damage'].map((part) => `simulated-${part}.go`)
const MIB = 2 ** 20

const TCP_WARNING: Finding = {
  code: 'simulated-tcp',
  message:
    "TCP is modelled: lost segments are sent again on Linux's timers, and there is no congestion control",
  advice: 'Confirm results that depend on TCP probes or state sync with swimbench run.',
}

const PAUSE_WARNING: Finding = {
  code: 'simulated-pause',
  message:
    "pauses are approximate: memberlist's timers cannot be frozen, so a pause holds only a member's packets and events",
  advice: 'Confirm results that depend on pauses with swimbench run.',
}

const DISAGREEMENTS: readonly Disagreement[] = [
  {
    kind: 'loss',
    amountMin: HEAVY_LOSS,
    message:
      'under heavy loss, simulated detection time may be too short: in a small sample at 40 %, real memberlist processes were up to 34 % slower',
  },
]

export const simulator: LibrarySimulator = {
  library: {
    ...library,
    ...goModule(MODULE),
    files: ['simulator.go', ...APPLICATION, ...PARTS, 'go.mod', 'go.sum'],
  },
  settings: ({ preset, protocol, changed }) => ({
    preset,
    config: configOverrides(preset, protocol, changed),
    leaveMs: protocol.leaveMs,
  }),
  isRepeatable: false,
  notes: [
    "TCP is modelled with Linux's retransmission timers, and without congestion control.",
    'Suspicions are read from the packets that members send, up to one gossip interval late.',
  ],
  // Every member keeps every other, and the garbage collector lets the heap double.
  memoryBytes: (nodes) => 80 * MIB + 0.2 * MIB * nodes + 600 * nodes ** 2,
  warnings: ({ faults }) => [
    ...(faults.some(
      ({ kind, protocol }) => (kind === 'loss' || kind === 'rate') && protocol !== 'udp',
    )
      ? [TCP_WARNING]
      : []),
    ...(faults.some(({ kind }) => kind === 'pause') ? [PAUSE_WARNING] : []),
    ...disagreementWarnings(DISAGREEMENTS, faults),
  ],
}
