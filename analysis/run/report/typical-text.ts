/** Says what a typical round trip consists of, or what would show that. */

import { formatCount, formatDuration } from '../../formatting/format.ts'
import type { Undivided } from '../../records/round-trip-steps.ts'
import type { RunRecord } from '../../records/run-record.ts'
import { dividedShare, whyNotTypical } from '../../round-trips/typical.ts'

type TimedPart = readonly [seconds: number, text: string]

/** A smaller part of the round trip is not mentioned. */
const SHARE_MIN = 0.05
/** The first and last probes of a run can fail to divide. With fewer than this share, the text says how many did. */
const NEARLY_ALL = 0.9

/** `a typical round trip spends 35 µs waking the peer and 130 µs running in the peer` */
export function typicalText(record: RunRecord): string | undefined {
  const parts = partsOfSegments(record) ?? partsOfSteps(record)
  if (parts === undefined) return undefined
  const totalS = parts.reduce((sum, [seconds]) => sum + seconds, 0)
  const texts = parts
    .filter(([seconds]) => seconds >= SHARE_MIN * totalS)
    .map(([seconds, text]) => `${formatDuration(seconds)} ${text}`)
  return `a typical round trip spends ${new Intl.ListFormat('en').format(texts)}${basisText(record)}`
}

/** Why there is no typical round trip. Release 0.12.0 stored one however few were divided. */
export function undividedOf({
  typicalRoundTrip,
  undivided,
  rtt,
}: RunRecord): Undivided | undefined {
  const reason = typicalRoundTrip && rtt && whyNotTypical(typicalRoundTrip, rtt)
  return reason ? { reason, advice: null } : undivided
}

function basisText({ typicalRoundTrip, rtt }: RunRecord): string {
  if (!typicalRoundTrip || !rtt || dividedShare(typicalRoundTrip, rtt) >= NEARLY_ALL) return ''
  return ` (${formatCount(typicalRoundTrip.divided)} of ${formatCount(rtt.count)} could be followed)`
}

function partsOfSteps(record: RunRecord): TimedPart[] | undefined {
  const { typicalRoundTrip } = record
  if (typicalRoundTrip === undefined || undividedOf(record) !== undefined) return undefined
  const { peerS, proberS, networkS } = typicalRoundTrip
  return [
    [peerS.waking, 'until the peer wakes'],
    [peerS.running, 'while the peer runs'],
    [peerS.preempted, 'while the peer waits for a CPU'],
    [peerS.asleep, 'while the peer sleeps or changes threads'],
    [proberS, 'in the prober'],
    [networkS, 'in the network'],
  ]
}

function partsOfSegments({ rtt }: RunRecord): TimedPart[] | undefined {
  const parts = rtt?.segments?.parts
  if (parts === undefined || parts.send.p50 === null) return undefined
  const medianS = (name: keyof typeof parts): number => parts[name].p50 ?? 0
  return [
    [medianS('peerWakeUp'), 'until the peer wakes'],
    [medianS('peerHandling'), 'in the peer’s handling'],
    [medianS('wakeUp') + medianS('handling'), 'in the prober'],
    [medianS('send') + medianS('reply'), 'sending the two packets'],
  ]
}
