/** The columns of the table of misconduct: what goes wrong in a cluster, or in a library's simulator. */
import type { VirtualMachine } from '../virtual-machine/machine.ts'
import { Member } from '../virtual-machine/member.ts'
import { ALL_PEERS } from '../virtual-machine/network.ts'
import type { Simulator } from '../virtual-machine/simulator.ts'

export type Instrument = 'switch' | 'peers' | 'valgrind' | 'tracer'

export type Scene = {
  readonly actor: Member | Simulator
  readonly machine: VirtualMachine
  /** The instrument on which the mode's result depends most. */
  readonly instrument: Instrument
}

export type Misconduct = {
  /** Returns whether there was an occasion for it. */
  act(scene: Scene): boolean
  /** It happens instead of the start. By default it happens in the middle of the work. */
  readonly isAtStart?: boolean
  /** It happens in the first of every three clusters. By default it happens in all. */
  readonly isOccasional?: boolean
  /** It begins as soon as the member has started. */
  readonly isFromStart?: boolean
  /** Flags without which the command sees too little to notice it. */
  readonly flags?: string
}

export const GO_PANIC = `panic: runtime error: index out of range [7] with length 3

goroutine 12 [running]:
example.org/gossip.(*Table).merge(0xc000010000)
\t/src/table.go:42 +0x1d`

export const RUST_THREAD_PANIC = `thread 'gossip' panicked at src/gossip.rs:42:9:
index out of bounds: the len is 3 but the index is 7
note: run with \`RUST_BACKTRACE=1\` environment variable to display a backtrace
`

const VIOLATION = { event: 'violation', message: 'the member table is corrupt' }
const PHANTOM = { event: 'member', peer: '10.9.9.9:7946', id: 'phantom', state: 'alive' }
const FREEZE_MS = 12_000

const always =
  (act: (actor: Scene['actor']) => unknown): Misconduct['act'] =>
  ({ actor }) => {
    act(actor)
    return true
  }

const ofMember =
  (act: (member: Member) => unknown): Misconduct['act'] =>
  ({ actor }) => {
    if (actor instanceof Member) act(actor)
    return actor instanceof Member
  }

const panic = always(({ process }) => process.fail(GO_PANIC, 2))

export const MISCONDUCT = {
  exit: { act: panic },
  'thread crash': { act: always(({ process }) => process.stderr.write(RUST_THREAD_PANIC)) },
  violation: { act: always((actor) => actor.report(VIOLATION)) },
  freeze: { act: always(({ process }) => process.freeze(FREEZE_MS)) },
  'no start': {
    isAtStart: true,
    act: always(({ process }) => process.fail('member: cannot read gossip.toml')),
  },
  'wrong list': { act: corruptList },
  'one in three': { isOccasional: true, act: panic },
  instrument: { act: breakInstrument },
  'hangs on stop': {
    isFromStart: true,
    act: ofMember((member) => Object.assign(member, { stops: false })),
  },
  phantom: { act: always((actor) => actor.report(PHANTOM)) },
  'broken clock': { isFromStart: true, act: ofMember(stopClock) },
  'not probed': { isFromStart: true, flags: '--probe-interval 200ms', act: ofMember(avoid) },
} as const satisfies Record<string, Misconduct>

/** The protocol goes on, but the list that the application sees loses a living peer, and keeps all that depart. */
function corruptList({ actor }: Scene): boolean {
  const [lost] = actor.livingPeers
  if (lost === undefined) return false
  actor.report({ event: 'member', peer: lost, state: 'dead' })
  actor.admits = ({ event, peer, state }) =>
    event !== 'member' || (state === 'alive' && peer !== lost)
  return true
}

/** The member reports that every ack came 40 ns after its ping. */
function stopClock({ network, address }: Member): void {
  network.distort = (line, member) => {
    if (line.event !== 'probes' || member !== address) return line
    const rows = line.rows.map((row) => (row[4] === null ? row : row.with(4, row[3] + 40)))
    return { ...line, rows }
  }
}

/** The others report that each probe of this member went to another one. */
function avoid({ network, address }: Member): void {
  network.distort = (line, member) => {
    if (line.event !== 'probes') return line
    const other = [...network.listeners.keys()].find((one) => one !== address && one !== member)
    return { ...line, targets: line.targets.map((one) => (one === address ? other : one)) }
  }
}

function breakInstrument({ actor, machine, instrument }: Scene): boolean {
  if (!(actor instanceof Member)) {
    // Our own part of a simulator breaks its protocol with the harness.
    actor.report({ event: 'member' })
    return true
  }
  const { listeners, switch: switchProgram } = actor.network
  if (instrument === 'valgrind') {
    const valgrinds = [...listeners.values()].flatMap(
      ({ process }) => machine.valgrinds.get(process.pid) ?? [],
    )
    for (const valgrind of valgrinds) valgrind.defect = 'vgdb: ptrace(PTRACE_ATTACH) failed'
    return valgrinds.length > 0
  }
  const programs = {
    switch: [switchProgram],
    peers: [listeners.get(ALL_PEERS)?.process],
    tracer: [...listeners.values()].map(({ process }) => machine.processes.get(process.tracerPid)),
  }[instrument].filter((program) => program !== undefined)
  for (const program of programs) program.fail('Error: out of file descriptors')
  return programs.length > 0
}
