/**
 * The table of faults. Records, schedules, the random generator, the validation of conditions and all wording are
 * derived from it. A new fault is a row here, plus its effect in each backend that the row lists. For the virtual network
 * and the agent's simulation that is `harness/network/conditions/`. A library's simulator applies it in its own program.
 */

/** `peers` are scripted peers, around real members. */
export type FaultBackend = 'processes' | 'agent-simulation' | 'library-simulation' | 'peers'

/** The magnitude of a fault, in the unit of conditions and schedules. A record has seconds instead of milliseconds. */
export type FaultAmount = {
  readonly unit: 'share' | 'milliseconds' | 'bytes-per-second'
  readonly range: readonly [min: number, max: number]
  /** The range in words, for an error message. */
  readonly expected: string
  /** The range that the random case draws from. Times are multiples of the subject's pace. */
  readonly drawn: readonly [min: number, max: number]
}

/** The parts of a sentence about one step of a schedule. */
export type StepWords = {
  /** `member 2` */
  readonly who: string
  /** `the UDP packets of member 2 for 4 s` */
  readonly links: string
  /** `for 4 s` */
  readonly lasting: string
  /** With its unit. */
  readonly amount: string
  /** `, and restart it after 4 s`, or nothing. */
  readonly returning: string
}

export type FaultDefinition = {
  /** The packets between members, the network interface of one member, or its process. */
  readonly target: 'link' | 'host' | 'process'
  /** The field of `Conditions` that injects it. Its value is the amount, or `true` if the fault has none. */
  readonly condition?: string
  /** The field of `Misconfiguration` that injects it. */
  readonly setting?: 'key' | 'name' | 'advertise'
  readonly amount?: FaultAmount
  readonly backends: readonly FaultBackend[]
  /** Absent if a schedule cannot have it as a step. */
  readonly wording?: (words: StepWords) => string
  /** The network's counter of the packets that it has affected. */
  readonly counter?: 'cut' | 'lost' | 'held' | 'damaged'
  /** Present if the member does not answer at all. Other faults only make answers rare or late. */
  readonly outage?: 'crash' | 'pause' | 'leave'
  /** It cuts running members off from their peers. */
  readonly cutsOff?: true
  /** Every packet arrives, and within the timeout if the amount is small. */
  readonly losesNothing?: true
  /** Members may be told falsehoods. Their views, errors and API contracts then prove nothing. */
  readonly misleads?: true
}

const SHARE: FaultAmount = {
  unit: 'share',
  range: [0, 1],
  expected: 'a fraction from 0 to 1',
  drawn: [0.1, 0.8],
}
const TIME: FaultAmount = {
  unit: 'milliseconds',
  range: [0, 86_400_000],
  expected: 'milliseconds, from 0 to one day',
  drawn: [0.02, 2],
}
const BANDWIDTH: FaultAmount = {
  unit: 'bytes-per-second',
  range: [1, Number.MAX_SAFE_INTEGER],
  expected: 'at least 1 byte per second',
  drawn: [500, 100_000],
}

const WITHOUT_PEERS = ['processes', 'agent-simulation', 'library-simulation'] as const
const EVERYWHERE = [...WITHOUT_PEERS, 'peers'] as const

/** A misconfigured member counts as having left: it is absent under its real identity until its settings are fixed. */
const MISCONFIGURATION = {
  target: 'process',
  backends: ['processes', 'library-simulation'],
  outage: 'leave',
  misleads: true,
} as const

