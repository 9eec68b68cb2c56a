/** Collects system calls, profiles, messages and memory from the untimed clusters of a comparison. */
import { mean, median } from 'simple-statistics'
import type {
  Explanation,
  MemberTrial,
  TracedProbes,
} from '../../../analysis/records/explanation.ts'
import type { Finding } from '../../../analysis/records/findings/finding.ts'
import { getOrInsert } from '../../../analysis/records/get-or-insert.ts'
import { messageOf, UserError } from '../../machine/errors.ts'
import { pidsOfTree } from '../../machine/process-tree.ts'
import { onAbort } from '../../machine/wait.ts'
import { SIDES, type SideName } from '../../measurements/side-names.ts'
import { runtimeOf } from '../../profiles/process-runtime.ts'
import { CpuMeter } from '../../profiles/sampling-plan.ts'
import type { Partner } from '../../run/rendezvous.ts'
import type { OpenWindow } from '../../run/run-options.ts'
import type { BlockTrial, Sides } from '../blocks/block-trials.ts'
import { heldCluster } from './held-cluster.ts'
import { StackTable } from './instruments.ts'
import { MemoryWatch } from './memory-watch.ts'
import { hasJit, notComparedWarning, type Question, readClusters } from './read-clusters.ts'

/** A cluster from the opening of its window. */
type Lent = {
  readonly openedAtMs: number
  readonly trial: BlockTrial
  readonly window: OpenWindow
  readonly memory: MemoryWatch
  readonly meter: CpuMeter
}

export const ALL_INSTRUMENTS = 'functions, system calls, messages and memory growth'
/** A change counts only if it repeats in independent clusters. */
export const BLOCKS_NEEDED = 2
/** The added CPU time for each probe, as a multiple of the delay. A wait costs a little too, and much more is work beside the probes. */
const WORK = { min: 0.75, max: 2 }
/** By then, a JIT compiler has dealt with the path of a probe. */
const YOUNG_MS = 3000
/** The longest time for one group of clusters, and for its tools to stop after that. */
const READING_MS = { max: 120_000, grace: 5000 }
/** The tools might have found a regression, so this denies the ✓. */
export const CUT_SHORT: Finding = {
  code: 'out-of-time',
  message: 'the tracing was stopped before it had read both sides',
  advice: 'Continue with --resume latest.',
}

export class Tracing implements Disposable {
  readonly warnings: Finding[] = []
  /** All clusters are read in the same way. */
  readonly question: Promise<Question>
  /** Go's usual heap grows whether or not it leaks, so its memory is read in clusters with a small one. */
  needsSmallHeaps = false
  readonly #sides: Pick<Sides, 'builds'>
  readonly #note: (text: string) => void
  readonly #table: StackTable
  readonly #clusters: Record<SideName, MemberTrial[][]> = { base: [], candidate: [] }
  readonly #traced = { base: 0, candidate: 0 }
  readonly #probes: Record<SideName, TracedProbes[]> = { base: [], candidate: [] }
  readonly #groups = new Map<object, { readonly lent: Lent[]; reading?: Promise<void> }>()
  readonly #watches = new DisposableStack()
  /** It is measured once, so that all clusters are profiled at the same frequency. */
  #cores: number | undefined
  #hasFailed = false
  #isOfTail = false

  constructor(
    sides: Pick<Sides, 'builds'>,
    question: Promise<Question>,
    note: (text: string) => void,
  ) {
    this.question = question
    this.#sides = sides
    this.#note = note
    this.#table = new StackTable(SIDES.map((side) => sides.builds[side].program.name))
  }

  get needsClusters(): boolean {
    return !this.#hasFailed && SIDES.some((side) => this.#traced[side] < BLOCKS_NEEDED)
  }

  open(trial: BlockTrial, window: OpenWindow): Lent {
    const memory = this.#watches.use(new MemoryWatch(trial.arm, window))
    return {
      openedAtMs: performance.now(),
      trial,
      window,
      memory,
      meter: new CpuMeter(window.members.cluster.pids.flatMap(pidsOfTree)),
    }
  }

