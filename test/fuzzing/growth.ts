/**
 * Detects parsers that are unreasonably slow. An absolute time limit would depend on the machine, so only ratios are
 * checked: four times the input may take four times as long but not sixteen, and the cost per byte may be at most a fixed
 * multiple of the cost of a plain scan.
 */
const FACTOR = 4
/** Between 4, which is linear, and 16, which is quadratic. */
const GROWTH_MAX = 9
/** The same limit for twice the input, between 2 and 4. Garbage collection can make one step steep, but not two. */
const DOUBLING_MAX = 3
const COST_MAX = 500
const FIRST_BYTES = 1024
export const LAST_BYTES = 2 ** 20
/** Shorter times are dominated by caches and JIT compilation. */
const MEASURABLE_MS = 4
/** Noise only adds time, so the minimum over several rounds is the best estimate. */
const ROUNDS = 6
/** A cost above the limit may be noise that has lasted for all of `ROUNDS`, so the measurement goes on. */
const COST_ROUNDS_MAX = 24

type Read = (input: Buffer) => void
type Meter = (read: Read, input: Buffer) => number

/**
 * Describes why `read` is too slow, or returns undefined if it is not. `inputOf` builds an input of about that size, and
 * `msOf` measures one reading.
 */
export function slowness(
  inputOf: (sizeBytes: number) => Buffer,
  read: Read,
  msOf: Meter = cpuMs,
): string | undefined {
  let [small, smallMs] = [inputOf(0), 0]
  for (let sizeBytes = FIRST_BYTES; sizeBytes <= LAST_BYTES; sizeBytes *= FACTOR) {
    const large = inputOf(sizeBytes)
    let largeMs = msOf(read, large)
    for (let round = 1; round < ROUNDS && isSteep(smallMs, largeMs); round++) {
      smallMs = Math.min(smallMs, msOf(read, small))
      largeMs = Math.min(largeMs, msOf(read, large))
    }
    if (
      isSteep(smallMs, largeMs) &&
      alwaysExceeds(largeMs * DOUBLING_MAX, read, inputOf(2 * sizeBytes), msOf)
    ) {
      return `${FACTOR} times as much takes ${(largeMs / smallMs).toFixed(1)} times as long`
    }
    ;[small, smallMs] = [large, largeMs]
  }
  if (smallMs / small.length / LOOK_MS <= COST_MAX) return undefined
  const cost = costSideBySide(read, small)
  return cost > COST_MAX
    ? `it takes ${cost.toFixed(0)} times as long as to look at each byte`
    : undefined
}

/** A busy neighbour can double CPU time, so the scan and the reader take turns, and the best time of each counts. */
function costSideBySide(read: Read, input: Buffer): number {
  let scanMs = Number.POSITIVE_INFINITY
  let readMs = Number.POSITIVE_INFINITY
  for (let round = 0; round < COST_ROUNDS_MAX; round++) {
    if (round >= ROUNDS && readMs / scanMs <= COST_MAX) break
    scanMs = Math.min(scanMs, lookMs(MUCH))
    readMs = Math.min(readMs, cpuMs(read, input) / input.length)
  }
  return readMs / scanMs
}

function alwaysExceeds(limitMs: number, read: Read, input: Buffer, msOf: Meter): boolean {
  for (let round = 0; round < ROUNDS; round++) if (msOf(read, input) <= limitMs) return false
  return true
}

function isSteep(smallMs: number, largeMs: number): boolean {
  return smallMs > MEASURABLE_MS && largeMs > smallMs * GROWTH_MAX
}

function cpuMs(read: Read, input: Buffer): number {
  const beforeMs = threadCpuMs()
  read(input)
  return threadCpuMs() - beforeMs
}

function threadCpuMs(): number {
  // Linux advances a thread's CPU time in ticks of up to 4 ms, but brings it up to date when asked about the process.
  process.cpuUsage()
  const { user, system } = process.threadCpuUsage()
  return (user + system) / 1000
}

const MUCH = Buffer.alloc(2 ** 25, 'a')
/** The time per byte of a plain scan. */
const LOOK_MS = lookMs(MUCH)

function lookMs(much: Buffer): number {
  let seen = 0
  const look = (input: Buffer) => {
    for (let at = 0; at < input.length; at++) seen ^= input[at] ?? 0
  }
  // Use the result, so that the compiler cannot remove the loop.
  return (cpuMs(look, much) + Math.min(seen, 0)) / much.length
}
