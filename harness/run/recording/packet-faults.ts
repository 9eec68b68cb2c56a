/** Conditions of a network, as the faults of a record: one for each thing that is done to packets. */
import type { Fault, FaultKind } from '../../../analysis/records/fault.ts'
import type { Conditions, Members } from '../../network/conditions/conditions.ts'

const KINDS: Readonly<Record<Exclude<keyof Conditions, 'from' | 'to' | 'cut'>, FaultKind>> = {
  loss: 'loss',
  delayMs: 'delay',
  jitterMs: 'jitter',
  duplicates: 'duplicates',
  reordering: 'reordering',
  bytesPerSecond: 'rate',
  starvedMs: 'starve',
}

export function packetFaults({
  from,
  to,
  cut,
  ...amounts
}: Conditions): Pick<Fault, 'kind' | 'from' | 'to' | 'amount'>[] {
  const whose = { from: listOf(from), to: listOf(to) }
  const others = Object.entries(amounts).map(([name, amount]) => ({
    ...whose,
    kind: KINDS[name as keyof typeof KINDS],
    amount: name.endsWith('Ms') ? amount / 1000 : amount,
  }))
  return cut === true ? [{ ...whose, kind: 'cut', amount: null }, ...others] : others
}

function listOf(members: Members): string[] | null {
  if (members === undefined) return null
  return typeof members === 'string' ? [members] : [...members]
}
