/**
 * Finds the functions whose CPU time per probe cycle changed. A function's time includes its callees. Functions are
 * matched by name, so line numbers and build paths do not matter. A change is attributed to the innermost function that
 * shows it.
 */

import { sum } from 'simple-statistics'
import type { Change } from '../../records/comparison.ts'
import type { Explanation, MemberTrial } from '../../records/explanation.ts'
import { getOrInsert } from '../../records/get-or-insert.ts'
import { OWN_LAYERS } from '../../records/layer-names.ts'
import { isEntryPoint, isOwn } from '../../round-trips/sites.ts'
import { goPackage } from '../../stacks/code-origin.ts'
import { diffProfiles, type ProfileDiff } from '../../stacks/diff-profiles.ts'
import { ANONYMOUS } from '../../stacks/frame-name.ts'
import { ProfileBuilder } from '../../stacks/profile-builder.ts'
import { eventLoopTest, framesOf, isScheduling } from './event-loops.ts'
import {
  allOf,
  difference,
  FAMILY_ALPHA,
  type Levels,
  levelsOf,
  Rates,
  readingsOf,
} from './shift.ts'

type Cpu = NonNullable<MemberTrial['cpu']>
type Frame = Explanation['frames'][number]
/** A set of call stacks, as indexes into `Explanation.stacks`. */
type Stacks = ReadonlySet<number>

/**
 * To be reported, a change must be at least 2 % of the member's CPU time and at least 50 % of the function's CPU time,
 * both taken from the side with the lower value.
 */
const [SHARE_OF_ALL, SHARE_OF_FUNCTION] = [0.02, 0.5]

export function functionChanges(explanation: Explanation): Omit<Change, 'verdict'>[] {
  const readings = readingsOf(explanation, 'cpu')
  if (readings === undefined) return []
  const rates = new Rates(readings, explanation)
  const paths = pathsOf(explanation)
  const timeIn =
    (stacks: Stacks) =>
    ({ samples }: Cpu): number =>
      samples.reduce((total, [stack, , timeS]) => total + (stacks.has(stack) ? timeS : 0), 0)
  const costOf = (stacks: Stacks): Levels => levelsOf(rates.of(timeIn(stacks)))
  const samples = allOf(readings).flatMap((reading) => reading.samples)
  const weights = paths.map(() => 0)
  for (const [stack, , timeS] of samples) weights[stack] = (weights[stack] ?? 0) + timeS
  const sampleS = sum(weights) / sum(samples.map(([, count]) => count))
  const totalCost = costOf(new Set(paths.keys()))
  const changeMin = SHARE_OF_ALL * Math.min(totalCost.base, totalCost.candidate)
  const stacksOf = stacksByName(paths)
  const heaviestPath = (stacks: Iterable<number>): readonly string[] =>
    paths[[...stacks].reduce((a, b) => ((weights[b] ?? 0) > (weights[a] ?? 0) ? b : a))] ?? []
  const weightMin = (sum(weights) * changeMin) / (totalCost.base + totalCost.candidate)
  const tested = [...stacksOf]
    .filter(([, stacks]) => sum([...stacks].map((stack) => weights[stack] ?? 0)) >= weightMin)
    .map(([name, stacks]) => {
      const path = heaviestPath(stacks)
      return { name, stacks, callers: path.slice(0, path.indexOf(name)).reverse() }
    })
    .sort((a, b) => b.callers.length - a.callers.length)
  const criterion = {
    threshold: (lower: number) => Math.max(changeMin, SHARE_OF_FUNCTION * lower),
    varianceMin: (level: number) => (level * sampleS) / rates.exposure,
  }
  const isIncidental = incidentalTest(explanation, paths, costOf)
  const explained = new Set<number>()
  const unexplained = (stacks: Iterable<number> = []): Stacks =>
    new Set([...stacks].filter((stack) => !explained.has(stack)))
  const changes: Omit<Change, 'verdict'>[] = []
  for (const { name, stacks, callers } of tested) {
    const unexplainedStacks = unexplained(stacks)
    // Sampling noise cannot explain why a function with significant CPU time on one side has no samples in any member
    // of the other side. Such a function is therefore tested without the Bonferroni correction.
    const isAbsentOnOneSide = Math.min(...Object.values(costOf(stacks))) === 0
    const alpha = FAMILY_ALPHA / (isAbsentOnOneSide ? 1 : tested.length)
    const levels = rates.shift(timeIn(unexplainedStacks), { ...criterion, alpha })
    if (levels === undefined) continue
    // Renaming or inlining moves time between functions without changing the total time of their caller. To exclude
    // those cases, the nearest caller that exists on both sides must show at least half of the change.
    const costs = callers.map((caller) => costOf(stacksOf.get(caller) ?? new Set()))
    const commonCallerIndex = costs.findIndex(({ base, candidate }) => base > 0 && candidate > 0)
    const callerStacks = stacksOf.get(callers[commonCallerIndex] ?? '') ?? paths.keys()
    if (difference(costOf(unexplained(callerStacks))) / difference(levels) < 0.5) continue
    // Work also moves to another caller, as when a deferred callback becomes a direct call. The total then stays, and so does the
    // time of the frames that do the work. Either of them alone can hide a small change in its noise.
    const sameWork = stacksWithSameLeaves(unexplainedStacks, explanation, weights)
    const ownPart = new Set([...sameWork].filter((stack) => unexplainedStacks.has(stack)))
    const hasMoved =
      difference(totalCost) / difference(levels) < 0.5 &&
      difference(costOf(unexplained(sameWork))) / difference(costOf(ownPart)) < 0.5
    if (hasMoved) continue
    for (const stack of unexplainedStacks) explained.add(stack)
    // Report the outermost caller that exists on only one side: it is the function that the commit added or removed.
    const caller = callers[commonCallerIndex - 1]
    const change = { kind: 'function', name, ...levels, unit: 'seconds', per: rates.per } as const
    changes.push({
      ...change,
      ...(caller !== undefined && { caller }),
      ...(isIncidental(name, unexplainedStacks) && { isIncidental: true }),
    })
  }
  return changes.sort((a, b) => Math.abs(difference(b)) - Math.abs(difference(a)))
}

