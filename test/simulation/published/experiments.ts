/** The published experiments that `npm run bench -- published` repeats in simulation. */
import type { Result } from './experiment.ts'
import { lifeguardArms, lifeguardGrid } from './lifeguard.ts'
import { memberlistProcesses, memberlistSettings } from './memberlist.ts'
import { rapidStart, rapidUnstable } from './rapid.ts'
import { swim } from './swim.ts'

export const EXPERIMENTS: readonly {
  readonly name: string
  /** The share of the runs that `npm run bench -- calibrations` repeats. Absent where we claim no agreement within a tolerance. */
  readonly share?: number
  readonly perform: (share: number) => Promise<Result[]>
}[] = [
  { name: 'SWIM, the formulas of its paper', share: 0.3, perform: swim },
  { name: 'memberlist, the closed form for its settings', share: 0.3, perform: memberlistSettings },
  { name: 'memberlist, a hundred real processes', share: 0.3, perform: memberlistProcesses },
  { name: 'Lifeguard against plain SWIM, simulated by others', share: 0.2, perform: lifeguardGrid },
  { name: 'Lifeguard, part by part', perform: lifeguardArms },
  {
    name: 'Rapid: memberlist when some members hear nothing now and then',
    perform: rapidUnstable,
  },
  {
    name: 'Rapid: a thousand members of memberlist start at once',
    perform: rapidStart,
  },
]
