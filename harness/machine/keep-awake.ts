/**
 * Keeps the cores of a virtual machine from sleeping. A sleeping core is handed back to the host, and must then wait for its turn at
 * every wake-up. On a busy host that takes milliseconds, and says nothing about the program that was woken. So one loop for each core
 * spins at the idle priority, which any other thread preempts at once. That priority holds only within a control group.
 */
import { availableParallelism, getPriority } from 'node:os'
import { startCommand } from './command.ts'
import { isInRootCpuGroup } from './control-groups.ts'
import { type CpuTime, cpuTimeBetween, readCpuTime } from './cpu-time.ts'
import { readText } from './process-info.ts'
import { DEFAULT_TICKS_PER_SECOND } from './process-sampler.ts'

/** A larger machine has many more cores than a measurement uses, and spinning them all would be a waste. */
const CORES_MAX = 8
/** Of the CPU time that the machine asked for. From this share on, a run's record also notes the steal time. */
const STOLEN_SHARE_MIN = 0.01
/**
 * Arguments: the number of loops, and the CPU seconds after which each ends by itself. The idle priority holds only within a
 * session's scheduling group, so that group gets the lowest weight too.
 */
const LOOPS = `ulimit -t "$2"
[ ! -e /proc/self/autogroup ] || echo 19 >/proc/self/autogroup || exit
for _ in $(seq "$1"); do while :; do :; done & done; wait`

/** Measures the steal time from its creation on, which should be shortly before the cores are needed. */
export class HostWatch {
  readonly #before: CpuTime | undefined = readCpuTime(DEFAULT_TICKS_PER_SECOND)

  get isBusy(): boolean {
    const now = readCpuTime(DEFAULT_TICKS_PER_SECOND)
    if (this.#before === undefined || now === undefined) return false
    const { usedS, stolenS } = cpuTimeBetween(this.#before, now)
    return stolenS > STOLEN_SHARE_MIN * (usedS + stolenS)
  }
}

/** Undefined where it would not help, or would compete with other control groups. The loops end when the result is disposed of, or soon after `forMs`. */
export async function keepAwake(
  forMs: number,
  host: HostWatch,
): Promise<AsyncDisposable | undefined> {
  const cores = availableParallelism()
  if (!host.isBusy || cores > CORES_MAX || getPriority() > 0) return undefined
  if (!isInRootCpuGroup(readText)) return undefined
  const limits = [cores, Math.ceil((2 * forMs) / 1000)].map(String)
  const args = ['--idle', '0', 'sh', '-c', LOOPS, 'keep-awake', ...limits]
  // Without the loops, a measurement is as fair but less precise.
  return await startCommand('chrt', args, { wholeTree: true }).catch(() => undefined)
}
