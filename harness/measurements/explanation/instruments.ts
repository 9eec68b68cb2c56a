/** The instruments of an untimed trial. Each watches all members of both sides at once, and has a reading per member. */
import { basename, isAbsolute, join } from 'node:path'
import { parsePerfStat } from '../../../analysis/readers/perf-stat/parse-perf-stat.ts'
import { goPackage, isNamedAfter } from '../../../analysis/readers/profiles/code-origin.ts'
import type { Frame, Profile } from '../../../analysis/readers/profiles/profile.ts'
import { CountTable } from '../../../analysis/readers/strace/count-table.ts'
import type { Explanation, MemberTrial } from '../../../analysis/records/explanation.ts'
import type { Warning } from '../../../analysis/records/run-record.ts'
import type { TimeWindow } from '../../cluster/packets/probe-log.ts'
import { attachPerfStat } from '../../inspect/perf-stat/count-events.ts'
import { perf } from '../../inspect/profiling/perf/perf.ts'
import { runtimeOf } from '../../inspect/profiling/process-runtime.ts'
import { chooseFrequency } from '../../inspect/profiling/sampling-plan.ts'
import { withSubjectAsOwn } from '../../inspect/profiling/symbols/own-code.ts'
import { targetOf } from '../../inspect/target/target.ts'
import { thisMachine } from '../../machine/doctor/examine.ts'
import { UserError } from '../../machine/errors.ts'
import { temporaryFolder } from '../../machine/files/temporary-folder.ts'
import { nowNs } from '../../machine/now-ns.ts'
import { readProcess, readText, readThreads } from '../../machine/process-info.ts'
import { perfAvailability } from '../../machine/tools/perf.ts'
import { attachStraceCounts, strace } from '../../machine/tools/strace.ts'
import { type Attachment, requireAvailable } from '../../machine/tools/tool.ts'
import { waitFor } from '../../machine/wait.ts'
import type { TrialMember } from './trial-cluster.ts'

export type Watching = {
  readonly members: readonly TrialMember[]
  readonly durationMs: number
  readonly signal: AbortSignal
}

/** Call it when the clusters have reported all their probe cycles. */
export type Reading = (member: TrialMember) => MemberTrial

const MEMORY_EVERY_MS = 250
/** Each cluster of a trial gets about as many samples as one capture of `flamegraph`. */
const CAPTURES = 4
/** These warnings of perf say that functions cannot be named. */
const UNNAMED = /stripped|-unnamed$/

export async function countSyscalls(watching: Watching): Promise<Reading> {
  requireAvailable(await strace.availability(thisMachine()))
  const outputs = await watchEach(watching, attachStraceCounts)
  return (member) => {
    const output = outputs.get(member)
    if (output === undefined) return {}
    const table = new CountTable()
    for (const line of output.text.split('\n')) table.take(line)
    const counts: Record<string, number> = {}
    for (const { name, calls } of table.counted) counts[name] = (counts[name] ?? 0) + calls
    return { syscalls: { ...member.period(output.window), counts } }
  }
}

