/** Builds the record of a fault that affects one member. */
import type { Fault } from '../../analysis/records/fault.ts'
import type { FaultKind } from '../../analysis/records/fault-kinds.ts'

export function faultOf(
  kind: FaultKind,
  member: string,
  startedAtS: number,
  endedAtS: number | null = null,
): Fault {
  return { kind, from: null, to: [member], amount: null, startedAtS, endedAtS, agreedAtS: null }
}
