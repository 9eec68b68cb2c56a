/**
 * Finds the runs of a comparison that did not carry their updates. Their timings cannot show this: a percentile that
 * falls on a missing delivery is null, and a side that drops updates may be faster for it. They count as failed runs.
 */
import { mean } from 'simple-statistics'
import { formatPercent } from '../../formatting/format.ts'
import type { RunFailure } from '../../records/failures.ts'
import type { RunRecord } from '../../records/run-record.ts'
import { meanDifference } from '../../statistics/mean-difference.ts'
import { studentTWithin } from '../../statistics/student-t.ts'

type Runs = readonly RunRecord[]

/** One-sided levels at which a side misses clearly more, and perhaps more. The test is repeated after every block. */
const ALPHA = { clear: 0.001, suspected: 0.01 }
const RUNS_MIN = 4
/** The smallest difference that matters in the share of missed deliveries. */
const MISSED_MARGIN = 0.001
const PERCENTILE_ID = /^updates\.(latency|full)\.(p50|p99)$/

/** `isPaired`: the runs at the same index form a block. */
export function updateFailures(
  { base, candidate }: { readonly base: Runs; readonly candidate: Runs },
  primary: readonly string[],
  isPaired: boolean,
): Map<RunRecord, RunFailure> {
  const failures = new Map<RunRecord, RunFailure>()
  const fail = (
    record: RunRecord,
    symptom: string,
    detail: string,
    advice: string | null = null,
  ) => {
    const common = { run: record.id, nodes: record.config.nodes, exits: [], isAtStart: false }
    failures.set(record, { name: 'updates', ...common, symptom, detail, advice })
  }
  const p = excessP(candidate, base, isPaired)
  // What the base lacks does not excuse a candidate that misses clearly more.
  for (const record of p <= ALPHA.clear ? candidate : [...base, ...candidate]) {
    const missed = `${formatPercent(missedOf(record))} of deliveries were missed`
    const unknownId = primary.find((id) => fallsOnMissing(record, id))
    if (record.updates?.verdict === 'saturated')
      fail(
        record,
        'saturated',
        `it could not keep up with ${record.updates.rate} updates per second`,
        'Compare at a lower --updates rate',
      )
    else if (missedOf(record) === 1)
      fail(record, 'delivered no update', missed, 'swimbench run with the same flags says why')
    else if (unknownId !== undefined)
      fail(
        record,
        `had no ${unknownId}`,
        missed,
        'Use a lower --updates rate, or name other metrics with --primary',
      )
  }
  const failMisses = (worse: Runs, better: Runs, runs: Runs): void => {
    const [more, fewer] = [worse, better].map((side) => formatPercent(mean(side.map(missedOf))))
    for (const record of runs.filter((run) => !failures.has(run) && missedOf(run) > 0))
      fail(record, 'missed more updates', `${more} of deliveries, against ${fewer}`)
  }
  if (p <= ALPHA.clear) failMisses(candidate, base, candidate)
  else if (excessP(base, candidate, isPaired) <= ALPHA.clear) failMisses(base, candidate, base)
  // One failed run keeps the verdict open, without blaming the candidate.
  else if (p <= ALPHA.suspected)
    failMisses(candidate, base, candidate.toSorted((a, b) => missedOf(b) - missedOf(a)).slice(0, 1))
  return failures
}

function missedOf({ updates }: RunRecord): number {
  return updates?.missed ?? 0
}

function fallsOnMissing({ updates }: RunRecord, id: string): boolean {
  const [, field, percentile] = PERCENTILE_ID.exec(id) ?? []
  if (updates === undefined || field === undefined) return false
  const { missing, rough } = updates[field as 'latency' | 'full']
  return missing > 0 && rough[percentile as 'p50' | 'p99'] === null
}

/** The p-value of a t test that `one` misses more than `other`. Square roots even out the variance of rare misses. */
function excessP(one: Runs, other: Runs, isPaired: boolean): number {
  const isMeasured = [...one, ...other].every(({ updates }) => updates !== undefined)
  if (!isMeasured || Math.min(one.length, other.length) < RUNS_MIN) return 1
  if (mean(one.map(missedOf)) - mean(other.map(missedOf)) < MISSED_MARGIN) return 1
  const [more = [], fewer = []] = [one, other].map((runs) => runs.map(missedOf).map(Math.sqrt))
  const { mean: excess, error, degrees } = meanDifference(fewer, more, isPaired)
  return (1 - studentTWithin(excess / error, degrees)) / 2
}
