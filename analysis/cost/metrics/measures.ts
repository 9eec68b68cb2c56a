/** The phases and measures of `compare --cost`: their names in reports, and how finely each can be judged. */
import type { Cost, CostMeasure, CostPhaseName } from '../../records/cost.ts'
import type { Quantity } from '../../records/quantity.ts'

type PhaseDefinition = {
  /** The unit of work. Undefined if values are totals. */
  readonly per: string | undefined
  /** One unit of work, as the subject of a sentence. */
  readonly subject: string
  /** One unit of work, after "each". */
  readonly each: string
}

export const PHASES: Readonly<Record<CostPhaseName, PhaseDefinition>> = {
  join: { per: 'peer', subject: "a peer's join", each: 'join' },
  idle: { per: 'cycle', subject: 'an idle probe cycle', each: 'probe cycle' },
  sync: { per: 'exchange', subject: 'a state sync', each: 'state sync' },
  updates: { per: 'update', subject: 'an update', each: 'update' },
  suspicion: { per: 'suspicion', subject: 'a suspicion', each: 'suspicion' },
  turnover: { per: 'replaced peer', subject: 'replacing a peer', each: 'replaced peer' },
  retained: { per: undefined, subject: 'a member whose peers have gone', each: 'member' },
}

/** The phases that are repeated to find leaks of memory. Only a peer that has left again shows what its join leaks. */
export const SOAKED_PHASES: readonly CostPhaseName[] = ['idle', 'updates', 'turnover']

/**
 * The instructions that an allocated byte costs later, in the collector and in clearing the memory for its next use. A counted
 * run has no collections, so without a price a new object would be cheaper than a reused one. A byte took 0.35 ns in Go's collector
 * and 0.08 ns in V8's. The prices are low for that, so they excuse too little rather than too much. malloc and free are
 * counted, and need no price.
 * To check: `npm run bench -- byte-price`.
 */
export const BYTE_PRICES = { go: 0.5, v8: 0.1 } as const

type MeasureDefinition = {
  readonly heading: string
  readonly unit: Extract<Quantity['unit'], 'count' | 'seconds' | 'bytes'>
  /** As in "an update *takes* 10 % *more instructions*". */
  readonly verb: string
  readonly noun: string
  readonly less: 'less' | 'fewer'
  /** Smaller values per unit of work count as this one, because their ratios mean nothing. */
  readonly negligible: number
  /** The relative deviation between runs that is assumed at least, however well a few of them agree. */
  readonly deviationMin: number
}

/** What a member can leak, besides memory. */
export const LEAK_MEASURES = ['goroutines', 'threads', 'descriptors'] as const
/** Growth is a leak if it reaches both. A runtime may start a thread or two at any time. */
const LEAK_MIN = { perUnit: 0.2, perPhase: 2.5 }
/** A phase that blocks for less than this may only have met a few timers. */
const BLOCKED_S_MIN = 0.05

