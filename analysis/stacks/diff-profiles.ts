/**
 * Compares two captures of one kind, stack by stack and function by function, by shares or rates that do not
 * depend on how long each capture took. Threads are matched by name, functions by name and file; line numbers
 * change with every edit.
 */

import type { Parsed } from '../records/parse-stored.ts'
import { effectiveSamples, mainThread, summarizeProfile } from './hottest.ts'
import { MEMBER_PROGRAM_FILE, SYSTEM_CALL_FILE } from './layers.ts'
import { regroup } from './merge-profiles.ts'
import {
  busyPart,
  type Counted,
  countSamples,
  type Frame,
  isEvenlyWeighted,
  isSampled,
  memorySamplesOf,
  type Profile,
  type ProfileKind,
  squaresOf,
  totalsOf,
} from './profile.ts'
import { type FrameInput, ProfileBuilder } from './profile-builder.ts'
import { beyondChance, type Counts, ERROR_RATE, type Exposure } from './sampling-error.ts'
import { ANY_SYSTEM_CALL } from './system-calls.ts'

export type Change = {
  readonly before: number
  readonly after: number
  /**
   * Whether the change exceeds sampling error. Undefined unless both sides state how many samples they have.
   */
  readonly isBeyondChance: boolean | undefined
}

export type DiffSide = {
  readonly title: string
  readonly durationS: number | undefined
  readonly unit: Profile['unit']
  readonly counts?: Counted
  /** Excludes idle samples. */
  readonly samples: number
  readonly busy: number
}

export type FunctionChange = {
  readonly frame: Frame
  readonly self: Change
  readonly total: Change
}

/** A StackTree with the self weights of both sides, expressed in the diff's `measure`. */
export type DiffTree = {
  readonly frames: readonly number[]
  readonly parents: readonly number[]
  readonly before: readonly number[]
  readonly after: readonly number[]
  /** For each node, whether its total weight, including callees, changed by more than sampling error. */
  readonly isBeyondChance: readonly (boolean | undefined)[]
}

export type ProfileDiff = {
  readonly title: string
  readonly kind: ProfileKind
  /** Whether weights are shares of busy time, or seconds (or samples) per second of capture, or the totals of the same work or moment. */
  readonly measure: Exposure['per'] | 'work'
  readonly before: DiffSide
  readonly after: DiffSide
  /** Set if a side has no samples of the kernel. */
  readonly isUserOnly?: true
  readonly frames: readonly Frame[]
  /** Most relevant thread first. */
  readonly threads: readonly { readonly name: string; readonly tree: DiffTree }[]
  /** Sorted by change in self time, largest first. */
  readonly functions: readonly FunctionChange[]
}

export type DiffOptions = { readonly title: string; readonly measure?: ProfileDiff['measure'] }

export type DiffResult = Parsed<{ diff: ProfileDiff }>

export function diffProfiles(first: Profile, second: Profile, options: DiffOptions): DiffResult {
  const [a, b] = withCommonNames(first, second)
  const { title, measure = 'share' } = options
  if (a.kind !== b.kind) {
    return { ok: false, problem: `one capture is ${a.kind}, the other ${b.kind}` }
  }
  if (measure === 'second' && !(a.durationS && b.durationS)) {
    return { ok: false, problem: 'rates per second need the duration of both profiles' }
  }
  const mustCount = a.unit !== b.unit && [a, b].every(isEvenlyWeighted)
  if (measure === 'second' && a.unit !== b.unit && !mustCount) {
    return { ok: false, problem: `one capture is weighted in ${a.unit}, the other in ${b.unit}` }
  }
  const files = commonFiles(a, b)
  const before = sideOf(mustCount ? countSamples(a) : a, measure, files)
  const after = sideOf(mustCount ? countSamples(b) : b, measure, files)
  const per: Exposure['per'] = measure === 'share' ? measure : 'second'
  const exposure = { per, before: before.exposure, after: after.exposure }
  // Waits differ in length, so their count does not determine the uncertainty of their sum.
  const areSampled = [a, b].every((one) => isSampled(one) || memorySamplesOf(one) !== undefined)
  const judge: Judge = (counts, level) =>
    areSampled ? beyondChance(counts, exposure, level) : counts.map(() => undefined)
  const { frames, threads } = mergeThreadTrees(before, after, judge)
  const withLine = lineRestorer([b, a])
  return {
    ok: true,
    diff: {
      title,
      kind: a.kind,
      measure,
      before: before.about,
      after: after.about,
      ...((first.isUserOnly || second.isUserOnly) && { isUserOnly: true }),
      frames: frames.map(withLine),
      threads,
      functions: changedFunctions(before, after, judge, withLine),
    },
  }
}

