/** Whether the candidate still answers as its base does: the row of replies, and the findings that leave an RTT incomparable. */
import { median } from 'simple-statistics'
import { formatPercent } from '../../formatting/format.ts'
import { type HeldExchange, heldExchange } from '../../judgement/findings/held-exchange.ts'
import { MARGINS } from '../../judgement/margins.ts'
import { PAIRS_MIN } from '../../metrics/inference/inferred-cycle.ts'
import { kindName, matchKinds, usualKinds } from '../../metrics/inference/match-kinds.ts'
import { replyName } from '../../metrics/latency/request-counts.ts'
import type { Row, SideFinding } from '../../records/comparison.ts'
import type { RunRecord } from '../../records/run-record.ts'
import type { PairedRuns } from '../tail/slow-shares.ts'

const REPLIES_ROW = 'replies.share'

/** Of the base's RTT. A longer ack is not that much faster by chance. */
const HIDDEN_RATIO_MAX = 0.8

const VERDICTS = {
  held: 'equivalent',
  fewer: 'regression',
  'maybe-fewer': 'inconclusive',
  other: 'inconclusive',
} as const

/** Where a decoder or the members count the probes, `probes.lost` and `probes.unacked` already show a share that held. */
export function replyRows(runs: PairedRuns): Row[] {
  const exchange = heldExchange(runs)
  const isInferred = runs.base.some(({ outcomes }) => outcomes)
  if (exchange === undefined || (!isInferred && exchange.state !== 'fewer')) return []
  const { state, base, candidate, replies } = exchange
  const kinds = usualKinds(runs.base)
  const got = replies.candidate ? `; its usual other reply is ${replyName(replies.candidate)}` : ''
  const row: Row = {
    id: REPLIES_ROW,
    name: 'Requests answered',
    ...(kinds.length > 1 && { note: `requests of ${kindName(kinds, 0)}` }),
    unit: 'share',
    better: 'higher',
    scale: 'difference',
    base,
    candidate,
    change: candidate - base,
    interval: null,
    margin: MARGINS.replies,
    verdict: VERDICTS[state],
    looksWorse: state === 'maybe-fewer',
    clause: `the candidate answers ${formatPercent(candidate)} of the requests, and the base ${formatPercent(base)}${got}`,
    nextStep: 'look for the cause in the members’ output, or with run --packets',
  }
  return [row]
}

/** The row judges losses and errors, so `findings` lose those of single runs. They gain what the row cannot decide. */
export function withReplyFindings(
  findings: readonly SideFinding[],
  runs: PairedRuns,
): SideFinding[] {
  const [row] = replyRows(runs)
  const judged = row ? ['probes-timed-out', 'error-replies', 'requests-untimed'] : []
  if (row?.candidate === 0 && row.verdict === 'regression') judged.push('rtt-unmeasured')
  const others = findings.filter(({ code }) => !judged.includes(code))
  return row?.verdict === 'regression' ? others : [...unjudgedRequests(runs), ...others]
}

export function unjudgedRequests(runs: PairedRuns): SideFinding[] {
  const withKinds = (side: readonly RunRecord[]) => side.filter((run) => run.requestKinds)
  const timed = { base: withKinds(runs.base), candidate: withKinds(runs.candidate) }
  if (timed.base.length === 0 || timed.candidate.length === 0) return []
  const message =
    otherRequest(timed) ??
    otherReply(heldExchange(runs)) ??
    hiddenReply(timed) ??
    unansweredKind(timed)
  const advice = 'If that is not intended, look at the replies with run --packets.'
  return message === undefined ? [] : [{ code: 'requests-unjudged', message, advice }]
}

function otherReply(exchange: HeldExchange | undefined): string | undefined {
  const { base, candidate } = exchange?.replies ?? {}
  if (exchange === undefined || candidate === undefined) return undefined
  if (exchange.base < 0.5 && candidate.status) return `both sides answer with ${candidate.status}`
  if (exchange.state !== 'other' || base === undefined) return undefined
  const share = formatPercent(exchange.base - exchange.candidate)
  return `${share} of the requests get another type of reply: ${replyName(base)} from the base, and ${replyName(candidate)} from the candidate`
}

/** An encrypted reply shows neither type nor status. One that has a new size and comes much sooner may be an error. */
function hiddenReply({ base, candidate }: PairedRuns): string | undefined {
  const isEncrypted = ({ outcomes }: RunRecord): boolean => outcomes?.isEncrypted === true
  const [[before], [after]] = [usualKinds(base), usualKinds(candidate)]
  if (!base.every(isEncrypted) || !after || before?.requestBytes !== after.requestBytes)
    return undefined
  const valuesOf = (runs: readonly RunRecord[], field: 'p50' | 'replyBytes'): number[] =>
    runs.flatMap(({ requestKinds }) => requestKinds?.[0]?.[field] ?? [])
  const sizes = valuesOf(base, 'replyBytes')
  const hasNewSize = valuesOf(candidate, 'replyBytes').every((bytes) => !sizes.includes(bytes))
  const ratio = median(valuesOf(candidate, 'p50')) / median(valuesOf(base, 'p50'))
  if (!hasNewSize || ratio > HIDDEN_RATIO_MAX) return undefined
  return `the candidate's encrypted replies have ${after.replyBytes} B instead of ${before.replyBytes} B and come sooner, so they may be errors`
}

/** A few such runs only widen the interval. */
function otherRequest(runs: PairedRuns): string | undefined {
  const kinds = usualKinds(runs.base.map(perMinute))
  const isOther = (run: RunRecord): boolean => {
    const scaled = perMinute(run)
    return matchKinds(kinds, scaled)[0] !== scaled.requestKinds?.[0]
  }
  const [side, ofSide = []] =
    Object.entries(runs).find(([, all]) => all.filter(isOther).length > all.length / 4) ?? []
  const others = ofSide.find(isOther)?.requestKinds
  return (
    others &&
    `the base is timed by requests of ${kindName(kinds, 0)}, but runs of the ${side} by those of ${kindName(others, 0)}`
  )
}

/** A new wire format is recognized by its rate, and later rounds may have longer runs. */
function perMinute({ requestKinds = [], durationS }: RunRecord): Pick<RunRecord, 'requestKinds'> {
  return {
    requestKinds: requestKinds.map((one) => ({ ...one, count: (60 * one.count) / durationS })),
  }
}

/** A kind beside the timed one that is still sent, and has lost its replies. A rare kind is missing from some runs by chance. */
function unansweredKind({ base, candidate }: PairedRuns): string | undefined {
  const kinds = usualKinds(base)
  const unpairedIn = (runs: readonly RunRecord[]): number =>
    median(runs.map(({ unpairedShare = 0 }) => unpairedShare))
  const lost = kinds.findIndex(({ count }, at) => {
    const isIn = (run: RunRecord): boolean => matchKinds(kinds, run)[at] !== undefined
    return (
      count >= PAIRS_MIN &&
      base.every(isIn) &&
      candidate.filter(isIn).length <= candidate.length / 4
    )
  })
  if (lost < 0 || unpairedIn(candidate) <= unpairedIn(base)) return undefined
  return `requests of ${kindName(kinds, lost)} were answered in the base, but not in the candidate`
}