export const MEASURES: Readonly<Record<CostMeasure, MeasureDefinition>> = {
  instructions: {
    heading: 'instructions',
    unit: 'count',
    verb: 'takes',
    noun: 'instructions',
    less: 'fewer',
    negligible: 100,
    deviationMin: 0.004,
  },
  cpuS: {
    heading: 'CPU time',
    unit: 'seconds',
    verb: 'takes',
    noun: 'CPU time',
    less: 'less',
    negligible: 1e-6,
    deviationMin: 0.06,
  },
  allocations: {
    heading: 'allocations',
    unit: 'count',
    verb: 'makes',
    noun: 'allocations',
    less: 'fewer',
    negligible: 1,
    deviationMin: 0.005,
  },
  allocatedBytes: {
    heading: 'allocated',
    unit: 'bytes',
    verb: 'allocates',
    noun: 'memory',
    less: 'less',
    negligible: 64,
    deviationMin: 0.008,
  },
  liveBytes: {
    heading: 'live memory',
    unit: 'bytes',
    verb: 'keeps',
    noun: 'live memory',
    less: 'less',
    negligible: 32,
    deviationMin: 0.01,
  },
  residentBytes: {
    heading: 'resident',
    unit: 'bytes',
    verb: 'keeps',
    noun: 'resident memory',
    less: 'less',
    negligible: 4096,
    deviationMin: 0.04,
  },
  syscalls: {
    heading: 'syscalls',
    unit: 'count',
    verb: 'makes',
    noun: 'system calls',
    less: 'fewer',
    negligible: 0.25,
    deviationMin: 0.025,
  },
  sentBytes: {
    heading: 'sent',
    unit: 'bytes',
    verb: 'sends',
    noun: 'bytes',
    less: 'fewer',
    negligible: 16,
    deviationMin: 0.005,
  },
  blockedS: {
    heading: 'blocked',
    unit: 'seconds',
    verb: 'blocks for',
    noun: 'waiting',
    less: 'less',
    negligible: 1e-5,
    deviationMin: 0,
  },
  goroutines: {
    heading: 'goroutines',
    unit: 'count',
    verb: 'leaks',
    noun: 'goroutines',
    less: 'fewer',
    negligible: LEAK_MIN.perUnit,
    deviationMin: 0,
  },
  threads: {
    heading: 'threads',
    unit: 'count',
    verb: 'leaks',
    noun: 'threads',
    less: 'fewer',
    negligible: LEAK_MIN.perUnit,
    deviationMin: 0,
  },
  descriptors: {
    heading: 'descriptors',
    unit: 'count',
    verb: 'leaks',
    noun: 'descriptors',
    less: 'fewer',
    negligible: LEAK_MIN.perUnit,
    deviationMin: 0,
  },
  leakedBytes: {
    heading: 'leaked',
    unit: 'bytes',
    verb: 'leaks',
    noun: 'memory',
    less: 'less',
    // Half of the updates are received, so a leak of 50 B in that path still counts.
    negligible: 24,
    deviationMin: 0,
  },
}

export function isLeakMeasure(measure: CostMeasure): boolean {
  return measure === 'leakedBytes' || LEAK_MEASURES.some((one) => one === measure)
}

/** Waiting and leaks are usually zero, so they are judged by their difference and not by their ratio. */
export function isUsuallyZero(measure: CostMeasure): boolean {
  return measure === 'blockedS' || isLeakMeasure(measure)
}

/** Whether Valgrind distorts the measure, so that runs without it supply the values. */
export function isFromPlainRuns(measure: CostMeasure): boolean {
  return isUsuallyZero(measure) || ['cpuS', 'residentBytes', 'liveBytes'].includes(measure)
}

/** The least value per unit of work that means something in a phase with this much work. */
export function negligibleOf(measure: CostMeasure, work = Number.POSITIVE_INFINITY): number {
  const { negligible } = MEASURES[measure]
  if (!isUsuallyZero(measure)) return negligible
  return Math.max(negligible, (measure === 'blockedS' ? BLOCKED_S_MIN : LEAK_MIN.perPhase) / work)
}

/** `growth` is that of the whole phase. */
export function isLeak(growth: number | undefined, work: number): boolean {
  return growth !== undefined && growth / work >= negligibleOf('threads', work)
}

/** The growth of memory in any other phase depends on when a table doubles. Only a soak shows a leak in it. */
export function isJudged(phase: CostPhaseName, measure: CostMeasure): boolean {
  if (measure === 'leakedBytes') return SOAKED_PHASES.includes(phase)
  if (measure === 'residentBytes') return phase === 'retained'
  if (measure === 'liveBytes') return phase === 'join' || phase === 'retained'
  return phase !== 'retained'
}

/** The measure that a verdict needs: instructions, or CPU time where they could not be counted. */
export function mainMeasure({ uncountedBecause }: Pick<Cost, 'uncountedBecause'>): CostMeasure {
  return uncountedBecause === undefined ? 'instructions' : 'cpuS'
}
