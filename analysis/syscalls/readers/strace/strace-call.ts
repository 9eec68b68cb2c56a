/** The `Syscall` that the strace parser passes to its sink. One instance is reused for every call. */

import { COMMA, EQUALS, isDigit, LESS, ZERO } from '../../../readers/ascii.ts'
import type { Syscall, SyscallMessage } from '../syscall.ts'
import { ByteTable } from './byte-table.ts'
import { type CallName, callName } from './call-name.ts'
import { Datagrams, internetPeer } from './datagrams.ts'
import { decorationEnd, unescapedText } from './quoted.ts'
import type { Beginning } from './unfinished-calls.ts'

type Descriptor = {
  readonly text: string
  /** The connected peer. Undefined unless the descriptor is known to be a TCP or UDP socket. */
  readonly peer: string | undefined
}

type Arguments = Pick<Beginning, 'bytes' | 'from' | 'to'>

/** The longest path that Linux allows. */
const PATH_CHARS_MAX = 4096
/** A character has up to four bytes, and each byte can be escaped as four characters. */
const ESCAPED_CHARS_MAX = 16
const NO_DESCRIPTOR: Descriptor = { text: '', peer: undefined }
const NO_MESSAGES: readonly SyscallMessage[] = []
/** The longest argument name, such as `fd` in `close(fd=9)`. */
const ARGUMENT_NAME_BYTES_MAX = 32
const ARGUMENT_TEXT_BYTES_MAX = 200

export class StraceCall implements Syscall {
  tid = 0
  startNs = Number.NaN
  durationNs = Number.NaN
  result = Number.NaN
  errno = ''
  called: CallName = callName('')
  /** For a resumed call, its unfinished first part. The arguments then continue in `bytes`. */
  beginning: Beginning | undefined
  /** The arguments on the call's last line are `bytes[from..to]`. */
  bytes: Uint8Array = new Uint8Array(0)
  from = 0
  to = 0

  readonly #descriptors = new ByteTable<Descriptor>(4096, descriptorOf)
  readonly #datagrams = new Datagrams()
  #joined = new Uint8Array(1024)

  get name(): string {
    return this.called.text
  }

  get isResumed(): boolean {
    return this.beginning !== undefined
  }

  fd(): number {
    if (!this.called.takesDescriptor) return -1
    const { bytes, from: start, to } = this.#firstPart()
    const from = valueStart(bytes, start, to)
    let value = 0
    let at = from
    for (; at < to && isDigit(bytes[at] ?? 0); at++) value = value * 10 + (bytes[at] ?? 0) - ZERO
    return at === from ? -1 : value
  }

  descriptor(): string {
    return this.called.takesDescriptor ? this.#descriptor().text : ''
  }

  messages(): readonly SyscallMessage[] {
    const { carries, text } = this.called
    if (carries === 'nothing' || this.errno !== '') return NO_MESSAGES
    const { peer } = this.#descriptor()
    // Files and pipes have no peer, so their reads and writes are not messages.
    if (peer === undefined && !isSocketCall(text)) return NO_MESSAGES
    const args = this.#args()
    return this.#datagrams.read(carries, args.bytes, args.from, args.to, this.result, peer ?? '')
  }

  argumentText(): string {
    const { bytes, from, to } = this.#args()
    const shown = bytes.subarray(from, Math.min(to, from + ARGUMENT_TEXT_BYTES_MAX))
    return String.fromCharCode(...shown)
  }

  #descriptor(): Descriptor {
    const { bytes, from, to } = this.#firstPart()
    let at = valueStart(bytes, from, to)
    while (at < to && isDigit(bytes[at] ?? 0)) at++
    if (at >= to || bytes[at] !== LESS) return NO_DESCRIPTOR
    const after = decorationEnd(bytes, at, to)
    return after === at + 1 ? NO_DESCRIPTOR : this.#descriptors.get(bytes, at + 1, after - 1)
  }

  /** The part of the arguments that holds the first one, which is never split across lines. */
  #firstPart(): Arguments {
    const { beginning } = this
    return beginning !== undefined && beginning.from < beginning.to ? beginning : this
  }

  #args(): Arguments {
    const head = this.#firstPart()
    if (head === this) return head
    const headLength = head.to - head.from
    const length = headLength + this.to - this.from
    if (this.#joined.length < length) this.#joined = new Uint8Array(2 * length)
    this.#joined.set(head.bytes.subarray(head.from, head.to))
    this.#joined.set(this.bytes.subarray(this.from, this.to), headLength)
    return { bytes: this.#joined, from: 0, to: length }
  }
}

/** The index of the value of the argument at `from`: the `9` in `9, ` or in `fd=9, `. */
function valueStart(bytes: Uint8Array, from: number, to: number): number {
  if (isDigit(bytes[from] ?? 0)) return from
  for (let at = from; at < Math.min(to, from + ARGUMENT_NAME_BYTES_MAX); at++) {
    const byte = bytes[at]
    if (byte === EQUALS) return at + 1
    if (byte === COMMA || byte === LESS) break
  }
  return from
}

function isSocketCall(name: string): boolean {
  return name.startsWith('send') || name.startsWith('recv')
}

function descriptorOf(escaped: string): Descriptor {
  const truncated = escaped.slice(0, PATH_CHARS_MAX * ESCAPED_CHARS_MAX)
  const text = unescapedText(truncated).slice(0, PATH_CHARS_MAX)
  return { text, peer: internetPeer(text) }
}
