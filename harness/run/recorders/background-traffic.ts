/**
 * Keeps the baseline RTT's two processes exchanging datagrams during a comparison of members with a fixed probe interval.
 *
 * A round trip is faster the sooner it follows another one, because cores fall asleep and caches cool. Members with one fixed interval
 * keep their offsets for a whole run, so each has an RTT of its own, and a longer run does not average that out. With background
 * traffic, every probe follows another round trip equally soon, and `keepAwake` does the same for the host of a virtual machine. For members whose interval we can set, see `probe-phases.ts`.
 */
import { UserError } from '../../machine/errors.ts'
import { HostWatch, keepAwake } from '../../machine/keep-awake.ts'
import { startBareRtt } from '../bare-rtt/measure-bare-rtt.ts'
import type { Run } from '../run-state.ts'
import type { Recorder } from './recorder.ts'

const GAP_MS = 0.3
/** The prober notices that the harness has gone only between two batches. */
const ROUND_TRIPS_PER_BATCH = 2000

type Traffic = AsyncDisposable & {
  begin(forMs: number): void
  end(): void
  isFlowing(): boolean
  hasKeptAwake(): Promise<boolean>
}

/** Runs that measure at the same time share one pair of processes, which is undefined if it cannot run on this machine. */
let shared: { runs: number; readonly traffic: Promise<Traffic | undefined> } | undefined

export function backgroundTrafficRecorder(run: Run): Recorder {
  let starting: Promise<Traffic | undefined> | undefined
  let traffic: Traffic | undefined
  /** Undefined if the run has failed before its end. It then counts as one with traffic, like the others. */
  let hadTraffic: boolean | undefined
  return {
    open() {
      shared ??= { runs: 0, traffic: startTraffic() }
      const joined = shared
      joined.runs++
      run.resources.defer(async () => {
        if (--joined.runs > 0) return
        shared = undefined
        await (await joined.traffic)?.[Symbol.asyncDispose]()
      })
      starting = joined.traffic
      // The warm-up reports an error.
      starting.catch(() => {})
    },
    // Until all clusters have formed, the traffic would only take CPU time from their start.
    async warmUp() {
      traffic = await starting
      traffic?.begin(run.plan.options.warmupMs + run.plan.options.durationMs)
    },
    collect: () => traffic?.end(),
    end() {
      hadTraffic = traffic?.isFlowing() === true
    },
    async revise(record) {
      if (!(hadTraffic ?? (await starting))) return record
      const awake = (await traffic?.hasKeptAwake()) && { keptAwake: true as const }
      const measuredUnder = { ...record.measuredUnder, backgroundTraffic: true as const, ...awake }
      return { ...record, measuredUnder }
    },
  }
}

async function startTraffic(): Promise<Traffic | undefined> {
  // The members start in the meantime, so the machine asks its host for CPU time.
  const host = new HostWatch()
  try {
    // The traffic outlives the run that started it, so that run's signal does not apply.
    const { signal } = new AbortController()
    const pair = await startBareRtt({ gapMs: GAP_MS, count: ROUND_TRIPS_PER_BATCH, signal })
    const begun = Promise.withResolvers<void>()
    const exchange = async (): Promise<never> => {
      await begun.promise
      for (;;) await pair.measure()
    }
    let isFlowing = true
    // It ends with an error when the pair is stopped, or when one of its processes dies.
    exchange().catch(() => {
      isFlowing = false
    })
    let awake: Promise<AsyncDisposable | undefined> | undefined
    const letSleep = async (): Promise<void> => await (await awake)?.[Symbol.asyncDispose]()
    return {
      begin(forMs) {
        awake ??= keepAwake(forMs, host)
        begun.resolve()
      },
      end: () => void letSleep(),
      isFlowing: () => isFlowing,
      hasKeptAwake: async () => (await awake) !== undefined,
      [Symbol.asyncDispose]: async () =>
        void (await Promise.all([letSleep(), pair[Symbol.asyncDispose]()])),
    }
  } catch (error) {
    // Without the traffic, a comparison is as fair but less precise.
    if (error instanceof UserError) return undefined
    throw error
  }
}
