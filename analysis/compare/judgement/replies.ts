/** The findings that follow from holding the candidate to its base's table of exchanges: what denies a pass, and what is only a note. */
import { median } from 'simple-statistics'
import { listed } from '../../formatting/format.ts'
import { findingOf } from '../../judgement/findings/assess-run.ts'
import { TIMED_REPLIES } from '../../judgement/findings/held-replies.ts'
import { changedKinds, heldRows, otherTimedKind } from '../../judgement/findings/held-table.ts'
import { isBroken } from '../../judgement/findings/share-row.ts'
import { topologyText } from '../../metrics/detection/member-links.ts'
import { usualKinds } from '../../metrics/inference/match-kinds.ts'
import { errorsIn } from '../../metrics/latency/request-counts.ts'
import { when } from '../../metrics/record-warnings.ts'
import type { Row, SideFinding } from '../../records/comparison.ts'
import type { RunRecord } from '../../records/run-record.ts'
import type { PairedRuns } from '../tail/slow-shares.ts'

/** Of the base's RTT. A longer ack is not that much faster by chance. */
const HIDDEN_RATIO_MAX = 0.8

/** The rows judge losses and errors, so `findings` lose those of single runs. They gain what the rows cannot decide. */
export function withReplyFindings(
  findings: readonly SideFinding[],
  runs: PairedRuns,
): SideFinding[] {
  const rows = heldRows(runs)
  const timed = rows.find(({ id }) => id === TIMED_REPLIES)
  const judged = timed ? ['probes-timed-out', 'error-replies', 'requests-untimed'] : []
  if (timed?.candidate === 0 && timed.verdict === 'regression') judged.push('rtt-unmeasured')
  const others = findings.filter(({ code }) => !judged.includes(code))
  if (rows.some(({ verdict }) => verdict === 'regression')) return others
  return [...unjudgedRequests(runs, rows), ...others, ...notesOn(runs)]
}

export function unjudgedRequests(
  runs: PairedRuns,
  rows: readonly Row[] = heldRows(runs),
): SideFinding[] {
  const otherKind = otherTimedKind(runs)
  if (otherKind !== undefined)
    return [
      { code: 'requests-unjudged', message: otherKind, advice: 'Choose one with --probe NAME.' },
    ]
  const message = rows.find(isBroken)?.clause ?? hiddenReply(runs)
  const advice =
    'If that is not intended, look at the table of exchanges that swimbench run prints.'
  return message === undefined ? [] : [{ code: 'requests-unjudged', message, advice }]
}

/** An encrypted reply shows neither type nor status. One that has a new size and comes much sooner may be an error. */
function hiddenReply(runs: PairedRuns): string | undefined {
  const [base = [], candidate = []] = [runs.base, runs.candidate].map((side) =>
    side.filter((run) => run.requestKinds),
  )
  const isEncrypted = ({ outcomes }: RunRecord): boolean => outcomes?.isEncrypted === true
  const [[before], [after]] = [usualKinds(base), usualKinds(candidate)]
  if (!base.every(isEncrypted) || !after || before?.requestBytes !== after.requestBytes)
    return undefined
  const valuesOf = (side: readonly RunRecord[], field: 'p50' | 'replyBytes'): number[] =>
    side.flatMap(({ requestKinds }) => requestKinds?.[0]?.[field] ?? [])
  const sizes = valuesOf(base, 'replyBytes')
  const hasNewSize = valuesOf(candidate, 'replyBytes').every((bytes) => !sizes.includes(bytes))
  const ratio = median(valuesOf(candidate, 'p50')) / median(valuesOf(base, 'p50'))
  if (!hasNewSize || ratio > HIDDEN_RATIO_MAX) return undefined
  return `the candidate's encrypted replies have ${after.replyBytes} B instead of ${before.replyBytes} B and come sooner, so they may be errors`
}

/** Our choice of the probe, the habits that most runs of both sides have, and the ordinary changes of the table. */
function notesOn(runs: PairedRuns): SideFinding[] {
  const usualOn = (side: readonly RunRecord[]): string[] =>
    [...Map.groupBy(side.flatMap(habitsOf), (habit) => habit)].flatMap(([habit, { length }]) =>
      2 * length > side.length ? habit : [],
    )
  const habits = usualOn(runs.base).filter((one) => usualOn(runs.candidate).includes(one))
  const changes = changedKinds(runs)
  const [choice] = runs.base.flatMap((run) => findingOf(run, 'timed-request') ?? [])
  return [
    ...when(choice !== undefined, 'probe-chosen', choice?.message ?? '', null),
    ...when(habits.length > 0, 'shared-habit', `on both sides, ${habits.join('; ')}`, null),
    ...when(changes.length > 0, 'exchanges-changed', `the candidate ${listed(changes)}`, null),
  ]
}

function habitsOf(run: RunRecord): string[] {
  const errors = (run.exchanges ?? []).flatMap((one) =>
    errorsIn(one).map(({ status }) => `${one.name} gets errors (${status})`),
  )
  return [...new Set(errors), topologyText(run) ?? []].flat()
}
