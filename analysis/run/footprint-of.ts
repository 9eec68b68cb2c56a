/** Takes from a run what a comparison of the same program needs to know in advance. */
import { assessRun } from '../judgement/findings/assess-run.ts'
import { TOO_FEW_MESSAGES } from '../metrics/inference/cycles-by-time.ts'
import type { RunFootprint } from '../records/run-footprint.ts'
import type { RunRecord } from '../records/run-record.ts'

/** A shorter run may only have missed the round trips, so its lack of an RTT settles nothing. */
const CONCLUSIVE_S = { fewMessages: 29, otherwise: 10 }
/** With fewer members, or with one of these findings, the lack of an RTT need not be the program's. */
const NODES_MIN = 3
const HIDING = [
  'short-of-cpu',
  'packets-unobserved',
  'no-packets',
  'members-isolated',
  'exit',
] as const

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
    perMember: {
      samplesPerS: (rtt?.count ?? 0) / config.nodes / durationS || undefined,
      cores: record.cpu.perAgent || undefined,
      rssBytes: record.memory.rssBytesPerAgent || undefined,
    },
  }
}

function timedIn(record: RunRecord): RunFootprint['timed'] {
  const { requestKinds: [kind] = [], rttWithheld: withheld, measuredUnder, durationS } = record
  if (kind !== undefined && measuredUnder.rttSource === 'inferred')
    return {
      transport: kind.transport,
      requestBytes: kind.requestBytes,
      replyBytes: kind.replyBytes,
    }
  const hasOtherCause =
    measuredUnder.loopback === 'uncaptured' ||
    record.config.nodes < NODES_MIN ||
    assessRun(record, HIDING).length > 0
  if (withheld === undefined || hasOtherCause) return undefined
  const neededS = withheld === TOO_FEW_MESSAGES ? CONCLUSIVE_S.fewMessages : CONCLUSIVE_S.otherwise
  return durationS >= neededS ? { withheld } : undefined
}
