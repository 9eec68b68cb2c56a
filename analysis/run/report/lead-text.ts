/**
 * Says what to change in a typical round trip. Every time is that of the timed run. The traced round trips give only shares, which
 * are scaled to it, so no part can exceed the whole.
 */
import { type Block, presentOf, textOf } from '../../documents/document.ts'
import { splitGrants } from '../../documents/notes.ts'
import { formatDurationShort, plural } from '../../formatting/format.ts'
import type {
  MemberWork,
  TracedSites,
  TypicalRoundTrip,
  TypicalSite,
  TypicalWork,
} from '../../records/round-trip-steps.ts'
import type { RunRecord } from '../../records/run-record.ts'
import { EVENT_LOOPS, siteClause } from '../../round-trips/sites.ts'
import { withoutImportPath } from '../../stacks/code-origin.ts'
import { roundedPercent } from '../../stacks/graph/wording.ts'
import {
  chosenLeads,
  foreignText,
  SAMPLES,
  sourceText,
  WORTH,
  type WorkLead,
  workLeads,
} from './cost-text.ts'
import { leadingDelayedAck } from './delayed-ack.ts'
import { memberWorkLeads, memberWorkSentences, spinningSentence } from './member-work-text.ts'

type Lead = Omit<WorkLead, 'share'> & { readonly timeS: number }

/** From this share a site names its whole row, and below it the text gives the share. */
export const MOST = 0.6

export function leadBlocks(typical: TypicalRoundTrip | undefined, whole?: MemberWork): Block[] {
  const ofWhole = memberWorkSentences(whole)
  if (typical?.traced === undefined) {
    const tooLittle =
      whole &&
      `a member does too little work to name a function (${plural(whole.samples, 'sample')})`
    return presentOf([ofWhole.length > 0 ? textOf(...ofWhole) : textOf(tooLittle)])
  }
  const { traced } = typical
  const leads = shownLeads(typical, whole).map(({ text }) => text)
  if (hasLittleToGain(typical)) return presentOf([textOf(littleText(typical), ...leads)])
  const { unnamed } = traced
  if (unnamed === undefined) {
    const instead = isRanked(traced) || ofWhole.length === 0 ? [nothingText(traced)] : ofWhole
    return presentOf([textOf(...(leads.length > 0 ? leads : instead))])
  }
  const { lead, grants } = splitGrants(unnamed.advice ?? '')
  const obstacle = `functions are not named, because ${unnamed.reason}`
  if (grants.length > 0)
    return [...presentOf([textOf(...leads, obstacle)]), { kind: 'text', text: lead }, ...grants]
  return presentOf([textOf(...leads, `${obstacle}${lead && `: ${lead.replace(/\.$/, '')}`}`)])
}

/** The command that follows the run of a user's own program, or a run without an RTT. */
export function nextStep(record: RunRecord): Block | undefined {
  const { typicalRoundTrip: typical, memberWork, rtt, rttWithheld, faults, measuredUnder } = record
  if (record.traffic?.packetsPerMemberPerSecond === 0) return undefined
  const isUntimed = rtt === null && rttWithheld !== undefined && faults.length === 0
  // Where the machine is the cause, the warning has its remedy.
  const hasNoRtt = isUntimed && measuredUnder.loopback !== 'uncaptured'
  const isTyped = record.implementation?.command !== undefined
  if (hasNoRtt && !isTyped && memberWork === undefined)
    return textOf('to see the CPU use by function, use flamegraph in place of run')
  const needsNoDelay = isTyped && leadingDelayedAck(record)
  const traced = memberWork ?? typical?.traced
  const isForUser = traced?.sources !== undefined || (isTyped && traced !== undefined)
  if (!needsNoDelay && !isForUser && !hasNoRtt) return undefined
  const hasLead =
    needsNoDelay ||
    spinningSentence(record) ||
    shownLeads(typical, memberWork).some(({ place }) => place !== undefined)
  const step = hasLead ? 'Next, edit the code and run' : 'To check an edit, run'
  const texts = {
    commit: 'To check an edit with swimbench compare, first commit this folder to git.',
    build: `${step}: swimbench compare --build 'YOUR BUILD COMMAND'`,
    start: `${step}: swimbench compare --start 'THE COMMAND OF THIS RUN'`,
  }
  const text = record.compareNeeds ? texts[record.compareNeeds] : `${step}: swimbench compare`
  return { kind: 'text', text, isUnbroken: true }
}

function isRanked({ work }: TracedSites): boolean {
  return (work?.samples ?? 0) >= SAMPLES.toRank
}

/** A function of the whole CPU use is among them if it has most of that, or if the round trip has no lead. */
function shownLeads(
  typical: TypicalRoundTrip | undefined,
  whole: MemberWork | undefined,
): WorkLead[] {
  const ofWhole = memberWorkLeads(whole)
  if (typical?.traced === undefined) return ofWhole
  // A wait for a CPU is the machine's, and would make every cost look small.
  const wholeS = typical.rttS - typical.peerS.preempted
  const all = hasLittleToGain(typical) ? [] : leadsOf(typical, typical.traced)
  const ofTrip = chosenLeads(all.map(({ timeS, ...lead }) => ({ ...lead, share: timeS / wholeS })))
  const places = ofTrip.flatMap(({ place }) => place ?? [])
  const added = ofWhole.filter(
    ({ place, share }) =>
      place && !places.includes(place) && (places.length === 0 || share >= WORTH.most),
  )
  return chosenLeads([...ofTrip, ...added])
}

