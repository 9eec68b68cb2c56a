/** Packets of members as what they thought of each other, told by an eyewitness, while they come or from a file. */
import { PacketFileParser } from '../../../analysis/readers/packet-file/packet-file.ts'
import type { ProbeCycle, ProbeTable } from '../../../analysis/records/probe-table.ts'
import { ProbeTableBuilder } from '../../../analysis/records/probe-table-builder.ts'
import type { UnansweredPing } from '../../../analysis/records/unanswered-ping.ts'
import type { ViewChange } from '../../../analysis/records/view-change.ts'
import { Eyewitness } from '../../cluster/eyewitness/eyewitness.ts'
import type { Language } from '../../cluster/eyewitness/language.ts'
import { memberlist } from '../../cluster/eyewitness/memberlist.ts'
import { swimbench } from '../../cluster/eyewitness/swimbench.ts'
import { unansweredPing } from '../../cluster/eyewitness/unanswered.ts'
import { unsealWith } from '../../cluster/eyewitness/unseal.ts'
import type { HeardEvent } from '../../cluster/member-rows.ts'
import { RecentPackets } from './recent-packets.ts'

export type PacketStory = {
  /** In seconds since 1970, as all times here. */
  readonly changes: readonly ViewChange[]
  readonly probes: ProbeTable
  readonly unanswered: readonly UnansweredPing[]
  readonly packets: number
  /** Datagrams, by whether they could be read. */
  readonly understood: number
  readonly unread: number
  /** Why the capture ends early. */
  readonly damage: string | undefined
}

type Told = Pick<PacketStory, 'changes' | 'probes' | 'unanswered'>

/** A probe cycle that is over; its times count from the first packet. */
export type SeenCycle = ProbeCycle & {
  /** Until its answer, or until it was given up. */
  readonly seconds: number
}

/** Is told as it happens. */
export type PacketListener = {
  onChange(change: ViewChange): void
  onCycle(cycle: SeenCycle): void
}

const NOBODY: PacketListener = { onChange() {}, onCycle() {} }
/** Whoever watches for days is told of the last of it. */
const KEPT_MAX = 2 ** 18
/** When one language has been understood so often, and another never, nobody speaks the other. */
const CLEAR_AFTER = 100

export class PacketStoryTeller {
  readonly #recent = new RecentPackets()
  /** Which members they are shows in what can be read. */
  #listeners: readonly Listener[]
  readonly #parser = new PacketFileParser(({ atS, bytes }) => this.#take(atS, bytes))
  #beganS: number | undefined

  /** `keys`: of an encrypted cluster. */
  constructor(keys: readonly Uint8Array[], { onChange, onCycle }: PacketListener = NOBODY) {
    const unseal = keys.length === 0 ? undefined : unsealWith(keys)
    this.#listeners = [memberlist(unseal), swimbench].map((language): Listener => {
      const listener = new Listener(language, {
        onChange: (change) => {
          const { atS } = change
          if (this.#best === listener) onChange({ ...change, atS: atS + (this.#beganS ?? 0) })
        },
        onCycle: (cycle) => {
          if (this.#best === listener) onCycle(cycle)
        },
      })
      return listener
    })
  }

  /** The bytes of a capture, in pieces of any size. */
  push(piece: Uint8Array): void {
    this.#parser.push(piece)
  }

  end(): PacketStory {
    const { packets, damage } = this.#parser.end()
    const { understood, unread } = this.#best
    return { ...this.#best.end(this.#beganS ?? 0), packets, understood, unread, damage }
  }

  /** What was seen so far, in seconds from its beginning; of probe cycles a listener is told. */
  get soFar(): Pick<PacketStory, 'changes' | 'unanswered'> {
    return this.#best
  }

  /** Of the first packet, in seconds since 1970; undefined before it. */
  get beganS(): number | undefined {
    return this.#beganS
  }

  /** Datagrams so far, by whether they could be read. */
  get datagrams(): { readonly understood: number; readonly unread: number } {
    return this.#best
  }

  get #best(): Listener {
    const [one, other] = this.#listeners as [Listener, Listener?]
    return other !== undefined && other.understood > one.understood ? other : one
  }

