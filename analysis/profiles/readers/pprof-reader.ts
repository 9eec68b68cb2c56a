/**
 * Reads pprof, as Go's runtime/pprof and /debug/pprof write it: CPU, wall-clock, block, mutex, heap and
 * goroutine profiles. Other sample types are refused, so that their counts are not mistaken for time.
 */
import { Profile as PprofProfile } from 'pprof-format'
import { goOrigin, goPackage, originOfPath } from '../../stacks/code-origin.ts'
import { colonSeparated, nativeName, objectName, shortFile } from '../../stacks/frame-name.ts'
import type { Profile, ProfileKind, Weighting, WeightUnit } from '../../stacks/profile.ts'
import { type FrameInput, ProfileBuilder, TOO_LARGE } from '../../stacks/profile-builder.ts'
import { IDLE } from '../../stacks/waiting.ts'
import { inferWeighting } from './unstated-weights.ts'

export type ParsedPprof =
  /** `profiles` lacks those without samples, whose kinds are in `kinds` too. */
  | {
      readonly ok: true
      readonly profiles: readonly Profile[]
      readonly kinds: readonly ProfileKind[]
    }
  | { readonly ok: false; readonly problem: string; readonly isOversized?: true }

type Text = (index: number | bigint) => string

/** How to read one profile from a sample's values. */
type Measure = {
  readonly kind: ProfileKind
  readonly weighting: Weighting
  readonly weightAt: number
  /** Converts the value at `weightAt` to the unit. */
  readonly scale: number
  /** The count of a record with these values. */
  readonly countOf: (values: readonly (number | bigint)[]) => number
}

const SECONDS: ReadonlyMap<string, number> = new Map([
  ['nanoseconds', 1e-9],
  ['microseconds', 1e-6],
  ['milliseconds', 1e-3],
  ['seconds', 1],
])
/** By sample type: the kind of profile, the unit, and the type that counts its samples. */
const SAMPLE_TYPES: ReadonlyMap<
  string,
  readonly [ProfileKind, Exclude<WeightUnit, 'samples'>, string]
> = new Map([
  ['cpu', ['on-cpu', 'seconds', 'samples']],
  ['wall', ['wall', 'seconds', 'samples']],
  ['time', ['wall', 'seconds', 'samples']],
  ['off_cpu', ['off-cpu', 'seconds', 'samples']],
  ['delay', ['off-cpu', 'seconds', 'contentions']],
  ['inuse_space', ['heap', 'bytes', 'inuse_objects']],
  ['space', ['heap', 'bytes', 'objects']],
  ['alloc_space', ['allocations', 'bytes', 'alloc_objects']],
  ['goroutine', ['goroutines', 'goroutines', 'goroutine']],
  ['cycles', ['on-cpu', 'cycles', 'samples']],
  ['events', ['on-cpu', 'events', 'samples']],
  ['weight', ['on-cpu', 'unknown', 'samples']],
])
/** No profiler samples faster. A shorter period, usually 1, only stands in for one that was not recorded. */
const PERIOD_S_MIN = 1e-5
const DAMAGED = { ok: false, problem: 'is a damaged or truncated pprof file' } as const
/** Samples refer to locations, and those to functions and strings, so a small file can expand without bound. */
const FRAMES_MAX = 20_000_000
const NAME_CHARS_MAX = 2 ** 27
const OVERSIZED = { ok: false, problem: 'is too large', isOversized: true } as const

/** `bytes` are not compressed. `problem` continues a sentence that starts with the file's name. */
export function parsePprof(bytes: Uint8Array, title: string): ParsedPprof {
  const pprof = decode(bytes)
  if (pprof === undefined) return DAMAGED
  const { strings } = pprof.stringTable
  let isDamaged = strings[0] !== '' || pprof.sampleType.length === 0
  const text: Text = (index) => {
    isDamaged ||= Number(index) >= strings.length
    return strings[Number(index)] ?? ''
  }
  const measures = measuresOf(pprof, text)
  if (nameChars(pprof, text) > NAME_CHARS_MAX) return OVERSIZED
  const locations = locationsOf(pprof, text)
  const frames = pprof.sample.reduce(
    (sum, { locationId }) => sum + depthOf(locationId, locations),
    0,
  )
  if (frames > FRAMES_MAX) return OVERSIZED
  isDamaged ||= pprof.sample.some(
    ({ value, locationId }) =>
      value.length !== pprof.sampleType.length || locationId.some((id) => !locations.has(id)),
  )
  const types = pprof.sampleType.map(({ type, unit }) => `${text(type)}/${text(unit)}`)
  const profiles = measures.map((measure) => profileOf(pprof, measure, { title, text, locations }))
  if (isDamaged) return DAMAGED
  if (profiles.some(({ problems }) => problems.some(({ what }) => what === TOO_LARGE)))
    return OVERSIZED
  if (profiles.length === 0)
    return {
      ok: false,
      problem: `measures ${types.join(', ')}, which is not time, memory or goroutines`,
    }
  const sampled = profiles.filter(({ threads }) => threads.length > 0)
  return { ok: true, profiles: sampled, kinds: profiles.map(({ kind }) => kind) }
}

