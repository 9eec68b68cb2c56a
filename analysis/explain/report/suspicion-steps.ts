/** How a suspicion arose and ended, step by step. */

import { type Part, part } from '../../documents/document.ts'
import { formatDuration, listed, plural } from '../../formatting/format.ts'
import type { Hop, UnansweredPing } from '../../records/unanswered-ping.ts'
import type { Diagnosis } from '../diagnose.ts'
import { isRestart } from '../history/episodes.ts'
import { only } from '../history/events.ts'
import { PROBE_S_MAX } from '../history/history.ts'
import type { Story } from '../stored-runs/story.ts'
import type { Suspicion } from '../suspicions.ts'
import { reporterState } from './reporter-state.ts'
import { timeText } from './time-text.ts'

/** The per-probe details that captures and runs provide. */
export type ProbeDetails = Pick<Story, 'unanswered' | 'accusers' | 'probes'>

const SHOWN_MAX = 3

const LAG_S_MIN = 0.05

/** Traces the suspicion nearest to `atS` or, without `atS`, the most severe suspicions. */
export function stepsPart(
  suspicions: readonly Suspicion[],
  diagnosis: Diagnosis,
  details: ProbeDetails,
  atS?: number,
): Part | undefined {
  const rank = (one: Suspicion): number =>
    atS === undefined ? -severityOf(one) : Math.abs(one.startedAtS - atS)
  const items = suspicions
    .toSorted((one, other) => rank(one) - rank(other))
    .slice(0, atS === undefined ? SHOWN_MAX : 1)
    .sort((one, other) => one.startedAtS - other.startedAtS)
    .map((suspicion) => ({
      text: {
        text: `${timeText(suspicion.startedAtS, diagnosis, 3)}: ${suspicion.by || 'a peer'} suspected ${suspicion.member}`,
        look: 'strong' as const,
      },
      notes: [
        ...lagSteps(suspicion, details),
        ...probeSteps(suspicion, diagnosis, details),
        ...reporterState(suspicion, details.accusers ?? []),
        ...otherReporterSteps(suspicion, diagnosis),
        outcomeText(suspicion),
        ...rejoinSteps(suspicion),
      ],
    }))
  return items.length === 0
    ? undefined
    : part('answer', 'steps', 'Step by step', [{ kind: 'list', items }])
}

export function outcomeText({ outcome, startedAtS, endedAtS }: Suspicion): string {
  const tookS = (endedAtS ?? startedAtS) - startedAtS
  const texts = {
    refuted: 'refuted',
    confirmed: 'declared dead',
    superseded: 'left or restarted',
    open: 'no outcome in the input',
  }
  return tookS > 0 ? `${texts[outcome]} after ${formatDuration(tookS)}` : texts[outcome]
}

/** The unanswered ping that led to a suspicion. */
function pingOf(
  suspicion: Suspicion,
  { history: { identities } }: Diagnosis,
  { unanswered }: ProbeDetails,
): UnansweredPing | undefined {
  return unanswered?.pings.findLast(
    ({ agent, target, ping }) =>
      precedes(ping.sentAtS, suspicion) &&
      identities.memberOf(agent) === suspicion.by &&
      identities.memberOf(target) === suspicion.member,
  )
}

function precedes(sentAtS: number, { startedAtS }: Suspicion): boolean {
  return sentAtS <= startedAtS && startedAtS - sentAtS <= PROBE_S_MAX
}

/** Ranks a suspicion: wrongly declaring a member dead is worst, then a refuted suspicion, then a correct one. */
function severityOf({ outcome, finding: problem }: Suspicion): number {
  if (outcome === 'confirmed') return problem?.cause === 'down' ? 0 : 2
  return outcome === 'refuted' ? 1 : 0
}

function lagSteps(suspicion: Suspicion, { probes }: ProbeDetails): string[] {
  if (probes === undefined) return []
  const { addresses, agent, target, intendedAtS, sentAtS } = probes
  const [from, to] = [addresses.indexOf(suspicion.by), addresses.indexOf(suspicion.member)]
  const row = sentAtS.findLastIndex(
    (atS, index) => agent[index] === from && target[index] === to && precedes(atS, suspicion),
  )
  const lagS = (sentAtS[row] ?? 0) - (intendedAtS[row] ?? 0)
  return lagS >= LAG_S_MIN ? [`the reporter sent its ping ${formatDuration(lagS)} late`] : []
}

