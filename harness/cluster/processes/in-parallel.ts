/** Runs asynchronous work over many items with limited concurrency. */
import { setImmediate as nextTurn } from 'node:timers/promises'

/** Calls `work` for every item, `width` at a time. After a failure, no further item is started. */
export async function inParallel<T>(
  items: readonly T[],
  width: number,
  work: (item: T) => Promise<void>,
): Promise<void> {
  const waiting = [...items]
  const worker = async () => {
    while (waiting.length > 0) {
      try {
        await work(waiting.shift() as T)
      } catch (error) {
        waiting.length = 0
        throw error
      }
    }
  }
  const outcomes = await Promise.allSettled(Array.from({ length: width }, worker))
  for (const outcome of outcomes) if (outcome.status === 'rejected') throw outcome.reason
}

/** Begins the work for one item in each turn of the event loop, so that other clusters' events are read in between. */
export async function onePerTurn<T>(
  items: readonly T[],
  work: (item: T) => Promise<unknown>,
): Promise<void> {
  let turn: Promise<void> = Promise.resolve()
  await Promise.all(
    items.map((item) => {
      turn = turn.then(() => nextTurn())
      return turn.then(() => work(item))
    }),
  )
}
