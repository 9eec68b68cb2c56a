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
  /** Binds; rejects with a `BindError`. Port 0 takes a free one. */
  open(host: string, port: number, streamKey: SipHash): Promise<Transport>
  /** Creates an alarm, which calls `fire` once at the time it is set to. Infinity cancels it. */
  alarm(fire: () => void): { set(dueMs: number): void }
  /** Runs `act` soon, after the work in progress. */
  defer(act: () => void): void
  /** To be called when all sockets are open: from now on datagrams are delivered. */
  start(): void
}

export function nodeDriver(clock: Clock, datagramBytesMax: number): Driver {
  const { nowMs } = clock
  return {
    clock,
    open: (host, port, streamKey) =>
      openNodeTransport({ host, port, datagramBytesMax, nowMs, streamKey }),
    alarm: (fire) => new Alarm(clock, fire),
    defer: (act) => void setImmediate(act),
    start: () => {},
  }
}