function hasLittleToGain(typical: TypicalRoundTrip): boolean {
  const isWaiting = typical.traced?.sites.some(({ cause }) => cause.activity === 'waits')
  return !isWaiting && ownShare(typical) < WORTH.inAll
}

/** The share of the round trip that the program spends in either member, without the calls that receive and send. */
function ownShare({ rttS, peerS, proberS, traced }: TypicalRoundTrip): number {
  const workS = peerS.running * (1 - (traced?.work?.packetsShare ?? 0))
  return (workS + peerS.asleep + proberS) / (rttS - peerS.preempted)
}

function littleText(typical: TypicalRoundTrip): string {
  return `there is little to gain: the program's own work is ${roundedPercent(ownShare(typical))} of the round trip`
}

function nothingText(traced: TracedSites): string {
  const { roundTrips, isReplayed } = traced
  if (isRanked(traced)) return "the peer's work is spread out, and no function stands out"
  const trips = plural(roundTrips, 'traced round trip')
  if (isReplayed === undefined) return `no call or function stood out in ${trips}`
  const remedy = isReplayed ? 'An idle machine gives more' : 'Use flamegraph in place of run'
  return `${trips} gave too few samples to name a function. ${remedy}`
}

function leadsOf(typical: TypicalRoundTrip, traced: TracedSites): Lead[] {
  const { peerS } = typical
  const { sites, work } = traced
  // While the probe waits for a lock, the running time is that of its holder.
  const isRival = sites.some(
    ({ state, cause }) => state === 'running' && cause.activity === 'waits',
  )
  // A call that waits also works, and is named once.
  const waiting = sites.flatMap(({ cause }) => (cause.activity === 'waits' && cause.function) || [])
  const costs = work?.costs.filter((cost) => !waiting.includes(cost.function?.name ?? '')) ?? []
  const ofCosts = work && !isRival ? peerWorkLeads({ ...work, costs }, traced) : []
  const ofWork = ofCosts.map(({ share, ...lead }) => ({ ...lead, timeS: share * peerS.running }))
  // An event loop that waits for its worker says nothing beside the worker's function.
  const isForWorker = ({ cause }: TypicalSite): boolean =>
    typical.handedOnS !== undefined && ofWork.length > 0 && !cause.function && !cause.waitsFor
  const ownSites = sites.filter((site) => !isForWorker(site))
  const ofSites = ownSites
    .filter(
      ({ cause }) =>
        cause.activity === 'waits' ||
        (ofWork.length === 0 && !waiting.includes(cause.function ?? '')),
    )
    .map((site) => ({
      text: siteText(site, traced),
      timeS: site.share * peerS[site.state],
      place: site.cause.function,
    }))
  return [...ofSites, ...ofWork, ...presentOf([handOverLead(typical, ownSites)])]
}

/** Without much of the author's code, one sentence stands for the functions of all libraries. */
function peerWorkLeads(work: TypicalWork, traced: TracedSites): WorkLead[] {
  const whole = "the peer's work"
  const text = foreignText(work, whole, traced)
  if (text === undefined) return workLeads(work, whole, traced)
  return [{ text, share: work.mainLibrary?.share ?? 0 }]
}

/** Its cost is the time in which neither thread runs, and the work of waking one and putting the other to sleep. */
function handOverLead(
  { handOverS, isHandedBack, peerS, traced }: TypicalRoundTrip,
  sites: readonly TypicalSite[],
): Lead | undefined {
  if (handOverS === undefined) return undefined
  const isOfWait = sites.some(({ state }) => state === 'asleep')
  const { schedulingShare = 0, samples = 0 } = traced?.work ?? {}
  const workS = schedulingShare * samples >= SAMPLES.ofCost ? peerS.running * schedulingShare : 0
  const timeS = (isOfWait ? 0 : handOverS) + workS
  const time = formatDurationShort(Number(timeS.toPrecision(2)))
  const other = isHandedBack ? 'waits for another to handle it' : 'another answers it'
  const text = `one thread receives the request and ${other}, and that hand-over costs about ${time}`
  return { text, timeS }
}

function siteText({ cause, share, rival }: TypicalSite, traced: TracedSites): string {
  if (isInEventLoop(cause))
    return `the peer's event loop is idle in ${cause.call} before the reply. Look at what the request's handler awaits, such as a lock, a worker or a timer`
  const whole = cause.activity === 'waits' ? 'its wait' : 'its work'
  const part = share >= MOST ? '' : `, for ${roundedPercent(share)} of ${whole}`
  const beside =
    rival === undefined
      ? ''
      : `, while another thread is in ${withoutImportPath(rival)}${sourceText(rival, traced)}`
  return `${siteClause(cause)}${sourceText(cause.function, traced)}${part}${beside}`
}

/** A suspended task is in no thread's stack, so its function cannot be named. */
function isInEventLoop({
  member,
  call = '',
  function: own,
  waitsFor,
}: TypicalSite['cause']): boolean {
  return member === 'peer' && EVENT_LOOPS.test(call) && own === undefined && waitsFor === undefined
}
