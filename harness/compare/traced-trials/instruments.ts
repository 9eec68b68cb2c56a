/** The instruments that attach to running members. Each observes all members that run at once, with a result per member. */

import { isAbsolute, join } from 'node:path'
import { parsePerfStat } from '../../../analysis/perf-stat/parse-perf-stat.ts'
import type { Explanation, MemberTrial } from '../../../analysis/records/explanation.ts'
import type { Finding } from '../../../analysis/records/findings/finding.ts'
import { getOrInsert } from '../../../analysis/records/get-or-insert.ts'
import { goPackage, isNamedAfter } from '../../../analysis/stacks/code-origin.ts'
import { type Frame, type Profile, stackOf } from '../../../analysis/stacks/profile.ts'
import { CountTable } from '../../../analysis/syscalls/readers/strace/count-table.ts'
import { targetOfAll } from '../../capture/target/target.ts'
import { attachInstrument } from '../../cluster/attach-instrument.ts'
import type { TimeWindow } from '../../cluster/packets/probe-log.ts'
import { thisMachine } from '../../machine/doctor/examine.ts'
import { UserError } from '../../machine/errors.ts'
import { temporaryFolder } from '../../machine/files/temporary-folder.ts'
import { readText, readThreads } from '../../machine/process-info.ts'
import { perfAvailability } from '../../machine/tools/perf.ts'
import { type Attachment, requireAvailable } from '../../machine/tools/tool.ts'
import { allEnded, waitFor } from '../../machine/wait.ts'
import { attachPerfStat } from '../../perf-stat/count-events.ts'
import type { Sampler } from '../../profiles/backend.ts'
import { chooseProfiler } from '../../profiles/backends.ts'
import { perf } from '../../profiles/perf/perf.ts'
import { runtimeOf } from '../../profiles/process-runtime.ts'
import { hasHook, inProcess } from '../../profiles/python/in-process.ts'
import { pySpy } from '../../profiles/python/py-spy.ts'
import { chooseFrequency } from '../../profiles/sampling-plan.ts'
import { withSubjectAsOwn } from '../../profiles/symbols/own-code.ts'
import { repositoryOwners } from '../../profiles/symbols/repository.ts'
import { attachStraceCounts, strace } from '../../syscalls/tracers/strace.ts'
import type { TrialMember } from './held-cluster.ts'

export type Watching = {
  readonly members: readonly TrialMember[]
  readonly durationMs: number
  readonly signal: AbortSignal
}

/** Returns an instrument's results for a member. Call it after the clusters have reported all their probe cycles. */
export type Reading = (member: TrialMember) => MemberTrial

/** A member that fails on an interrupted call has exited this long after strace attached. */
const EINTR_EXIT_MS = 500
const HZ_MAX = 19_997
/** These warnings of perf say that functions cannot be named, or that the kernel's are left out. */
const MISSING_FUNCTION_CODES = /stripped|-unnamed$|^kernel-unseen$/
/** Go's compiler wraps each deferred call in such a function. Its time belongs to the one that has the `defer`. */
const GO_DEFERRED_CALL = /\.deferwrap\d+$/
const NODE_ADVICE =
  'That limits only the comparison of all CPU time. To include it, begin the command with node, and not with a script.'
/** py-spy traces the round trips, but one for each of so many members would overload the machine. */
const PYTHON_CPU: Finding = {
  code: 'python-unnamed',
  message: 'before Python 3.12, only round trips are compared by function, and not all CPU time',
  advice: null,
}

export async function countSyscalls(watching: Watching): Promise<Reading> {
  requireAvailable(await strace.availability(thisMachine()))
  const running = watching.members.filter((member) => member.isAlive())
  let isFragile = false
  // When strace attaches, a wait in epoll_wait fails with EINTR. Some programs exit then, which is our doing.
  const outputs = await attachToEach(watching, async (options, member) => {
    const excuse = member.excuse()
    const endExcuse = (): void => {
      isFragile ||= running.includes(member) && !member.isAlive()
      excuse[Symbol.dispose]()
    }
    return await attachStraceCounts(options).finally(() =>
      setTimeout(endExcuse, EINTR_EXIT_MS).unref(),
    )
  })
  if (isFragile) {
    throw new UserError('a member exited when strace attached', {
      suggestion: 'Let it repeat a system call that fails with EINTR.',
    })
  }
  return (member) => {
    const output = outputs.get(member)
    if (output === undefined) return {}
    const table = new CountTable()
    for (const line of output.text.split('\n')) table.take(line)
    const counts: Record<string, number> = {}
    const timesS: Record<string, number> = {}
    for (const { name, calls, seconds } of table.counted) {
      counts[name] = (counts[name] ?? 0) + calls
      timesS[name] = (timesS[name] ?? 0) + seconds
    }
    return { syscalls: { ...member.period(output.window), counts, timesS } }
  }
}