/** Tells whether a function's time changed in `stacks` only because of where it stands in them. */
function incidentalTest(
  explanation: Explanation,
  paths: readonly (readonly string[])[],
  costOf: (stacks: Stacks) => Levels,
): (name: string, stacks: Stacks) => boolean {
  const frames = framesOf(explanation)
  const all = explanation.stacks.map((stack) => stack.flatMap((id) => frames[id] ?? []))
  const isLoop = eventLoopTest(all, isOwn)
  const changeIn = (stacks: Iterable<number>): number => difference(costOf(new Set(stacks)))
  const stacksOf = stacksByName(paths)
  const isOnBothSides = (name = ''): boolean =>
    Math.min(...Object.values(costOf(stacksOf.get(name) ?? new Set()))) > 0
  return (name, stacks) => {
    if (frames.some((frame) => frame.name === name && isLoop(frame))) return true
    const explains = (some: readonly number[]): boolean => changeIn(some) / changeIn(stacks) >= 0.5
    // A new caller takes over callees that cost what they did before.
    const innermost = new Set([...stacks].map((at) => paths[at]?.at(-1)))
    if (!explains([...paths.keys()].filter((at) => innermost.has(paths[at]?.at(-1))))) return true
    // A thread's function mostly sleeps, wakes, and passes work on. Further inside, such a function is the place to edit.
    const takenOver = isOnBothSides(name) ? [] : [...innermost].filter(isOnBothSides)
    const ofThread = [...stacks].filter((at) => {
      const stack = all[at] ?? []
      const own = stack.filter(isOwn)
      const isOutermost = own[0]?.name === name || own.every(isEntryPoint)
      return isOutermost && (isScheduling(stack) || takenOver.includes(paths[at]?.at(-1)))
    })
    return explains(ofThread)
  }
}

