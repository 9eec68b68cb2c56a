/**
 * The event-loop services that agents need: sockets, alarms and deferred work. The portable driver uses Node's event
 * loop; the fast Linux transport has its own.
 */
import { openNodeTransport } from '../transport/node-transport.ts'
import type { Transport } from '../transport/transport.ts'
import type { SipHash } from '../wire/siphash.ts'
import { Alarm } from './alarm.ts'
import type { Clock } from './clock.ts'

export interface Driver {
  /** CLOCK_MONOTONIC. */
  readonly clock: Clock
  /** Binds a transport, or rejects with a `BindError`. Port 0 selects a free port. */
  open(host: string, port: number, streamKey: SipHash): Promise<Transport>
  /** Creates an alarm, which calls `fire` once at the time it is set to. Infinity cancels it. */
  alarm(fire: () => void): { set(dueMs: number): void }
  /** Runs `task` soon, after the work in progress. */
  defer(task: () => void): void
  /** Starts delivering datagrams. Call it once all sockets are open. */
  start(): void
}

export function nodeDriver(clock: Clock, datagramBytesMax: number): Driver {
  const { nowMs } = clock
  return {
    clock,
    open: (host, port, streamKey) =>
      openNodeTransport({ host, port, datagramBytesMax, nowMs, streamKey }),
    alarm: (fire) => new Alarm(clock, fire),
    defer: (task) => void setImmediate(task),
    start: () => {},
  }
}
