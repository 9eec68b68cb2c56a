/** The labels and number formats shared by flame graph pages and profile tables. */
import {
  formatBytes,
  formatCount,
  formatDuration,
  formatDurationShort,
  formatNumber,
  formatPercent,
  plural,
} from '../../formatting/format.ts'
import type { ProfileView } from '../../records/profile-report.ts'
import type { Change, DiffSide, ProfileDiff } from '../diff-profiles.ts'
import { ANONYMOUS } from '../frame-name.ts'
import { type Frame, isSampled, type Profile, type ProfileKind } from '../profile.ts'

type Place = Pick<Frame, 'name' | 'file' | 'line'>

/** What a profile's counts mean. */
type Counting = Pick<ProfileView, 'kind' | 'counts' | 'memorySamples'>

type Words = {
  /** The heading for this kind of time. */
  readonly time: string
  readonly sample: string
  /** The term for the weight that remains when idle waiting is excluded. */
  readonly busy: string
}

export const WORDS: Readonly<Record<ProfileKind, Words>> = {
  wall: { time: 'Wall-clock time', sample: 'sample', busy: 'busy' },
  'on-cpu': { time: 'On-CPU time', sample: 'sample', busy: 'busy' },
  'off-cpu': { time: 'Off-CPU time', sample: 'wait', busy: 'blocked' },
  heap: { time: 'Memory in use', sample: 'object', busy: 'in use' },
  allocations: { time: 'Memory allocated', sample: 'object', busy: 'allocated' },
  goroutines: { time: 'Goroutines', sample: 'goroutine', busy: 'alive' },
}

/** The singular noun for a profile's counts. */
export function countNoun({ kind, counts }: Counting): string {
  return counts === 'records' ? 'record' : WORDS[kind].sample
}

/** The function name column. The end of a name matters most, so other columns are dropped first, and then its beginning. */
export const NAME_COLUMN = {
  holds: 'text',
  rank: 0,
  mayBeCut: true,
  charsWanted: 80,
  keepsEnd: true,
} as const

/** A frame's source location: `agent/protocol/probing.ts:74`. */
export function placeOf({ file, line }: Pick<Frame, 'file' | 'line'>): string {
  return line > 0 ? `${file}:${line}` : file
}

/** A function's name, with its file if that is needed to tell it from the others. */
export function distinctName(frame: Place, all: readonly Place[]): string {
  const namesakes = all.filter(({ name }) => name === frame.name)
  if (frame.file === '' || (namesakes.length < 2 && frame.name !== ANONYMOUS)) return frame.name
  const short = (one: Place): string => placeOf(one).slice(one.file.lastIndexOf('/') + 1)
  const isEnough = namesakes.filter((one) => short(one) === short(frame)).length < 2
  return `${frame.name} in ${isEnough ? short(frame) : placeOf(frame)}`
}

const NAME_CHARS_MAX = 70

/** Shortens a long name for a sentence: its template arguments go first, and then its beginning. Tables have the whole name. */
export function briefName(name: string): string {
  if (name.length <= NAME_CHARS_MAX) return name
  let [brief, depth] = ['', 0]
  for (const [token] of name.matchAll(/->|[\s\S]/g)) {
    // A name that starts with a bracket, such as Rust's `<Codec as Decode>::read`, has its type there.
    if (token === '<' && (depth > 0 || /\w$|::$/.test(brief)) && !brief.endsWith('operator')) {
      if (depth === 0) brief += '<…>'
      depth += 1
    } else if (depth === 0) brief += token
    else if (token === '>') depth -= 1
  }
  return brief.length <= NAME_CHARS_MAX ? brief : `…${brief.slice(1 - NAME_CHARS_MAX)}`
}

export function threadLabel(thread: {
  readonly name: string
  readonly tid?: number | null | undefined
}): string {
  const displayName =
    thread.name === '' ? (typeof thread.tid === 'number' ? 'thread' : 'all threads') : thread.name
  return typeof thread.tid === 'number' ? `${displayName} (${thread.tid})` : displayName
}

/** With fewer samples than this, the report warns that shares are imprecise. */
const ROUGH_SAMPLES = 1000
/** With fewer, a share may be off by 20 percentage points, and the order of the functions is chance. */
const RANKED_SAMPLES_MIN = 25
/** From here on, the standard error of any share is at most half a percentage point. */
const FINE_SAMPLES = 10_000

/** The size of the random sample behind the shares, if it is known. Waits and objects are not a random sample. */
function sampleSize(view: Counting, samples: number): number | undefined {
  return isSampled(view) ? samples : view.memorySamples
}

/** `12 busy samples`, or `about 4 samples` of memory. */
export function samplesText({ memorySamples }: Counting, samples: number): string {
  return memorySamples === undefined
    ? plural(samples, 'busy sample')
    : `about ${plural(memorySamples, 'sample')}`
}

