/** Injected faults that probe counts and detection times do not reveal. */
import type { Fault, FaultKind } from '../../records/fault.ts'
import { affectsAllPackets } from '../../records/fault-scope.ts'

const KINDS: readonly FaultKind[] = ['wrong-key', 'wrong-name', 'wrong-address']

/** A wrong setting, or a network that drops only one protocol or only large packets. */
export function hasMisconfiguration(faults: readonly Fault[]): boolean {
  return faults.some((fault) => KINDS.includes(fault.kind) || !affectsAllPackets(fault))
}
