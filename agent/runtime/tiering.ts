/**
 * Decides when V8 compiles. By itself, it optimizes a function after 400 to several thousand calls, whether or not it has
 * seen the function's rare paths, and it does so at the start of a call, which may be in a round trip. The flags apply to
 * the whole process.
 * To check: Node's `--trace-opt` and `--trace-deopt` show what is compiled or discarded after an agent is ready.
 */
import { setFlagsFromString } from 'node:v8'
import type { Driver } from './driver.ts'

/** `in-thread`: the thread that needs the code compiles it. `process/node-flags.ts` asks for that for idle agents. */
export type Compiler = 'concurrent' | 'in-thread'

export function compilerOf(nodeFlags: readonly string[]): Compiler {
  return nodeFlags.includes('--no-concurrent-recompilation') ? 'in-thread' : 'concurrent'
}

const COMPILE_NOTHING = ['--maglev-filter=-*', '--turbo-filter=-*']
const COMPILE_ALL = ['--maglev-filter=*', '--turbo-filter=*']
const EARLY = [
  '--invocation-count-for-feedback-allocation=2',
  '--invocation-count-for-maglev=40',
  '--invocation-count-for-turbofan=300',
  '--minimum-invocations-after-ic-update=40',
]
const V8_DEFAULTS = [
  '--invocation-count-for-feedback-allocation=8',
  '--invocation-count-for-maglev=400',
  '--invocation-count-for-turbofan=3000',
  '--minimum-invocations-after-ic-update=500',
]

const STAGES = {
  /** Records types, as preparation for `early`. */
  observing: [...EARLY, ...COMPILE_NOTHING],
  /** Compiles after a tenth of the usual number of calls. */
  early: [...EARLY, ...COMPILE_ALL],
  suspended: [...V8_DEFAULTS, ...COMPILE_NOTHING],
  usual: [...V8_DEFAULTS, ...COMPILE_ALL],
}

export type Stage = keyof typeof STAGES

export function setTiering(stage: Stage): void {
  for (const flag of STAGES[stage]) setFlagsFromString(flag)
}

/** Longer than a benchmark of RTT. Over hours, compiling the remaining code does save CPU time. */
const SUSPENDED_MS = 10 * 60_000

/**
 * After the warm-up, a probe's path is compiled. What remains runs so seldom that compiling it would save microseconds,
 * and delay a probe by a millisecond. Returns a function that resumes compiling at once, for an agent that gets busy.
 */
export function suspendCompiling(
  driver: Pick<Driver, 'alarm' | 'clock'>,
  setStage: (stage: Stage) => void = setTiering,
): () => void {
  let isSuspended = true
  const resume = (): void => {
    if (!isSuspended) return
    isSuspended = false
    alarm.set(Number.POSITIVE_INFINITY)
    setStage('usual')
  }
  const alarm = driver.alarm(resume)
  alarm.set(driver.clock.nowMs() + SUSPENDED_MS)
  setStage('suspended')
  return resume
}
