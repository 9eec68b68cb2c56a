/**
 * Finds the epoll instance that libuv, Node's event loop, waits on in this thread. It becomes readable
 * whenever libuv has something to do (a stream, a message from another thread), so our own loop can wait for
 * it, too.
 *
 * Node does not expose the descriptor, but /proc/self/fdinfo lists the descriptors that each epoll instance watches.
 * This file therefore gives libuv a socket, and looks for the epoll instance that starts watching that socket.
 */
import { once } from 'node:events'
import { readdirSync, readFileSync } from 'node:fs'
import { Socket } from 'node:net'
import { setImmediate } from 'node:timers/promises'
import { AF_UNIX, SOCK_CLOEXEC, SOCK_NONBLOCK, SOCK_STREAM } from './constants.ts'
import type { Libc } from './libc.ts'
import type { Memory } from './memory.ts'

const DESCRIPTORS = '/proc/self/fdinfo'
/** libuv starts watching a descriptor only at its next poll. This is how many turns of its loop to wait for that. */
const TURNS_MAX = 8

/** Returns the descriptor, or undefined where it cannot be found. `scratch` is overwritten. */
export async function findLibuvEpoll(libc: Libc, scratch: Memory): Promise<number | undefined> {
  const type = SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC
  if (libc.socketpair(AF_UNIX, type, 0, scratch.address) !== 0) return undefined
  const [watchedFd, peerFd] = [scratch.getI32(0), scratch.getI32(4)]
  const socket = new Socket({ fd: watchedFd })
  socket.on('error', () => {})
  socket.resume()
  try {
    for (let turn = 0; turn < TURNS_MAX; turn++) {
      await setImmediate()
      const epollFd = epollWatching(watchedFd)
      if (epollFd !== undefined) return epollFd
    }
    return undefined
  } finally {
    const closed = once(socket, 'close')
    socket.destroy()
    libc.close(peerFd)
    await closed
  }
}

/** The epoll instance of this process that watches `fd`. */
function epollWatching(fd: number): number | undefined {
  const entry = new RegExp(`^tfd:\\s+${fd}\\s`, 'm')
  for (const name of readdirSync(DESCRIPTORS)) {
    try {
      if (entry.test(readFileSync(`${DESCRIPTORS}/${name}`, 'utf8'))) return Number(name)
    } catch {
      // Another thread has closed it since it was listed.
    }
  }
  return undefined
}
