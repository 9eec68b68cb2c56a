/** Names what uses most of a profile's time or memory, or says that its samples are too few to tell. */
import { firstFew, formatBytes, formatCount, plural } from '../../formatting/format.ts'
import type { ProfileCost, ProfileReport, ProfileView } from '../../records/profile-report.ts'
import { isEntryPoint } from '../../round-trips/sites.ts'
import {
  briefName,
  distinctName,
  isHandful,
  isTime,
  roundedPercent,
  sampledShare,
  samplesText,
  samplingErrorText,
  WORDS,
} from '../../stacks/graph/wording.ts'
import { isUnnamed, MEMBER_PROGRAM_FILE } from '../../stacks/layers.ts'
import { usuallyWaits } from '../../stacks/waiting.ts'
import { WAITS } from '../metrics/activities.ts'
import { interpreterOf } from '../metrics/interpreters.ts'
import { blockedSentences } from './blocked-goroutines.ts'
import { costName, leadingCosts } from './cost-names.ts'

/** From this share on, code without names is mentioned. */
const UNNAMED_SHARE_MIN = 0.05
/** Below this share, functions that usually wait may just as well have been running. */
const WAITING_SHARE_MIN = 0.2
/** From this share on, the reason for the wake-ups is worth a sentence. */
const WAKING_SHARE_MIN = 0.2
/** A message causes one wake-up in C, and about 16 in memberlist, whose runtime's threads wake each other. */
const WAKE_UPS_PER_MESSAGE_MAX = 25
const NAMED_MAX = 3
const SEEN_MAX = 8
const NOTHING_STANDS_OUT = 'no function of the program stands out'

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

/** The functions whose samples are probably idle time, although the profile counts them as busy. */
export function probableWaits({ kind, functions }: ProfileView): ProfileView['functions'] {
  if (kind !== 'on-cpu' && kind !== 'wall') return []
  const waits = functions.filter((one) => one.self > 0 && usuallyWaits(one))
  return selfShare(waits) >= WAITING_SHARE_MIN ? waits : []
}

function saysNothing(one: ProfileView['functions'][number]): boolean {
  return isEntryPoint(one) || interpreterOf(one) !== undefined
}

function selfShare(functions: ProfileView['functions']): number {
  return functions.reduce((sum, { self }) => sum + self, 0)
}

/** Empty for older records, for memory and blocked time, and if callers would be charged for idle time. */
export function shownCosts(view: ProfileView): readonly ProfileCost[] {
  return probableWaits(view).length > 0 ? [] : (view.costs ?? [])
}

export function costsText(view: ProfileView): string {
  const costs = shownCosts(view)
  const list = leadingCosts(costs)
    .map((one) => `${costName(one, costs)} ${sampledShare(one.share, view, shownSamples(view))}`)
    .join(', ')
  return list && `all ${view.kind === 'wall' ? 'busy' : 'CPU'} time${threadText(view)}: ${list}`
}

function threadText({ threads, shown }: ProfileView): string {
  const thread = threads.length > 1 ? threads[shown ?? -1] : undefined
  return thread === undefined ? '' : ` in thread ${thread.name}`
}

/** Stacks do not show whether a message or a timeout ended a wait, but the number of wake-ups does. */
export function timerText(view: ProfileView, atRest: ProfileReport['atRest']): string {
  const waking = shownCosts(view)
    .filter(({ name }) => name === WAITS.timer || name === WAITS.other)
    .reduce((sum, { share }) => sum + share, 0)
  if (!atRest || waking < WAKING_SHARE_MIN || isHandful(view, shownSamples(view))) return ''
  const { wakeUpsPerS, messagesPerS } = atRest
  if (wakeUpsPerS <= WAKE_UPS_PER_MESSAGE_MAX * Math.max(1, messagesPerS)) return ''
  const rough = (rate: number): number => Number(rate.toPrecision(2))
  const messages = plural(Math.max(1, Math.round(messagesPerS)), 'message')
  return `a member's threads wake about ${formatCount(rough(wakeUpsPerS))} times a second for ${messages}, so look for a short timer or timeout`
}

export function headlineOf(view: ProfileView, mayIncludeCallees = false): string[] {
  const { kind, ownFunctions = [] } = view
  const samples = shownSamples(view)
  const sampled = view.functions.filter(({ self }) => self > 0)
  if (sampled.length === 0)
    return [view.busy > 0 ? 'no sample has a stack' : 'every sample is idle']
  const nameOf = (one: (typeof sampled)[number]): string => briefName(distinctName(one, sampled))
  const whole = isTime(kind) ? `${WORDS[kind].busy} time` : `memory ${WORDS[kind].busy}`
  if (isHandful(view, samples)) {
    const seen = sampled
      .slice(0, SEEN_MAX)
      .map((one) => (isTime(kind) ? `${nameOf(one)} (${formatCount(one.samples)})` : nameOf(one)))
    return [
      `${samplesText(view, samples)} cannot ${isTime(kind) ? 'show where the time goes' : `rank functions by ${whole}`}`,
      `sampled${sampled.length > SEEN_MAX ? ', among others' : ''}: ${seen.sort().join(', ')}`,
    ]
  }
  const share = (value: number): string => sampledShare(value, view, samples)
  // Nearly every goroutine is parked in the runtime, so only the code that led there tells them apart.
  if (kind === 'goroutines') {
    const blocked = blockedSentences(view)
    if (blocked.length > 0) return blocked
    const places = ownFunctions
      .slice(0, NAMED_MAX)
      .map((one) => `${briefName(one.name)} (${share(one.share)})`)
    return places.length === 0 ? [] : [`the goroutines are in ${places.join(', ')}`]
  }
  const waits = probableWaits(view)
  const named = sampled.filter(
    (one) => !isUnnamed(one) && !waits.includes(one) && !(isTime(kind) && saysNothing(one)),
  )
  const top = named.filter(({ file }) => file !== MEMBER_PROGRAM_FILE).slice(0, NAMED_MAX)
  const hasLeftOut = named.slice(0, NAMED_MAX).some((one) => !top.includes(one))
  const scope = `${threadText(view)}${hasLeftOut ? ", without swimbench's member program" : ''}`
  const list = top.map((one) => `${nameOf(one)} (${share(one.self)})`).join(', ')
  const unnamed = selfShare(sampled.filter(isUnnamed))
  const [object] = sampled.filter(
    (one) => isUnnamed(one) && /\.so\b/.test(one.name) && one.self > unnamed / 2,
  )
  const mostly = object ? `, mostly in ${object.name.slice(1, -1)}` : ''
  const ranking = waits.length > 0 ? 'apart from those' : `by ${whole}`
  const answer =
    costsText(view) ||
    (list && `top ${top.length === 1 ? 'function' : 'functions'} ${ranking}${scope}: ${list}`)
  return [
    waits.length > 0
      ? `the profile probably includes waiting: ${share(selfShare(waits))} is in functions that block (${firstFew(waits.map(nameOf), NAMED_MAX)})`
      : '',
    answer || (unnamed < 1 - UNNAMED_SHARE_MIN && waits.length === 0 ? NOTHING_STANDS_OUT : ''),
    answer && mayIncludeCallees
      ? 'V8 inlines code, so each is that function or a function that it calls'
      : '',
    unnamed >= UNNAMED_SHARE_MIN ? `${share(unnamed)} is in code without names${mostly}` : '',
    samplingErrorText(view, samples, view.effectiveSamples),
  ]
}
