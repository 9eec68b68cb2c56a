/**
 * What a network does to packets, as plain values: the same for real packets and for simulated ones. Several may
 * hold at once, and add up: a link that loses 5 % and then 10 % of what is left, one that is cut by either of two.
 *
 *     { loss: 0.05, delayMs: 20, jitterMs: 5 }      everywhere
 *     { from: a, to: [b, c], cut: true }            b and c hear nothing of a
 *     { to: a, starvedMs: 200 }                     a reads its packets late
 *     { to: a, protocol: 'udp', cut: true }         a receives TCP only
 */

/** One member, several, or, when left out, all: those that come later, too. */
export type Members = string | readonly string[] | undefined

export type Protocol = 'udp' | 'tcp'

export type Conditions = Partial<LinkConditions> & {
  readonly from?: Members
  readonly to?: Members
  /** Applies the conditions to this protocol only. */
  readonly protocol?: Protocol
  /** Applies the conditions only to IP packets above this size, headers included. */
  readonly largerThanBytes?: number
  /** Takes down the network interface of the members in `to`: they receive nothing, and their sends fail. */
  readonly interfaceDown?: boolean
  /** Holds packets, and delivers them in order when the fault ends. */
  readonly hold?: boolean
  /** Delivers packets as usual, and a copy of each when the fault ends. */
  readonly replay?: boolean
  /**
   * The members in `to` get too little CPU to read packets, while their timers run on time: each packet waits for
   * this long before its receiver sees it, and they keep their order. When it ends, all that wait are seen at once.
   */
  readonly starvedMs?: number
}

/** For one direction between two members. */
export type LinkConditions = {
  /** Nothing gets through. What is on its way already still arrives. */
  readonly cut: boolean
  /** The share of packets that are lost, from 0 to 1. */
  readonly loss: number
  readonly delayMs: number
  /** Delays are spread evenly over `delayMs` ± this. Packets keep their order all the same. */
  readonly jitterMs: number
  /** The share of packets that arrive twice. */
  readonly duplicates: number
  /** The share of packets that are held back for 10 ms, while those behind them pass. */
  readonly reordering: number
  /** Packets wait for their turn, and are lost when that is more than a second away. */
  readonly bytesPerSecond: number
}

export const CALM: LinkConditions = {
  cut: false,
  loss: 0,
  delayMs: 0,
  jitterMs: 0,
  duplicates: 0,
  reordering: 0,
  bytesPerSecond: Number.POSITIVE_INFINITY,
}

/** What holds for a packet that meets one after the other. */
export function together(one: LinkConditions, other: Partial<LinkConditions>): LinkConditions {
  return {
    cut: one.cut || other.cut === true,
    loss: either(one.loss, other.loss),
    delayMs: one.delayMs + (other.delayMs ?? 0),
    jitterMs: one.jitterMs + (other.jitterMs ?? 0),
    duplicates: either(one.duplicates, other.duplicates),
    reordering: either(one.reordering, other.reordering),
    bytesPerSecond: Math.min(one.bytesPerSecond, other.bytesPerSecond ?? CALM.bytesPerSecond),
  }
}

/** How probable it is that at least one of two things happens. */
function either(one: number, other = 0): number {
  return one + other - one * other
}

type Rule = { readonly accepts: (value: unknown) => boolean; readonly expected: string }

const range = (min: number, max: number, expected: string): Rule => ({
  accepts: (value) => typeof value === 'number' && min <= value && value <= max,
  expected,
})
const SHARE = range(0, 1, 'a fraction from 0 to 1')
const TIME = range(0, 86_400_000, 'milliseconds, from 0 to one day')
const BOOLEAN: Rule = {
  accepts: (value) => value === undefined || typeof value === 'boolean',
  expected: 'true or false',
}
const RULES: Record<Exclude<keyof Conditions, 'from' | 'to'>, Rule> = {
  cut: BOOLEAN,
  loss: SHARE,
  delayMs: TIME,
  jitterMs: TIME,
  duplicates: SHARE,
  reordering: SHARE,
  bytesPerSecond: range(1, Number.MAX_SAFE_INTEGER, 'at least 1 byte per second'),
  starvedMs: TIME,
  interfaceDown: BOOLEAN,
  hold: BOOLEAN,
  replay: BOOLEAN,
  protocol: { accepts: (value) => value === 'udp' || value === 'tcp', expected: "'udp' or 'tcp'" },
  largerThanBytes: range(0, 65_535, 'bytes, from 0 to 65535'),
}

/** Whether the conditions select packets by protocol or size. */
export function isFiltered({ protocol, largerThanBytes }: Conditions): boolean {
  return protocol !== undefined || largerThanBytes !== undefined
}

/** Whether the conditions act on packets in transit, as opposed to a whole host. */
export function affectsLinks(conditions: Conditions): boolean {
  return Object.keys(conditions).some((name) => name in CALM)
}

/** Whether the conditions keep packets, or copies of them, until they end. */
export function keepsPackets({ hold, replay }: Conditions): boolean {
  return hold === true || replay === true
}

/** One sentence per problem; empty when the conditions are valid. */
export function conditionsProblems(conditions: Conditions): readonly string[] {
  const { from, to: _, ...values } = conditions
  const problems = Object.entries(values).flatMap(([name, value]) => {
    if (!Object.hasOwn(RULES, name)) {
      return [`unknown condition ${name}: expected ${Object.keys(RULES).join(', ')}`]
    }
    const { accepts, expected } = RULES[name as keyof typeof RULES]
    return accepts(value) ? [] : [`invalid ${name} ${value}: expected ${expected}`]
  })
  const hostWide = ['starvedMs', 'interfaceDown'].find((name) => name in values)
  if (hostWide !== undefined && (from !== undefined || isFiltered(conditions))) {
    problems.push(`${hostWide} applies to whole members: select them with \`to\` only`)
  } else if (isFiltered(conditions) && !affectsLinks(conditions) && !keepsPackets(conditions)) {
    problems.push(
      'protocol and largerThanBytes only select packets: add an effect such as cut: true',
    )
  }
  if (conditions.hold && conditions.replay) problems.push('use either hold or replay, not both')
  return problems
}
