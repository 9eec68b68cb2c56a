/** The cases of `swimbench check`, and what an implementation guarantees in them. */

export const CASE_NAMES = [
  'crash',
  'graceful-leave',
  'restart',
  'restart-new-address',
  'address-reuse',
  'seed-lost',
  'short-pause',
  'cut-link',
  'udp-blocked',
  'interface-down',
  'short-partition',
  'long-partition',
  'churn',
  'stale-packets',
] as const

export type CaseName = (typeof CASE_NAMES)[number]

/** The case that draws its faults. It runs only when it is named, and no implementation is exempt from it. */
export const RANDOM = 'random'

/** No case has more members running at once. Guarantees apply to clusters up to this size. */
export const CASE_MEMBERS = 5

/** Times are worst cases, not averages. A generous deadline costs little, because waits end early. */
export type Guarantees = {
  /** The longest time from a member going silent until every peer has declared it dead, with unconfirmed suspicions. */
  readonly detectionMs: number
  /**
   * The longest time from a join, or the end of a fault, until all views agree. Allow two rounds of the slowest repair
   * timer.
   */
  readonly repairMs: number
  /** A pause or partition this long may cause suspicions, but no member is declared dead. */
  readonly toleratedOutageMs: number
  /** How long members keep contacting, or gossiping about, a dead or departed member. Omit it if they never stop. */
  readonly retentionMs?: number | undefined
  /** The period of the slowest routine traffic, such as state sync. Traffic is compared over windows of this length. */
  readonly syncIntervalMs?: number | undefined
  /** How long a new cluster must run before its failure detector is calibrated. */
  readonly warmupMs?: number | undefined
  /** Cases that the design does not promise to pass, each with the reason. They still run. */
  readonly notGuaranteed?: Readonly<Partial<Record<CaseName, string>>> | undefined
}
