/** The labels and number formats shared by flame graph pages and profile tables. */
import {
  formatBytes,
  formatDuration,
  formatNumber,
  formatPercent,
  plural,
} from '../../formatting/format.ts'
import type { Change, DiffSide, ProfileDiff } from '../../metrics/profiles/diff-profiles.ts'
import type { Frame, Profile, ProfileKind } from '../../readers/profiles/profile.ts'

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

/**
 * Warns about the sampling error for a small number of busy samples. The error shown is the half-width of the 95 %
 * interval at a share of 50 %, where it is widest. Returns an empty string if there are enough samples, and for off-CPU
 * and memory profiles, whose samples (waits and objects) differ in weight.
 */
export function samplingErrorText(kind: ProfileKind, samples: number): string {
  if (WORDS[kind].sample !== 'sample' || samples === 0 || samples >= ROUGH_SAMPLES) return ''
  const points = Math.round(100 * 1.96 * Math.sqrt(0.25 / samples))
  return `only ${plural(samples, 'busy sample')}: a share may be off by up to ${plural(points, 'percentage point')}`
}

/** The caption of a function table, which says what its shares are relative to. */
export function functionsOf(thread: string, kind: ProfileKind, samples: number): string {
  if (WORDS[kind].sample === 'object') return WORDS[kind].time
  return [`${thread}, excluding idle time`, samplingErrorText(kind, samples)]
    .filter((text) => text !== '')
    .join('; ')
}

/** A weight in its unit: `1.53 ms`, `42 samples`. */
export function amount({ unit }: Pick<Profile, 'unit'>, weight: number): string {
  if (unit === 'bytes') return formatBytes(weight)
  return unit === 'seconds' ? formatDuration(weight) : plural(weight, 'sample')
}

/** The unit in which a profile diff is expressed. */
export type Measure = Pick<ProfileDiff, 'measure'> & { readonly before: Pick<DiffSide, 'unit'> }

/** Formats a weight in a diff: `1.53 %`, `12.1 ms/s`. */
export function measured({ measure, before }: Measure, value: number): string {
  if (measure === 'share') return formatPercent(value)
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
