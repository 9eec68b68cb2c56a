/**
 * Finds members that the others do not probe. The crash of such a member would go unnoticed, although every probe is
 * answered. Targets that are drawn at random are the most uneven choice that is still sound, so that is the null hypothesis.
 */
import type { RunRecord } from '../../records/run-record.ts'

type Run = Pick<RunRecord, 'faults' | 'falsePositives' | 'convergenceS' | 'world'>

export type ProbeTargets = {
  readonly members: readonly string[]
  /** All probes, including those whose target is unknown. */
  readonly total: number
  sentBy(member: string): number
  receivedBy(member: string): number
}

export type UnprobedMember = {
  readonly member: string
  readonly received: number
  /** The probes that the other members sent. */
  readonly ofOthers: number
}

/** The chance that random targets give a run this finding. */
const CHANCE_MAX = 1e-6
/** Sound implementations may prefer some targets, such as seeds, so only a member below this share of an even split counts. */
const SHARE_MAX = 0.1

export function unprobedMembers(run: Run, targets: ProbeTargets): UnprobedMember[] {
  const { members, total } = targets
  // Nobody probes a member that it does not know, or takes for dead. Other findings say that.
  const areViewsFull = run.convergenceS !== null || run.world === 'simulated'
  if (!areViewsFull || run.falsePositives.deaths) return []
  // A probe with an unknown target may have gone to any member.
  const unknown = members.reduce((left, member) => left - targets.receivedBy(member), total)
  const isDisturbed = (member: string): boolean =>
    run.faults.some(
      ({ from, to }) => (!from && !to) || from?.includes(member) || to?.includes(member),
    )
  return members.flatMap((member) => {
    const received = targets.receivedBy(member)
    const ofOthers = total - targets.sentBy(member)
    const [atMost, expected] = [received + unknown, ofOthers / (members.length - 1)]
    if (!(atMost <= SHARE_MAX * expected) || isDisturbed(member)) return []
    const isBeyondChance = members.length * lowerTailBound(atMost, expected) < CHANCE_MAX
    return isBeyondChance ? { member, received, ofOthers } : []
  })
}

/** Chernoff's bound on the chance that independent trials with this mean have at most `count` successes. */
function lowerTailBound(count: number, mean: number): number {
  return Math.exp(count - mean + (count > 0 ? count * Math.log(mean / count) : 0))
}
