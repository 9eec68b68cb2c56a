/** A system call as recorded by our bpftrace program: one line of numbers, plus one line for each datagram. */
import { errnoName } from '../errno-names.ts'
import { callName } from '../strace/call-name.ts'
import { internetPeer } from '../strace/datagrams.ts'
import type { Syscall, SyscallMessage } from '../syscall.ts'
import { type RecordedMessage, readMessage } from './recorded-message.ts'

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
