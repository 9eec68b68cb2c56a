/** Reads a run's timeline as the members' applications see it. */
import type { MemberStatus } from '../../records/run-record.ts'
import type { Life, Timeline } from '../../records/timeline.ts'

/** A suspect is still a member: most implementations do not tell their application about suspicions. */
export function isListed(status: MemberStatus | 'unknown'): boolean {
  return status === 'alive' || status === 'suspect'
}

export function lifeAt({ lives }: Timeline, member: string, atS: number): Life | undefined {
  return lives.findLast((life) => life.member === member && life.startedAtS <= atS)
}
