/**
 * Puts off the reading of samples until the members' load has ended. Unwinding perf's stacks can take longer than recording them,
 * and many times as long beside dozens of probing members.
 */
import type { Watch } from '../cluster/attach-instrument.ts'
import type { Profiled } from './backend.ts'

/** A recording that has ended. `seen` is set if its profiler has read it at once, as those do that need running members. */
export type Recorded = { readonly seen?: Profiled; read(): Promise<Profiled> }

/** The same watch, whose `stop` only ends the recording. `resources` keeps its files until they are read. */
export function readLater(
  watch: Watch<Profiled>,
  resources: AsyncDisposableStack,
  beforeStop: () => void,
): Watch<Recorded> {
  const { halt, childPid } = watch
  if (halt !== undefined) resources.use(watch)
  return {
    ...(childPid !== undefined && { childPid }),
    get ended() {
      return watch.ended
    },
    async stop() {
      beforeStop()
      if (halt !== undefined) {
        await halt()
        return { read: () => watch.stop() }
      }
      const seen = await watch.stop()
      return { seen, read: async () => seen }
    },
    async [Symbol.asyncDispose]() {
      if (halt === undefined) await watch[Symbol.asyncDispose]()
    },
  }
}
