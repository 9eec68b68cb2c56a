/**
 * CLOCK_MONOTONIC in milliseconds, read through libc. With warm caches it costs the same as `performance.now`, but only
 * a tenth as much after a second of sleep, because far less code has to be loaded into the CPU's caches.
 * To check: put `return () => Number(process.hrtime.bigint()) / 1e6` first here, then
 * `swimbench compare HEAD --probe-interval 1s`.
 */
import { CLOCK_MONOTONIC } from './constants.ts'
import type { Libc } from './libc.ts'
import { Memory } from './memory.ts'

export function libcClock(libc: Libc, addressOf: (bytes: Uint8Array) => number): () => number {
  const { address, bytes } = new Memory(16, addressOf)
  const words = new Uint32Array(bytes.buffer)
  return function readClock() {
    libc.clockGettime(CLOCK_MONOTONIC, address)
    // The lower 32 bits of the seconds are enough, because they count from boot.
    return (words[0] as number) * 1000 + (words[2] as number) / 1e6
  }
}
