/** The TCP sockets on which a process listens. One of them is its inspector, while that is open. */
import { setTimeout as sleep } from 'node:timers/promises'
import { isWildcard } from '../../../analysis/readers/member-labels.ts'
import { heldBy, listenersOf } from '../../machine/port-owner.ts'
import { addressOf, type BoundSocket } from '../../machine/socket-table.ts'
import { startUnhinderedClock } from '../../machine/unhindered-time.ts'

export const OPEN_MS_MAX = 5000
export const POLL_MS = 10

export async function listeningSockets(pid: number): Promise<BoundSocket[]> {
  const sockets = await heldBy(pid, await listenersOf(pid))
  return sockets.filter(({ protocol }) => protocol === 'tcp')
}

/** The `host:port` at which a socket is reached from its own network namespace. */
export function localAddress({ host, port }: BoundSocket): string {
  return addressOf({ host: isWildcard(host) ? '127.0.0.1' : host, port })
}

/** Waits for the process to listen on an address that is not among `known`. Undefined if it does not. */
export async function nextSocket(
  pid: number,
  known: readonly string[],
  signal: AbortSignal,
): Promise<BoundSocket | undefined> {
  const spentMs = startUnhinderedClock(pid)
  // The last look comes after the deadline, because this process may have stalled until then.
  for (let isLate = false; !isLate;) {
    isLate = spentMs() >= OPEN_MS_MAX
    const socket = (await listeningSockets(pid)).find((one) => !known.includes(localAddress(one)))
    if (socket !== undefined) return socket
    await sleep(POLL_MS, undefined, { signal })
  }
  return undefined
}
