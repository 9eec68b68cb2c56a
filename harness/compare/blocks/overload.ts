/** Notices a round that swamps the machine. Its first block may have looked light only because it got no CPU time. */
import { cpus } from 'node:os'
import { runnableThreads } from '../../machine/runnable-threads.ts'

/** The kernel counts the threads of all its cores, also in a container. A starting JVM or Node has several, so a few starts must fit. */
const ADDED_THREADS_PER_CORE_MAX = 16
const READINGS = { everyMs: 250, inARow: 16 }

/** The signal is aborted when many more threads than before have waited for a CPU for seconds. */
export function watchOverload(
  count: () => number = runnableThreads,
): Disposable & { readonly signal: AbortSignal } {
  const limit = count() + ADDED_THREADS_PER_CORE_MAX * cpus().length
  const overload = new AbortController()
  let inARow = 0
  const timer = setInterval(() => {
    inARow = count() > limit ? inARow + 1 : 0
    if (inARow >= READINGS.inARow) overload.abort()
  }, READINGS.everyMs)
  return { signal: overload.signal, [Symbol.dispose]: () => clearInterval(timer) }
}