/** All stacks that end in one of the heaviest innermost frames of `own`, which together have half of its time. */
function stacksWithSameLeaves(
  own: Stacks,
  { stacks, frames }: Explanation,
  weights: readonly number[],
): Stacks {
  const leafOf = (stack: number): string | undefined => frames[stacks[stack]?.at(-1) ?? -1]?.name
  const weightOf = (some: Iterable<number>): number => sum([...some].map((at) => weights[at] ?? 0))
  const byLeaf = [...Map.groupBy(own, leafOf)].map(([leaf, some]) => ({
    leaf,
    weight: weightOf(some),
  }))
  const leaves = new Set<string | undefined>()
  let missing = weightOf(own) / 2
  for (const { leaf, weight } of byLeaf.sort((one, other) => other.weight - one.weight)) {
    if (missing <= 0) break
    leaves.add(leaf)
    missing -= weight
  }
  return new Set([...stacks.keys()].filter((stack) => leaves.has(leafOf(stack))))
}

/**
 * Some of Go's assembly, such as SHA-256, uses the frame pointer for data, so most of its samples have no callers. They take
 * the path of its intact samples, if those all agree. Stacks that begin in the runtime have no callers by nature.
 */
function pathsOf({ stacks, frames }: Explanation): string[][] {
  const paths = stacks.map((stack) => pathOf(stack, frames))
  const byRoot = new Map<number, string[]>()
  const onlyPathTo = (root: number): string[] => {
    const intact = paths.filter((_, other) => (stacks[other]?.indexOf(root) ?? -1) > 0)
    return new Set(intact.map(String)).size === 1 ? (intact[0] ?? []) : []
  }
  return paths.map((path, index) => {
    const [root = -1] = stacks[index] ?? []
    const frame = frames[root]
    const rootPackage = frame?.layer === 'stdlib' ? goPackage(frame.name) : undefined
    if (path.length > 0 || rootPackage === undefined || rootPackage === 'runtime') return path
    return getOrInsert(byRoot, root, () => onlyPathTo(root))
  })
}

/** The program's own functions in a stack, outermost first. If there is at most `main`, its library functions count too. */
function pathOf(stack: readonly number[], frames: readonly Frame[]): string[] {
  const stackFrames = stack.flatMap((id) => frames[id] ?? [])
  const isPackage = ({ file }: Frame): boolean => file.includes('node_modules/')
  const ownFrames = stackFrames.filter(
    (frame) => OWN_LAYERS.includes(frame.layer) && !isPackage(frame),
  )
  const selectedFrames = ownFrames.every(isEntryPoint)
    ? stackFrames.filter(
        (one) => ownFrames.includes(one) || one.layer === 'library' || isPackage(one),
      )
    : ownFrames
  return selectedFrames.map(({ name, file }) =>
    name === ANONYMOUS ? `${name} in ${file.split('/').at(-1)}` : name,
  )
}

function stacksByName(paths: readonly (readonly string[])[]): Map<string, Set<number>> {
  const stacks = new Map<string, Set<number>>()
  paths.forEach((path, stack) => {
    for (const name of path) stacks.set(name, (stacks.get(name) ?? new Set<number>()).add(stack))
  })
  return stacks
}

/**
 * The difference between the two sides' profiles, in CPU time per member per second, for the differential flame graph.
 * Undefined if there are no profiles.
 */
export function profileDiffOf(explanation: Explanation): ProfileDiff | undefined {
  const readings = readingsOf(explanation, 'cpu')
  if (readings === undefined) return undefined
  const profileOf = (title: 'base' | 'candidate') => {
    const builder = new ProfileBuilder('on-cpu')
    const ids = explanation.frames.map((frame) => builder.frame({ ...frame, line: 0 }))
    const thread = builder.thread('all members')
    const members = readings[title].flat()
    for (const [stack, count, timeS] of members.flatMap(({ samples }) => samples)) {
      const frames = (explanation.stacks[stack] ?? []).flatMap((id) => ids[id] ?? [])
      const node = frames.reduce((parent, frame) => thread.child(parent, frame), 0)
      thread.hit(node, timeS, count)
    }
    const durationS = sum(members.map((member) => member.durationS))
    return builder.build({ title, unit: 'seconds', counts: 'samples', durationS })
  }
  const options = { title: 'base → candidate', measure: 'second' } as const
  const result = diffProfiles(profileOf('base'), profileOf('candidate'), options)
  return result.ok ? result.diff : undefined
}
