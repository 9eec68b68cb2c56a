/** Names the functions that use most of a profile's time or memory, or says that its samples are too few to tell. */
import { formatBytes, formatCount, plural } from '../../formatting/format.ts'
import { KERNEL_FILE, MEMBER_PROGRAM_FILE } from '../../readers/profiles/layers.ts'
import type { ProfileReport, ProfileView } from '../../records/profile-report.ts'
import {
  briefName,
  distinctName,
  isHandful,
  isTime,
  roundedPercent,
  sampledShare,
  samplingErrorText,
  WORDS,
} from '../flamegraph/wording.ts'

/** From this share on, code without names is mentioned. */
const UNNAMED_SHARE_MIN = 0.05
const NAMED_MAX = 3
const SEEN_MAX = 8

/** The busy samples of the thread that the report describes. Older records do not store the count. */
export function shownSamples(view: ProfileView): number {
  const sum = (field: 'samples' | 'self'): number =>
    view.functions.reduce((total, entry) => total + entry[field], 0)
  const { busySamples } = view.threads[view.shown ?? -1] ?? view
  return busySamples ?? (Math.round(sum('samples') / sum('self')) || 0)
}

/** The share of the resident memory that the graph of the memory in use explains. */
export function residentText({ views, residentBytes }: Partial<ProfileReport>): string {
  const heap = views?.find(({ kind, unit }) => kind === 'heap' && unit === 'bytes')
  if (residentBytes === undefined) return ''
  if (residentBytes === null) return "the member's own resident memory could not be measured"
  const resident = `${formatBytes(residentBytes)} of resident memory`
  if (heap === undefined) return `it is unknown which code holds the ${resident}`
  const size = formatBytes(heap.busy)
  return heap.busy > residentBytes
    ? `the graph shows ${size}, which is more than the ${resident}`
    : `the graph explains ${size} of the ${resident} (${roundedPercent(heap.busy / residentBytes)})`
}

/** Profilers put the object in brackets where a symbol is missing. A script's function may have such a name too. */
function isUnnamed({ name, file }: { readonly name: string; readonly file: string }): boolean {
  return (
    name === '[unknown]' ||
    (/^\[(?!Symbol\.).*\]$/.test(name) && (file === '' || file === KERNEL_FILE))
  )
}

export function headlineOf(view: ProfileView, mayIncludeCallees = false): string[] {
  const { kind, ownFunctions = [] } = view
  const samples = shownSamples(view)
  const thread = view.threads.length > 1 ? view.threads[view.shown ?? -1]?.name : undefined
  const sampled = view.functions.filter(({ self }) => self > 0)
  if (sampled.length === 0)
    return [view.busy > 0 ? 'no sample has a stack' : 'every sample is idle']
  if (isHandful(view, samples)) {
    const seen = sampled
      .slice(0, SEEN_MAX)
      .map((one) => `${briefName(distinctName(one, sampled))} (${formatCount(one.samples)})`)
    return [
      `${plural(samples, 'busy sample')} cannot show where the time goes`,
      `sampled${sampled.length > SEEN_MAX ? ', among others' : ''}: ${seen.sort().join(', ')}`,
    ]
  }
  const share = (value: number): string => sampledShare(value, view, samples)
  // Nearly every goroutine is parked in the runtime, so only the code that led there tells them apart.
  if (kind === 'goroutines') {
    const places = ownFunctions
      .slice(0, NAMED_MAX)
      .map((one) => `${briefName(one.name)} (${share(one.share)})`)
    return places.length === 0 ? [] : [`the goroutines are in ${places.join(', ')}`]
  }
  const named = sampled.filter((one) => !isUnnamed(one))
  const top = named.filter(({ file }) => file !== MEMBER_PROGRAM_FILE).slice(0, NAMED_MAX)
  const hasLeftOut = named.slice(0, NAMED_MAX).some((one) => !top.includes(one))
  const whole = isTime(kind) ? `${WORDS[kind].busy} time` : `memory ${WORDS[kind].busy}`
  const scope = `${thread === undefined ? '' : ` in thread ${thread}`}${hasLeftOut ? ", without swimbench's member program" : ''}`
  const list = top
    .map((one) => `${briefName(distinctName(one, sampled))} (${share(one.self)})`)
    .join(', ')
  const unnamed = sampled.reduce((sum, one) => sum + (isUnnamed(one) ? one.self : 0), 0)
  return [
    list && `top ${top.length === 1 ? 'function' : 'functions'} by ${whole}${scope}: ${list}`,
    list && mayIncludeCallees
      ? 'V8 inlines code, so each is that function or a function that it calls'
      : '',
    unnamed >= UNNAMED_SHARE_MIN ? `${share(unnamed)} is in code without names` : '',
    samplingErrorText(view, samples, view.effectiveSamples),
  ]
}
