/** Keeps the packets of a network in a file, and tells of each to whoever wants to know. */
import { setImmediate as othersHeard } from 'node:timers/promises'
import { Capture } from '../machine/files/capture.ts'
import { monotonicEpochNs } from '../machine/now-ns.ts'
import { JoinedPackets } from './join-packets.ts'
import { type Kept, PacketReader, type SeenPacket, type WireListener } from './packet-reader.ts'
import { PACKET_OVERHEAD_BYTES, sectionBlock, writePacket } from './wire/pcapng.ts'
import type { Wire } from './wire.ts'

export type PacketOptions = {
  /** Where all packets are kept, as pcapng. */
  readonly packetsPath?: string | undefined
  /**
   * Called for every packet, whether it is kept or not: a tenth of a second after it was sent, or a second where it
   * may have come from another machine.
   */
  readonly onPacket?: ((packet: SeenPacket) => void) | undefined
}

const LOST_BETWEEN = 'lost between the machines'
const HELD_NS_MAX = 0xffff_ffff
/** Where a block of statistics has the number of its interface. */
const INTERFACE_AT = 8
const NOTHING = Buffer.alloc(0)

export async function recordPackets(
  wires: readonly Wire[],
  { packetsPath, onPacket }: PacketOptions,
): Promise<void> {
  await using capture = packetsPath === undefined ? undefined : new Capture(packetsPath)
  if (wires.length === 1 && wires[0]?.isHere) {
    const reader = new PacketReader()
    const listener = onPacket && { packet: onPacket }
    await read(wires, (_, piece = NOTHING) => reader.take(piece, listener), capture)
    return
  }
  const joined = new JoinedRecord(wires, onPacket)
  await read(wires, (wire, piece) => joined.take(wire, piece), capture)
}

/** Writes what `take` returns. When that fails, it reads on, because wires wait for it in the end. */
async function read(
  wires: readonly Wire[],
  take: (wire: number, piece: Buffer | undefined) => Buffer | Promise<Buffer>,
  capture: Capture | undefined,
): Promise<void> {
  let failure: unknown
  const keep = async (wire: number, piece: Buffer | undefined) => {
    try {
      if (failure !== undefined) return
      const kept = await take(wire, piece)
      await capture?.write(kept)
    } catch (error) {
      failure = error
    }
  }
  await Promise.all(
    wires.map(async ({ packets }, wire) => {
      for await (const piece of packets) await keep(wire, piece)
      await keep(wire, undefined)
    }),
  )
  if (failure !== undefined) throw failure
}

type Joined = SeenPacket & Kept

/** Makes one record of those of several wires, with the times of our clock. */
class JoinedRecord {
  readonly #wires: readonly Wire[]
  readonly #onPacket: PacketOptions['onPacket']
  readonly #readers: readonly PacketReader[]
  readonly #epochNs = monotonicEpochNs()
  readonly #packets: JoinedPackets<Joined>
  /** By wire, what the numbers of its interfaces are in the joined record. */
  readonly #interfaces: readonly number[][]
  #interfaceCount = 0
  #written: Buffer[] = [sectionBlock('swimbench', this.#epochNs)]

  constructor(wires: readonly Wire[], onPacket: PacketOptions['onPacket']) {
    this.#wires = wires
    this.#onPacket = onPacket
    this.#readers = wires.map(() => new PacketReader())
    this.#interfaces = wires.map(() => [])
    this.#packets = new JoinedPackets(wires.length, (packet, wire) => this.#tell(packet, wire))
  }

  /** Takes what a wire tells, or its end. Returns what is to be written. */
  async take(wire: number, piece: Buffer | undefined): Promise<Buffer> {
    if (piece === undefined) this.#packets.told(wire, Number.POSITIVE_INFINITY)
    else this.#readers[wire]?.take(piece, this.#listener(wire))
    // After this process has been held up, there is something to hear from every wire.
    await othersHeard()
    this.#packets.tellDue()
    return Buffer.concat(this.#written.splice(0))
  }

  #listener(number: number): WireListener {
    const wire = this.#wires[number] as Wire
    return {
      interface: (block) => {
        this.#interfaces[number]?.push(this.#interfaceCount++)
        this.#written.push(Buffer.from(block))
      },
      statistics: (block) => {
        const renumbered = Buffer.from(block)
        const own = block.readUInt32LE(INTERFACE_AT)
        renumbered.writeUInt32LE(this.#interfaces[number]?.[own] ?? 0, INTERFACE_AT)
        this.#written.push(renumbered)
      },
      packet: ({ sentNs, arrivesNs, bytes, ...packet }, kept) =>
        this.#packets.sent(number, {
          ...packet,
          ...kept,
          sentNs: wire.toOurs(sentNs),
          arrivesNs: arrivesNs === null ? null : wire.toOurs(arrivesNs),
          bytes: Buffer.from(bytes),
        }),
      crossed: (crossing) => {
        const [atNs, arrivesNs] = [wire.toOurs(crossing.atNs), wire.toOurs(crossing.arrivesNs)]
        this.#packets.crossed(number, { ...crossing, atNs, arrivesNs })
      },
      told: (untilNs) => this.#packets.told(number, wire.toOurs(untilNs), wire.clockBoundNs),
    }
  }

  #tell(packet: Joined, wire: number): void {
    this.#onPacket?.(packet)
    const { interfaceId, sentNs, arrivesNs, bytes, crossing, comment } = packet
    if (interfaceId === undefined) return
    const words = crossing !== undefined && arrivesNs === null ? LOST_BETWEEN : comment
    const sentAt = this.#epochNs + BigInt(sentNs)
    const captured = {
      bytes,
      start: 0,
      sizeBytes: bytes.length,
      sentS: Number(sentAt / 1_000_000_000n),
      sentNs: Number(sentAt % 1_000_000_000n),
    }
    const heldNs = Math.min(HELD_NS_MAX, Math.max(0, (arrivesNs ?? sentNs) - sentNs))
    const block = Buffer.alloc(bytes.length + words.length + PACKET_OVERHEAD_BYTES)
    const number = this.#interfaces[wire]?.[interfaceId] ?? 0
    this.#written.push(block.subarray(0, writePacket(block, 0, number, captured, heldNs, words)))
  }
}
