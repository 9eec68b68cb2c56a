/** A CPU hog that comes and goes: many busy threads, on and off for 4 to 16 s at a time. */
import { availableParallelism } from 'node:os'
import { isMainThread, Worker, workerData } from 'node:worker_threads'
import { seededRandom } from '../../../analysis/statistics/seeded-random.ts'

const THREADS_PER_CORE = 12
const [PHASE_MS_MIN, PHASE_MS_MAX] = [4000, 16_000]

/** The threads keep their own schedule, so the caller may block. */
export function startHog(seed: number): AsyncDisposable {
  const options = { workerData: { seed, startMs: Date.now() } }
  const threads = Array.from(
    { length: THREADS_PER_CORE * availableParallelism() },
    () => new Worker(new URL(import.meta.url), options),
  )
  return {
    [Symbol.asyncDispose]: async () =>
      void (await Promise.all(threads.map((one) => one.terminate()))),
  }
}

if (!isMainThread) {
  const random = seededRandom(workerData.seed)
  const never = new Int32Array(new SharedArrayBuffer(4))
  for (let [untilMs, isBusy] = [workerData.startMs, false]; ; isBusy = !isBusy) {
    untilMs += PHASE_MS_MIN + random() * (PHASE_MS_MAX - PHASE_MS_MIN)
    if (isBusy) while (Date.now() < untilMs);
    else Atomics.wait(never, 0, 0, Math.max(0, untilMs - Date.now()))
  }
}