/** Most virtual machines have no hardware counters, which is not worth a warning. */
export async function countInstructions(watching: Watching): Promise<Reading> {
  const machine = thisMachine()
  const events = ['instructions:u']
  const tried = (await perfAvailability(machine)).ok
    ? await machine.run('perf', ['stat', '-x', ',', '-e', ...events, 'true'])
    : undefined
  if (!instructionsIn(tried?.text ?? '')) return () => ({})
  const outputs = await watchEach(watching, (options) =>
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
async function watchEach(
  { members, durationMs, signal }: Watching,
  attach: (options: Parameters<typeof attachStraceCounts>[0]) => Promise<Attachment>,
): Promise<Map<TrialMember, Output>> {
  await using folder = await temporaryFolder()
  const watched = members.map(async (member, index) => {
    const capturePath = join(folder.path, `${index}.txt`)
    await using attachment = await attach({ pids: member.pids(), capturePath, signal })
    const fromNs = nowNs()
    await waitFor(durationMs, signal)
    const window = { fromNs, toNs: nowNs() }
    const [problem] = await attachment.stop()
    if (problem !== undefined) throw new UserError(problem)
    return [member, { text: readText(capturePath), window }] as const
  })
  return new Map(await allEnded(watched))
}

/** Like `Promise.all`, but rejects only when nothing is running any more. */
export async function allEnded<T>(promises: readonly Promise<T>[]): Promise<T[]> {
  await Promise.allSettled(promises)
  return await Promise.all(promises)
}

/** Anonymous memory leaves out mapped files, whose pages come and go with the page cache. */
export async function sampleMemory({ members, durationMs, signal }: Watching): Promise<Reading> {
  const series = new Map(members.map((member) => [member, [] as [number, number][]]))
  const startNs = nowNs()
  for (let atS = 0; atS * 1000 < durationMs && !signal.aborted; atS = (nowNs() - startNs) / 1e9) {
    for (const [member, readings] of series) {
      const status = member.pids().map((pid) => readText(`/proc/${pid}/status`))
      const sizes = [...status.join('').matchAll(/^(?:RssAnon|RssShmem|VmSwap):\s+(\d+) kB$/gm)]
      const kibibytes = sizes.reduce((sum, [, size]) => sum + Number(size), 0)
      if (sizes.length > 0) readings.push([Number(atS.toFixed(3)), kibibytes * 1024])
    }
    await waitFor(MEMORY_EVERY_MS, signal)
  }
  return (member) => ({ memory: series.get(member) ?? [] })
}

export type Profiling = {
  /** The CPU use of all members, where 1 is one busy core. */
  readonly cores: number
  /** The names of the programs, whose libraries count as their own code. */
  readonly subjects: readonly string[]
  /** Receives the stacks and warnings. */
  readonly into: Pick<Explanation, 'frames' | 'stacks' | 'warnings'>
}

/** One perf samples both sides, unless their runtimes need different unwinding. */
export async function profile(watching: Watching, profiling: Profiling): Promise<Reading> {
  const { members, durationMs, signal } = watching
  const { cores, subjects, into } = profiling
  requireAvailable(await perf.availability(thisMachine()))
  const frequencyHz = chooseFrequency({
    cores: cores / CAPTURES,
    durationS: durationMs / 1000,
    frequencyHzMax: Math.min(perf.frequencyHzMax ?? Number.POSITIVE_INFINITY, 19_997),
  })
  const table = new StackTable(into, subjects)
  const readings = new Map<TrialMember, { window: TimeWindow; samples: Samples }>()
  const byRuntime = Map.groupBy(members, (member) => runtimeOf(mainPid(member)))
  const watched = [...byRuntime.values()].map(async (group) => {
    await using folder = await temporaryFolder()
    const info = readProcess(mainPid(group[0] as TrialMember))
    if (info === undefined) throw new UserError('a member has exited')
    const target = {
      ...(await targetOf({ ...info, address: undefined })),
      isOurs: true,
      memberPids: () => group.map((member) => member.pids()),
    }
    const options = { frequencyHz, isOffCpu: false, folder: folder.path, signal }
    await using watch = await perf.watch(target, options)
    const fromNs = nowNs()
    await waitFor(durationMs, signal)
    signal.throwIfAborted()
    const window = { fromNs, toNs: nowNs() }
    const tids = group.map((member) => member.pids().flatMap(readThreads))
    const { profiles, warnings } = await watch.stop()
    const [sampled] = profiles
    if (!sampled?.threads.length) throw new UserError('perf collected no samples')
    into.warnings.push(...warnings.filter(({ code }: Warning) => UNNAMED.test(code)))
    const samplesOf = table.add(subjects.reduce(withSubjectAsOwn, sampled))
    group.forEach((member, index) => {
      const samples = (tids[index] ?? []).flatMap(({ tid }) => samplesOf.get(tid) ?? [])
      readings.set(member, { window, samples })
    })
  })
  await allEnded(watched)
  return (member) => {
    const reading = readings.get(member)
    return reading ? { cpu: { ...member.period(reading.window), samples: reading.samples } } : {}
  }
}

/** A wrapper script is the parent of the member itself. */
export function mainPid(member: TrialMember): number {
  const pids = member.pids()
  return pids.find((pid) => runtimeOf(pid) !== 'native') ?? pids.at(-1) ?? 0
}

type Samples = NonNullable<MemberTrial['cpu']>['samples']

/** Numbers the frames and stacks of all members. */
class StackTable {
  readonly #into: Profiling['into']
  readonly #subjects: readonly string[]
  readonly #frames = new Map<string, number>()
  readonly #stacks = new Map<string, number>()

  constructor(into: Profiling['into'], subjects: readonly string[]) {
    this.#into = into
    this.#subjects = subjects
  }

  /** Returns the samples by thread id. */
  add({ frames, threads }: Profile): Map<number | undefined, Samples> {
    const ids = frames.map((frame) => this.#frame(frame))
    const byThread = new Map<number | undefined, Samples>()
    for (const { tid, tree } of threads) {
      const samples = byThread.get(tid) ?? []
      byThread.set(tid, samples)
      tree.samples.forEach((count, node) => {
        if (count === 0) return
        const stack: number[] = []
        for (let at = node; at > 0; at = tree.parents[at] ?? 0)
          stack.unshift(ids[tree.frames[at] ?? 0] ?? 0)
        const id = numbered(this.#stacks, stack.join(), this.#into.stacks, stack)
        samples.push([id, count, Number((tree.self[node] ?? 0).toPrecision(6))])
      })
    }
    return byThread
  }

  /** Each commit is built in a folder of its own, so a script is known by its last name. */
  #frame({ name, file: path, layer: given }: Frame): number {
    const file = isAbsolute(path) ? basename(path) : path
    const repository = goPackage(name)?.split('/')[2] ?? ''
    const isSubject = this.#subjects.some((subject) => isNamedAfter(subject, repository))
    const layer = given === 'library' && isSubject ? 'own' : given
    return numbered(this.#frames, `${file}\n${name}`, this.#into.frames, { name, file, layer })
  }
}

function numbered<T>(ids: Map<string, number>, key: string, values: T[], value: T): number {
  const id = ids.get(key) ?? values.push(value) - 1
  ids.set(key, id)
  return id
}