/** Most virtual machines have no hardware counters, which is not worth a warning. */
export async function countInstructions(watching: Watching): Promise<Reading> {
  const machine = thisMachine()
  const events = ['instructions:u']
  const counterTest = (await perfAvailability(machine)).ok
    ? await machine.run('perf', ['stat', '-x', ',', '-e', ...events, 'true'])
    : undefined
  if (!instructionsIn(counterTest?.text ?? '')) return () => ({})
  const outputs = await attachToEach(watching, (options) =>
    attachPerfStat({ ...options, events, isPerThread: false }),
  )
  return (member) => {
    const output = outputs.get(member)
    const count = output && instructionsIn(output.text)
    return output && count ? { instructions: { ...member.period(output.window), count } } : {}
  }
}

export function instructionsIn(perfStat: string): number | undefined {
  const { counters } = parsePerfStat(perfStat)
  return counters.find(({ event }) => event === 'instructions')?.value ?? undefined
}

type Output = { readonly text: string; readonly window: TimeWindow }

/** Attaches one process of a tool to each member, and returns what they wrote. */
async function attachToEach(
  { members, durationMs, signal }: Watching,
  attach: (
    options: Parameters<typeof attachStraceCounts>[0],
    member: TrialMember,
  ) => Promise<Attachment>,
): Promise<Map<TrialMember, Output>> {
  await using folder = await temporaryFolder()
  const watch = async (member: TrialMember, index: number) => {
    const capturePath = join(folder.path, `${index}.txt`)
    await using attached = await attachInstrument(member, (pids) =>
      attach({ pids, capturePath, signal }, member),
    )
    await waitFor(durationMs, signal)
    const { seen, window } = await attached.detach()
    const [problem] = seen
    if (problem !== undefined) throw new UserError(problem)
    return [[member, { text: readText(capturePath), window }] as const]
  }
  const outputPromises = members.map((member, index) =>
    watch(member, index).catch(unlessExited([member], [])),
  )
  return new Map((await allEnded(outputPromises)).flat())
}

/** Ignores the failure of a tool whose members have exited, so that the readings of the others are kept. */
function unlessExited<T>(members: readonly TrialMember[], fallback: T): (error: unknown) => T {
  return (error) => {
    if (error instanceof UserError && !members.some((one) => one.isAlive())) return fallback
    throw error
  }
}

export type Profiling = {
  /** The CPU use of a cluster, where 1 is one busy core. It gets about as many samples as one capture of `flamegraph`. */
  readonly cores: number
  /** The members are not those of a user's repository. */
  readonly isBuiltIn?: boolean
  /** Receives the stacks. */
  readonly table: StackTable
  readonly warn: (warning: Finding) => void
  /** Called when the sampling ends. Reading the samples takes seconds more. */
  readonly onSampled?: () => void
}

/**
 * Members with the same runtime share a profiler. A JVM gets the one that `flamegraph` would choose. Node gets perf,
 * because the inspector sees only one process, and samples wall-clock time instead of CPU time.
 */
export async function chooseProfilers(
  members: readonly TrialMember[],
  note: (text: string) => void,
): Promise<Map<readonly TrialMember[], Sampler>> {
  const groupProfilers = [...Map.groupBy(members, ({ pid }) => runtimeOf(pid))].map(
    async ([runtime, group]): Promise<[readonly TrialMember[], Sampler]> => {
      if (runtime === 'jvm') return [group, await chooseProfiler(group[0]?.pid ?? 0, perf, note)]
      const isHooked = runtime === 'python' && group.some((one) => one.pids().some(hasHook))
      return [group, isHooked ? inProcess : perf]
    },
  )
  return new Map(await Promise.all(groupProfilers))
}

