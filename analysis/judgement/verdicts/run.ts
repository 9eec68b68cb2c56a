/** The question that a single run answers: did the cluster work, and can its figures be used? */
import type { Evidence } from '../../records/evidence.ts'
import { EXIT_CODES } from '../../records/exit-codes.ts'
import type { RunRecord } from '../../records/run-record.ts'
import { type Failure, isCrashKind } from '../failures/failure.ts'
import { failuresOf } from '../failures/failures-of.ts'
import type { Flaw } from '../flaws/assess-run.ts'
import { type FlawKind, treatmentOf } from '../flaws/treatments.ts'
import { standingFlaws } from '../flaws/use-of-run.ts'
import { type Objection, type Question, usableRun } from './decide.ts'

const UNUSABLE: readonly FlawKind[] = ['instrument-failed', 'short-of-memory', 'not-formed']

/** With the findings behind its objections, for a report that words them. */
type RunQuestion = Question & {
  readonly flaws: readonly Flaw[]
  readonly crashes: readonly Failure[]
}

/** `--fail-on exit` tells a member's exit, or the crash of one of its threads, from a run that failed for another reason. */
export function runQuestion(record: RunRecord): RunQuestion {
  const flaws = standingFlaws(record, 'run')
  const kinds = flaws.map(({ kind }) => kind)
  const crashes = failuresOf(record, 'run').filter(({ kind }) => isCrashKind(kind))
  const exitCodes: Partial<Record<FlawKind, number>> = {
    interrupted: EXIT_CODES.interrupted,
    unfinished: EXIT_CODES.error,
    // A run that did not finish cannot show that a threshold was missed.
    ...(!kinds.includes('unfinished') && { 'thresholds-missed': EXIT_CODES.failed }),
  }
  const ofFlaws = kinds.map(
    (kind): Objection => ({
      mark: treatmentOf(kind, 'run') === 'note' ? 'attention' : 'bad',
      exitCodes: { always: exitCodes[kind] ?? EXIT_CODES.passed },
    }),
  )
  const failsExitGate = crashes.length > 0 && !kinds.includes('instrument-failed')
  return {
    flaws,
    crashes,
    required: [usableRun(!kinds.some((kind) => UNUSABLE.includes(kind))), ...probeEvidence(record)],
    objections: [
      ...ofFlaws,
      failsExitGate && { mark: 'bad', exitCodes: { exit: EXIT_CODES.failed } },
    ],
  }
}

/** Members that have not probed yet cannot have shown a false positive. Some subjects do not report their probes. */
function probeEvidence({ probes, peers, config }: RunRecord): Evidence[] {
  if (probes.sent === null || peers !== undefined || config.nodes < 2) return []
  const reason = 'use a longer --duration'
  return [{ name: 'a probe cycle', isPresent: probes.sent > 0, reason }]
}
