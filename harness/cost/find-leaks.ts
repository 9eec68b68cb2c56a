/**
 * Decides which soaks a measurement needs, and makes them. A short one follows growth in the ordinary runs. Among scripted peers
 * it takes seconds, so there it also covers what those runs cannot show. Only growth in the short soak costs a long one.
 */
import { isDeepStrictEqual } from 'node:util'
import { sum } from 'simple-statistics'
import { type CostCell, cellsOf } from '../../analysis/cost/judgement/cost-cells.ts'
import { judgeCost } from '../../analysis/cost/judgement/judge-cost.ts'
import {
  gapBetween,
  hasLongSoak,
  isStillFalling,
  SOAK_LABELS,
  soakedPhaseOf,
  suspicionsIn,
} from '../../analysis/cost/judgement/leaks.ts'
import { cyclesPerInterval } from '../../analysis/cost/judgement/probe-cycles.ts'
import {
  isLeakMeasure,
  MEASURES,
  PHASES,
  SOAKED_PHASES,
} from '../../analysis/cost/metrics/measures.ts'
import { GROWTH_MARKS } from '../../analysis/metrics/resource-growth.ts'
import {
  COST_PHASES,
  type Cost,
  type CostMeasure,
  type CostMeasurement,
  type CostPhaseName,
} from '../../analysis/records/cost.ts'
import { SIDES } from '../measurements/side-names.ts'
import { COPY_WORK_PER_S } from './copy-phases.ts'
import type { CostPlan } from './cost-rounds.ts'
import type { CostFile } from './cost-store.ts'
import {
  type CostSetup,
  continuing,
  numbersAfter,
  type PerformedRun,
  performRuns,
  protocolOf,
  type RunKind,
} from './cost-trials.ts'
import type { MeasuredPhase } from './measured-phase.ts'
import type { Soak } from './soak.ts'

/** A small cluster repeats the work fastest. */
const MEMBERS = { peers: 6, copies: 4 }
/**
 * Among scripted peers. A thread that Go starts at any time keeps 5 KB, which must be lost in the `short` soak. A cache is told
 * from a leak if it is full after 60 % of the `long` one. The `least` suffices for a profile, and leaks few descriptors.
 * The peers have addresses for the `most`.
 */
const WORK = { least: 250, short: 750, long: 17_500, most: 40_000 }
/** The clock paces probes that cannot be fired on command, and all work among copies. */
const BY_CLOCK = { shortS: 12, runs: 3 }
/**
 * The long soak takes `usualS`. On a slow machine it takes up to `slowS` for the work that tells a cache of 4,096 entries
 * from a leak. No soak is planned for longer than `mostS`, because a run has a time limit.
 */
const LONG = { usualS: 60, slowS: 150, slowWork: 7000, mostS: 170 }
/** A soak must not exhaust the machine, or a process's limit of descriptors. */
const LEAKED_MAX: Partial<Record<CostMeasure, number>> = {
  leakedBytes: 256 * 1024 ** 2,
  goroutines: 20_000,
  threads: 600,
  descriptors: 600,
}
const UNRELATED_TO_LEAKS: readonly CostMeasure[] = [
  'instructions',
  'cpuS',
  'syscalls',
  'sentBytes',
  'blockedS',
]
const ALLOCATORS = /^(?:malloc|calloc|posix_memalign|aligned_alloc|memalign)$/

/** Undefined if the member's live memory cannot be read. Valgrind can weigh the heap of a program that calls malloc. */
export function heapSourceOf({
  runs,
  uncountedBecause,
}: CostMeasurement): 'gauge' | 'valgrind' | undefined {
  const haveGauges = SIDES.every((side) =>
    runs.some((run) => run.side === side && run.offers?.includes('liveBytes')),
  )
  if (haveGauges) return 'gauge'
  return uncountedBecause === undefined && !runs.some(({ bytePrice }) => bytePrice)
    ? 'valgrind'
    : undefined
}