const TABLE = {
  /** No packet arrives. */
  cut: {
    target: 'link',
    condition: 'cut',
    backends: EVERYWHERE,
    wording: ({ links }) => `cut ${links}`,
    counter: 'cut',
    cutsOff: true,
  },
  /** Packets are held, and delivered when the fault ends. */
  hold: {
    target: 'link',
    condition: 'hold',
    backends: EVERYWHERE,
    wording: ({ links }) => `hold back ${links}`,
    counter: 'held',
    cutsOff: true,
  },
  /** Packets are delivered normally, and a second time when the fault ends. */
  replay: {
    target: 'link',
    condition: 'replay',
    backends: EVERYWHERE,
    wording: ({ links }) => `record ${links}, then replay them`,
    counter: 'held',
  },
  /** A share of the packets does not arrive. */
  loss: {
    target: 'link',
    condition: 'loss',
    amount: SHARE,
    backends: EVERYWHERE,
    wording: ({ amount, links }) => `drop ${amount} of ${links}`,
    counter: 'lost',
  },
  /** A share of the packets arrives twice. */
  duplicates: {
    target: 'link',
    condition: 'duplicates',
    amount: SHARE,
    backends: EVERYWHERE,
    wording: ({ amount, links }) => `duplicate ${amount} of ${links}`,
    losesNothing: true,
  },
  /** A share of the packets is delivered out of order. */
  reordering: {
    target: 'link',
    condition: 'reordering',
    amount: SHARE,
    backends: EVERYWHERE,
    wording: ({ amount, links }) => `reorder ${amount} of ${links}`,
    losesNothing: true,
  },
  /** A share of the packets is cut or has bytes changed, with valid checksums. */
  damage: {
    target: 'link',
    condition: 'damage',
    amount: SHARE,
    backends: WITHOUT_PEERS,
    wording: ({ amount, links }) => `damage ${amount} of ${links}`,
    counter: 'damaged',
    misleads: true,
  },
  /** Packets take longer. */
  delay: {
    target: 'link',
    condition: 'delayMs',
    amount: TIME,
    backends: EVERYWHERE,
    wording: ({ amount, links }) => `add ${amount} of delay to ${links}`,
    losesNothing: true,
  },
  /** The variation of the delay, in either direction. In a schedule it is part of every `delay`. */
  jitter: {
    target: 'link',
    condition: 'jitterMs',
    amount: TIME,
    backends: EVERYWHERE,
    losesNothing: true,
  },
  /** A bandwidth limit in each direction between two members. */
  rate: {
    target: 'link',
    condition: 'bytesPerSecond',
    amount: BANDWIDTH,
    backends: EVERYWHERE,
    wording: ({ amount, links }) => `allow ${amount} of ${links}`,
  },
  /** Slow receiver: the member reads packets late, while its timers run on time. */
  starve: {
    target: 'host',
    condition: 'starvedMs',
    amount: TIME,
    backends: EVERYWHERE,
    wording: ({ who, amount, lasting }) => `make ${who} read packets ${amount} late ${lasting}`,
  },
  /** The member receives nothing, and its sends fail. */
  'interface-down': {
    target: 'host',
    condition: 'interfaceDown',
    backends: EVERYWHERE,
    wording: ({ who, lasting }) => `take down the interface of ${who} ${lasting}`,
    counter: 'cut',
    cutsOff: true,
  },
  /** A member starts at a new address; ends when it is ready. A record's `value` is its previous address, if it moved. */
  join: {
    target: 'process',
    backends: EVERYWHERE,
    wording: ({ who }) => `start a new member that joins through ${who}`,
  },
  /** Stopped as by SIGSTOP. */
  pause: {
    target: 'process',
    backends: EVERYWHERE,
    wording: ({ who, lasting }) => `pause ${who} ${lasting}`,
    outage: 'pause',
  },
  /** Killed; ends at the restart. */
  crash: {
    target: 'process',
    backends: EVERYWHERE,
    wording: ({ who, returning }) => `kill ${who}${returning}`,
    outage: 'crash',
  },
  /** Exited unexpectedly; ends at the restart. It is recorded, and never injected. */
  died: { target: 'process', backends: [], outage: 'crash' },
  /** A graceful leave; ends when the member rejoins. */
  leave: {
    target: 'process',
    backends: EVERYWHERE,
    wording: ({ who, returning }) => `make ${who} leave${returning}`,
    outage: 'leave',
  },
  /** The member runs with a different gossip key, which is never recorded. */
  'wrong-key': {
    ...MISCONFIGURATION,
    setting: 'key',
    wording: ({ who, lasting }) => `give ${who} a wrong key ${lasting}`,
  },
  /** The member runs under the name in a record's `value`. */
  'wrong-name': {
    ...MISCONFIGURATION,
    setting: 'name',
    wording: ({ who, lasting }) => `give ${who} another member's name ${lasting}`,
  },
  /** The member advertises the address in a record's `value`. */
  'wrong-address': {
    ...MISCONFIGURATION,
    setting: 'advertise',
    wording: ({ who, lasting }) => `make ${who} advertise a wrong address ${lasting}`,
  },
} as const satisfies Record<string, FaultDefinition>

export type FaultKind = keyof typeof TABLE

/** The kinds whose rows have these fields. */
export type FaultKindWith<Fields> = {
  [Kind in FaultKind]: (typeof TABLE)[Kind] extends Fields ? Kind : never
}[FaultKind]

/** The fields of `Conditions` that inject a fault. */
export type FaultCondition = (typeof TABLE)[FaultKindWith<{ condition: string }>]['condition']

export const FAULTS: Readonly<
  Record<FaultKind, FaultDefinition & { readonly condition?: FaultCondition }>
> = TABLE

export const FAULT_KINDS = Object.keys(TABLE) as FaultKind[]

/** Undefined if no fault is injected by this field of `Conditions` or `Misconfiguration`. */
export function faultInjectedBy(field: string): FaultKind | undefined {
  return FAULT_KINDS.find((kind) => (FAULTS[kind].condition ?? FAULTS[kind].setting) === field)
}

/** Converts an amount of a condition or a schedule to that of a record. */
export function recordedAmount(kind: FaultKind, amount: number): number {
  return FAULTS[kind].amount?.unit === 'milliseconds' ? amount / 1000 : amount
}
