/** Trades some CPU time for a lower memory peak while a large input is analysed. */
import { setFlagsFromString } from 'node:v8'

/** By default V8 lets the heap grow to several times its live data. To check: `test/benchmarks/logs.ts`. */
export function keepHeapTight(): void {
  setFlagsFromString('--semi-space-growth-factor=1')
  setFlagsFromString('--heap-growing-percent=5')
}
