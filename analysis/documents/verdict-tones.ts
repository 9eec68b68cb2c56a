/** The colour of a verdict in a table. The mark of the whole comparison comes from its decision. */
import type { Verdict } from '../records/comparison.ts'
import type { Tone } from './document.ts'

export const VERDICT_TONES: Readonly<Record<Verdict, Tone>> = {
  regression: 'bad',
  improvement: 'good',
  equivalent: 'good',
  inconclusive: 'attention',
}
