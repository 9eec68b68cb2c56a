/**
 * Says what to change in a typical round trip. Every time is that of the timed run. The traced round trips give only shares, which
 * are scaled to it, so no part can exceed the whole.
 */
import { type Block, presentOf, textOf } from '../../documents/document.ts'
import { splitGrants } from '../../documents/notes.ts'
import { formatDurationShort, plural } from '../../formatting/format.ts'
import type {
  TracedSites,
  TypicalRoundTrip,
  TypicalSite,
  TypicalWork,
  WorkCost,
} from '../../records/round-trip-steps.ts'
import type { RunRecord } from '../../records/run-record.ts'
import { EVENT_LOOPS, siteClause, withoutImportPath } from '../../round-trips/sites.ts'
import { briefName, roundedPercent } from '../../stacks/graph/wording.ts'

type Lead = { readonly text: string; readonly timeS: number }

/** From this share a site names its whole row, and below it the text gives the share. */
export const MOST = 0.6
/** Shares of the round trip. `compare` could not confirm the removal of less than `first`, which is its default margin. */
const WORTH = { first: 0.05, further: 0.1, inAll: 0.1 }
const LEADS_MAX = 2
/** One cost with fewer samples may be chance. With fewer in all, a cost of a tenth would have that few. */
const SAMPLES = { ofCost: 8, toRank: 80 }
const SCRIPT = /\.(?:[cm]?[jt]s|py)$/

export function leadBlocks(typical: TypicalRoundTrip): Block[] {
  const { traced } = typical
  if (traced === undefined) return []
  if (hasLittleToGain(typical)) return presentOf([textOf(littleText(typical))])
  const leads = shownLeads(typical, traced).map(({ text }) => text)
  const { unnamed } = traced
  if (unnamed === undefined)
    return presentOf([textOf(...(leads.length > 0 ? leads : [nothingText(traced)]))])
  const { lead, grants } = splitGrants(unnamed.advice ?? '')
  const obstacle = `functions are not named, because ${unnamed.reason}`
  if (grants.length > 0)
    return [...presentOf([textOf(...leads, obstacle)]), { kind: 'text', text: lead }, ...grants]
  return presentOf([textOf(...leads, `${obstacle}${lead && `: ${lead.replace(/\.$/, '')}`}`)])
}

/** The command that follows the run of a user's own program, or a run without an RTT. */
export function nextStep(record: RunRecord): Block | undefined {
  const { typicalRoundTrip: typical, rtt, rttWithheld, faults, measuredUnder } = record
  const isUntimed = rtt === null && rttWithheld !== undefined && faults.length === 0
  // Where the machine is the cause, the warning has its remedy.
  if (isUntimed && measuredUnder.loopback !== 'uncaptured')
    return textOf('to see the CPU use by function, use flamegraph in place of run')
  if (typical?.traced?.sources === undefined) return undefined
  const hasLead = !hasLittleToGain(typical) && shownLeads(typical, typical.traced).length > 0
  const step = hasLead ? 'Next, edit the code and run' : 'To check an edit, run'
  const texts = {
    commit: 'To check an edit with swimbench compare, first commit this folder to git.',
    build: `${step}: swimbench compare --build 'YOUR BUILD COMMAND'`,
    start: `${step}: swimbench compare --start 'THE COMMAND OF THIS RUN'`,
  }
  const text = record.compareNeeds ? texts[record.compareNeeds] : `${step}: swimbench compare`
  return { kind: 'text', text, isUnbroken: true }
}

function shownLeads(typical: TypicalRoundTrip, traced: TracedSites): Lead[] {
  // A wait for a CPU is the machine's, and would make every cost look small.
  const wholeS = typical.rttS - typical.peerS.preempted
  return leadsOf(typical, traced)
    .sort((one, other) => other.timeS - one.timeS)
    .filter(({ timeS }, rank) => timeS >= wholeS * (rank === 0 ? WORTH.first : WORTH.further))
    .slice(0, LEADS_MAX)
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

function nothingText({ roundTrips, work, isReplayed }: TracedSites): string {
  if ((work?.samples ?? 0) >= SAMPLES.toRank)
    return "the peer's work is spread out, and no function stands out"
  const trips = plural(roundTrips, 'traced round trip')
  if (isReplayed === undefined) return `no call or function stood out in ${trips}`
  const remedy = isReplayed
    ? 'An idle machine gives more'
    : 'Pings could not be replayed, so for more, shorten the probe interval'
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
  const ofWork = work && !isRival ? workLeads({ ...work, costs }, peerS.running, traced) : []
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
    .map((site) => ({ text: siteText(site, traced), timeS: site.share * peerS[site.state] }))
  return [...ofSites, ...ofWork, ...presentOf([handOverLead(typical, ownSites)])]
}

function workLeads(work: TypicalWork, runningS: number, traced: TracedSites): Lead[] {
  const ofWork = (share: number): string => `${roundedPercent(share)} of the peer's work`
  const ofCosts = work.costs.map((cost) => ({
    share: cost.share,
    text: `${ofWork(cost.share)} is ${costText(cost, traced)}`,
  }))
  const ofLoop = {
    share: work.loopShare,
    text: `${ofWork(work.loopShare)} is in its receive loop, or in inlined functions, which only a build with debug information names`,
  }
  const [largest] = ofCosts
  const isLoopAlone = largest === undefined || largest.share < WORTH.further
  return [...ofCosts, ...(isLoopAlone ? [ofLoop] : [])]
    .filter(({ share }) => share * work.samples >= SAMPLES.ofCost)
    .map(({ text, share }) => ({ text, timeS: share * runningS }))
}

function costText({ activity, function: own, call }: WorkCost, traced: TracedSites): string {
  if (own === undefined) return activity ?? ''
  const script = SCRIPT.test(own.file) ? `${own.file}${own.line ? `:${own.line}` : ''}` : undefined
  const name = `${shortName(own.name)}${sourceText(own.name, traced, script)}`
  if (activity !== undefined) return `${activity}, called from ${name}`
  return `in ${name}${call ? `, mostly in ${shortName(call)}` : ''}`
}

/** Its cost is the time in which neither thread runs, and the work of waking one and putting the other to sleep. */
function handOverLead(
  { handOverS, isHandedBack, peerS, traced }: TypicalRoundTrip,
  sites: readonly TypicalSite[],
): Lead | undefined {
  if (handOverS === undefined) return undefined
  const isOfWait = sites.some(({ state }) => state === 'asleep')
  const timeS = (isOfWait ? 0 : handOverS) + peerS.running * (traced?.work?.schedulingShare ?? 0)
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
    rival === undefined ? '' : `, while another thread runs ${withoutImportPath(rival)}`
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

function sourceText(
  name: string | undefined,
  { sources = {} }: TracedSites,
  known?: string,
): string {
  const source = Object.entries(sources).find(([one]) => one === name)?.[1] ?? known
  return source === undefined ? '' : ` (${source})`
}

/** Without a Go import path, a Java package, or a Rust method's modules, trait and closures. The source file tells namesakes apart. */
function shortName(name: string): string {
  const method = /^<(?:\w+::)*(\w+)(?:<.*>)? as .*>(::\w+)/.exec(name)
  if (method !== null) return `${method[1]}${method[2]}`
  return briefName(
    withoutImportPath(name)
      .replace(/^(?:[a-z]\w*\.)+(?=[A-Z][\w$]*\.[\w<$]+>?$)/, '')
      .replace(/(?:::\{\{?closure(?:#\d+)?\}\}?)+$/, ''),
  )
}
