/**
 * Compares two captures of one kind, stack by stack and function by function, by shares or rates that do not
 * depend on how long each capture took. Threads are matched by name, functions by name and file; line numbers
 * change with every edit.
 */

import { SYSTEM_CALL_FILE } from '../../readers/profiles/layers.ts'
import {
  busyPart,
  type Counted,
  countSamples,
  type Frame,
  isEvenlyWeighted,
  isSampled,
  type Profile,
  type ProfileKind,
  totalsOf,
} from '../../readers/profiles/profile.ts'
import { type FrameInput, ProfileBuilder } from '../../readers/profiles/profile-builder.ts'
import { ANY_SYSTEM_CALL } from '../../readers/profiles/system-calls.ts'
import type { Parsed } from '../../records/parse-stored.ts'
import {
  type Hot,
  mainThread,
  NOT_SAMPLED,
  type ProfileSummary,
  summarizeProfile,
} from './hottest.ts'
import { regroup } from './merge-profiles.ts'
import { beyondChance, type Counts, type Exposure } from './sampling-error.ts'

export type Change = {
  readonly before: number
  readonly after: number
  /**
   * Whether the change exceeds sampling error. Undefined unless both sides state how many samples of time they have.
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
  // Waits and allocations differ in size, so their count does not determine the uncertainty of their sum.
  const judge = (counts: readonly Counts[]) =>
    [a, b].every(isSampled) ? beyondChance(counts, exposure) : counts.map(() => undefined)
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

type Judge = (counts: readonly Counts[]) => (boolean | undefined)[]

type Side = {
  readonly about: DiffSide
  readonly profile: Profile
  readonly summary: ProfileSummary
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
  const isCompiled = ({ layer }: Frame) =>
    layer === 'own' || layer === 'library' || layer === 'stdlib'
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
  const regrouped = regroup(title, kind, [original], { frame, hasTids: false })
  const { busy, busySamples } = summarizeProfile(regrouped)
  const isUneven = isSampled(original) && !isEvenlyWeighted(original)
  const { profile, sampleWeight } = isUneven
    ? withEffectiveSamples(regrouped)
    : { profile: regrouped, sampleWeight: 1 }
  const summary = summarizeProfile(profile)
  const divisor = { share: busy, second: durationS ?? 0, work: 1 }[measure]
  return {
    about: { title, durationS, unit, counts, samples: busySamples, busy },
    profile,
    summary,
    scale: divisor > 0 ? 1 / divisor : 0,
    exposure: measure === 'share' ? summary.busySamples : divisor / sampleWeight,
  }
}

/**
 * Samples of unequal weight tell less than their number suggests. This replaces them by as many equal samples as would be
 * equally precise (Kish's effective sample size), so that the test is about the weights that the report shows.
 */
function withEffectiveSamples(profile: Profile): { profile: Profile; sampleWeight: number } {
  let [sum, squares] = [0, 0]
  for (const { tree } of profile.threads) {
    const { self, samples } = busyPart(tree, profile.frames)
    self.forEach((weight, node) => {
      sum += weight
      squares += weight ** 2 / (samples[node] || 1)
    })
  }
  const sampleWeight = squares / sum || 1
  const threads = profile.threads.map(({ tree, ...thread }) => ({
    ...thread,
    tree: { ...tree, samples: tree.self.map((weight) => weight / sampleWeight) },
  }))
  return { profile: { ...profile, threads }, sampleWeight }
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
  const pairs = new Map<string, { frame: Frame; before: Hot; after: Hot }>()
  for (const { frame, ...hot } of before.summary.functions) {
    pairs.set(keyOf(frame), { frame, before: hot, after: NOT_SAMPLED })
  }
  for (const { frame, ...hot } of after.summary.functions) {
    const existing = pairs.get(keyOf(frame))
    pairs.set(keyOf(frame), { frame, before: existing?.before ?? NOT_SAMPLED, after: hot })
  }
  const functionPairs = [...pairs.values()]
  const judgeBy = (samples: 'selfSamples' | 'totalSamples') =>
    judge(
      functionPairs.map((pair) => ({ before: pair.before[samples], after: pair.after[samples] })),
    )
  const significant = { self: judgeBy('selfSamples'), total: judgeBy('totalSamples') }
  const growth = ({ before, after }: Change) => Math.abs(after - before)
  return functionPairs
    .map((pair, index) => {
      const change = (of: 'self' | 'total'): Change => ({
        before: pair.before[of] * before.scale,
        after: pair.after[of] * after.scale,
        isBeyondChance: significant[of][index],
      })
      return { frame: withLine(pair.frame), self: change('self'), total: change('total') }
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
    return profile.threads.map(({ name, tree }) => ({
      name,
      nodes: builder.thread(name).place(tree, ids),
      weights: tree.self.map((weight) => weight * scale),
      samples: totalsOf(tree, busyPart(tree, profile.frames).samples),
    }))
  }
  const [ofBefore, ofAfter] = [place(before), place(after)]
  const { frames, threads } = builder.build({ title: '', unit: 'samples', durationS: undefined })
  const mainThreadName = mainThread(after.profile)?.name
  const mergedThreads = threads
    .map(({ name, tree }) => {
      const valuesByNode = (part: typeof ofBefore, values: 'weights' | 'samples') => {
        const result = tree.frames.map(() => 0)
        const sideThread = part.find((thread) => thread.name === name)
        sideThread?.nodes.forEach((node, sideNode) => {
          result[node] = sideThread[values][sideNode] ?? 0
        })
        return result
      }
      const samplesAfter = valuesByNode(ofAfter, 'samples')
      const counts = valuesByNode(ofBefore, 'samples').map((count, node) => ({
        before: count,
        after: samplesAfter[node] ?? 0,
      }))
      const weights = {
        before: valuesByNode(ofBefore, 'weights'),
        after: valuesByNode(ofAfter, 'weights'),
      }
      return { name, counts, tree: { frames: tree.frames, parents: tree.parents, ...weights } }
    })
    .sort((x, y) => Number(y.name === mainThreadName) - Number(x.name === mainThreadName))
  // The nodes of all threads are tested together, and each thread then takes its own results.
  const significant = judge(mergedThreads.flatMap(({ counts }) => counts))
  return {
    frames,
    threads: mergedThreads.map(({ name, counts, tree }) => ({
      name,
      tree: { ...tree, isBeyondChance: significant.splice(0, counts.length) },
    })),
  }
}
