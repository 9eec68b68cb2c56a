/** Writes a virtual network's packets to a capture file, and passes each to an optional callback. */

import { setImmediate as pendingInputRead } from 'node:timers/promises'
import { Capture } from '../machine/files/capture.ts'
import { monotonicEpochNs } from '../machine/now-ns.ts'
import { DAMAGED } from './conditions/describe-fate.ts'
import { JoinedPackets } from './join-packets.ts'
import type { SwitchProcessOptions } from './messages.ts'
import { type CaptureListener, type Kept, PacketReader, type SeenPacket } from './packet-reader.ts'
import { PACKET_OVERHEAD_BYTES, sectionBlock, writePacket } from './switch/pcapng.ts'
import type { VirtualSwitch } from './virtual-switch.ts'

export type PacketOptions = {
  /** The path of the pcapng file. */
  readonly packetsPath?: string | undefined
  /** The size limit of that file. Later packets are omitted and counted. */
  readonly packetBytesMax?: number | undefined
  /**
   * Called for every undamaged packet, even if it is not kept in the file. The call comes within a tenth of a second of
   * the send, or within a second if the network spans several machines.
   */
  readonly onPacket?: ((packet: SeenPacket) => void) | undefined
}

const LOST_BETWEEN = 'lost between the machines'
const HELD_NS_MAX = 0xffff_ffff
/** The offset of the interface number in a statistics block. */
const INTERFACE_AT = 8
const EMPTY = Buffer.alloc(0)

const PACKET_BYTES_MAX = 256 * 2 ** 20
const UNLIMITED = Number.MAX_SAFE_INTEGER

/** What a network's process must send for `recordPackets`. */
export function captureOptions({
  packetsPath,
  packetBytesMax = PACKET_BYTES_MAX,
  onPacket,
}: PacketOptions): Pick<SwitchProcessOptions, 'packetBytesMax' | 'isWatched'> {
  const isWatched = onPacket !== undefined
  return {
    packetBytesMax: packetsPath !== undefined ? packetBytesMax : isWatched ? UNLIMITED : null,
    isWatched,
  }
}

export async function recordPackets(
  switches: readonly VirtualSwitch[],
  { packetsPath, onPacket }: PacketOptions,
): Promise<void> {
  await using capture = packetsPath === undefined ? undefined : new Capture(packetsPath)
  if (switches.length === 1 && switches[0]?.isHere) {
    const reader = new PacketReader()
    // A damaged packet says what its sender never said, so only the file has it.
    const listener: CaptureListener | undefined = onPacket && {
      packet: (packet, { comment }) => comment.includes(DAMAGED) || onPacket(packet),
    }
    await drainStreams(switches, (_, piece = EMPTY) => reader.take(piece, listener), capture)
    return
  }
  const merged = new MergedCapture(switches, onPacket)
  await drainStreams(switches, (index, piece) => merged.take(index, piece), capture)
}

/**
 * Passes each switch's stream to `take`, and writes the returned bytes. After a failure it keeps draining the streams,
 * because a switch blocks on its pipe at exit.
 */
async function drainStreams(
  switches: readonly VirtualSwitch[],
  take: (index: number, piece: Buffer | undefined) => Buffer | Promise<Buffer>,
  capture: Capture | undefined,
): Promise<void> {
  let failure: unknown
  const writeChunk = async (index: number, piece: Buffer | undefined) => {
    try {
      if (failure !== undefined) return
      const kept = await take(index, piece)
      await capture?.write(kept)
    } catch (error) {
      failure = error
    }
  }
  await Promise.all(
    switches.map(async ({ packets }, index) => {
      for await (const piece of packets) await writeChunk(index, piece)
      await writeChunk(index, undefined)
    }),
  )
  if (failure !== undefined) throw failure
}

type MergedPacket = SeenPacket & Kept

