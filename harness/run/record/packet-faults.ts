/** Converts network conditions to the faults of a record, one for each effect on packets. */

import type { UntimedFault } from '../../../analysis/records/fault.ts'
import { faultInjectedBy, recordedAmount } from '../../../analysis/records/fault-kinds.ts'
import type { Conditions } from '../../network/conditions/conditions.ts'

export function packetFaults(conditions: Conditions): UntimedFault[] {
  const { from, to, protocol, largerThanBytes, cut, ...effects } = conditions
  const selection = {
    from: from === undefined ? null : [from].flat(),
    to: to === undefined ? null : [to].flat(),
    ...(protocol !== undefined && { protocol }),
    ...(largerThanBytes !== undefined && { largerThanBytes }),
  }
  return Object.entries({ cut, ...effects }).flatMap(([name, value]): UntimedFault[] => {
    const kind = faultInjectedBy(name)
    if (kind === undefined || value === undefined || value === false) return []
    return [{ ...selection, kind, amount: value === true ? null : recordedAmount(kind, value) }]
  })
}