/**
 * Whether the bytes start with fields of pprof's top-level message. The format has no signature. Text fails
 * this test because it has no control characters, whereas every nested message starts with one.
 */
export function isPprof(head: Uint8Array): boolean {
  const fields = [...topLevelFields(head.subarray(0, 4096))]
  return (
    fields.length > 0 &&
    fields.every(({ tag }) => TAGS.has(tag)) &&
    head.subarray(0, 64).some((byte) => byte === 0x08 || byte === 0x00)
  )
}

const LENGTH_DELIMITED = 2
const TAGS: ReadonlySet<number> = new Set([
  ...[1, 2, 3, 4, 5, 6, 11, 13, 15].map((field) => (field << 3) | LENGTH_DELIMITED),
  ...[7, 8, 9, 10, 12, 13, 14].map((field) => field << 3),
])

function* topLevelFields(bytes: Uint8Array): Generator<{ tag: number; end: number }> {
  for (let at = 0; at < bytes.length;) {
    const tag = bytes[at++] ?? 0
    let value = 0
    for (let scale = 1, byte = 0x80; byte >= 0x80; scale *= 128) {
      byte = bytes[at++] ?? 0
      value += (byte & 0x7f) * scale
    }
    if ((tag & 7) === LENGTH_DELIMITED) at += value
    yield { tag, end: at }
  }
}

/** The library accepts a truncated field, and takes quadratic time for an overlong number. */
function decode(bytes: Uint8Array): PprofProfile | undefined {
  for (const { end } of topLevelFields(bytes)) if (!(end <= bytes.length)) return undefined
  let run = 0
  for (const byte of bytes) {
    run = byte >= 0x80 ? run + 1 : 0
    if (run > 1024) return undefined
  }
  try {
    return PprofProfile.decode(bytes)
  } catch {
    return undefined
  }
}

function measuresOf({ sampleType, periodType, ...pprof }: PprofProfile, text: Text): Measure[] {
  const types = sampleType.map(({ type }) =>
    text(type)
      .replace(/^sample$/, 'samples')
      .replace(/^goroutine(?:s|leak)$/, 'goroutine'),
  )
  const statedS = Number(pprof.period) * (SECONDS.get(text(periodType?.unit ?? 0)) ?? 0)
  const periodS = statedS >= PERIOD_S_MIN ? statedS : undefined
  const column = (at: number) => pprof.sample.map(({ value }) => Number(value[at] ?? 0))
  const measures = [...SAMPLE_TYPES].flatMap(([type, [kind, unit, counter]]): Measure[] => {
    const [weightAt, countAt] = [types.indexOf(type), types.indexOf(counter)]
    const scale = scaleOf(unit, text(sampleType[weightAt]?.unit ?? 0))
    if (weightAt < 0 || scale === undefined) return []
    const measure = { kind, weightAt, scale, weighting: { unit, counts: 'samples' } } as const
    if (countAt >= 0) return [{ ...measure, countOf: (values) => Number(values[countAt]) }]
    // Without a column of counts, they are known only if every weight is a whole number of periods.
    const period = unit === 'seconds' && periodS !== undefined ? periodS / scale : Number.NaN
    if (
      column(weightAt).every(
        (weight) => Math.abs(weight / period - Math.round(weight / period)) < 0.01,
      )
    )
      return [{ ...measure, countOf: (values) => Number(values[weightAt]) / period }]
    return [{ ...measure, weighting: { unit, counts: 'records' }, countOf: () => 1 }]
  })
  // /debug/pprof/allocs and /debug/pprof/heap differ only in their default sample type.
  if (text(pprof.defaultSampleType) === 'alloc_space') measures.reverse()
  if (measures.length > 0 || types.join() !== 'samples') return measures
  // Converters also put times and other weights into a lone column of samples.
  const kind = /^wall/.test(text(periodType?.type ?? 0)) ? 'wall' : 'on-cpu'
  const { weighting, divisor } = inferWeighting(column(0))
  if (weighting.counts === 'records')
    return [{ kind, weighting, weightAt: 0, scale: 1, countOf: () => 1 }]
  const counted = {
    kind,
    weightAt: 0,
    countOf: (values) => Number(values[0]) / divisor,
  } satisfies Partial<Measure>
  return periodS === undefined || divisor > 1
    ? [{ ...counted, weighting, scale: 1 / divisor }]
    : [{ ...counted, weighting: { unit: 'seconds', counts: 'samples' }, scale: periodS }]
}

/** Converts a value in the file's unit to ours. Undefined if they measure different things. */
function scaleOf(unit: WeightUnit, fileUnit: string): number | undefined {
  if (unit === 'seconds') return SECONDS.get(fileUnit)
  return unit !== 'bytes' || fileUnit === 'bytes' ? 1 : undefined
}

type Locations = ReadonlyMap<number | bigint, readonly FrameInput[]>