/** Whether there are too few samples to rank functions. */
export function isHandful(view: Counting, samples: number): boolean {
  const size = sampleSize(view, samples)
  return size !== undefined && size < RANKED_SAMPLES_MIN
}

/** A share of `samples`, with no more digits than they support: `54 %`, `< 1 %`, `53.8 %` of many, nothing of a handful. */
export function sampledShare(share: number, view: Counting, samples: number): string {
  const size = sampleSize(view, samples)
  if (size === undefined) return formatPercent(share)
  if (isHandful(view, samples)) return ''
  return roundedPercent(share, size < FINE_SAMPLES ? 0 : 1)
}

export function roundedPercent(share: number, decimals = 0): string {
  if (share === 0 || share === 1) return formatPercent(share)
  const step = 10 ** -decimals
  const percent = (100 * share).toFixed(decimals)
  if (Number(percent) === 0) return `< ${step} %`
  return Number(percent) === 100 ? `> ${100 - step} %` : `${percent} %`
}

/** A time that was estimated from `samples`, with no more digits than they support. */
export function sampledAmount(
  view: Counting & Pick<Profile, 'unit'>,
  weight: number,
  samples: number,
): string {
  if (view.unit !== 'seconds' || !isSampled(view) || samples >= FINE_SAMPLES)
    return amount(view, weight)
  return formatDurationShort(Number(weight.toPrecision(2)))
}

/**
 * The half-width of the 95 % interval at a share of 50 %, where it is widest. `effective` is the number of equal samples
 * that would be as precise. Empty if that is large, and for a profile that is not a random sample of known size.
 */
export function samplingErrorText(view: Counting, samples: number, effective = samples): string {
  const size = sampleSize(view, effective)
  if (size === undefined || samples === 0 || size >= ROUGH_SAMPLES) return ''
  const count = samplesText(view, samples)
  if (isHandful(view, samples)) return `only ${count}, too few to rank functions`
  const points = plural(Math.round(100 * 1.96 * Math.sqrt(0.25 / size)), 'percentage point')
  const cause =
    isSampled(view) && effective < 0.9 * samples ? `${count} of unequal weight` : `only ${count}`
  return `${cause}: a share may be off by up to ${points}`
}

/** The caption of a function table, which says what its shares are relative to. */
export function functionsOf(
  thread: string,
  view: Counting,
  samples: number,
  effective?: number,
): string {
  const scope = isTime(view.kind) ? `${thread}, excluding idle time` : WORDS[view.kind].time
  const error = samplingErrorText(view, samples, effective)
  return `${scope}${error && `; ${error}`}`
}

export function isTime(kind: ProfileKind): boolean {
  return kind === 'wall' || kind === 'on-cpu' || kind === 'off-cpu'
}

/** The heading of a column of self weights. */
export function selfHeading({ unit }: Pick<Profile, 'unit'>): string {
  return unit === 'bytes' ? 'self size' : unit === 'seconds' ? 'self time' : 'self weight'
}

const UNIT_NOUNS = {
  samples: 'sample',
  cycles: 'CPU cycle',
  events: 'event',
  instructions: 'instruction',
  goroutines: 'goroutine',
} as const

/** A weight in its unit: `1.53 ms`, `42 samples`. */
export function amount({ unit }: Pick<Profile, 'unit'>, weight: number): string {
  if (unit === 'bytes') return formatBytes(weight)
  if (unit === 'seconds') return formatDuration(weight)
  if (unit !== 'unknown') return plural(weight, UNIT_NOUNS[unit])
  return `${Number.isInteger(weight) ? formatCount(weight) : formatNumber(weight)} units`
}

/** The unit in which a profile diff is expressed. */
export type Measure = Pick<ProfileDiff, 'measure'> & { readonly before: Pick<DiffSide, 'unit'> }

/** Formats a weight in a diff: `1.53 %`, `12.1 ms/s`. */
export function measured({ measure, before }: Measure, value: number): string {
  if (measure === 'share') return formatPercent(value)
  if (measure === 'work')
    return amount(before, value >= 100 ? Math.round(value) : Number(value.toPrecision(3)))
  if (before.unit === 'bytes') return `${formatBytes(value)}/s`
  return before.unit === 'seconds' ? `${formatDuration(value)}/s` : `${formatNumber(value)}/s`
}

/** Formats the signed difference between before and after: `+1.53 %`. */
export function changeText(measure: Measure, change: Pick<Change, 'before' | 'after'>): string {
  // Rounding removes the floating-point noise of the subtraction.
  const size = Number(Math.abs(change.after - change.before).toPrecision(9))
  return `${change.after < change.before ? '−' : '+'}${measured(measure, size)}`
}

/** Describes the significance of a change. Returns an empty string if it could not be tested. */
export function certainty({ isBeyondChance }: Pick<Change, 'isBeyondChance'>): string {
  if (isBeyondChance === undefined) return ''
  return isBeyondChance ? 'beyond sampling error' : 'within sampling error'
}
