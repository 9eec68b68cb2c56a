/** RTTs from different sources are timed between different points, so the sides of a comparison share one source. */
import type { RttSource } from '../../analysis/records/round-trip.ts'
import type { MemberProgram } from './implementation.ts'

type Sources = Pick<MemberProgram, 'isOurs' | 'adapted' | 'decoder' | 'rttSource'>

/** The program, limited to packets if the other sides have another best source than its own. */
export function withCommonRttSource<Program extends Sources>(
  program: Program,
  sides: readonly Sources[],
): Program {
  const all = [program, ...sides]
  if (new Set(all.map(expectedSource)).size === 1) return program
  return { ...program, rttSource: all.every(({ decoder }) => decoder) ? 'decoder' : 'inferred' }
}

/** Whether another program prints probe events shows only in a run. If just one side does, RTT is not judged. */
function expectedSource({ isOurs, adapted, decoder }: Sources): RttSource {
  if (isOurs) return 'events'
  if (adapted?.adapter.patterns?.rtt !== undefined) return 'log'
  return decoder === undefined ? 'inferred' : 'decoder'
}
