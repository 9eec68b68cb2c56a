/** Says which profiler records the stacks inside round trips, for each runtime and with this user's rights. */
import type { Undivided } from '../../../analysis/records/round-trip-steps.ts'
import { GO_WAIT } from '../../../analysis/round-trips/sites.ts'
import type { Target } from '../../capture/target/target.ts'
import { type Attached, attachInstrument, type Watch } from '../../cluster/attach-instrument.ts'
import { thisMachine } from '../../machine/doctor/examine.ts'
import { ElfFile } from '../../machine/elf-file.ts'
import { messageOf, UserError } from '../../machine/errors.ts'
import { allowance } from '../../machine/rights/this-process.ts'
import { requireAvailable } from '../../machine/tools/tool.ts'
import type { Profiled, ProfilerOptions, Sampler } from '../backend.ts'
import { inspector } from '../inspector/inspector.ts'
import { asyncProfiler } from '../jvm/async-profiler.ts'
import { timedJvm } from '../jvm/timed-jvm.ts'
import { perf } from '../perf/perf.ts'
import { type Runtime, runtimeOf } from '../process-runtime.ts'
import { hasHook, inProcess } from '../python/in-process.ts'
import { pySpy } from '../python/py-spy.ts'
import { timedPython } from '../python/timed-python.ts'
import { GoTable } from '../symbols/go-table.ts'
import { perfMapPath } from '../symbols/perf-map.ts'

type Profiler = Pick<Sampler, 'watch'> & {
  readonly backend: Sampler
  /** It records the kernel's stack at each context switch. Without that right, the next one takes its place. */
  readonly seesWaits?: boolean
  /** Set if it samples so seldom that it needs more replayed pings than the others. */
  readonly pingsPerS?: number
}

const PERF: readonly Profiler[] = [
  { backend: perf, watch: watchWithPerf, seesWaits: true },
  { backend: perf, watch: watchWithPerf },
]

/**
 * The first that this user may attach is taken. perf comes after a runtime's own profiler, because it then sees system calls but
 * few of the program's functions. It comes first if the members were started to write their names to a perf map.
 */
const PROFILERS: Readonly<Record<Runtime, readonly Profiler[]>> = {
  native: PERF,
  go: PERF,
  node: [{ backend: inspector, watch: inspector.watch }, ...PERF],
  jvm: [{ backend: asyncProfiler, watch: timedJvm.watch }, ...PERF],
  python: [{ backend: pySpy, watch: timedPython.watch, pingsPerS: 1000 }, ...PERF],
}

const IN_PROCESS: readonly Profiler[] = [{ backend: inProcess, watch: inProcess.watch }]

/** A wall-clock sampler also interrupts idle members, so they share the rate. */
const WALL_HZ_MAX = 4999

export type ProfilerChoice = {
  /** The one for which the members were started. */
  readonly backend?: Sampler | undefined
  /** Whether the round trips have waits to explain, if that is known. Recording waits costs more than sampling work does. */
  readonly hasWaits?: boolean | undefined
  readonly note?: ((text: string) => void) | undefined
}

export type AttachedProfiler = {
  /** Undefined if none could attach. */
  readonly profiler?: Profiler & { readonly attached: Attached<Profiled> }
  /** Why the one that names the program's functions could not. */
  readonly unnamed?: Undivided
}

export async function attachProfiler(
  target: Target,
  { backend: chosen, hasWaits, note = () => {} }: ProfilerChoice,
  options: Omit<ProfilerOptions, 'isOffCpu'>,
): Promise<AttachedProfiler> {
  const { may } = await allowance()
  const runtime = runtimeOf(target.pid)
  const isHooked = runtime === 'python' && target.memberPids().flat().some(hasHook)
  const profilers = isHooked ? IN_PROCESS : PROFILERS[runtime]
  const hasMap = runtime !== 'jvm' && !isHooked && perfMapPath(target.pid) !== undefined
  const first = chosen ?? (hasMap ? perf : profilers[0]?.backend)
  const isFirst = ({ backend }: Profiler): number => Number(backend === first)
  // Without the program's functions, a profiler can explain only waits.
  const candidates = profilers
    .filter(({ seesWaits }) => !seesWaits || may.kernelStacks)
    .filter((one) => hasWaits !== false || (isFirst(one) && !one.seesWaits))
    .toSorted((one, other) => isFirst(other) - isFirst(one))
  let unnamed: Undivided | undefined
  for (const profiler of candidates) {
    const { backend, seesWaits = false } = profiler
    const limitHz = backend.samplesWallClock
      ? Math.min(WALL_HZ_MAX, options.frequencyHz / target.memberPids().length)
      : backend.frequencyHzMax
    const frequencyHz = Math.min(options.frequencyHz, limitHz ?? options.frequencyHz)
    try {
      requireAvailable(await backend.availability(thisMachine()))
      backend.requireAttachable?.(target.pid)
      await backend.prepare?.(note)
      const own = { ...options, frequencyHz, isOffCpu: seesWaits, skipsWaits: hasWaits === false }
      const attached = await attachInstrument(target, () => profiler.watch(target, own))
      return { profiler: { ...profiler, attached }, ...(unnamed && { unnamed }) }
    } catch (error) {
      options.signal.throwIfAborted()
      if (!seesWaits) unnamed ??= obstacleOf(error)
    }
  }
  return { ...(unnamed && { unnamed }) }
}

export function obstacleOf(error: unknown): Undivided {
  const suggestion = error instanceof UserError ? error.suggestion : undefined
  // Only `flamegraph` has those flags.
  const advice = /--backend|--frequency/.test(suggestion ?? '') ? undefined : suggestion
  return { reason: messageOf(error), advice: advice ?? null }
}

async function watchWithPerf(target: Target, options: ProfilerOptions): Promise<Watch<Profiled>> {
  // The kernel's work for a breakpoint is sampled too, and can be a tenth of a member's.
  const waitAddresses = options.skipsWaits ? [] : goWaitAddresses(target.memberPids().flat())
  const plain = () => perf.watch(target, options)
  if (waitAddresses.length === 0) return await plain()
  // Some virtual machines have no breakpoints.
  return await perf.watch(target, { ...options, waitAddresses }).catch(plain)
}

/** At most one for each program. A position-independent program runs elsewhere, so its goroutines' waits are not seen. */
function goWaitAddresses(pids: readonly number[]): number[] {
  const addresses = pids.flatMap((pid) => {
    using elf = ElfFile.open(`/proc/${pid}/exe`)
    return (elf && GoTable.read(elf)?.addressOf(GO_WAIT)) ?? []
  })
  return [...new Set(addresses)]
}
