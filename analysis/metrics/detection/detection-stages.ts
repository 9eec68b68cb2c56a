/**
 * The times to first suspicion, first detection and full detection of a crash, each with the range that the protocol
 * predicts. The first suspicion is modelled in `theory.ts`. First detection follows after the suspicion timeout, which
 * confirmations shorten, and full detection after the gossip rounds needed to reach every member.
 */
import type { Detection, RunRecord } from '../../records/run-record.ts'
import { estimateMeanDuration, type MeanEstimate } from '../../statistics/student-t.ts'
import { theoryOf } from './agreement.ts'

/** The predicted range in seconds. Undefined if the settings that determine it are unknown. */
export type Expected = readonly [leastS: number, mostS: number] | undefined

export type DetectionStage = {
  /** Undefined if no crash reached this stage. */
  readonly measured: MeanEstimate | undefined
  /** The number of crashes that did not reach this stage. */
  readonly missed: number
  readonly expected: Expected
}

export type DetectionStages = Readonly<
  Record<'firstSuspectS' | 'firstDeadS' | 'allDeadS', DetectionStage>
>

type CrashRun = Pick<RunRecord, 'config' | 'detection' | 'implementation'>

export function detectionStages(record: CrashRun): DetectionStages {
  const firstS = theoryOf(record)?.firstSuspectS
  const suspected: Expected = firstS === undefined ? undefined : [firstS, firstS]
  const dead = delayedBy(suspected, record.implementation.suspicion)
  const disseminationS = spreadS(record)
  const deadEverywhere =
    disseminationS === undefined ? undefined : delayedBy(dead, { leastS: 0, mostS: disseminationS })
  return {
    firstSuspectS: stageOf(record.detection, 'firstSuspectS', suspected),
    firstDeadS: stageOf(record.detection, 'firstDeadS', dead),
    allDeadS: stageOf(record.detection, 'allDeadS', deadEverywhere),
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

function delayedBy(
  from: Expected,
  by: { readonly leastS: number; readonly mostS: number } | null,
): Expected {
  return from === undefined || by === null ? undefined : [from[0] + by.leastS, from[1] + by.mostS]
}

/** The time for an update to reach all members, if in each round every informed member informs `gossipFanout` others. */
function spreadS({ config: { nodes }, implementation }: CrashRun): number | undefined {
  const { gossipIntervalS, gossipFanout } = implementation.settings
  if (typeof gossipIntervalS !== 'number' || typeof gossipFanout !== 'number') return undefined
  if (gossipIntervalS === 0) return undefined
  return Math.ceil(Math.log(nodes) / Math.log(1 + gossipFanout)) * gossipIntervalS
}
