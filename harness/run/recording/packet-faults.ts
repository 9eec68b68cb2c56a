/** Converts network conditions to the faults of a record, one for each effect on packets. */
import type { FaultKind, UntimedFault } from '../../../analysis/records/fault.ts'
import type { Conditions } from '../../network/conditions/conditions.ts'

type Effect = Exclude<keyof Conditions, 'from' | 'to' | 'protocol' | 'largerThanBytes'>

const KINDS: Readonly<Record<Effect, FaultKind>> = {
  cut: 'cut',
  interfaceDown: 'interface-down',
  hold: 'hold',
  replay: 'replay',
  loss: 'loss',
  delayMs: 'delay',
  jitterMs: 'jitter',
  duplicates: 'duplicates',
  reordering: 'reordering',
  damage: 'damage',
  bytesPerSecond: 'rate',
  starvedMs: 'starve',
}

export function packetFaults(conditions: Conditions): UntimedFault[] {
  const { from, to, protocol, largerThanBytes, cut, ...effects } = conditions
  const selection = {
    from: from === undefined ? null : [from].flat(),
    to: to === undefined ? null : [to].flat(),
    ...(protocol !== undefined && { protocol }),
    ...(largerThanBytes !== undefined && { largerThanBytes }),
  }
  return Object.entries({ cut, ...effects }).flatMap(([name, value]): UntimedFault[] => {
    const fault = { ...selection, kind: KINDS[name as Effect] }
    if (typeof value !== 'number') return value ? [{ ...fault, amount: null }] : []
    return [{ ...fault, amount: name.endsWith('Ms') ? value / 1000 : value }]
  })
}
