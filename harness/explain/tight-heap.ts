/** Trades some CPU time for a lower memory peak while a large input is analysed. */

/** A smaller young generation promotes packets that are about to be released, which slows reading. */
const YOUNG_BYTES = 16 * 2 ** 20
/** A short input is left alone: once a flag is set, V8 rejects all cached code, which slows the start. */
const SMALL_HEAP_BYTES = 30 * 2 ** 20
const CHECK_EVERY_MS = 10

/** By default V8 lets the heap grow to several times its live data. To check: `test/benchmarks/logs.ts`. */
export function keepHeapTight(): void {
  const timer = setInterval(() => {
    if (process.memoryUsage().heapTotal < SMALL_HEAP_BYTES) return
    const { getHeapSpaceStatistics, setFlagsFromString } = process.getBuiltinModule('node:v8')
    setFlagsFromString('--heap-growing-percent=5')
    // A running process cannot set the young generation's limit, only stop its growth.
    const young = getHeapSpaceStatistics().find((space) => space.space_name === 'new_space')
    if (young !== undefined && young.space_size < YOUNG_BYTES) return
    setFlagsFromString('--semi-space-growth-factor=1')
    clearInterval(timer)
  }, CHECK_EVERY_MS).unref()
}
