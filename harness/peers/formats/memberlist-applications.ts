/** What the application on top of memberlist gossips: user messages, and its part of a state sync. */
import { UPDATE_ID_CHARS } from '../../../agent/contract.ts'
import type { Address, MemberUpdate } from '../../../agent/protocol/message.ts'
import { FIELD, Fields } from '../../../analysis/readers/memberlist/fields.ts'
import { NO_BYTES } from '../../../analysis/readers/packets/bytes.ts'
import type { ApplicationBroadcast } from '../script/messages.ts'
import { type Packable, pack, typed } from './msgpack.ts'

export interface Application {
  /** Takes a real member's state. */
  merge(state: Uint8Array): void
  /** Takes a real member's user message. */
  hear?(message: Uint8Array): void
  /** Whether a user message announces a join or a leave. */
  isMembership?(message: Uint8Array): boolean
  /** A peer's metadata, given that of the first real member. Both are binary strings. */
  varyMeta?(this: void, meta: string, peer: Address): string
  /** The peers' state, given their entries in the member list. */
  state(peers: readonly MemberUpdate[]): Uint8Array
  announce?(change: 'join' | 'leave', peer: Address): ApplicationBroadcast
  publish(peer: Address, payload: string): ApplicationBroadcast
}

/** The first byte of Serf's messages. */
const SERF = { leave: 0, join: 1, state: 2, event: 3 } as const
/** The length of Serf's buffer of recent events, which every state sync carries. */
const SERF_EVENTS = 512
const fields = new Fields()

/** Recognizes the application by a real member's state. */
export function applicationOf(state: Uint8Array): Application {
  return serfClockIn(state) === undefined ? new UnknownApplication() : new Serf()
}

/** In a converged cluster all members hold the same state, so the peers return the one that they got last. */
class UnknownApplication implements Application {
  #state: Uint8Array = NO_BYTES

  merge(state: Uint8Array): void {
    this.#state = state
  }

  state(): Uint8Array {
    return this.#state
  }

  publish(_peer: Address, payload: string): ApplicationBroadcast {
    return { key: payload, bytes: Buffer.from(payload) }
  }
}

/** Serf, and thus Consul. It orders joins and leaves by a Lamport clock, and takes a leave without an intent for a failure. */
class Serf implements Application {
  #clock = 1
  #eventClock = 1
  /** The time of each peer's last intent. */
  readonly #intentTimes = new Map<Address, number>()
  /** A ring, indexed by an event's time. */
  readonly #recentEvents: Packable[] = Array(SERF_EVENTS).fill(null)

  isMembership([type]: Uint8Array): boolean {
    return type === SERF.join || type === SERF.leave
  }

  merge(state: Uint8Array): void {
    this.#clock = Math.max(this.#clock, serfClockIn(state) ?? 0)
  }

  state(peers: readonly MemberUpdate[]): Uint8Array {
    const times = peers.map(({ member }) => [member, this.#intentTimes.get(member) ?? 1])
    const state = {
      EventLTime: this.#eventClock,
      Events: this.#recentEvents,
      LTime: this.#clock,
      LeftMembers: peers.filter(({ status }) => status === 'left').map(({ member }) => member),
      QueryLTime: 1,
      StatusLTimes: Object.fromEntries(times),
    }
    return typed(SERF.state, pack(state))
  }

  announce(change: 'join' | 'leave', peer: Address): ApplicationBroadcast {
    this.#intentTimes.set(peer, ++this.#clock)
    const intent = { LTime: this.#clock, Node: peer, ...(change === 'leave' && { Prune: false }) }
    return {
      key: `${change} ${peer}`,
      bytes: typed(SERF[change], pack(intent)),
      isMembership: true,
    }
  }

  /** Serf's agent logs only the name of an event, so that is the update's id. */
  publish(_peer: Address, payload: string): ApplicationBroadcast {
    const id = payload.slice(0, UPDATE_ID_CHARS)
    const event = { CC: false, LTime: this.#eventClock++, Name: id, Payload: payload }
    const { LTime, Name, Payload } = event
    this.#recentEvents[LTime % SERF_EVENTS] = { Events: [{ Name, Payload }], LTime }
    return { key: id, bytes: typed(SERF.event, pack(event)) }
  }
}

function serfClockIn(state: Uint8Array): number | undefined {
  return state[0] === SERF.state && fields.read(state, 1) ? fields.uint(FIELD.LTime) : undefined
}
