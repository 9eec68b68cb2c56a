/** Shows what a typical round trip consists of, and what to change in it. */

import { sum } from 'simple-statistics'
import {
  type Block,
  barCell,
  numberColumn,
  presentOf,
  tableOfItems,
  textColumn,
  textOf,
} from '../../documents/document.ts'
import { undividedBlocks } from '../../documents/undivided-blocks.ts'
import { formatCount, formatDuration, plural } from '../../formatting/format.ts'
import type { StepState, TypicalRoundTrip, Undivided } from '../../records/round-trip-steps.ts'
import type { RunRecord } from '../../records/run-record.ts'
import { dividedShare, whyNotTypical } from '../../round-trips/typical.ts'
import { PURPOSE_NOUNS } from '../../round-trips/wait-purpose.ts'
import { delayedAckBlock, leadingDelayedAck } from './delayed-ack.ts'
import { leadBlocks, MOST } from './lead-text.ts'
import { debugBuildSentence, memberWorkSentences, spinningSentence } from './member-work-text.ts'

type TimedPart = readonly [label: string, seconds: number]

/** A smaller part of the round trip gets no row. */
const SHARE_MIN = 0.05
/** The first and last probes of a run can fail to divide. With fewer than this share, the table says how many did. */
const NEARLY_ALL = 0.9

export function typicalBlocks(record: RunRecord): Block[] {
  const undivided = undividedOf(record)
  const typical = undivided === undefined ? record.typicalRoundTrip : undefined
  const delayedAck = leadingDelayedAck(record)
  const parts = partsOfSegments(record) ?? (typical && partsOfSteps(typical, delayedAck?.p50))
  const table = parts && partsTable(parts, basisText(record))
  if (delayedAck) return presentOf([table, delayedAckBlock(delayedAck)])
  const { memberWork } = record
  const spinning = spinningSentence(record)
  // The work for a ping is negligible beside a spin.
  const leads = spinning
    ? [textOf(spinning, ...memberWorkSentences(memberWork))]
    : leadBlocks(typical, memberWork)
  return presentOf([
    table,
    ...leads,
    textOf(debugBuildSentence(memberWork)),
    ...undividedBlocks(undivided),
  ])
}

function partsTable(parts: readonly TimedPart[], more: string | undefined): Block {
  const totalS = sum(parts.map(([, seconds]) => seconds))
  const rows = parts
    .filter(([, seconds]) => seconds >= SHARE_MIN * totalS)
    .sort(([, one], [, other]) => other - one)
  const title = 'A typical round trip'
  const table = tableOfItems(title, rows, [
    { ...textColumn(title, 0, ([label]: TimedPart) => label), isHeaded: true },
    numberColumn('time', 0, ([, seconds]) => formatDuration(seconds)),
    textColumn('share', 1, ([, seconds]) => barCell(seconds / totalS)),
  ])
  return { ...table, isLead: true, ...(more && { more }) }
}

/** Why there is no typical round trip. Release 0.12.0 stored one however few were divided. */
function undividedOf({ typicalRoundTrip, undivided, rtt }: RunRecord): Undivided | undefined {
  const reason = typicalRoundTrip && rtt && whyNotTypical(typicalRoundTrip, rtt)
  return reason ? { reason, advice: null } : undivided
}

function basisText({ typicalRoundTrip, rtt }: RunRecord): string | undefined {
  if (!typicalRoundTrip || !rtt || dividedShare(typicalRoundTrip, rtt.count) >= NEARLY_ALL)
    return undefined
  return `${formatCount(typicalRoundTrip.divided)} of ${plural(rtt.count, 'round trip')} could be followed.`
}

function partsOfSteps(typical: TypicalRoundTrip, delayedAckS = 0): TimedPart[] {
  const { peerS, handedOnS = 0, proberS, networkS, traced } = typical
  const waitLabel = (state: StepState, otherwise: string): string => {
    const site = traced?.sites.find((one) => one.state === state && one.share >= MOST)
    if (site?.cause.activity !== 'waits') return otherwise
    const { waitsFor } = site.cause
    return waitsFor === undefined ? 'peer blocked' : `peer waiting for ${PURPOSE_NOUNS[waitsFor]}`
  }
  return [
    [waitLabel('waking', 'peer waking up'), peerS.waking],
    ['peer running', peerS.running - handedOnS],
    [waitLabel('running', 'peer running on another thread'), handedOnS],
    ['peer waiting for a CPU', peerS.preempted],
    [waitLabel('asleep', 'peer asleep or changing threads'), peerS.asleep],
    ['in the prober', proberS],
    ['waiting for a delayed ACK', Math.min(delayedAckS, networkS)],
    ['in the network', Math.max(0, networkS - delayedAckS)],
  ]
}

function partsOfSegments({ rtt }: RunRecord): TimedPart[] | undefined {
  const parts = rtt?.segments?.parts
  if (parts === undefined || parts.send.p50 === null) return undefined
  const medianS = (name: keyof typeof parts): number => parts[name].p50 ?? 0
  return [
    ['peer waking up', medianS('peerWakeUp')],
    ['peer running', medianS('peerHandling')],
    ['in the prober', medianS('wakeUp') + medianS('handling')],
    ['sending the two packets', medianS('send') + medianS('reply')],
  ]
}