  /** Resolves when the cluster is no longer needed. Those of one rendezvous share the tools, because perf's buffers are limited. */
  async read(lent: Lent, partner: Partner | undefined): Promise<void> {
    const group = getOrInsert(this.#groups, partner?.neighbourhood ?? lent, () => ({ lent: [] }))
    group.lent.push(lent)
    await partner?.meet('held')
    group.reading ??= this.#readGroup(group.lent)
    await group.reading
  }

  /** For clusters that serve no other instrument. */
  async keepMemory(watches: readonly MemoryWatch[], signal: AbortSignal): Promise<void> {
    await MemoryWatch.settle(watches, signal)
    for (const { side, series } of watches.filter((one) => one.isComplete && !signal.aborted))
      this.#clusters[side].push(series.map((memory) => ({ memory })))
    this.needsSmallHeaps &&= !SIDES.every((side) => this.#countWithMemory(side) >= BLOCKS_NEEDED)
  }

  explanation(): Explanation {
    const { base, candidate } = this.#probes
    const probes = { base: pooled(base), candidate: pooled(candidate) }
    const typicalProbes = { base: probes.base.ordinary, candidate: probes.candidate.ordinary }
    const hasProbes = base.length > 0 && candidate.length > 0
    return {
      schemaVersion: 1,
      ...this.#clusters,
      ...(hasProbes && (this.#isOfTail ? { probes } : { typicalProbes })),
      frames: this.#table.frames,
      stacks: this.#table.stacks,
      warnings: [...new Map(this.warnings.map((one) => [one.message, one])).values()],
    }
  }

  [Symbol.dispose](): void {
    this.#watches.dispose()
  }

  #countWithMemory(side: SideName): number {
    return this.#clusters[side].filter(([member]) => member?.memory).length
  }

  /** A tool that fails or hangs costs only the explanation. */
  async #readGroup(group: readonly Lent[]): Promise<void> {
    const stopped = AbortSignal.any(group.map(({ window }) => window.signal))
    const signal = AbortSignal.any([stopped, AbortSignal.timeout(READING_MS.max)])
    try {
      const overdue = Promise.withResolvers<void>()
      // A busy network may never answer a request, which no signal ends.
      const giveUp = (): unknown => setTimeout(overdue.reject, READING_MS.grace).unref()
      using _abort = onAbort(signal, giveUp)
      await Promise.race([this.#readClusters(inWholeBlocks(group), signal), overdue.promise])
    } catch (error) {
      if (stopped.aborted) return
      const advice = error instanceof UserError ? error.suggestion : undefined
      const reason = `the untimed trials failed: ${messageOf(error)}`
      this.warnings.push(
        signal.aborted ? CUT_SHORT : notComparedWarning(ALL_INSTRUMENTS, reason, advice ?? null),
      )
      this.#hasFailed = true
    } finally {
      for (const { memory } of group) memory[Symbol.dispose]()
    }
  }

  async #readClusters(used: readonly Lent[], signal: AbortSignal): Promise<void> {
    if (used.length === 0) return
    signal.throwIfAborted()
    const clusters = await Promise.all(used.map(({ window }) => heldCluster(window.members)))
    const question = await this.question
    this.#isOfTail = question.tail !== undefined
    const isGo = clusters.some(({ members }) => members.some(({ pid }) => runtimeOf(pid) === 'go'))
    this.needsSmallHeaps ||= isGo && this.#countWithMemory('base') < BLOCKS_NEEDED
    this.#cores ??= mean(used.map(({ meter }) => meter.cores ?? 0))
    const rates = used.map(({ window }) => window.glimpse().samplesPerS)
    const session = {
      ...question,
      isWork: isWork(used, question.delayS),
      isDoubled: isDoubled(used, question.delayS),
      isYoung: used.some(({ openedAtMs }) => performance.now() - openedAtMs < YOUNG_MS),
      programs: SIDES.map((side) => this.#sides.builds[side].program),
      table: this.#table,
      warnings: this.warnings,
      cores: this.#cores,
      probesPerS: median(rates) * BLOCKS_NEEDED,
      note: this.#note,
      signal,
    }
    const { tools, probes } = await readClusters(session, clusters)
    // Work that doubles the RTT makes garbage too, and it takes many seconds to tell that from a leak.
    const isGarbage = hasJit(clusters) && session.isDoubled
    const watches = isGo || isGarbage || question.tail ? [] : used.map(({ memory }) => memory)
    await MemoryWatch.settle(watches, signal)
    signal.throwIfAborted()
    const broken = used.filter(({ window }) => window.members.conduct().exits?.length)
    used.forEach(({ trial: { block, arm }, memory }, at) => {
      if (broken.some(({ trial }) => trial.block === block)) return
      const members = (clusters[at]?.members ?? []).map((member, index): MemberTrial => {
        const series = watches.includes(memory) && memory.series[index]
        return Object.assign({}, series && { memory: series }, ...tools.map((one) => one(member)))
      })
      this.#clusters[arm].push(members)
      this.#traced[arm]++
      if (probes?.[at]) this.#probes[arm].push(probes[at])
    })
  }
}

/** Where sides take turns, a block has one cluster. Otherwise a block that has lost one is left out. */
function inWholeBlocks(group: readonly Lent[]): readonly Lent[] {
  if (group.length === 1) return group
  const ordered = group.toSorted((one, other) => one.trial.block - other.trial.block)
  const blocks = [...Map.groupBy(ordered, ({ trial }) => trial.block).values()]
  return blocks.filter(({ length }) => length === SIDES.length).flat()
}

function isDoubled(clusters: readonly Lent[], delayS = 0): boolean {
  return clusters.some(({ window }) => delayS >= (window.glimpse().medianS ?? Infinity))
}

/** Whether the candidate's further CPU use accounts for the delay. */
function isWork(clusters: readonly Lent[], delayS = 0): boolean {
  const { base, candidate } = Object.groupBy(clusters, ({ trial }) => trial.arm)
  if (!base || !candidate) return false
  const coresOf = (side: readonly Lent[]): number => mean(side.map(({ meter }) => meter.cores ?? 0))
  const probesPerS = mean(candidate.map(({ window }) => window.glimpse().samplesPerS))
  const ratio = (coresOf(candidate) - coresOf(base)) / probesPerS / delayS
  return ratio > WORK.min && ratio < WORK.max
}

function pooled(clusters: readonly TracedProbes[]): TracedProbes {
  return {
    count: clusters.reduce((total, { count }) => total + count, 0),
    slow: clusters.flatMap(({ slow }) => slow),
    ordinary: clusters.flatMap(({ ordinary }) => ordinary),
  }
}
