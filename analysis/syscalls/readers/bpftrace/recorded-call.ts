/** A system call as recorded by our bpftrace program: one line of numbers, plus one line for each datagram. */

import ipaddr from 'ipaddr.js'
import { uint16 } from '../../../readers/packets/bytes.ts'
import { errnoName } from '../errno-names.ts'
import { callName } from '../strace/call-name.ts'
import { internetPeer } from '../strace/datagrams.ts'
import type { Syscall, SyscallMessage } from '../syscall.ts'

const ERRNO_MAX = 4095

export class RecordedCall implements Syscall {
  readonly pid: string
  readonly tid: number
  readonly name: string
  readonly startNs: number
  readonly endNs: number
  readonly result: number
  readonly errno: string
  readonly #fd: number
  /** Keyed by the message's index within the call. */
  readonly #messages = new Map<number, RecordedMessage>()
  /** The description of the file descriptor. The parser sets it once all earlier calls have been processed. */
  descriptorText = ''

  /** `fields`: pid, tid, call, enterNs, exitNs, result, first argument. */
  constructor(fields: readonly string[], name: string) {
    const [pid = '', tid, , enterNs, exitNs, result, firstArgument] = fields
    const returned = Number(result)
    const failed = returned < 0 && returned >= -ERRNO_MAX
    this.pid = pid
    this.tid = Number(tid)
    this.name = name
    this.startNs = Number(enterNs)
    this.endNs = Number(exitNs)
    this.result = failed ? -1 : returned
    this.errno = failed ? errnoName(-returned) : ''
    // The argument is a 64-bit register, of which only the low 32 bits are the descriptor.
    const fd = callName(name).takesDescriptor
      ? Number(BigInt.asIntN(32, BigInt(firstArgument ?? -1)))
      : -1
    this.#fd = fd < 0 ? -1 : fd
  }

  get durationNs(): number {
    return this.endNs - this.startNs
  }

  add(message: RecordedMessage): void {
    if (!this.#messages.has(message.index)) this.#messages.set(message.index, message)
  }

  fd(): number {
    return this.#fd
  }

  descriptor(): string {
    return this.descriptorText
  }

  messages(): readonly SyscallMessage[] {
    const connectedPeer = internetPeer(this.descriptorText)
    if (this.#messages.size > 0) {
      return [...this.#messages.values()]
        .sort((one, other) => one.index - other.index)
        .map((message) => readMessage(message, connectedPeer ?? ''))
    }
    const carries = callName(this.name).carries !== 'nothing' && this.result > 0
    if (!carries || connectedPeer === undefined) return []
    return [{ peer: connectedPeer, bytes: undefined, sizeBytes: this.result }]
  }
}

export type RecordedMessage = {
  /** The datagram's position among those of its call. */
  readonly index: number
  readonly sizeBytes: number
  /** The `sockaddr` followed by the payload, as the decimal 64-bit words that bpftrace prints. */
  readonly words: readonly string[]
}

const ADDRESS_WORDS = 3
const WORD_BYTES = 8
const AF_INET = 2
const AF_INET6 = 10
const IPV6_AT = 8

/** Decodes a datagram recorded by our bpftrace program: its size, three words of address, and its first bytes as words. */
export function readMessage(
  { sizeBytes, words }: RecordedMessage,
  connectedPeer: string,
): SyscallMessage {
  const peer = peerIn(bytesOf(words.slice(0, ADDRESS_WORDS))) || connectedPeer
  return { peer, bytes: bytesOf(words.slice(ADDRESS_WORDS)).subarray(0, sizeBytes), sizeBytes }
}

/** Assumes little-endian words, which holds for every architecture that we have a system call table for. */
function bytesOf(words: readonly string[]): Uint8Array {
  const bytes = new Uint8Array(words.length * WORD_BYTES)
  const view = new DataView(bytes.buffer)
  for (const [at, word] of words.entries()) {
    if (word === '0') continue
    view.setBigUint64(at * WORD_BYTES, BigInt.asUintN(64, BigInt(word)), true)
  }
  return bytes
}

/** Formats a `sockaddr` as `127.0.0.1:9001`. Returns an empty string if it is absent or not an IP address. */
function peerIn(address: Uint8Array): string {
  const family = (address[0] ?? 0) | ((address[1] ?? 0) << 8)
  const port = uint16(address, 2)
  if (family === AF_INET) return `${address.subarray(4, 8).join('.')}:${port}`
  if (family === AF_INET6) return `${ipv6Text(address.subarray(IPV6_AT, IPV6_AT + 16))}:${port}`
  return ''
}

/** As strace writes it, with a mapped IPv4 address dotted. */
function ipv6Text(bytes: Uint8Array): string {
  const host = new ipaddr.IPv6([...bytes])
  return host.isIPv4MappedAddress() ? `[::ffff:${host.toIPv4Address()}]` : `[${host}]`
}
