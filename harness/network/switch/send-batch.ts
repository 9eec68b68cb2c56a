/** A batch of packets that are sent to their receivers with one system call, sendmmsg. */
import { AF_INET, AF_PACKET, addressOf, MSG_DONTWAIT, sendmmsg } from './system-calls.ts'

export const SENDS_MAX = 64
/** The size of struct sockaddr_ll. struct sockaddr_in is shorter, and the kernel ignores the extra bytes. */
const ADDRESS_BYTES = 20
const HARDWARE_ADDRESS_BYTES = 6
/** ETH_P_IP, in network order. */
const IPV4 = 0x0008
/** The sizes of struct mmsghdr (`MESSAGE`) and struct iovec (`VECTOR`), and their field offsets, in 32-bit words. */
const MESSAGE = 16
const NAME = 0
const NAME_BYTES = 2
const VECTORS = 4
const VECTOR_COUNT = 6
const VECTOR = 4
const VECTOR_BYTES = 2

/** A packet's destination, as a kernel socket address. */
export type LinkAddress = { readonly bytes: Uint8Array; readonly pointer: number }

/** The address of a host: the switch's end of its link, and the hardware address of the host's end. */
export function linkAddress(interfaceIndex: number, hardwareAddress: Uint8Array): LinkAddress {
  const bytes = Buffer.alloc(ADDRESS_BYTES)
  bytes.writeUInt16LE(AF_PACKET, 0)
  bytes.writeUInt16LE(IPV4, 2)
  bytes.writeInt32LE(interfaceIndex, 4)
  bytes.writeUInt8(HARDWARE_ADDRESS_BYTES, 11)
  bytes.set(hardwareAddress, 12)
  return { bytes, pointer: addressOf(bytes) }
}

/** The address of a UDP port. */
export function internetAddress(address: string, port: number): LinkAddress {
  const bytes = Buffer.alloc(ADDRESS_BYTES)
  bytes.writeUInt16LE(AF_INET, 0)
  bytes.writeUInt16BE(port, 2)
  bytes.set(address.split('.').map(Number), 4)
  return { bytes, pointer: addressOf(bytes) }
}

export class SendBatch {
  count = 0
  /** When each packet was due for delivery. */
  readonly dueMs = new Float64Array(SENDS_MAX)
  readonly #fd: number
  readonly #messages = new Uint32Array(SENDS_MAX * MESSAGE)
  readonly #vectors = new Uint32Array(SENDS_MAX * VECTOR)
  readonly #pointer: number

  constructor(fd: number) {
    this.#fd = fd
    this.#pointer = addressOf(new Uint8Array(this.#messages.buffer))
    const vectors = addressOf(new Uint8Array(this.#vectors.buffer))
    for (let slot = 0; slot < SENDS_MAX; slot++) {
      const message = slot * MESSAGE
      this.#messages[message + NAME_BYTES] = ADDRESS_BYTES
      setPointer(this.#messages, message + VECTORS, vectors + slot * VECTOR * 4)
      this.#messages[message + VECTOR_COUNT] = 1
    }
  }

  get isFull(): boolean {
    return this.count === SENDS_MAX
  }

  /** The packet at `pointer` must stay there until it has been sent. */
  add(to: LinkAddress, pointer: number, sizeBytes: number, dueMs: number): void {
    const slot = this.count++
    setPointer(this.#messages, slot * MESSAGE + NAME, to.pointer)
    setPointer(this.#vectors, slot * VECTOR, pointer)
    this.#vectors[slot * VECTOR + VECTOR_BYTES] = sizeBytes
    this.dueMs[slot] = dueMs
  }

  /** Sends all packets in the batch. Returns the number of packets that the kernel refused. */
  send(): number {
    let refused = 0
    for (let slot = 0; slot < this.count;) {
      const messages = this.#pointer + slot * MESSAGE * 4
      const sent = sendmmsg(this.#fd, messages, this.count - slot, MSG_DONTWAIT)
      // An error applies to the first packet only, so the rest are still tried.
      if (sent < 0) refused++
      slot += Math.max(1, sent)
    }
    this.count = 0
    return refused
  }
}

function setPointer(words: Uint32Array, at: number, pointer: number): void {
  words[at] = pointer >>> 0
  words[at + 1] = pointer / 0x1_0000_0000
}