/**
 * The short soak that a built-in subject nearly always needs. It mostly waits, so it starts beside the first round, before
 * that has shown whether it is the right one.
 */
export class EarlySoak implements AsyncDisposable {
  readonly #stop = new AbortController()
  readonly #performed: PerformedRun[] = []
  readonly #kind: RunKind
  readonly #ended: Promise<void>

  /** Undefined if the soak must wait for the rounds. */
  static start(setup: CostSetup, { soaksEarly }: CostPlan, file: CostFile): EarlySoak | undefined {
    const { isBuiltIn, isOurs } = setup.builds.base.program
    const isKnown = setup.format !== undefined && (isBuiltIn || isOurs)
    const hasBegun = file.listOf(setup.features && true).performed.length > 0
    return soaksEarly && isKnown && !setup.isSerial && !hasBegun ? new EarlySoak(setup) : undefined
  }

  private constructor(setup: CostSetup) {
    const work = Object.fromEntries(SOAKED_PHASES.map((phase) => [phase, WORK.short]))
    const signal = AbortSignal.any([setup.signal, this.#stop.signal])
    const list = { performed: [], add: (one: PerformedRun) => void this.#performed.push(one) }
    this.#kind = {
      ...soakKind(setup, {}, { work, hasCrashes: false }, false),
      label: SOAK_LABELS.short,
      numbers: [1],
    }
    this.#ended = performRuns({ ...soakSetup(setup), signal }, [this.#kind], list)
    // `runsFor` or the disposal throws the error.
    this.#ended.catch(() => {})
  }

  /**
   * Empty if another soak is wanted, or if this one shows growth. Its base may be an earlier comparison's, and its pace
   * beside Valgrind would make the long soak too short.
   */
  async runsFor(kind: RunKind, followsEqualGrowth: boolean): Promise<PerformedRun[]> {
    const isWanted = isDeepStrictEqual(kind, this.#kind)
    if (!isWanted) this.#stop.abort()
    await this.#ended
    const runs = this.#performed.map(({ run }) => run)
    const grows = SOAKED_PHASES.some(
      (phase) => suspicionsIn(runs, phase, followsEqualGrowth).length > 0,
    )
    return isWanted && !grows ? this.#performed : []
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#stop.abort()
    await this.#ended
  }
}

/**
 * Adds the soaks of the setup's profile to `file`. They end with the first leak, which also shows in the later phases. If the
 * candidate `mayLackEviction`, growth on both sides is followed too, because they grow alike until the base's cache is full.
 */
export async function findLeaks(
  opened: CostSetup,
  { criteria }: CostPlan,
  file: CostFile,
  mayLackEviction: boolean,
  early: EarlySoak | undefined,
): Promise<void> {
  const setup = continuing(opened, file.measurement)
  const hasFeatures = setup.features && true
  const list = file.soaksOf(hasFeatures)
  const firstSoaks = file.soaksOf(undefined).performed.map(({ run }) => run)
  const ordinary = file.listOf(hasFeatures).performed
  const source = heapSourceOf(file.measurement)
  const leakCells = (): CostCell[] =>
    cellsOf(judgeCost(file.measurement, criteria).cost).filter(
      (cell) =>
        cell.hasFeatures === hasFeatures &&
        isLeakMeasure(cell.measure) &&
        cell.verdict !== 'equivalent',
    )
  const perform = async (label: string, soak: Soak, runs: number): Promise<void> => {
    const kind = {
      ...soakKind(setup, file.measurement, soak, source === 'valgrind'),
      label,
      numbers: numbersAfter(0, runs),
    }
    for (const one of (await early?.runsFor(kind, followsEqualGrowth)) ?? []) await list.add(one)
    await performRuns(soakSetup(setup), [kind], list)
  }
  const hasStoppedTimers = setup.builds.base.program.isOurs
    ? file.measurement.uncountedBecause === undefined
    : ordinary.some(({ run }) => run.hasStoppedTimers)
  const isAmongPeers = setup.format !== undefined
  const performed = COST_PHASES.filter((phase) =>
    SIDES.every((side) => ordinary.some(({ run }) => run.side === side && phase in run.phases)),
  )
  const followsEqualGrowth =
    mayLackEviction && !hasOtherRegression(judgeCost(file.measurement, criteria).cost)
  const isQuick = source === 'gauge' && isAmongPeers
  const ofMemory = source === undefined ? [] : isQuick ? SOAKED_PHASES : growingPhases(ordinary)
  const ofHandles = leakCells()
    .filter(({ measure }) => measure !== 'leakedBytes')
    .map(({ phase }) => soakedPhaseOf(phase))
  const suspected = performed.filter((phase) => [...ofMemory, ...ofHandles].includes(phase))
  if (suspected.length === 0) return
  const hasCrashes = ofHandles.includes('turnover')
  if (isAmongPeers) {
    const work = Object.fromEntries(
      suspected.map((phase) => [
        phase,
        shortWork(setup, phase, hasStoppedTimers, WORK[ofHandles.length > 0 ? 'least' : 'short']),
      ]),
    )
    await perform(SOAK_LABELS.short, { work, hasCrashes }, 1)
  }
  for (const phase of suspected) {
    const cells = leakCells()
    if (
      setup.signal.aborted ||
      cells.some(({ verdict, soakedWork }) => verdict === 'regression' && soakedWork)
    )
      return
    const soaks = () => list.performed.map(({ run }) => run)
    // Cells are per probe cycle, and a soak's work is in configured intervals.
    const cycles = phase === 'idle' ? cyclesPerInterval(file.measurement.runs) : 1
    const open = [
      ...suspicionsIn(soaks(), phase, followsEqualGrowth),
      ...cells
        .filter((cell) => soakedPhaseOf(cell.phase) === phase)
        .map(({ measure, base, candidate, change }) => ({
          measure,
          slope: cycles * Math.max(base, candidate),
          isBetter: change < 0,
        })),
    ]
    // A long soak takes minutes. With features, an improvement is not worth a second one of the same phase.
    const isRepeat = hasFeatures && hasLongSoak(firstSoaks, phase)
    if (isAmongPeers && open.every(({ isBetter }) => isBetter && isRepeat)) continue
    const perS = isAmongPeers
      ? paceOf(list.performed, phase)
      : workByClock(setup, phase, LONG.usualS) / LONG.usualS
    const most = Math.min(
      WORK.most,
      LONG.mostS * perS,
      ...open.map(({ measure, slope }) => (LEAKED_MAX[measure] ?? Infinity) / slope),
    )
    const performLong = (label: string, work: number): Promise<void> => {
      const soak = {
        work: { [phase]: Math.ceil(Math.min(work, most)) },
        outlastsTimeouts: isAmongPeers,
        hasCrashes,
      }
      return perform(`${label}-${phase}`, soak, hasStoppedTimers ? 1 : BY_CLOCK.runs)
    }
    const slowWork =
      isAmongPeers && hasStoppedTimers ? Math.min(LONG.slowWork, LONG.slowS * perS) : 0
    const work = Math.min(WORK.long, Math.max(LONG.usualS * perS, slowWork))
    setup.observer.note(
      `Repeating the ${phase} phase, to see whether each ${PHASES[phase].each} leaks.`,
    )
    await performLong(SOAK_LABELS.long, work)
    // Its last window then begins where that of the long soak ended.
    if (work < most && isStillFalling(soaks(), phase))
      await performLong(SOAK_LABELS.longer, work / GROWTH_MARKS[1])
  }
}

/** Whether the answer is a regression in which neither memory nor handles have a part. */
function hasOtherRegression(cost: Cost): boolean {
  const worse = cellsOf(cost).filter(({ verdict }) => verdict === 'regression')
  return worse.length > 0 && worse.every(({ measure }) => UNRELATED_TO_LEAKS.includes(measure))
}

export function soakSetup(setup: CostSetup): CostSetup {
  return { ...setup, members: setup.format ? MEMBERS.peers : MEMBERS.copies, phases: [] }
}

/** A short soak of one phase, for a profile or a bisection. */
export function shortSoak(setup: CostSetup, phase: CostPhaseName): Soak {
  const { isBuiltIn, isOurs } = setup.builds.base.program
  const hasStoppedTimers =
    setup.format !== undefined && Boolean(isOurs || (isBuiltIn && !setup.keepsTimers))
  return { work: { [phase]: shortWork(setup, phase, hasStoppedTimers, WORK.least) } }
}

/** Our agent is replayed, as when it is counted. `isWeighed` asks for a profile of the heap at each reading. */
export function soakKind(
  { builds }: CostSetup,
  { uncountedBecause }: Pick<CostMeasurement, 'uncountedBecause'>,
  soak: Soak,
  isWeighed: boolean,
): Omit<RunKind, 'label' | 'numbers'> {
  const isCounted = builds.base.program.isOurs === true && uncountedBecause === undefined
  const [phase = 'idle'] = COST_PHASES.filter((one) => one in soak.work)
  return { isCounted, soak, ...(isWeighed && { profiled: { phase, view: 'heap' } }) }
}

function shortWork(
  setup: CostSetup,
  phase: CostPhaseName,
  hasStoppedTimers: boolean,
  work: number,
): number {
  const isByClock = setup.format === undefined || (phase === 'idle' && !hasStoppedTimers)
  return isByClock ? workByClock(setup, phase, BY_CLOCK.shortS) : work
}

/** The units of work per second in the short soak. Both sides do the same work, so the slower one counts. */
function paceOf(soaks: readonly PerformedRun[], phase: CostPhaseName): number {
  const rates = soaks.flatMap(({ run }) => {
    const [, warm, , last] = (run.name.includes(SOAK_LABELS.short) && run.readings?.[phase]) || []
    return warm && last ? (last.work - warm.work) / (last.atS - warm.atS) : []
  })
  return rates.length === 0 ? 1 : Math.min(...rates)
}

function workByClock(setup: CostSetup, phase: CostPhaseName, durationS: number): number {
  const perS =
    phase === 'idle'
      ? 1000 / protocolOf(setup, 'base').probeIntervalMs
      : COPY_WORK_PER_S[phase === 'updates' ? phase : 'turnover']
  // Each mark needs work of its own.
  return Math.max(4, Math.round(perS * durationS))
}

/**
 * The phases in whose ordinary runs one side's heap grew more than the other's: by its own gauge, or by blocks that were not
 * freed. An array that grows shows only in the calls of realloc.
 */
function growingPhases(runs: readonly PerformedRun[]): CostPhaseName[] {
  const callsOf = ({ functions }: MeasuredPhase, pattern: RegExp): number =>
    functions
      ? sum(
          functions.flatMap(({ name, callers }) =>
            pattern.test(name) ? [...callers.values()] : [],
          ),
        )
      : NaN
  const signs: readonly ((phase: MeasuredPhase) => number)[] = [
    ({ totals, work }) => (totals.liveBytes ?? NaN) / work / MEASURES.leakedBytes.negligible,
    (phase) => callsOf(phase, ALLOCATORS) - callsOf(phase, /^free$/),
    (phase) => callsOf(phase, /^realloc$/),
  ]
  const differs = (name: CostPhaseName, sign: (phase: MeasuredPhase) => number): boolean => {
    const [base = [], candidate = []] = SIDES.map((side) =>
      runs
        .filter(({ run }) => run.side === side)
        .flatMap(({ phases }) => phases.filter((phase) => phase.name === name).map(sign))
        .filter((value) => !Number.isNaN(value)),
    )
    return base.length > 0 && candidate.length > 0 && Math.abs(gapBetween(base, candidate)) >= 1
  }
  return COST_PHASES.filter((phase) => signs.some((sign) => differs(phase, sign)))
    .map(soakedPhaseOf)
    .filter((phase) => SOAKED_PHASES.includes(phase))
}
