/** Describes which packet of an unanswered probe was lost or late: the ping, its ack, or a relay's packet. */

import { formatDuration } from '../../formatting/format.ts'
import type { Hop, UnansweredPing } from '../../records/unanswered-ping.ts'

/** An ack sent this soon after the ping arrived was not delayed by the target. */
const PROMPT_S = 0.01

/** `seesArrivals`: whether packets were seen at both ends, and not only in transit. */
export function pingText({ ping, answer }: UnansweredPing, seesArrivals: boolean): string {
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
export function relayTexts({ relays }: UnansweredPing, seesArrivals: boolean): readonly string[] {
  const relaysByOutcome = Map.groupBy(relays, (relay) => outcomeOf(relay, seesArrivals))
  return [...relaysByOutcome].map(
    ([outcome, group]) => `${listOf(group.map(({ relay }) => relay))}: ${outcome}`,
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

function listOf(names: readonly string[]): string {
  const last = names.at(-1) ?? ''
  return names.length < 2 ? last : `${names.slice(0, -1).join(', ')} and ${last}`
}
