/**
 * How soon a crash was suspected, declared dead, and known to all, each beside what the protocol promises: the
 * first suspicion as in `theory.ts`; then a suspicion's time, which confirmations shorten; then as many
 * rounds of gossip as news needs to reach everybody.
 */
import type { Detection, RunRecord } from '../../records/run-record.ts'
import { estimateMeanDuration, type MeanEstimate } from '../../statistics/student-t.ts'
import { theoryOf } from './agreement.ts'

/** From the least to the most, in seconds; undefined where the settings that decide it are not known. */
export type Expected = readonly [leastS: number, mostS: number] | undefined

export type DetectionStage = {
  /** Undefined where it never happened. */
  readonly measured: MeanEstimate | undefined
  /** Crashes that did not come so far. */
  readonly missed: number
  readonly expected: Expected
}

export type DetectionStages = Readonly<
  Record<'firstSuspectS' | 'firstDeadS' | 'allDeadS', DetectionStage>
>

type Crashed = Pick<RunRecord, 'config' | 'detection' | 'implementation'>

export function detectionStages(record: Crashed): DetectionStages {
  const firstS = theoryOf(record)?.firstSuspectS
  const suspected: Expected = firstS === undefined ? undefined : [firstS, firstS]
  const dead = later(suspected, record.implementation.suspicion)
  const rounds = spreadS(record)
  const all = rounds === undefined ? undefined : later(dead, { leastS: 0, mostS: rounds })
  return {
    firstSuspectS: stageOf(record.detection, 'firstSuspectS', suspected),
    firstDeadS: stageOf(record.detection, 'firstDeadS', dead),
    allDeadS: stageOf(record.detection, 'allDeadS', all),
  }
}

function stageOf(
  crashes: readonly Detection[],
  key: keyof DetectionStages,
  expected: Expected,
): DetectionStage {
  const times = crashes.flatMap((crash) => crash[key] ?? [])
  return { measured: estimateMeanDuration(times), missed: crashes.length - times.length, expected }
}

function later(
  from: Expected,
  by: { readonly leastS: number; readonly mostS: number } | null,
): Expected {
  return from === undefined || by === null ? undefined : [from[0] + by.leastS, from[1] + by.mostS]
}

/** Each round, whoever knows the news tells as many others as it gossips to. */
function spreadS({ config: { nodes }, implementation }: Crashed): number | undefined {
  const { gossipIntervalS, gossipFanout } = implementation.settings
  if (typeof gossipIntervalS !== 'number' || typeof gossipFanout !== 'number') return undefined
  if (gossipIntervalS === 0) return undefined
  return Math.ceil(Math.log(nodes) / Math.log(1 + gossipFanout)) * gossipIntervalS
}