function probeSteps(suspicion: Suspicion, diagnosis: Diagnosis, details: ProbeDetails): string[] {
  const ping = pingOf(suspicion, diagnosis, details)
  if (ping === undefined) return []
  const seesArrivals = details.unanswered?.seesArrivals === true
  const earlier = formatDuration(suspicion.startedAtS - ping.ping.sentAtS)
  const relays = relayTexts(ping, seesArrivals)
  return [
    `direct ping, ${earlier} earlier: ${pingText(ping, seesArrivals)}`,
    relays.length === 0
      ? 'no indirect ping was seen'
      : `indirect pings through ${relays.join('; ')}`,
  ]
}

function otherReporterSteps(
  { member, by, startedAtS, endedAtS, episode }: Suspicion,
  { history }: Diagnosis,
): string[] {
  const events = history.of(member, { fromS: startedAtS, toS: endedAtS ?? episode.toS })
  const peerSuspicions = only(events, 'suspicion', 'membership:suspect').filter(
    ({ observer, subject }) => subject === member && observer !== by,
  )
  const last = peerSuspicions.at(-1)
  if (last === undefined) return []
  const peerCount = plural(
    new Set(peerSuspicions.map(({ observer }) => observer)).size,
    'other member',
  )
  return [`at least ${peerCount} suspected it too, within ${formatDuration(last.atS - startedAtS)}`]
}

function rejoinSteps({ episode: { fromS, death, end }, finding: problem }: Suspicion): string[] {
  if (death === undefined || end === undefined || end.atS <= death.atS) return []
  const rejoinText = `it was back ${formatDuration(end.atS - death.atS)} later`
  const wasRunning = !isRestart(end) && ['stalled', 'packet-loss'].includes(problem?.cause ?? '')
  const remedy = `a suspicion timeout of ${formatDuration(end.atS - fromS)} would have avoided this`
  return [wasRunning ? `${rejoinText}: ${remedy}` : rejoinText]
}

/** An ack sent this soon after the ping arrived was not delayed by the target. */
const PROMPT_S = 0.01

/**
 * Describes which packet of an unanswered probe was lost or late: the ping, its ack, or a relay's packet.
 * `seesArrivals`: whether packets were seen at both ends, and not only in transit.
 */
function pingText({ ping, answer }: UnansweredPing, seesArrivals: boolean): string {
  if (ping.arrivedAtS === null) return 'the ping was lost'
  if (answer === null) {
    return seesArrivals ? 'the ping arrived, and was not answered' : 'no ack in the capture'
  }
  if (!seesArrivals) {
    return `the ack came ${formatDuration(answer.sentAtS - ping.sentAtS)} after the ping: too late`
  }
  if (answer.arrivedAtS === null) return 'the ping arrived, and the ack was lost'
  const tookS = answer.sentAtS - ping.arrivedAtS
  const lateS = formatDuration(answer.arrivedAtS - ping.sentAtS)
  return tookS > PROMPT_S
    ? `the ping arrived, and was answered ${formatDuration(tookS)} later: too late`
    : `the ack took ${lateS}, most of it in transit`
}

/** Relays with the same outcome share a line. */
function relayTexts({ relays }: UnansweredPing, seesArrivals: boolean): readonly string[] {
  const relaysByOutcome = Map.groupBy(relays, (relay) => outcomeOf(relay, seesArrivals))
  return [...relaysByOutcome].map(
    ([outcome, group]) => `${listed(group.map(({ relay }) => relay))}: ${outcome}`,
  )
}

type Relay = UnansweredPing['relays'][number]

function outcomeOf(
  { request, ping, answer, word: relayReply }: Relay,
  seesArrivals: boolean,
): string {
  if (isLost(request)) return 'the request was lost'
  if (relayReply?.kind === 'ack') {
    return isLost(relayReply) ? 'its forwarded ack was lost' : 'got an ack too late'
  }
  if (ping === null) return seesArrivals ? 'did not ping it in time' : 'was not seen to ping it'
  if (isLost(ping)) return 'its ping was lost'
  if (answer === null) return 'got no ack either'
  return isLost(answer) ? 'the ack to it was lost' : 'got an ack too late'
}

function isLost({ arrivedAtS }: Hop): boolean {
  return arrivedAtS === null
}
