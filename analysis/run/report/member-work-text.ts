/** Says what to change in the members' whole work. It is the lead without an RTT, or if the round trips gave too few samples. */

import type { MemberWork } from '../../records/round-trip-steps.ts'
import { roundedPercent } from '../../stacks/graph/wording.ts'
import { LEADS_MAX, SAMPLES, WORTH, type WorkLead, workLeads } from './cost-text.ts'

/** From this share on, the costs that every member has explain why no function stands out. */
const MOSTLY_FIXED = 0.5
const BARE_CALL = /system call/

/** Empty with too few samples. */
export function memberWorkSentences(work: MemberWork | undefined): string[] {
  if (work === undefined || work.samples < SAMPLES.toRank) return []
  const leads = memberWorkLeads(work)
  if (leads.length > 0) return leads.map(({ text }) => text)
  const { schedulingShare, packetsShare } = work
  const nothing = `no function stands out in ${wholeOf(work)}`
  if (schedulingShare + packetsShare < MOSTLY_FIXED) return [nothing]
  return [
    `${nothing}: ${roundedPercent(schedulingShare)} of it is sleeping and waking, and ${roundedPercent(packetsShare)} receiving and sending`,
  ]
}

export function memberWorkLeads(work: MemberWork | undefined): WorkLead[] {
  if (work === undefined || work.samples < SAMPLES.toRank) return []
  // A system call without its caller is no place to edit.
  const costs = work.costs.filter((cost) => cost.function || !BARE_CALL.test(cost.activity ?? ''))
  return workLeads({ ...work, costs }, wholeOf(work), work)
    .sort((one, other) => other.share - one.share)
    .filter(({ share }, rank) => share >= (rank === 0 ? WORTH.first : WORTH.further))
    .slice(0, LEADS_MAX)
}

function wholeOf({ isUserOnly }: MemberWork): string {
  return `a member's CPU use${isUserOnly ? ' outside the kernel' : ''}`
}
