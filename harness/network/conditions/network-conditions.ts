/**
 * The conditions of a whole network: a link for each direction between two members, an inbox for each member, and the
 * set of active faults. A change takes effect at once, for every packet sent afterwards and for packets that are
 * already queued for a slow receiver.
 */
import { isDeepStrictEqual } from 'node:util'
import { seededRandom } from '../../../agent/runtime/random.ts'
import { getOrInsert } from '../../../analysis/records/get-or-insert.ts'
import {
  affectsLinks,
  type Conditions,
  combine,
  isFiltered,
  keepsPackets,
  type Members,
  NO_FAULTS,
  type Protocol,
} from './conditions.ts'
import { Inbox } from './in-flight.ts'
import { APART_MS, type Fate, Link, type PacketConditions } from './packet-fate.ts'

/**
 * The number of packets that one fault has dropped (`cut`, `lost`), stored for later delivery (`held`) or `damaged`. A
 * dropped or damaged packet is counted for every fault that could have caused that.
 */
export type PacketCounts = { cut: number; lost: number; held: number; damaged?: number }

/** The fields by which conditions select a packet. */
export type PacketHeader = {
  readonly from: string
  readonly to: string
  readonly protocol: Protocol | undefined
  readonly sizeBytes: number
}

/** Delivers a packet that a `hold` or `replay` fault has stored. */
export type Release = (atMs: number) => void

type ActiveFault = {
  readonly counts: Required<PacketCounts>
  readonly kept: Release[]
  readonly conditions: Conditions
  readonly isGlobal: boolean
  readonly delaysSelectively: boolean
  readonly isFrom: (member: string) => boolean
  readonly isTo: (member: string) => boolean
}

export class NetworkConditions<Packet> {
  readonly #seed: number
  readonly #activeFaults = new Map<number, ActiveFault>()
  /** The packet counts by fault id, including those of faults that have ended. */
  readonly #counts = new Map<number, PacketCounts>()
  #lastId = 0
  /** The combined conditions of all links, and the conditions that apply only to some links or packets. */
  #globalConditions = NO_FAULTS
  #selectiveFaults: readonly ActiveFault[] = []
  #interfacesDown: readonly ActiveFault[] = []
  #holdAndReplayFaults: readonly ActiveFault[] = []
  /** The longest transit time of any packet. Infinity while any fault other than a uniform delay is active. */
  longestMs = 0
  /** Whether any member is a slow receiver. */
  hasSlowReceiver = false
  readonly #links = new Map<string, Link>()
  readonly #inboxes = new Map<string, Inbox<Packet>>()

  constructor(seed: number) {
    this.#seed = seed
  }

