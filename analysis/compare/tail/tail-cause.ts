/**
 * Finds what the candidate's members do during their additional slow probes. An untimed trial has the stacks of both members between
 * the ping and the ack: for its slow probes, and for a sample of the ordinary ones.
 *
 * The cause is the site that holds clearly more slow probes in the candidate than in the base. A probe that could not be divided
 * has the waits of idle threads too, so a wait that is also common in ordinary probes is never the cause.
 */
import { sum } from 'simple-statistics'
import type { Explanation, ProbeActivity, TracedProbes } from '../../records/explanation.ts'
import { getOrInsert } from '../../records/get-or-insert.ts'
import type { Tail, TailCause } from '../../records/tail.ts'
import {
  DELAY_PART_MIN,
  innermostFirst,
  type Site,
  type TimeAt,
  timesBySite,
} from '../../round-trips/sites.ts'
import { fisherP } from '../../statistics/fisher.ts'

type Stacks = Pick<Explanation, 'frames' | 'stacks'>

/** A cause must hold this part of the additional slow probes that the timed runs predict. */
const CHANGE_PART_MIN = 0.3
const IDLE_SHARE_MIN = 0.2
const CHANCE_MAX = 0.005
/** A caller holds all that its callee does. The callee is named if it holds this part of that. */
const CALLEE_PART_MIN = 0.7

/** A new call must be within this factor of the expected number, and too frequent to miss the base by chance. */
const NEW_CALL = { factor: 2, countMin: 8 }

export function withCause(tail: Tail, explanation: Explanation | undefined): Tail {
  if (tail.verdict !== 'regression' || explanation === undefined) return tail
  const cause = explanation.probes && causeOf(tail, explanation.probes, explanation)
  if (cause) return { ...tail, cause }
  const newCalls = newCallsOf(tail, explanation)
  return newCalls.length > 0 ? { ...tail, newCalls } : tail
}

/** Without a privilege, perf sees no waits. strace's counts cannot place a call in a probe, but they show one of the right frequency. */
function newCallsOf({ change }: Tail, { base, candidate }: Explanation): string[] {
  const [before = [], after = []] = [base, candidate].map((side) =>
    side.flat().flatMap(({ syscalls }) => syscalls ?? []),
  )
  if (before.length === 0) return []
  const expected = change * sum(after.map(({ cycles }) => cycles ?? 0))
  return [...new Set(after.flatMap(({ counts }) => Object.keys(counts)))].filter((name) => {
    const calls = sum(after.map(({ counts }) => counts[name] ?? 0))
    const isAsFrequent = calls >= expected / NEW_CALL.factor && calls <= expected * NEW_CALL.factor
    return isAsFrequent && calls >= NEW_CALL.countMin && before.every(({ counts }) => !counts[name])
  })
}

function causeOf(
  { delayS, change }: Tail,
  { base, candidate }: Record<'base' | 'candidate', TracedProbes>,
  stacks: Stacks,
): TailCause | undefined {
  const heldS = DELAY_PART_MIN * (delayS ?? 0)
  const ofBase = countHeld(base.slow, heldS, stacks)
  const ofOrdinary = countHeld(candidate.ordinary, 0, stacks)
  const suspects = [...countHeld(candidate.slow, heldS, stacks)].flatMap(([key, site]) => {
    const isCommon =
      (ofOrdinary.get(key)?.probes ?? 0) >= IDLE_SHARE_MIN * candidate.ordinary.length
    if (site.cause.activity === 'waits' && isCommon) return []
    const before = { runs: base.count, failed: ofBase.get(key)?.probes ?? 0 }
    const after = { runs: candidate.count, failed: site.probes }
    const rise = after.failed / after.runs - before.failed / before.runs
    const isClear = rise >= CHANGE_PART_MIN * change && fisherP(after, before) <= CHANCE_MAX
    return isClear ? [{ ...site, rise }] : []
  })
  const riseMax = Math.max(...suspects.map(({ rise }) => rise))
  return suspects
    .filter(({ rise }) => rise >= CALLEE_PART_MIN * riseMax)
    .sort((one, other) => innermostFirst(one, other) || other.rise - one.rise)[0]?.cause
}

/** For each site, the number of probes in which it took at least `heldS`. */
function countHeld(
  probes: readonly ProbeActivity[],
  heldS: number,
  stacks: Stacks,
): Map<string, Site & { probes: number }> {
  const counts = new Map<string, Site & { probes: number }>()
  for (const probe of probes) {
    for (const [key, { timeS, ...site }] of timesBySite(timesOfProbe(probe, stacks))) {
      if (timeS >= heldS) getOrInsert(counts, key, () => ({ ...site, probes: 0 })).probes += 1
    }
  }
  return counts
}

export function timesOfProbe(
  probe: ProbeActivity,
  { frames, stacks }: Stacks,
): TimeAt<Stacks['frames'][number]>[] {
  return probe.flatMap(({ samples, ...who }) =>
    samples.map(([id, , timeS]) => {
      return { ...who, timeS, stack: (stacks[id] ?? []).flatMap((frame) => frames[frame] ?? []) }
    }),
  )
}