/** A diff tests self times, total times and the graph's boxes. They share one error rate. */
const LEVELS = { self: ERROR_RATE / 2, total: ERROR_RATE / 4, boxes: ERROR_RATE / 4 } as const

type Judge = (counts: readonly Counts[], level: number) => (boolean | undefined)[]

type Side = {
  readonly about: DiffSide
  readonly profile: Profile
  /** The same stacks, weighted by the squares of their samples' weights. */
  readonly squared: Profile
  /** The weight of one effective sample. */
  readonly sampleWeight: number
  /** The factor that converts the profile's weights to the diff's `measure`. */
  readonly scale: number
  readonly exposure: number
}

/**
 * Gives a function the same name on both sides. A private method has its class only if its script could be read, and
 * older captures have one frame for all of the agent's system calls.
 */
function withCommonNames(a: Profile, b: Profile): [Profile, Profile] {
  const frames = [...a.frames, ...b.frames]
  const hasOneCall = frames.some(({ name }) => name === ANY_SYSTEM_CALL.name)
  const bare = (name: string): string => name.replace(/[\w$]+\.(?=#)/, '')
  const bareKey = ({ name, file }: Frame): string => keyOf({ name: bare(name), file })
  const methods = Map.groupBy(
    frames.filter(({ name }) => name !== bare(name)),
    bareKey,
  )
  if (!hasOneCall && methods.size === 0) return [a, b]
  const frame = (one: Frame): FrameInput => {
    if (hasOneCall && one.file === SYSTEM_CALL_FILE) return ANY_SYSTEM_CALL
    const [name = one.name, ...others] = new Set(methods.get(bareKey(one))?.map(({ name }) => name))
    return { ...one, name: others.length === 0 ? name : bare(name) }
  }
  return [regroup(a.title, a.kind, [a], { frame }), regroup(b.title, b.kind, [b], { frame })]
}

/**
 * Assigns one file name to each compiled function whose name is unique on both sides, so that the sides can be matched.
 * Two builds may have different file names, and pprof reports source files where perf reports executables.
 */
function commonFiles(before: Profile, after: Profile): ReadonlyMap<string, string> {
  const pairs = Map.groupBy([...before.frames, ...after.frames], ({ name }) => name)
  const [inBefore, inAfter] = [before, after].map(
    ({ frames }) => new Set(frames.map(({ name }) => name)),
  )
  const isCompiled = ({ layer, file }: Frame) =>
    ['own', 'library', 'stdlib', 'native'].includes(layer) || file === MEMBER_PROGRAM_FILE
  const files = new Map<string, string>()
  for (const [name, pair] of pairs) {
    if (pair.length === 2 && inBefore?.has(name) && inAfter?.has(name) && pair.every(isCompiled))
      files.set(name, pair.map(({ file }) => file).sort()[1] ?? '')
  }
  return files
}

function sideOf(
  original: Profile,
  measure: ProfileDiff['measure'],
  files: ReadonlyMap<string, string>,
): Side {
  const { title, kind, durationS, unit, counts = 'samples' } = original
  const frame = ({ name, file, layer }: Frame) => ({
    name,
    file: files.get(name) ?? sourceOf(file),
    line: 0,
    layer,
  })
  const profile = regroup(title, kind, [original], { frame, hasTids: false })
  const { busy, busySamples } = summarizeProfile(profile)
  // A sample of memory stands for one interval of bytes, however many objects it was scaled up to.
  const memorySamples = memorySamplesOf(original)
  const sampleWeight =
    busy / (memorySamples ?? effectiveSamples(profile.frames, profile.threads)) || 1
  const threads = profile.threads.map(({ tree, ...thread }) => ({
    ...thread,
    tree: {
      ...tree,
      self: memorySamples ? tree.self.map((bytes) => bytes * sampleWeight) : squaresOf(tree),
    },
  }))
  const divisor = { share: busy, second: durationS ?? 0, work: 1 }[measure]
  return {
    about: { title, durationS, unit, counts, samples: busySamples, busy },
    profile,
    squared: { ...profile, threads },
    sampleWeight,
    scale: divisor > 0 ? 1 / divisor : 0,
    exposure: divisor / sampleWeight,
  }
}

/** A weight, and the sum of the squared weights of its samples. */
type Amount = readonly [weight: number | undefined, squares: number | undefined]

function countsOf(before: Side, ofBefore: Amount, after: Side, ofAfter: Amount): Counts {
  const inSamples = ({ sampleWeight }: Side, [weight = 0, squares = 0]: Amount) =>
    [weight / sampleWeight, squares / sampleWeight ** 2] as const
  const [a, b] = [inSamples(before, ofBefore), inSamples(after, ofAfter)]
  return { before: a[0], after: b[0], squares: { before: a[1], after: b[1] } }
}

/** Maps a built file of our agent to its source file, because one side may run from source and the other from a build. */
function sourceOf(file: string): string {
  return file.startsWith('agent/') ? file.replace(/\.[cm]?js$/, '.ts') : file
}

function keyOf({ name, file }: Pick<Frame, 'name' | 'file'>): string {
  return `${sourceOf(file)}\n${name}`
}

/** Restores each function's line number from the first profile that contains the function. */
function lineRestorer(profiles: readonly Profile[]): (frame: Frame) => Frame {
  const frames = profiles.flatMap((profile) => profile.frames)
  const lines = new Map(frames.toReversed().map((frame) => [keyOf(frame), frame.line]))
  return (frame) => ({ ...frame, line: lines.get(keyOf(frame)) ?? 0 })
}

function changedFunctions(
  before: Side,
  after: Side,
  judge: Judge,
  withLine: (frame: Frame) => Frame,
): FunctionChange[] {
  const byKey = (profile: Profile) =>
    new Map(summarizeProfile(profile).functions.map((hot) => [keyOf(hot.frame), hot]))
  const [a, b] = [byKey(before.profile), byKey(after.profile)]
  const [squaresA, squaresB] = [byKey(before.squared), byKey(after.squared)]
  const functions = [...new Map([...a, ...b])]
  const judgeBy = (of: 'self' | 'total') =>
    judge(
      functions.map(([key]) =>
        countsOf(before, [a.get(key)?.[of], squaresA.get(key)?.[of]], after, [
          b.get(key)?.[of],
          squaresB.get(key)?.[of],
        ]),
      ),
      LEVELS[of],
    )
  const significant = { self: judgeBy('self'), total: judgeBy('total') }
  const growth = ({ before, after }: Change) => Math.abs(after - before)
  return functions
    .map(([key, { frame }], index) => {
      const change = (of: 'self' | 'total'): Change => ({
        before: (a.get(key)?.[of] ?? 0) * before.scale,
        after: (b.get(key)?.[of] ?? 0) * after.scale,
        isBeyondChance: significant[of][index],
      })
      return { frame: withLine(frame), self: change('self'), total: change('total') }
    })
    .sort((x, y) => growth(y.self) - growth(x.self) || growth(y.total) - growth(x.total))
}

function mergeThreadTrees(
  before: Side,
  after: Side,
  judge: Judge,
): Pick<ProfileDiff, 'frames' | 'threads'> {
  const builder = new ProfileBuilder(before.profile.kind)
  const place = ({ profile, scale }: Side) => {
    const ids = profile.frames.map((frame) => builder.frame(frame))
    return profile.threads.map(({ name, tree }) => {
      const busy = busyPart(tree, profile.frames)
      return {
        name,
        nodes: builder.thread(name).place(tree, ids),
        weights: tree.self.map((weight) => weight * scale),
        totals: totalsOf(tree, busy.self),
        squares: totalsOf(tree, squaresOf(busy)),
      }
    })
  }
  const [ofBefore, ofAfter] = [place(before), place(after)]
  const { frames, threads } = builder.build({ title: '', unit: 'samples', durationS: undefined })
  const mainThreadName = mainThread(after.profile)?.name
  const mergedThreads = threads
    .map(({ name, tree }) => {
      const valuesByNode = (part: typeof ofBefore, values: 'weights' | 'totals' | 'squares') => {
        const result = tree.frames.map(() => 0)
        const sideThread = part.find((thread) => thread.name === name)
        sideThread?.nodes.forEach((node, sideNode) => {
          result[node] = sideThread[values][sideNode] ?? 0
        })
        return result
      }
      const [a, b] = [valuesByNode(ofBefore, 'totals'), valuesByNode(ofAfter, 'totals')]
      const [squaresA, squaresB] = [
        valuesByNode(ofBefore, 'squares'),
        valuesByNode(ofAfter, 'squares'),
      ]
      const counts = a.map((weight, node) =>
        countsOf(before, [weight, squaresA[node]], after, [b[node], squaresB[node]]),
      )
      const weights = {
        before: valuesByNode(ofBefore, 'weights'),
        after: valuesByNode(ofAfter, 'weights'),
      }
      return { name, counts, tree: { frames: tree.frames, parents: tree.parents, ...weights } }
    })
    .sort((x, y) => Number(y.name === mainThreadName) - Number(x.name === mainThreadName))
  // The nodes of all threads are tested together, and each thread then takes its own results.
  const significant = judge(
    mergedThreads.flatMap(({ counts }) => counts),
    LEVELS.boxes,
  )
  return {
    frames,
    threads: mergedThreads.map(({ name, counts, tree }) => ({
      name,
      tree: { ...tree, isBeyondChance: significant.splice(0, counts.length) },
    })),
  }
}