  /** Activates the conditions, and returns the id to pass to `end`. */
  begin(conditions: Conditions, nowMs: number): number {
    const id = ++this.#lastId
    const { from, to, delayMs, jitterMs, bytesPerSecond } = conditions
    const isGlobal = from === undefined && to === undefined && !isFiltered(conditions)
    const delaysSelectively =
      isFiltered(conditions) && Boolean(delayMs || jitterMs || bytesPerSecond)
    const counts = { cut: 0, lost: 0, held: 0, damaged: 0 }
    this.#counts.set(id, counts)
    this.#activeFaults.set(id, {
      counts,
      kept: [],
      conditions,
      isGlobal,
      delaysSelectively,
      isFrom: memberMatcher(from),
      isTo: memberMatcher(to),
    })
    this.#recompute(nowMs)
    return id
  }

  end(id: number, nowMs: number): void {
    const kept = this.#activeFaults.get(id)?.kept ?? []
    this.#activeFaults.delete(id)
    this.#recompute(nowMs)
    for (const [index, release] of kept.entries()) release(nowMs + index * APART_MS)
  }

  counts(id: number): PacketCounts {
    return { cut: 0, lost: 0, held: 0, ...this.#counts.get(id) }
  }

  countDrop(packet: PacketHeader, { because }: Extract<Fate, { arrives: false }>): void {
    for (const fault of this.#activeFaults.values()) {
      if (!matches(fault, packet)) continue
      const { cut, interfaceDown, loss } = fault.conditions
      if (because === 'cut' && (cut || interfaceDown)) fault.counts.cut++
      if (because === 'lost' && loss) fault.counts.lost++
    }
  }

  countDamage(packet: PacketHeader): void {
    for (const fault of this.#activeFaults.values()) {
      if (fault.conditions.damage && matches(fault, packet)) fault.counts.damaged++
    }
  }

  /** Whether any `hold` or `replay` is active. */
  get isKeeping(): boolean {
    return this.#holdAndReplayFaults.length > 0
  }

  /**
   * Stores a packet for every `replay` fault that matches it, and for the oldest matching `hold` fault. `copy` stores
   * the packet, or returns undefined if there is no room. Returns true if the packet is held and must not be delivered
   * now.
   */
  keep(packet: PacketHeader, copy: () => Release | undefined): boolean {
    let isHeld = false
    for (const fault of this.#holdAndReplayFaults) {
      if (!matches(fault, packet) || (isHeld && fault.conditions.hold)) continue
      if (fault.conditions.hold) isHeld = true
      const release = copy()
      if (release === undefined) continue
      fault.kept.push(release)
      fault.counts.held++
    }
    return isHeld
  }

  /** The link from one member to another. Repeated calls return the same object. */
  link(from: string, to: string): Link {
    const name = `${from} ${to}`
    // Each link has its own random sequence, so traffic on other links cannot change the fate of its n-th packet.
    return getOrInsert(this.#links, name, () => {
      const random = seededRandom(this.#seed, hashOf(name))
      return new Link(this.between.bind(this, from, to), () => random)
    })
  }

  inbox(member: string): Inbox<Packet> {
    return getOrInsert(this.#inboxes, member, () => {
      const inbox = new Inbox<Packet>()
      inbox.starve(this.#starvedMs(member), Number.NEGATIVE_INFINITY)
      return inbox
    })
  }

  /** The current conditions for a packet. `protocol` is undefined if it is neither UDP nor TCP. */
  between(from: string, to: string, protocol?: Protocol, sizeBytes = 0): PacketConditions {
    if (this.isInterfaceDown(from) || this.isInterfaceDown(to)) return { ...NO_FAULTS, cut: true }
    let conditions = this.#globalConditions
    let isSingledOut = false
    for (const fault of this.#selectiveFaults) {
      if (!fault.isFrom(from) || !fault.isTo(to) || !selects(fault.conditions, protocol, sizeBytes))
        continue
      conditions = combine(conditions, fault.conditions)
      isSingledOut ||= fault.delaysSelectively
    }
    return isSingledOut ? { ...conditions, isSingledOut } : conditions
  }

  isInterfaceDown(member: string): boolean {
    for (const { isTo } of this.#interfacesDown) if (isTo(member)) return true
    return false
  }

  #recompute(nowMs: number): void {
    const faults = [...this.#activeFaults.values()]
    this.#interfacesDown = faults.filter(({ conditions }) => conditions.interfaceDown)
    this.#holdAndReplayFaults = faults.filter(({ conditions }) => keepsPackets(conditions))
    const linkFaults = faults.filter(({ conditions }) => affectsLinks(conditions))
    this.#selectiveFaults = linkFaults.filter(({ isGlobal }) => !isGlobal)
    this.#globalConditions = linkFaults
      .filter(({ isGlobal }) => isGlobal)
      .reduce((sum, { conditions }) => combine(sum, conditions), NO_FAULTS)
    const { delayMs, jitterMs } = this.#globalConditions
    const hasOnlyUniformDelay =
      this.#selectiveFaults.length === 0 &&
      this.#interfacesDown.length === 0 &&
      !this.isKeeping &&
      isDeepStrictEqual(this.#globalConditions, { ...NO_FAULTS, delayMs, jitterMs })
    this.longestMs = hasOnlyUniformDelay ? delayMs + jitterMs : Number.POSITIVE_INFINITY
    this.hasSlowReceiver = faults.some(({ conditions }) => conditions.starvedMs)
    for (const [member, inbox] of this.#inboxes) {
      const starvedMs = this.#starvedMs(member)
      if (starvedMs !== inbox.starvedMs) inbox.starve(starvedMs, nowMs)
    }
  }

  #starvedMs(member: string): number {
    return [...this.#activeFaults.values()]
      .filter(({ isTo }) => isTo(member))
      .reduce((sum, { conditions }) => sum + (conditions.starvedMs ?? 0), 0)
  }
}

function matches(fault: ActiveFault, { from, to, protocol, sizeBytes }: PacketHeader): boolean {
  return fault.isFrom(from) && fault.isTo(to) && selects(fault.conditions, protocol, sizeBytes)
}

function selects(filter: Conditions, protocol: Protocol | undefined, sizeBytes: number): boolean {
  if (filter.protocol !== undefined && filter.protocol !== protocol) return false
  return filter.largerThanBytes === undefined || sizeBytes > filter.largerThanBytes
}

function memberMatcher(members: Members): (member: string) => boolean {
  if (members === undefined) return () => true
  const set = new Set(typeof members === 'string' ? [members] : members)
  return (member) => set.has(member)
}

/** Hashes a link's name (FNV-1a), so that its random sequence depends on neither the machine nor creation order. */
function hashOf(name: string): number {
  let hash = 0x811c9dc5
  for (let at = 0; at < name.length; at++) {
    hash = Math.imul(hash ^ name.charCodeAt(at), 0x01000193)
  }
  return hash
}