  #take(atS: number, bytes: Uint8Array): void {
    if (this.#recent.has(bytes, atS)) return
    this.#beganS ??= atS
    // Nanoseconds since 1970 are more than a number holds.
    const atNs = Math.round((atS - this.#beganS) * 1e9)
    const packet = { sentNs: atNs, arrivesNs: atNs, bytes: bufferOf(bytes) }
    for (const listener of this.#listeners) listener.take(packet)
    if (this.#listeners.length === 1 || this.#best.understood < CLEAR_AFTER) return
    this.#listeners = this.#listeners.filter(({ understood }) => understood > 0)
  }
}

class Listener {
  #changes: ViewChange[] = []
  #cycles: ProbeCycle[] = []
  readonly #eyewitness: Eyewitness
  readonly #listener: PacketListener
  #lastNs = 0
  understood = 0
  unread = 0

  constructor(language: Language, listener: PacketListener) {
    this.#listener = listener
    this.#eyewitness = new Eyewitness((packet) => {
      const said = language(packet)
      if (packet.protocol === 'udp') {
        if (said.problem === undefined) this.understood += 1
        else this.unread += 1
      }
      return said
    })
  }

  take(packet: Parameters<Eyewitness['take']>[0]): void {
    this.#lastNs = packet.sentNs
    for (const event of this.#eyewitness.take(packet)) this.#hear(event)
  }

  /** `beganS`: when the capture began. */
  end(beganS: number): Told {
    for (const event of this.#eyewitness.report(this.#lastNs)) this.#hear(event)
    const builder = new ProbeTableBuilder()
    for (const cycle of this.#cycles) {
      const [intendedAtS, sentAtS] = [cycle.intendedAtS + beganS, cycle.sentAtS + beganS]
      builder.append({ ...cycle, intendedAtS, sentAtS })
    }
    const changes = this.#changes.map((one) => ({ ...one, atS: one.atS + beganS }))
    return { changes, probes: builder.build(), unanswered: this.#unansweredSince(beganS) }
  }

  get changes(): readonly ViewChange[] {
    return this.#changes
  }

  get unanswered(): readonly UnansweredPing[] {
    return this.#unansweredSince(0)
  }

  #unansweredSince(beganS: number): readonly UnansweredPing[] {
    return this.#eyewitness.testimony.unanswered.map((cycle) =>
      unansweredPing(cycle, (atNs) => atNs / 1e9 + beganS),
    )
  }

  #hear(event: HeardEvent): void {
    if (event.event === 'member') {
      const { agent, peer, state, incarnation = null, why = null, by = null, timeNs } = event
      const atS = timeNs / 1e9
      const change = { atS, agent, member: peer, status: state, incarnation, why, by }
      this.#changes = withOne(this.#changes, change)
      this.#listener.onChange(change)
    }
    if (event.event !== 'probes') return
    for (const [, target, intendedNs, sentNs, ackNs, outcome] of event.rows) {
      const cycle: ProbeCycle = {
        agent: event.agent,
        target: event.targets[target] ?? '',
        intendedAtS: intendedNs / 1e9,
        sentAtS: sentNs / 1e9,
        answerS: ackNs === null ? Number.NaN : (ackNs - sentNs) / 1e9,
        outcome,
      }
      const seconds = ((ackNs ?? event.timeNs) - sentNs) / 1e9
      this.#listener.onCycle({ ...cycle, seconds })
      this.#cycles = withOne(this.#cycles, cycle)
    }
  }
}

/** Of the same bytes, and no copy of them. */
function bufferOf({ buffer, byteOffset, length }: Uint8Array): Buffer {
  return Buffer.from(buffer, byteOffset, length)
}

/** The same list, or its younger half where it has grown too long. */
function withOne<T>(list: T[], one: T): T[] {
  const kept = list.length < KEPT_MAX ? list : list.slice(KEPT_MAX / 2)
  kept.push(one)
  return kept
}
