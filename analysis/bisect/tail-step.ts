/** Follows the share of slow probes. GOOD and BAD decide from which RTT a probe is slow, and that limit holds for every commit. */
import { judgeTail } from '../compare/tail/judge-tail.ts'
import { shareFrom, type TailPair } from '../compare/tail/slow-shares.ts'
import { binStartingAt } from '../metrics/latency/tail-bins.ts'
import type { Tail } from '../records/tail.ts'
import { type Decision, decideCommit, decideEnds, type Look } from './decide.ts'

/** `ends` is the tail of BAD against GOOD, unless this step measures that. Undefined with too few pairs. */
export function decideTail(
  pairs: readonly TailPair[],
  ends: Tail | undefined,
  look: Look,
): { readonly decision: Decision; readonly tail: Tail } | undefined {
  const tail = ends ?? judgeTail(pairs)
  if (tail === undefined) return undefined
  const bin = binStartingAt(tail.limitS)
  const differences = pairs.map((one) => shareFrom(one.candidate, bin) - shareFrom(one.base, bin))
  if (ends) return { decision: decideCommit(differences, ends.change, look), tail }
  const decision = decideEnds(differences, tail.margin, look)
  // A few slow probes can be equally many in every block by chance, which only `judgeTail` allows for.
  const isOpen = tail.verdict === 'inconclusive'
  return {
    decision: isOpen ? { ...decision, verdict: 'undecided', confidence: 0 } : decision,
    tail,
  }
}
