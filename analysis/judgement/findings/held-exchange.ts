/**
 * Holds the candidate to the base's exchange. The base's runs define the timed request and its reply, and each side's requests are
 * counted by what they got. Timings cannot show this, because an error or no reply at all is quick.
 */
import { sum } from 'simple-statistics'
import { seemsOneWay } from '../../metrics/inference/cycles-by-time.ts'
import { isOtherReply } from '../../metrics/inference/reply-types.ts'
import { countOf, errorsIn, requestsIn } from '../../metrics/latency/request-counts.ts'
import type { Outcomes } from '../../records/round-trip.ts'
import type { RunRecord } from '../../records/run-record.ts'
import { meanDifference } from '../../statistics/mean-difference.ts'
import { studentTWithin } from '../../statistics/student-t.ts'
import { MARGINS } from '../margins.ts'
import { spoiledIn } from './assess-run.ts'

type Sides<T> = Readonly<Record<'base' | 'candidate', T>>
type Reply = Outcomes['replies'][number]
/** `answered` counts the replies without an error status, and `others` are those of them whose type the base lacks. */
type Tally = { readonly requests: number; readonly answered: number; readonly others: Reply[] }

export type HeldExchange = Sides<number> & {
  /**
   * - `fewer`: more of the candidate's requests got no reply or an error. `maybe-fewer`: more runs should show that.
   * - `other`: they got another type of reply, which may or may not be an error.
   */
  readonly state: 'held' | 'fewer' | 'maybe-fewer' | 'other'
  /** The base's most frequent reply, and the candidate's most frequent one of another type or status. */
  readonly replies: Sides<Reply | undefined>
}

/** A rarer type of reply does not define the exchange. */
const USUAL_SHARE_MIN = 0.05
/** In standard errors of the counts. Against a base that loses nothing, these are about ten requests and four. */
const Z_MIN = { clear: 3.1, suspected: 2 }
/** One-sided, for the test between runs. */
const P_MAX = 0.005

/** `base` and `candidate` are the shares of the requests that got the base's kind of reply. Undefined if they were not counted. */
export function heldExchange(runs: Sides<readonly RunRecord[]>): HeldExchange | undefined {
  // A scenario's faults cost replies, as many as detection allows.
  if (
    runs.base.some(
      (run) => run.peers || (run.faults.length > 0 && run.config.scenario !== 'steady'),
    )
  )
    return undefined
  const usual = runs.base.flatMap(({ outcomes }) =>
    (outcomes?.replies ?? []).filter(
      ({ status, count }) => !status && count >= USUAL_SHARE_MIN * requestsIn(outcomes as Outcomes),
    ),
  )
  const base = runs.base.flatMap((run) => tallyOf(run, usual) ?? [])
  if (2 * base.length <= runs.base.length) return undefined
  // Requests that nobody answers look like heartbeats, and so were not counted.
  const unanswered = { requests: totalOf(base, 'requests') / base.length, answered: 0, others: [] }
  const candidate = runs.candidate.every(isUnanswered)
    ? runs.candidate.map((): Tally => unanswered)
    : runs.candidate.flatMap((run) => tallyOf(run, usual) ?? [])
  if (candidate.length === 0) return undefined
  const alike = { base: base.map(withoutOthers), candidate: candidate.map(withoutOthers) }
  const [ofAll, ofAlike] = [fallOf({ base, candidate }), fallOf(alike)]
  const state =
    ofAll !== 'fewer' && ofAlike === 'fewer' ? 'other' : ofAll === 'held' ? ofAlike : ofAll
  const others = candidate.flatMap((one) => one.others)
  const errors = runs.candidate.flatMap(({ outcomes }) => errorsIn(outcomes))
  return {
    state,
    base: shareOf(alike.base),
    candidate: shareOf(alike.candidate),
    replies: { base: mostFrequent(usual), candidate: mostFrequent([...others, ...errors]) },
  }
}

function isUnanswered({ rtt, rttWithheld = '', outcomes }: RunRecord): boolean {
  if (rtt !== null) return false
  return outcomes ? 2 * outcomes.unanswered > requestsIn(outcomes) : seemsOneWay(rttWithheld)
}

/** A decoder or the members themselves count the direct acks. */
function tallyOf(run: RunRecord, usual: readonly Reply[]): Tally | undefined {
  const { outcomes, probes } = run
  if (spoiledIn(run)('probes.lost')) return undefined
  if (outcomes === undefined) {
    const { acked, ackedIndirect, timedOut } = probes
    if (acked === null || timedOut === null) return undefined
    const requests = acked + (ackedIndirect ?? 0) + timedOut
    return requests === 0 ? undefined : { requests, answered: acked, others: [] }
  }
  if (requestsIn(outcomes) === 0) return undefined
  const good = outcomes.replies.filter(({ status }) => status === undefined)
  const isOther = ({ type }: Reply): boolean =>
    usual.length > 0 && usual.every((one) => isOtherReply(one.type, type))
  return { requests: requestsIn(outcomes), answered: countOf(good), others: good.filter(isOther) }
}

function withoutOthers(tally: Tally): Tally {
  return { ...tally, answered: tally.answered - countOf(tally.others) }
}

/** Losses come in bursts, so a fall must show between the runs as well as in the counts. */
function fallOf({ base, candidate }: Sides<readonly Tally[]>): HeldExchange['state'] {
  const fall = shareOf(base) - shareOf(candidate)
  const pooled = shareOf([...base, ...candidate])
  const weight = 1 / totalOf(base, 'requests') + 1 / totalOf(candidate, 'requests')
  const z = fall / Math.sqrt(pooled * (1 - pooled) * weight)
  const sharesOf = (side: readonly Tally[]): number[] => side.map((one) => shareOf([one]))
  const [before, after] = [sharesOf(base), sharesOf(candidate)]
  const worse = after.filter((share) => share < Math.min(...before)).length
  if (fall < MARGINS.replies || z < Z_MIN.suspected) return 'held'
  const { mean, error, degrees } = meanDifference(after, before, false)
  const p = (1 - studentTWithin(mean / error, degrees)) / 2
  if (z >= Z_MIN.clear && (p <= P_MAX || (shareOf(base) === 1 && 2 * worse > after.length)))
    return 'fewer'
  return worse > 1 ? 'maybe-fewer' : 'held'
}

function shareOf(tallies: readonly Tally[]): number {
  return totalOf(tallies, 'answered') / totalOf(tallies, 'requests')
}

function totalOf(tallies: readonly Tally[], field: 'requests' | 'answered'): number {
  return sum(tallies.map((one) => one[field]))
}

function mostFrequent(replies: readonly Reply[]): Reply | undefined {
  return replies.toSorted((a, b) => b.count - a.count)[0]
}
