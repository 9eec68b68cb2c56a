/** A rule recognizes one cause. It implements either method, or both. */
import type { Investigation } from '../locate/investigation.ts'
import type { Trouble } from '../locate/trouble.ts'
import type { Event } from '../model/event.ts'
import type { Cause, Conclusion } from '../model/finding.ts'

export type Detection = Conclusion & {
  readonly member: string
  /** What it explains besides its evidence. By default, all failures of the member around that time. */
  readonly symptoms?: readonly Event[]
}

export type Rule = {
  readonly cause: Cause
  /** Finds the cause from evidence that identifies the member too. Runs before failures are attributed. */
  readonly detect?: (investigation: Investigation) => Detection[]
  /** Decides whether the failures attributed to one member have this cause. */
  readonly classify?: (trouble: Trouble) => Conclusion | undefined
}
