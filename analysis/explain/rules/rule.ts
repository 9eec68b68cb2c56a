/** A rule recognizes one cause. It implements one or more of the methods. */
import type { Investigation } from '../locate/investigation.ts'
import type { MemberFailures } from '../locate/member-failures.ts'
import type { Event } from '../model/event.ts'
import type { Cause, Conclusion, Draft } from '../model/problem.ts'

export type Detection = Conclusion &
  Pick<Draft, 'member' | 'isUnattributed' | 'endedAtS'> & {
    /** The symptoms that it explains besides its evidence. Defaults to all the member's failures around that time. */
    readonly symptoms?: readonly Event[]
  }

export type Rule = {
  readonly cause: Cause
  /** Finds the cause from evidence that identifies the member too. Runs before failures are attributed. */
  readonly detect?: (investigation: Investigation) => Detection[]
  /**
   * Like `detect`, for evidence that may only be the effect of another cause. Runs after all other causes are found.
   */
  readonly detectLast?: (investigation: Investigation, drafts: readonly Draft[]) => Detection[]
  /** Decides whether the failures attributed to one member have this cause. */
  readonly classify?: (memberFailures: MemberFailures) => Conclusion | undefined
}
