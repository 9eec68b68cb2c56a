/**
 * Holds the candidate to the replies of its base, for each kind of request. The base's runs define the reply, and each side's requests
 * are counted by what they got. Timings cannot show this, because an error or no reply at all is quick.
 */
import { mean } from 'simple-statistics'
import { formatPercent } from '../../formatting/format.ts'
import { seemsOneWay } from '../../metrics/inference/cycles-by-time.ts'
import { isErrorName, isOtherReply } from '../../metrics/inference/reply-types.ts'
import {
  countOf,
  outcomesOfProbes,
  replyName,
  requestsIn,
} from '../../metrics/latency/request-counts.ts'
import type { Row } from '../../records/comparison.ts'
import type { Exchange, Outcomes } from '../../records/round-trip.ts'
import type { RunRecord } from '../../records/run-record.ts'
import { spoiledIn } from './assess-run.ts'
import { fallOf, heldRow, type Sides, shareOf } from './share-row.ts'

type Reply = Outcomes['replies'][number]

export const TIMED_REPLIES = 'replies.share'
/** A rarer type of reply does not define the exchange. */
const USUAL_SHARE_MIN = 0.05

/** Undefined if the timed requests were not counted. Where a decoder or the members count them, `probes.lost` shows a share that held. */
export function timedReplyRow(runs: Sides<readonly RunRecord[]>): Row | undefined {
  const base = runs.base.flatMap((run) => timedOutcomes(run) ?? [])
  if (2 * base.length <= runs.base.length) return undefined
  // Requests that nobody answers look like heartbeats, and so were not counted.
  const unanswered = { replies: [], unanswered: mean(base.map(requestsIn)), unread: 0 }
  const candidate = runs.candidate.every(isUnanswered)
    ? runs.candidate.map(() => unanswered)
    : runs.candidate.flatMap((run) => timedOutcomes(run) ?? [])
  const [timed, other] = runs.base[0]?.exchanges ?? []
  const name = timed?.isTimed && other ? timed.name : undefined
  const row = replyRow({ base, candidate }, TIMED_REPLIES, name, () => true)
  return runs.base.some(({ outcomes }) => outcomes) || row?.verdict === 'regression'
    ? row
    : undefined
}

/** `kinds` has the counterparts of one untimed kind in each side's runs. A reply that has new words but the same name is an ordinary edit. */
export function untimedReplyRow(
  kinds: Sides<readonly Exchange[]>,
  id: string,
  name: string,
): Row | undefined {
  // In a few runs, the replies of a rare kind may merely not have been paired.
  const isIgnored =
    kinds.candidate.filter((one) => one.isOneWay).length >= 0.75 * kinds.candidate.length
  const outcomesOf = (one: Exchange): Outcomes | [] => {
    if (one.isOneWay && isIgnored) return { replies: [], unanswered: one.count, unread: 0 }
    return one.rtt || one.unanswered > 0 ? { ...one, unread: 0 } : []
  }
  const [base, candidate] = [kinds.base.flatMap(outcomesOf), kinds.candidate.flatMap(outcomesOf)]
  const known = new Set(base.flatMap(({ replies }) => replies.map((one) => one.name)))
  return replyRow({ base, candidate }, id, name, (reply) => !known.has(reply.name))
}

/** `isTyped` says whether another type of this reply counts. */
function replyRow(
  { base, candidate }: Sides<readonly Outcomes[]>,
  id: string,
  name: string | undefined,
  isTyped: (reply: Reply) => boolean,
): Row | undefined {
  if (base.length === 0 || candidate.length === 0) return undefined
  const usual = base.flatMap((one) =>
    one.replies.filter(
      (reply) => !isError(reply) && reply.count >= USUAL_SHARE_MIN * requestsIn(one),
    ),
  )
  const isOther = (reply: Reply): boolean =>
    usual.length > 0 && isTyped(reply) && usual.every((one) => isOtherReply(one.type, reply.type))
  const isUnusual = (reply: Reply): boolean => isError(reply) || isOther(reply)
  const sharesWithout = (isBad: (reply: Reply) => boolean) => {
    const shareIn = (one: Outcomes) => ({
      all: requestsIn(one),
      good: countOf(one.replies.filter((reply) => !isBad(reply))),
    })
    return { base: base.map(shareIn), candidate: candidate.map(shareIn) }
  }
  const alike = sharesWithout(isUnusual)
  const [ofAll, ofAlike] = [fallOf(sharesWithout(isError)), fallOf(alike)]
  const fall =
    ofAll !== 'fewer' && ofAlike === 'fewer' ? 'denied' : ofAll === 'held' ? ofAlike : ofAll
  const [before, after] = [shareOf(alike.base), shareOf(alike.candidate)]
  const other = mostFrequent(candidate.flatMap(({ replies }) => replies.filter(isUnusual)))
  const requests = name === undefined ? 'the requests' : `the requests of ${name}`
  const clause =
    fall === 'denied'
      ? `${formatPercent(before - after)} of ${requests} get another type of reply: ${mostFrequent(usual)} from the base, and ${other} from the candidate`
      : `the candidate answers ${formatPercent(after)} of ${requests}${other ? ' properly' : ''}, and the base ${formatPercent(before)}${other ? `; it replies with ${other} instead` : ''}`
  return heldRow({ base: before, candidate: after }, fall, {
    id,
    name: 'Requests answered',
    ...(name !== undefined && { note: name }),
    clause,
    nextStep: 'look for the cause in the members’ output, or with run --packets',
  })
}

function isError({ status, name }: Reply): boolean {
  return status !== undefined || isErrorName(name)
}

function isUnanswered({ rtt, rttWithheld = '', outcomes }: RunRecord): boolean {
  if (rtt !== null) return false
  return outcomes ? 2 * outcomes.unanswered > requestsIn(outcomes) : seemsOneWay(rttWithheld)
}

function timedOutcomes(run: RunRecord): Outcomes | undefined {
  const outcomes = run.outcomes ?? outcomesOfProbes(run.probes)
  return outcomes && requestsIn(outcomes) > 0 && !spoiledIn(run)('probes.lost')
    ? outcomes
    : undefined
}

function mostFrequent(replies: readonly Reply[]): string | undefined {
  const [reply] = replies.toSorted((a, b) => b.count - a.count)
  return reply && replyName(reply)
}
