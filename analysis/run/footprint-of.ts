/** Takes from a run what a comparison of the same program needs to know in advance. */
import { timedKind } from '../records/round-trip.ts'
import type { RunFootprint } from '../records/run-footprint.ts'
import type { RunRecord } from '../records/run-record.ts'

/** Undefined unless the run had the workload of a plain comparison. */
export function footprintOf(record: RunRecord): RunFootprint | undefined {
  const { config, outcome, faults, updates, peers, hosts, rtt, durationS, commit } = record
  const isPlain =
    config.scenario === 'steady' && faults.length === 0 && !updates && !peers && !hosts
  if (!isPlain || outcome !== 'complete' || durationS === 0) return undefined
  return {
    timed: timedIn(record),
    rtt: rtt?.p50
      ? { p50S: rtt.p50, sha: commit?.dirty === false ? commit.sha : undefined }
      : undefined,
    perMember: { cores: record.cpu.perAgent || undefined },
  }
}

function timedIn({ requestKinds: [kind] = [], measuredUnder }: RunRecord): RunFootprint['timed'] {
  if (kind === undefined || measuredUnder.rttSource !== 'inferred') return undefined
  return timedKind.parse(kind)
}