export async function profile(
  { durationMs, signal }: Watching,
  profilers: ReadonlyMap<readonly TrialMember[], Sampler>,
  { cores, isBuiltIn, table, warn, onSampled }: Profiling,
): Promise<Reading> {
  const limits = [...profilers.values()].map(({ frequencyHzMax }) => frequencyHzMax ?? HZ_MAX)
  const frequencyHz = chooseFrequency({
    cores,
    durationS: durationMs / 1000,
    frequencyHzMax: Math.min(...limits, HZ_MAX),
  })
  const readings = new Map<TrialMember, { window: TimeWindow; samples: Samples }>()
  const watch = async (members: readonly TrialMember[], backend: Sampler): Promise<void> => {
    requireAvailable(await backend.availability(thisMachine()))
    await using folder = await temporaryFolder()
    const group = members.filter((member) => member.isAlive())
    const target = await targetOfAll(group)
    if (target === undefined) return
    const options = {
      frequencyHz,
      isOffCpu: false,
      isLarge: true,
      folder: folder.path,
      signal,
      discard: signal,
    }
    await using attached = await attachInstrument(target, () => backend.watch(target, options))
    await waitFor(durationMs, signal)
    signal.throwIfAborted()
    const tids = group.map((member) => member.pids().flatMap(readThreads))
    const inRepository = repositoryOwners(isBuiltIn ? [] : group.flatMap((one) => one.pids()))
    onSampled?.()
    const { seen, window } = await attached.detach()
    const [sampled] = seen.profiles
    if (!sampled?.threads.length) throw new UserError(`${backend.name} collected no samples`)
    for (const warning of seen.warnings.filter(({ code }) => MISSING_FUNCTION_CODES.test(code))) {
      const hasPySpy =
        warning.code === PYTHON_CPU.code && (await pySpy.availability(thisMachine())).ok
      const advice = warning.code === 'javascript-unnamed' ? NODE_ADVICE : warning.advice
      warn(hasPySpy ? PYTHON_CPU : { ...warning, advice })
    }
    const samplesOf = table.add(inRepository(sampled))
    group.forEach((member, index) => {
      const samples = (tids[index] ?? []).flatMap(({ tid }) => samplesOf.get(tid) ?? [])
      readings.set(member, { window, samples })
    })
  }
  await allEnded(
    [...profilers].map(([group, backend]) =>
      watch(group, backend).catch(unlessExited(group, undefined)),
    ),
  )
  return (member) => {
    const reading = readings.get(member)
    return reading ? { cpu: { ...member.period(reading.window), samples: reading.samples } } : {}
  }
}

type Samples = NonNullable<MemberTrial['cpu']>['samples']

/** Numbers the frames and stacks of all members. */
export class StackTable {
  readonly frames: Explanation['frames'] = []
  readonly stacks: Explanation['stacks'] = []
  readonly #subjects: readonly string[]
  readonly #frames = new Map<string, number>()
  readonly #ids = new Map<Frame, number>()
  readonly #stacks = new Map<string, number>()

  /** `subjects`: the names of the programs, whose libraries count as their own code. */
  constructor(subjects: readonly string[]) {
    this.#subjects = subjects
  }

  /** Returns the samples by thread id. */
  add(profile: Profile): Map<number | undefined, Samples> {
    const { frames, threads } = this.withOwners(profile)
    const byThread = new Map<number | undefined, Samples>()
    for (const { tid, tree } of threads) {
      const samples = getOrInsert(byThread, tid, () => [])
      tree.samples.forEach((count, node) => {
        if (count === 0) return
        const stack = stackOf(tree, node).flatMap((frame) => frames[frame] ?? [])
        samples.push(this.entryOf(stack.reverse(), count, tree.self[node] ?? 0))
      })
    }
    return byThread
  }

  readonly withOwners = (profile: Profile): Profile =>
    this.#subjects.reduce(withSubjectAsOwn, profile)

  entryOf(frames: readonly Frame[], count: number, timeS: number): Samples[number] {
    const stack = frames
      .filter(({ name }) => !GO_DEFERRED_CALL.test(name))
      .map((frame) => getOrInsert(this.#ids, frame, () => this.#frame(frame)))
    const id = getOrInsert(this.#stacks, stack.join(), () => this.stacks.push(stack) - 1)
    return [id, count, Number(timeS.toPrecision(6))]
  }

  /** Each commit is built in its own folder, so a script is identified by its base name. */
  #frame({ name, file: path, layer: originalLayer }: Frame): number {
    // The folder tells which package of Python's library a file belongs to.
    const parts = originalLayer === 'stdlib' && path.endsWith('.py') ? 2 : 1
    const file = isAbsolute(path) ? path.split('/').slice(-parts).join('/') : path
    const repository = goPackage(name)?.split('/')[2] ?? ''
    const isSubject = this.#subjects.some((subject) => isNamedAfter(subject, repository))
    const layer = originalLayer === 'library' && isSubject ? 'own' : originalLayer
    const frame = { name, file, layer }
    return getOrInsert(this.#frames, `${file}\n${name}`, () => this.frames.push(frame) - 1)
  }
}
