/** Reads speedscope JSON: sampled and evented profiles of any tool, and all kinds of profile in our own files. */

import { z } from 'zod'
import { parseJson } from '../../readers/logs/fields.ts'
import { ANONYMOUS, shortFile } from '../../stacks/frame-name.ts'
import type { Profile, ProfileKind } from '../../stacks/profile.ts'
import { ProfileBuilder } from '../../stacks/profile-builder.ts'
import { type InferredWeighting, inferWeighting } from './unstated-weights.ts'

const SECONDS: ReadonlyMap<string, number> = new Map([
  ['nanoseconds', 1e-9],
  ['microseconds', 1e-6],
  ['milliseconds', 1e-3],
  ['seconds', 1],
])
/** The format knows only `none`, but some tools write these. */
const COUNTING_UNITS = ['none', 'samples', 'count']
/** The name that swimbench gives to a thread's profile. */
const OWN_NAME = /^(.*?) ?(?:\((\d{1,10})\) )?(wall|on-cpu|off-cpu|heap|allocations|goroutines)$/s

const OTHER_UNIT =
  'of the file’s profiles left out, because weights in different units cannot be added'
const INVALID_STACK = 'of the samples left out for an invalid stack'
const INVALID_WEIGHT = 'of the samples left out for a negative or invalid weight'
const MAY_BE_IDLE = 'samples may be idle time, because several threads were sampled without a pause'
/** With fewer, two threads can have the same number of samples by chance. */
const STEADY_SAMPLES_MIN = 100

const index = z.number().int().nonnegative()
/** An invalid sample must not cost the whole profile, so it becomes null. */
const stack = z.array(index).nullable().catch(null)
const weight = z.number().nonnegative().nullable().catch(null)
const event = z
  .object({ type: z.enum(['O', 'C']), frame: index, at: z.number() })
  .nullable()
  .catch(null)
const common = {
  name: z.string().catch(''),
  unit: z.string().catch('none'),
}
const thread = z.discriminatedUnion('type', [
  z.object({
    ...common,
    type: z.literal('sampled'),
    samples: z.array(stack),
    weights: z.array(weight),
    sampleCounts: z.array(index).optional().catch(undefined),
  }),
  z.object({
    ...common,
    type: z.literal('evented'),
    events: z.array(event),
  }),
])
const frame = z
  .object({ name: z.string(), file: z.string().catch(''), line: index.catch(0) })
  .catch({ name: '[unknown]', file: '', line: 0 })
const speedscopeFile = z.object({
  exporter: z.string().catch(''),
  shared: z.object({ frames: z.array(frame) }),
  profiles: z.array(thread),
})

type Thread = z.infer<typeof thread>
/** A node of a thread's stack tree, with its weight in the file's unit. */
type Hit = { readonly node: number; readonly weight: number; readonly samples?: number | undefined }

