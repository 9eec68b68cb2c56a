/** Decides when each of the clusters that will measure together may start. */
import { untilCoreIdle } from '../../machine/runnable-threads.ts'
import { waitFor } from '../../machine/wait.ts'
import type { RunObserver, RunOptions } from '../../run/run-options.ts'
import type { Executor } from './executors.ts'

/** `listening` resolves when all members of a cluster run, and `formed` when they see each other or its run ends. */
type Start = Readonly<Record<'listening' | 'formed', Promise<unknown>>>

/**
 * How long a core must be idle before the next group starts. The machine also idles while a group's network is set up, with all
 * of its work still to come, so that takes a long pause until the group's members listen.
 */
const IDLE_MS = { atStart: 1000, listening: 100 }
/** Groups that are known to start quickly follow each other at this interval, which is about the harness's own time for one. */
const QUICK_GAP_MS = 100
/** Eight such groups at once still start well within a member's deadline. */
const QUICK_START_MS = 2000

/** Starts a cluster when the one before it has formed, for experiments that measure what forming costs. */
export function formingInTurn(executor: Executor): Executor {
  return startingInGroups(executor, 1, ({ formed }) => formed)
}

/** Starts `groupSize` clusters whenever there is CPU time for them. Most of forming is a wait for gossip, which they can share. */
export function formingAsCpuAllows(executor: Executor, groupSize: number): Executor {
  let isQuick = false
  return startingInGroups(executor, groupSize, async ({ listening, formed }) => {
    const startedAtMs = performance.now()
    const over = new AbortController()
    // Beside other work, no core may ever be idle. A group then keeps its turn until its members listen, and for as long again,
    // because a program that is slow to start, such as a JVM, stays busy for a while after that.
    const calm = listening.then(() => {
      const startMs = performance.now() - startedAtMs
      // Groups that overlap take longer each, which says nothing against them.
      isQuick ||= startMs < QUICK_START_MS
      return Promise.race([
        waitFor(startMs, over.signal),
        untilCoreIdle(IDLE_MS.listening, over.signal),
      ])
    })
    const pause = isQuick
      ? waitFor(QUICK_GAP_MS, over.signal)
      : untilCoreIdle(IDLE_MS.atStart, over.signal)
    await Promise.race([formed, calm, pause])
    over.abort()
  })
}

/** `turnOf` is called when a group starts, and resolves when the next may. */
function startingInGroups(
  executor: Executor,
  groupSize: number,
  turnOf: (group: Start) => Promise<unknown>,
): Executor {
  let admitted: Promise<unknown> = Promise.resolve()
  const group: Start[] = []
  const join = (start: Start): Promise<unknown> => {
    const own = admitted
    if (group.push(start) === groupSize) {
      const starts = group.splice(0)
      const listening = Promise.all(starts.map((one) => one.listening))
      const formed = Promise.all(starts.map((one) => one.formed))
      admitted = own.then(() => turnOf({ listening, formed }))
    }
    return own
  }
  return {
    width: executor.width,
    async run(options, observer, rejected) {
      const [listening, formed] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()]
      const { partner: shared } = options
      const partner: RunOptions['partner'] = shared && {
        ...shared,
        meet(milestone) {
          formed.resolve()
          return shared.meet(milestone)
        },
      }
      const progress: RunObserver['progress'] = (state) => {
        if (state.phase === 'converging') listening.resolve()
        observer.progress(state)
      }
      await join({ listening: listening.promise, formed: formed.promise })
      return await executor
        .run({ ...options, partner }, { ...observer, progress }, rejected)
        .finally(formed.resolve)
    },
    // The caller disposes of the executor that it has passed.
    async [Symbol.asyncDispose]() {},
  }
}