/** Merges the captures of several switches into one, with times on the harness's clock. */
class MergedCapture {
  readonly #switches: readonly VirtualSwitch[]
  readonly #onPacket: PacketOptions['onPacket']
  readonly #readers: readonly PacketReader[]
  readonly #epochNs = monotonicEpochNs()
  readonly #packets: JoinedPackets<MergedPacket>
  /** For each switch, the numbers of its interfaces in the merged capture. */
  readonly #interfaces: readonly number[][]
  #interfaceCount = 0
  #pendingBlocks: Buffer[] = [sectionBlock('swimbench', this.#epochNs)]

  constructor(switches: readonly VirtualSwitch[], onPacket: PacketOptions['onPacket']) {
    this.#switches = switches
    this.#onPacket = onPacket
    this.#readers = switches.map(() => new PacketReader())
    this.#interfaces = switches.map(() => [])
    this.#packets = new JoinedPackets(switches.length, (packet, index) => this.#emit(packet, index))
  }

  /** Takes a chunk of a switch's stream, or undefined at its end. Returns the bytes to write. */
  async take(index: number, piece: Buffer | undefined): Promise<Buffer> {
    if (piece === undefined) this.#packets.watermark(index, Number.POSITIVE_INFINITY)
    else this.#readers[index]?.take(piece, this.#listener(index))
    // If this process has stalled, input from every switch is waiting. Read it first, so that no switch is mistaken for
    // unresponsive.
    await pendingInputRead()
    this.#packets.emitDue()
    return Buffer.concat(this.#pendingBlocks.splice(0))
  }

  #listener(number: number): CaptureListener {
    const vswitch = this.#switches[number] as VirtualSwitch
    return {
      interface: (block) => {
        this.#interfaces[number]?.push(this.#interfaceCount++)
        this.#pendingBlocks.push(Buffer.from(block))
      },
      statistics: (block) => {
        const renumbered = Buffer.from(block)
        const localInterface = block.readUInt32LE(INTERFACE_AT)
        renumbered.writeUInt32LE(this.#interfaces[number]?.[localInterface] ?? 0, INTERFACE_AT)
        this.#pendingBlocks.push(renumbered)
      },
      packet: ({ sentNs, arrivesNs, bytes, ...packet }, kept) =>
        this.#packets.sent(number, {
          ...packet,
          ...kept,
          sentNs: vswitch.toHarnessClock(sentNs),
          arrivesNs: arrivesNs === null ? null : vswitch.toHarnessClock(arrivesNs),
          bytes: Buffer.from(bytes),
        }),
      crossed: (crossing) => {
        const atNs = vswitch.toHarnessClock(crossing.atNs)
        const arrivesNs = vswitch.toHarnessClock(crossing.arrivesNs)
        this.#packets.crossed(number, { ...crossing, atNs, arrivesNs })
      },
      watermark: (untilNs) =>
        this.#packets.watermark(number, vswitch.toHarnessClock(untilNs), vswitch.clockBoundNs),
    }
  }

  #emit(packet: MergedPacket, index: number): void {
    this.#onPacket?.(packet)
    const { interfaceId, sentNs, arrivesNs, bytes, crossing, comment } = packet
    if (interfaceId === undefined) return
    const finalComment = crossing !== undefined && arrivesNs === null ? LOST_BETWEEN : comment
    const sentAt = this.#epochNs + BigInt(sentNs)
    const captured = {
      bytes,
      start: 0,
      sizeBytes: bytes.length,
      sentS: Number(sentAt / 1_000_000_000n),
      sentNs: Number(sentAt % 1_000_000_000n),
    }
    const heldNs = Math.min(HELD_NS_MAX, Math.max(0, (arrivesNs ?? sentNs) - sentNs))
    const block = Buffer.alloc(bytes.length + finalComment.length + PACKET_OVERHEAD_BYTES)
    const number = this.#interfaces[index]?.[interfaceId] ?? 0
    this.#pendingBlocks.push(
      block.subarray(0, writePacket(block, 0, number, captured, heldNs, finalComment)),
    )
  }
}