/** The length of all names, counted once for every reference to them. */
function nameChars(pprof: PprofProfile, text: Text): number {
  let chars = 0
  for (const { filename } of pprof.mapping) chars += text(filename).length
  for (const { name, systemName, filename } of pprof.function)
    chars += (text(name) || text(systemName)).length + text(filename).length
  for (const { label } of pprof.sample) for (const { str } of label) chars += text(str).length
  return chars
}

function depthOf(ids: readonly (number | bigint)[], locations: Locations): number {
  return ids.reduce<number>((depth, id) => depth + (locations.get(id)?.length ?? 0), 0)
}

/** The frames of each location, outermost first. It has several if functions were inlined. */
function locationsOf(pprof: PprofProfile, text: Text): Locations {
  const objects = new Map(pprof.mapping.map(({ id, filename }) => [id, objectName(text(filename))]))
  const unknownIn = (file: string): FrameInput => ({ name: UNKNOWN, file, line: 0 })
  const unnamed = new Map([...objects].map(([id, file]) => [id, unknownIn(file)]))
  const executable = [...objects.values()][0] ?? ''
  const functions = new Map(
    pprof.function.map(({ id, name, systemName, filename, startLine }) => {
      const line = Number(startLine) < 2 ** 31 ? Number(startLine) : 0
      return [id, namedFrame(text(name) || text(systemName), text(filename), line, executable)]
    }),
  )
  return new Map(
    pprof.location.map(({ id, mappingId, line }) => {
      const frames = line.flatMap(({ functionId }) => functions.get(functionId) ?? []).reverse()
      return [id, frames.length > 0 ? frames : [unnamed.get(mappingId) ?? unknownIn('')]]
    }),
  )
}

const UNKNOWN = '[unknown]'

/** Go files are named by package, so that profiles from other machines and module versions match. */
export function namedFrame(
  name: string,
  path: string,
  line: number,
  executable: string,
): FrameInput {
  // Some profilers for Node.js rename V8's frames.
  const script = colonSeparated(name)
  if (script !== undefined) return script
  if (name === 'Idle' && path === '') return { name: IDLE, file: '', line: 0 }
  const inPackage = /\.(?:go|s)$|^<autogenerated>$/.test(path) ? goPackage(name) : undefined
  if (inPackage === undefined) {
    const isCxx = /::.*\)(?: const)?$/s.test(name)
    return { name: isCxx ? nativeName(name) : name || UNKNOWN, file: shortFile(path), line }
  }
  // Dependencies have a version in their paths, except in a GOPATH, where any package is below `src`.
  // Generated code has no path of its own, whichever module it is in.
  const isGenerated = /^<|(?:^|\/)_cgo_\w+\.go$/.test(path)
  const isInModule = !path.includes(`/src/${inPackage}/`) && !isGenerated
  const layer =
    goOrigin(inPackage, executable) ?? originOfPath(path) ?? (isInModule ? 'own' : 'native')
  return { name, file: `${inPackage}/${objectName(path)}`, line, layer }
}

function profileOf(
  pprof: PprofProfile,
  { kind, weighting, weightAt, scale, countOf }: Measure,
  { title, text, locations }: { title: string; text: Text; locations: Locations },
): Profile {
  const builder = new ProfileBuilder(kind)
  const ids = new Map<FrameInput, number>()
  for (const { locationId, value, label } of pprof.sample) {
    if (!builder.admits(depthOf(locationId, locations))) break
    // Negative numbers are decoded as very large ones.
    if (value.some((one) => one >= 2 ** 63)) {
      builder.problem('stacks with negative values skipped; use flamegraph diff on the originals')
      continue
    }
    const weight = Number(value[weightAt] ?? 0) * scale
    if (weight === 0) continue
    const findLabel = (labelName: string) => label.find(({ key }) => text(key) === labelName)
    const tid = findLabel('tid')?.num
    const thread = builder.thread(
      text(findLabel('thread')?.str ?? 0),
      tid === undefined || tid >= 2 ** 32 ? undefined : Number(tid),
    )
    const stack: number[] = []
    for (const location of locationId.toReversed()) {
      for (const frame of locations.get(location) ?? []) {
        if (!ids.has(frame)) ids.set(frame, builder.frame(frame))
        stack.push(ids.get(frame) as number)
      }
    }
    if (locations.get(locationId[0] ?? 0)?.[0]?.name === UNKNOWN)
      builder.problem('stacks end in a function without a name')
    if (stack.length === 0) stack.push(builder.frame({ name: UNKNOWN, file: '', line: 0 }))
    thread.hit(thread.stack(stack), weight, Math.max(1, Math.round(countOf(value))))
  }
  const durationS = Number(pprof.durationNanos) / 1e9
  const hasInterval = text(pprof.periodType?.unit ?? 0) === 'bytes' && pprof.period > 0
  return builder.build({
    title,
    ...weighting,
    durationS: durationS > 0 ? durationS : undefined,
    intervalBytes: hasInterval ? Number(pprof.period) : undefined,
  })
}
