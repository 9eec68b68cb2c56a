/** Sends datagrams through a copy of a member's own socket. That needs Linux 5.6, and the permission to debug the member. */

import { readlinkSync } from 'node:fs'
import koffi from 'koffi'
import { hostOf, portOf } from '../../../../analysis/readers/packets/address.ts'
import { namesIn, unlessGone } from '../../../machine/process-info.ts'
import { AF_INET, checked, close, MSG_DONTWAIT } from '../../../network/switch/system-calls.ts'

/** These numbers are the same on x64 and arm64. */
const [PIDFD_OPEN, PIDFD_GETFD] = [434, 438]
const SOCKADDR_IN_BYTES = 16

const libc = koffi.load(null)
const syscall: (...numbers: number[]) => number = libc.func('long syscall(long, long, long, long)')
const sendto = libc.func('long sendto(int, const uint8_t *, ulong, int, const uint8_t *, uint32_t)')

export class BorrowedSocket implements Disposable {
  readonly #fd: number

  /** Throws if none of the processes has the socket, or if the kernel refuses. */
  constructor(pids: readonly number[], inode: string) {
    const holder = pids
      .flatMap((pid) => namesIn(`/proc/${pid}/fd`).map((fd) => ({ pid, fd: Number(fd) })))
      .find(({ pid, fd }) => linkOf(`/proc/${pid}/fd/${fd}`) === `socket:[${inode}]`)
    if (holder === undefined) throw new Error("the prober's socket was not found")
    const pidfd = checked(syscall(PIDFD_OPEN, holder.pid, 0, 0), 'pidfd_open')
    try {
      this.#fd = checked(syscall(PIDFD_GETFD, pidfd, holder.fd, 0), 'pidfd_getfd')
    } finally {
      close(pidfd)
    }
  }

  send(payload: Uint8Array, to: string): void {
    const address = Buffer.alloc(SOCKADDR_IN_BYTES)
    address.writeUInt16LE(AF_INET)
    address.writeUInt16BE(portOf(to), 2)
    address.set(hostOf(to).split('.').map(Number), 4)
    sendto(this.#fd, payload, payload.length, MSG_DONTWAIT, address, address.length)
  }

  [Symbol.dispose](): void {
    close(this.#fd)
  }
}

/** Empty if the descriptor has just been closed. */
function linkOf(path: string): string {
  return unlessGone('', () => readlinkSync(path))
}
