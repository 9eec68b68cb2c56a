/**
 * The conditions of a whole network: a link for each direction between two members, an inbox for each member, and
 * one place where conditions begin and end. That takes effect at once, for every packet that is sent after it
 * and, of starved members, for those that wait already.
 */
import { isDeepStrictEqual } from 'node:util'
import { seededRandom } from '../../../agent/runtime/random.ts'
import { CALM, type Conditions, type LinkConditions, type Members, together } from './conditions.ts'
import { Inbox } from './in-flight.ts'
import { Link } from './packet-fate.ts'

type Active = {
  readonly conditions: Conditions
  readonly isEverywhere: boolean
  readonly isFrom: (member: string) => boolean
  readonly isTo: (member: string) => boolean
}

export class NetworkConditions<Packet> {
  readonly #seed: number
  readonly #active = new Map<number, Active>()
  #newest = 0
  /** What holds between all members, and the conditions that hold between some. */
  #everywhere = CALM
  #somewhere: readonly Active[] = []
  /** How long any packet is under way at most; Infinity while it can meet more than a delay. */
  longestMs = 0
  /** Whether anybody reads packets late. */
  isAnybodyStarved = false
  readonly #links = new Map<string, Link>()
  readonly #inboxes = new Map<string, Inbox<Packet>>()

  constructor(seed: number) {
    this.#seed = seed
  }

  /** Returns the number to end them by. */
  begin(conditions: Conditions, nowMs: number): number {
    const id = ++this.#newest
    const { from, to } = conditions
    const isEverywhere = from === undefined && to === undefined
    this.#active.set(id, { conditions, isEverywhere, isFrom: oneOf(from), isTo: oneOf(to) })
    this.#changed(nowMs)
    return id
  }

  end(id: number, nowMs: number): void {
    this.#active.delete(id)
    this.#changed(nowMs)
  }

  /** Always the same one for the same members. */
  link(from: string, to: string): Link {
    const name = `${from} ${to}`
    const known = this.#links.get(name)
    if (known !== undefined) return known
    // The n-th packet has the same luck in every run with the same seed, whatever others send.
    const chance = seededRandom(this.#seed, numberOf(name))
    const link = new Link(
      () => this.between(from, to),
      () => chance,
    )
    this.#links.set(name, link)
    return link
  }

  inbox(member: string): Inbox<Packet> {
    const known = this.#inboxes.get(member)
    if (known !== undefined) return known
    const inbox = new Inbox<Packet>()
    inbox.starve(this.#starvedMs(member), Number.NEGATIVE_INFINITY)
    this.#inboxes.set(member, inbox)
    return inbox
  }

  /** What packets between them meet now. */
  between(from: string, to: string): LinkConditions {
    let conditions = this.#everywhere
    for (const one of this.#somewhere) {
      if (one.isFrom(from) && one.isTo(to)) conditions = together(conditions, one.conditions)
    }
    return conditions
  }

  #changed(nowMs: number): void {
    const active = [...this.#active.values()].filter(({ conditions }) => isOfLinks(conditions))
    this.#somewhere = active.filter(({ isEverywhere }) => !isEverywhere)
    this.#everywhere = active
      .filter(({ isEverywhere }) => isEverywhere)
      .reduce((sum, { conditions }) => together(sum, conditions), CALM)
    const { delayMs, jitterMs } = this.#everywhere
    const isDelayAlone =
      this.#somewhere.length === 0 &&
      isDeepStrictEqual(this.#everywhere, { ...CALM, delayMs, jitterMs })
    this.longestMs = isDelayAlone ? delayMs + jitterMs : Number.POSITIVE_INFINITY
    this.isAnybodyStarved = [...this.#active.values()].some(
      ({ conditions }) => conditions.starvedMs,
    )
    for (const [member, inbox] of this.#inboxes) {
      const starvedMs = this.#starvedMs(member)
      if (starvedMs !== inbox.starvedMs) inbox.starve(starvedMs, nowMs)
    }
  }

  #starvedMs(member: string): number {
    return [...this.#active.values()]
      .filter(({ isTo }) => isTo(member))
      .reduce((sum, { conditions }) => sum + (conditions.starvedMs ?? 0), 0)
  }
}

/** Whether they are about more than how late members read. */
function isOfLinks(conditions: Conditions): boolean {
  return Object.keys(conditions).some((name) => name in CALM)
}

function oneOf(members: Members): (member: string) => boolean {
  if (members === undefined) return () => true
  const set = new Set(typeof members === 'string' ? [members] : members)
  return (member) => set.has(member)
}

/** The same number for the same name on every machine (FNV-1a): chance does not depend on who came first. */
function numberOf(name: string): number {
  let hash = 0x811c9dc5
  for (let at = 0; at < name.length; at++) {
    hash = Math.imul(hash ^ name.charCodeAt(at), 0x01000193)
  }
  return hash
}
