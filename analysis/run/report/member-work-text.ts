/** Says what to change in the members' whole work. It is the lead if the round trips have none, or if one function has most of it. */

import { formatDurationShort } from '../../formatting/format.ts'
import type { MemberWork } from '../../records/round-trip-steps.ts'
import type { RunRecord } from '../../records/run-record.ts'
import { roundedPercent } from '../../stacks/graph/wording.ts'
import { chosenLeads, foreignText, SAMPLES, WORTH, type WorkLead, workLeads } from './cost-text.ts'

/** From this share on, the costs that every member has explain why no function stands out. */
const MOSTLY_FIXED = 0.5
/** A member that handles a packet in a millisecond is slow, and no real one needs ten. */
const SPINNING = { cores: 0.15, perPacketS: 0.01 }
/** A loop that sleeps between its tries uses less, and nearly all of it to wake up and to try. */
const POLLING = { cores: 0.01, fixedShare: 0.8 }

/** For members at rest that use far more CPU time than their packets could need. */
export function spinningSentence(record: RunRecord): string | undefined {
  const { cpu, traffic, faults, updates, peers, memberWork: work } = record
  const [cores, packetsPerS] = [cpu.perAgent ?? 0, traffic?.packetsPerMemberPerSecond ?? 0]
  const isAtRest = faults.length === 0 && !updates && !peers
  const mostlyWakes = work && work.schedulingShare + work.packetsShare >= POLLING.fixedShare
  const coresMin = mostlyWakes ? POLLING.cores : SPINNING.cores
  if (!isAtRest || packetsPerS === 0 || cores < coresMin) return undefined
  const perPacketS = cores / packetsPerS
  if (perPacketS < SPINNING.perPacketS) return undefined
  const time = formatDurationShort(Number(perPacketS.toPrecision(2)))
  return `a member uses ${roundedPercent(cores)} of a core, or ${time} for each packet that it sends, so look for a loop that spins or polls`
}

export function debugBuildSentence(work: MemberWork | undefined): string | undefined {
  return (
    work?.isDebugBuild && 'this is a debug build, so measure a release build before you tune it'
  )
}

/** Empty with too few samples. */
export function memberWorkSentences(work: MemberWork | undefined): string[] {
  if (work === undefined) return []
  const foreign = foreignText(work, wholeOf(work), work)
  if (foreign !== undefined) return [foreign]
  const leads = memberWorkLeads(work)
  if (leads.length > 0) return leads.map(({ text }) => text)
  if (work.samples < SAMPLES.toRank) return []
  const { schedulingShare, packetsShare } = work
  const nothing = `no function stands out in ${wholeOf(work)}`
  if (schedulingShare + packetsShare < MOSTLY_FIXED) return [nothing]
  return [
    `${nothing}: ${roundedPercent(schedulingShare)} of it is sleeping and waking, and ${roundedPercent(packetsShare)} receiving and sending`,
  ]
}

export function memberWorkLeads(work: MemberWork | undefined): WorkLead[] {
  if (work === undefined || foreignText(work, '', work) !== undefined) return []
  const leads = chosenLeads(workLeads(work, wholeOf(work), work))
  return leads.filter(({ share }) => work.samples >= SAMPLES.toRank || share >= WORTH.most)
}

function wholeOf({ isUserOnly }: MemberWork): string {
  return `a member's CPU use${isUserOnly ? ' outside the kernel' : ''}`
}
