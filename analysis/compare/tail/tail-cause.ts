/**
 * Finds what the candidate's members do during their additional slow probes. A traced trial has the stacks of both members between
 * the ping and the ack: for its slow probes, and for a sample of the ordinary ones.
 *
 * A *site* is a wait or a piece of work at one place in the peer or the prober. It *holds* a probe if it took a good part of
 * the delay. The cause is the site that holds clearly more slow probes in the candidate than in the base. Idle threads wait
 * throughout every probe, so a wait that is also common in ordinary probes is never the cause.
 */
import { sum } from 'simple-statistics'
import type { Explanation, ProbeActivity, TracedProbes } from '../../records/explanation.ts'
import { getOrInsert } from '../../records/get-or-insert.ts'
import { OWN_LAYERS } from '../../records/layer-names.ts'
import type { Tail, TailCause } from '../../records/tail.ts'
import { ANONYMOUS } from '../../stacks/frame-name.ts'
import { fisherP } from '../../statistics/fisher.ts'

type Frame = Explanation['frames'][number]
type Stacks = Pick<Explanation, 'frames' | 'stacks'>
/** `depth` counts the own functions around the site. */
type Site = { readonly cause: TailCause; readonly depth: number }

/** A site holds a probe from this part of the delay. */
const DELAY_PART_MIN = 0.4
/** A cause must hold this part of the additional slow probes that the timed runs predict. */
const CHANGE_PART_MIN = 0.3
const IDLE_SHARE_MIN = 0.2
const CHANCE_MAX = 0.005
/** A caller holds all that its callee does. The callee is named if it holds this part of that. */
const CALLEE_PART_MIN = 0.7

/** A new call must be within this factor of the expected number, and too frequent to miss the base by chance. */
const NEW_CALL = { factor: 2, countMin: 8 }

const SYSTEM_CALL = /^__(?:x64|arm64|se|do)_sys_(\w+)/
/** A goroutine waits by calling this, and its thread goes on to other work. The length of that wait is not recorded. */
export const GO_WAIT = 'runtime.gopark'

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
  // A flush both works and waits in one function. The wait says more, because it names its system call.
  const waits = ({ cause }: Site): number => Number(cause.activity === 'waits')
  return suspects
    .filter(({ rise }) => rise >= CALLEE_PART_MIN * riseMax)
    .sort(
      (one, other) => other.depth - one.depth || waits(other) - waits(one) || other.rise - one.rise,
    )[0]?.cause
}

/** For each site, the number of probes in which it took at least `heldS`. */
function countHeld(
  probes: readonly ProbeActivity[],
  heldS: number,
  stacks: Stacks,
): Map<string, Site & { probes: number }> {
  const counts = new Map<string, Site & { probes: number }>()
  for (const probe of probes) {
    for (const [key, { timeS, ...site }] of timesBySite(probe, stacks)) {
      if (timeS >= heldS) getOrInsert(counts, key, () => ({ ...site, probes: 0 })).probes += 1
    }
  }
  return counts
}

function timesBySite(
  probe: ProbeActivity,
  { frames, stacks }: Stacks,
): Map<string, Site & { timeS: number }> {
  const times = new Map<string, Site & { timeS: number }>()
  for (const { member, activity, samples } of probe) {
    for (const [id, , timeS] of samples) {
      const stack = (stacks[id] ?? []).flatMap((frame) => frames[frame] ?? [])
      const sites = activity === 'waits' ? waitSites(member, stack) : workSites(member, stack)
      const isUntimed = activity === 'waits' && stack.at(-1)?.name === GO_WAIT
      for (const site of sites) {
        const total = getOrInsert(times, JSON.stringify(site.cause), () => ({ ...site, timeS: 0 }))
        total.timeS += isUntimed ? Number.POSITIVE_INFINITY : timeS
      }
    }
  }
  return times
}

/** Empty for a thread that was ready to run, and waited only for a CPU. */
function waitSites(member: TailCause['member'], stack: readonly Frame[]): Site[] {
  if (stack.at(-1)?.name === '(preempted)') return []
  const own = stack.filter(isOwn)
  const call =
    stack.at(-1)?.name === GO_WAIT
      ? stack[stack.findLastIndex(isOwn) + 1]?.name
      : stack.flatMap(({ name }) => SYSTEM_CALL.exec(name)?.[1] ?? [])[0]
  const caller = own.at(-1)?.name
  return [
    {
      cause: {
        member,
        activity: 'waits',
        ...(call && { call }),
        ...(caller && { function: caller }),
      },
      depth: own.length,
    },
  ]
}

/** Work counts for each own function in its stack, and for the member as a whole, whose functions may have no names. */
function workSites(member: TailCause['member'], stack: readonly Frame[]): Site[] {
  const names = new Set(stack.filter(isOwn).map(({ name }) => name))
  return [undefined, ...names].map((name, depth) => ({
    cause: { member, activity: 'works', ...(name && { function: name }) },
    depth,
  }))
}

function isOwn({ name, file, layer }: Frame): boolean {
  const isNamed = name !== ANONYMOUS && name !== '[unknown]'
  return isNamed && [...OWN_LAYERS, 'python'].includes(layer) && !file.includes('node_modules/')
}
