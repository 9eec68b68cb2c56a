/** A state change in one agent's member list. */
import type { MemberStatus } from './run-record.ts'

export type ViewChange = {
  /** Seconds since the start of the measurement; negative before it. */
  readonly atS: number
  readonly agent: string
  readonly member: string
  readonly status: MemberStatus
  /** Null if not reported. The same applies to `why`. */
  readonly incarnation: number | null
  readonly why: string | null
  readonly by: string | null
}
