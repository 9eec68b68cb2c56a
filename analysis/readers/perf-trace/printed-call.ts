/** A system call as `perf trace` prints it, with named arguments and numeric descriptors. */
import { callName } from '../strace/call-name.ts'
import { internetPeer } from '../strace/datagrams.ts'
import type { Syscall, SyscallMessage } from '../syscall.ts'

/** `fd: 27`, `epfd: 26<anon_inode:[eventpoll]>`. */
const DESCRIPTOR = /^\w+: (\d+)(?:<([^<>]*)>)?(?:,|$)/

type Printed = Pick<Syscall, 'tid' | 'name' | 'startNs' | 'durationNs' | 'result' | 'errno'> & {
  readonly args: string
  /** The description of its descriptor from the capture header, or empty if the header has none. */
  readonly descriptorText: string
}

export class PrintedCall implements Syscall {
  readonly tid: number
  readonly name: string
  readonly startNs: number
  readonly durationNs: number
  readonly result: number
  readonly errno: string
  readonly #args: string
  readonly #descriptorText: string

  constructor(printed: Printed) {
    this.#descriptorText = printed.descriptorText
    this.tid = printed.tid
    this.name = printed.name
    this.startNs = printed.startNs
    this.durationNs = printed.durationNs
    this.result = printed.result
    this.errno = printed.errno
    this.#args = printed.args
  }

  fd(): number {
    return descriptorIn(this.name, this.#args)
  }

  descriptor(): string {
    if (this.fd() < 0) return ''
    return this.#descriptorText === ''
      ? (DESCRIPTOR.exec(this.#args)?.[2] ?? '')
      : this.#descriptorText
  }

  /** The peer and size, if the socket is connected. The contents of a sendmmsg or recvmmsg batch are unknown. */
  messages(): readonly SyscallMessage[] {
    const { carries } = callName(this.name)
    const peer = internetPeer(this.descriptor())
    if (carries === 'nothing' || carries === 'vectors' || !(this.result > 0) || !peer) return []
    return [{ peer, bytes: undefined, sizeBytes: this.result }]
  }
}

/** The call's file descriptor, or −1 if its first argument is not a descriptor. */
export function descriptorIn(name: string, args: string): number {
  return callName(name).takesDescriptor ? Number(DESCRIPTOR.exec(args)?.[1] ?? -1) : -1
}
