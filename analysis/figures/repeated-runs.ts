/**
 * What several runs of the same come to. The run is the unit: figures of one are not independent of each other.
 */
import type { Fault } from '../records/fault.ts'
import type { RunRecord } from '../records/run-record.ts'
import { type DetectionStages, detectionStages } from './detection/detection-stages.ts'
import { healingsOf } from './detection/healings.ts'
import { lossTheory } from './detection/loss-theory.ts'
import { estimateRate } from './statistics/event-rate.ts'
import { estimateMean, estimateMeanDuration, type MeanEstimate } from './statistics/student-t.ts'

export type RunsFigure = {
  readonly name: string
  /** For a column, beside others. */
  readonly short: string
  readonly unit: 'seconds' | 'count' | 'bytes'
  readonly mean: number
  /** 95 %; undefined where there are too few runs to tell. */
  readonly interval: readonly [number, number] | undefined
  /** It never happened: the interval's end is what it is at most. */
  readonly isUnseen?: boolean
  /** What theory expects, from the least to the most. */
  readonly expected?: readonly [number, number] | undefined
}

/** In the order in which they matter. */
export const RUNS_FIGURES = {
  firstSuspicion: stage('first suspicion of a crash', 'first suspicion', 'firstSuspectS'),
  firstVerdict: stage('first detection', 'first detection', 'firstDeadS'),
  lastVerdict: stage('full detection time', 'full detection', 'allDeadS'),
  healing: (records: readonly RunRecord[]) => {
    const times = records.flatMap((record) => healingsOf(record.faults)?.agreedAfterS?.mean ?? [])
    return meanOf('time to reconverge', 'reconverged', 'seconds', estimateMeanDuration(times))
  },
  falseSuspicions: rate(
    'false suspicions',
    'suspected',
    healthySuspicions,
    (record) => lossTheory(record)?.expected,
  ),
  falseDeaths: rate('healthy members declared dead', 'declared dead', healthyDeaths),
  newsAge: (records: readonly RunRecord[]) => {
    const ages = records.flatMap(({ witnessed }) => witnessed?.newsAge.dead.p50 ?? [])
    return meanOf(
      'failure dissemination time',
      'dissemination',
      'seconds',
      estimateMeanDuration(ages),
    )
  },
  messages: each('messages per member per second', 'messages/s', 'count', ({ messages }) => {
    return messages?.sentPerMemberPerSecond
  }),
  bytes: each('bytes per member per second', 'sent/s', 'bytes', ({ messages }) => {
    return messages?.bytesPerMemberPerSecond
  }),
  ipPackets: each('IP packets per member per second', 'IP packets/s', 'count', ({ traffic }) => {
    return traffic?.packetsPerMemberPerSecond
  }),
  ipBytes: each('IP bytes per member per second', 'IP bytes/s', 'bytes', ({ traffic }) => {
    return traffic?.bytesPerMemberPerSecond
  }),
} as const satisfies Readonly<
  Record<string, (records: readonly RunRecord[]) => RunsFigure | undefined>
>

export type RunsFigureName = keyof typeof RUNS_FIGURES

/** Those that the runs tell anything of. */
export function runsFigures(
  records: readonly RunRecord[],
): Partial<Record<RunsFigureName, RunsFigure>> {
  const told = Object.entries(RUNS_FIGURES).flatMap(([name, figureOf]) => {
    const figure = figureOf(records)
    return figure === undefined ? [] : [[name, figure]]
  })
  return Object.fromEntries(told)
}

const MEMBER_HOURS = 1000

type Accused = Pick<RunRecord, 'accusations' | 'falsePositives' | 'faults'>

/** How often a member without an active fault was declared dead; null if not reported. */
export function healthyDeaths(record: Accused): number | null {
  const { deaths } = record.falsePositives
  return deaths && deaths - ofDisturbed(record, ({ outcome }) => outcome === 'confirmed')
}

/** The same of those that were suspected. */
export function healthySuspicions(record: Accused): number | null {
  const { suspicions } = record.falsePositives
  return suspicions && suspicions - disturbedSuspicions(record)
}

/** How often members were suspected to whom something was done at that time. */
export function disturbedSuspicions(record: Accused): number {
  return ofDisturbed(record, () => true)
}

function ofDisturbed(
  { accusations, faults }: Accused,
  counts: (accusation: RunRecord['accusations'][number]) => boolean,
): number {
  return accusations.filter((accusation) => {
    const { member, startedAtS, endedAtS } = accusation
    const isHit = (fault: Fault) => isBefallen(fault, member, startedAtS, endedAtS ?? startedAtS)
    return counts(accusation) && faults.some(isHit)
  }).length
}

function isBefallen(
  { to, startedAtS, endedAtS }: Fault,
  member: string,
  fromS: number,
  toS: number,
): boolean {
  const isMeant = to?.includes(member) === true
  return isMeant && startedAtS <= toS && fromS < (endedAtS ?? Number.POSITIVE_INFINITY)
}

function stage(name: string, short: string, key: keyof DetectionStages) {
  return (records: readonly RunRecord[]) => {
    const stages = records.map((record) => detectionStages(record)[key])
    const means = stages.flatMap(({ measured }) => measured?.mean ?? [])
    const figure = meanOf(name, short, 'seconds', estimateMeanDuration(means))
    return figure && { ...figure, expected: stages[0]?.expected }
  }
}

/** In 1,000 member-hours. `expectedIn`: how many theory expects in a run. */
function rate(
  what: string,
  short: string,
  eventsIn: (record: RunRecord) => number | null,
  expectedIn: (record: RunRecord) => number | undefined = () => undefined,
) {
  return (records: readonly RunRecord[]): RunsFigure | undefined => {
    const runs = records.flatMap((record) => {
      const events = eventsIn(record)
      const { config, durationS } = record
      return events === null ? [] : [{ record, events, hours: (config.nodes * durationS) / 3600 }]
    })
    const estimate = estimateRate(runs)
    if (estimate === undefined) return undefined
    const [first] = runs
    const theory = first && expectedIn(first.record)
    const expected = first && theory !== undefined && (theory / first.hours) * MEMBER_HOURS
    return {
      name: `${what} per 1,000 member-hours`,
      short,
      unit: 'count',
      mean: estimate.perHour * MEMBER_HOURS,
      interval: [estimate.interval[0] * MEMBER_HOURS, estimate.interval[1] * MEMBER_HOURS],
      isUnseen: estimate.events === 0,
      ...(typeof expected === 'number' && { expected: [expected, expected] }),
    }
  }
}

function each(
  name: string,
  short: string,
  unit: RunsFigure['unit'],
  of: (record: RunRecord) => number | undefined,
) {
  return (records: readonly RunRecord[]) =>
    meanOf(name, short, unit, estimateMean(records.flatMap((record) => of(record) ?? [])))
}

function meanOf(
  name: string,
  short: string,
  unit: RunsFigure['unit'],
  estimate: MeanEstimate | undefined,
): RunsFigure | undefined {
  return estimate && { name, short, unit, mean: estimate.mean, interval: estimate.interval }
}
