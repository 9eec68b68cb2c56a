/** The packets that a fault affects. Separate from the schema, so that `explain` does not load zod. */
import type { UntimedFault } from './fault.ts'

/** False if the fault was limited to one protocol or to large packets. */
export function affectsAllPackets({ protocol, largerThanBytes }: UntimedFault): boolean {
  return protocol === undefined && largerThanBytes === undefined
}