export function isSpeedscope(json: string): boolean {
  return /"shared"\s*:\s*\{/.test(json) && /"profiles"\s*:\s*\[/.test(json)
}

/** One profile for each thread. Empty if the text is not valid. */
export function parseSpeedscope(text: string, title: string): Profile[] {
  const input = speedscopeFile.safeParse(parseJson(text)).data
  if (input === undefined) return []
  const isOwn = input.exporter === 'swimbench'
  const threads = isOwn ? input.profiles : inOneUnit(input.profiles)
  const leftOut = input.profiles.filter(hasWeight).length - threads.filter(hasWeight).length
  const first = threads.find(hasWeight)
  const steady = isOwn ? [] : alwaysSampled(threads)
  // All threads are added up, so a weight must mean the same in each.
  const unstated = inferWeighting(
    threads.flatMap((one) =>
      one.type === 'sampled' && measureOf(one) === 'count'
        ? one.weights.filter((weight) => weight !== null)
        : [],
    ),
  )
  return threads.map((one) => {
    const own = isOwn ? OWN_NAME.exec(one.name) : null
    const [, name = one.name, tid, kind = kindOf(one)] = own ?? []
    const builder = new ProfileBuilder(kind as ProfileKind)
    const tree = builder.thread(name, tid === undefined ? undefined : Number(tid))
    const ids: number[] = []
    const child = (parent: number, at: number): number => {
      const { name = '[unknown]', file = '', line = 0 } = input.shared.frames[at] ?? {}
      ids[at] ??= builder.frame({ name: name || ANONYMOUS, file: shortFile(file), line })
      return builder.admits(1) ? tree.child(parent, ids[at]) : parent
    }
    const hits = hitsOf(one, child, builder).filter((hit) => hit.weight > 0)
    if (one === first) builder.problem(OTHER_UNIT, leftOut)
    if (steady.includes(one)) builder.problem(MAY_BE_IDLE, hits.length)
    const { weighting, divisor } = weightingFor(one, kind, hits, own !== null) ?? unstated
    const scale = SECONDS.get(one.unit) ?? 1 / divisor
    for (const { node, weight, samples = 1 } of hits)
      tree.hit(node, weight * scale, weighting.unit === 'samples' ? weight / divisor : samples)
    return builder.build({ title, ...weighting, durationS: undefined })
  })
}

/** The profiles of each kind that can be added up: those of time, or else those with the unit of the first. */
function inOneUnit(threads: readonly Thread[]): Thread[] {
  const chosen = new Map<ProfileKind, string>()
  for (const one of threads.filter(hasWeight)) {
    if (!chosen.has(kindOf(one)) || measureOf(one) === 'time')
      chosen.set(kindOf(one), measureOf(one))
  }
  return threads.filter((one) => !hasWeight(one) || chosen.get(kindOf(one)) === measureOf(one))
}

function measureOf({ unit }: Thread): string {
  if (SECONDS.has(unit)) return 'time'
  return COUNTING_UNITS.includes(unit) ? 'count' : unit
}

function hasWeight(one: Thread): boolean {
  return one.type === 'sampled'
    ? one.weights.some((weight) => (weight ?? 0) > 0)
    : one.events.length > 0
}

/** The format does not say whether waiting threads were sampled. If they were, those that lived throughout have equal counts. */
function alwaysSampled(threads: readonly Thread[]): Thread[] {
  const countOf = (one: Thread) => (one.type === 'sampled' ? one.samples.length : 0)
  const most = threads.reduce((max, one) => Math.max(max, countOf(one)), STEADY_SAMPLES_MIN)
  const steady = threads.filter((one) => kindOf(one) === 'on-cpu' && countOf(one) >= 0.99 * most)
  return steady.length > 1 ? steady : []
}

/** The format has weights and no counts, except in our own files. Undefined if only the numbers can tell what they are. */
function weightingFor(
  { type, unit }: Thread,
  kind: string,
  hits: readonly Hit[],
  isOwn: boolean,
): InferredWeighting | undefined {
  const hasCounts = hits.every(({ samples }) => samples !== undefined)
  if (unit === 'bytes' || SECONDS.has(unit)) {
    // A sampler such as py-spy writes one entry per sample, and they all have its period as their weight.
    const isOnePerSample =
      !isOwn &&
      type === 'sampled' &&
      unit !== 'bytes' &&
      hits.every(({ weight }) => weight === hits[0]?.weight)
    const counts = hasCounts || isOnePerSample ? 'samples' : 'records'
    return { weighting: { unit: unit === 'bytes' ? unit : 'seconds', counts }, divisor: 1 }
  }
  if (kind === 'goroutines') return { weighting: { unit: kind, counts: 'samples' }, divisor: 1 }
  if (type === 'evented' || !COUNTING_UNITS.includes(unit) || (isOwn && !hasCounts))
    return { weighting: { unit: 'unknown', counts: 'records' }, divisor: 1 }
  if (!hasCounts) return undefined
  const isCounted = hits.every(({ weight, samples }) => weight === samples)
  return { weighting: { unit: isCounted ? 'samples' : 'unknown', counts: 'samples' }, divisor: 1 }
}

function kindOf({ type, unit }: Thread): ProfileKind {
  return unit === 'bytes' ? 'allocations' : type === 'evented' ? 'wall' : 'on-cpu'
}

function hitsOf(
  one: Thread,
  child: (parent: number, frame: number) => number,
  builder: ProfileBuilder,
): Hit[] {
  if (one.type === 'sampled') {
    builder.problem('samples without a weight', one.samples.length - one.weights.length)
    return one.samples.flatMap((stack, at) => {
      const weight = one.weights[at]
      if (stack !== null && weight !== null)
        return {
          node: stack.reduce(child, 0),
          weight: weight ?? 0,
          samples: one.sampleCounts?.[at],
        }
      builder.problem(stack === null ? INVALID_STACK : INVALID_WEIGHT)
      return []
    })
  }
  const open: number[] = []
  const events = one.events.filter((event) => event !== null)
  builder.problem('invalid events left out', one.events.length - events.length)
  return events.flatMap(({ type, frame, at }, position) => {
    if (type === 'O') open.push(child(open.at(-1) ?? 0, frame))
    else open.pop()
    const node = open.at(-1)
    return node === undefined ? [] : [{ node, weight: (events[position + 1]?.at ?? at) - at }]
  })
}
