/** Reports where a profile's time was spent, by thread, layer and function. */

import { formatBytes, formatCount, formatDuration, plural } from '../../formatting/format.ts'
import { LAYERS } from '../../readers/profiles/layers.ts'
import type { Profile } from '../../readers/profiles/profile.ts'
import type { CaptureRecord } from '../../records/capture-record.ts'
import type { ProfileReport, ProfileView } from '../../records/profile-report.ts'
import {
  asideOf,
  asSentence,
  type Block,
  numberColumn,
  type Part,
  part,
  presentOf,
  tableOf,
  tableOfItems,
  textColumn,
  textOf,
  warningsOf,
} from '../document.ts'
import { sheetOf } from '../flamegraph/graph-sheet.ts'
import {
  countNoun,
  distinctName,
  isHandful,
  isTime,
  NAME_COLUMN,
  placeOf,
  sampledAmount,
  sampledShare,
  samplingErrorText,
  threadLabel,
  WORDS,
} from '../flamegraph/wording.ts'
import { headlineOf, isChance, shownSamples } from './profile-headline.ts'
import { updateLoadText } from './target-label.ts'

/** The maximum number of functions listed in a terminal. */
const FUNCTIONS_SHORT = 15
const OWN_FUNCTIONS_SHORT = 5
/** A terminal lists further functions only if they have this share of the memory. */
const MEMORY_SHARE_MIN = 0.02
/** A handful of samples out of this many possible ones means that the process used under 5 % of a core. */
const IDLE_TICKS_MIN = 500

/** `profiles` holds the full stacks for the flame graph. Without them, the report has only text and tables. */
export function profileBlocks(
  { views, ...sampling }: Pick<ProfileReport, 'views'> & Partial<ProfileReport>,
  profiles: readonly Profile[] = [],
  updates?: CaptureRecord['updates'],
  durationS = 0,
): Block[] {
  const handled = ({ kind, durationS: viewS }: ProfileView): number => {
    // Each of the profiled members handles every update.
    const all = (updates?.published ?? 0) * (sampling.members ?? 1)
    if (isTime(kind)) return all
    // Allocations may be sampled for less than the whole capture. The other kinds show one moment.
    return kind === 'allocations' && viewS && durationS ? (all * viewS) / durationS : 0
  }
  const problems = views.flatMap((view) => view.problems)
  const isIdle = durationS * (sampling.frequencyHz ?? 0) >= IDLE_TICKS_MIN
  return presentOf<Block>([
    ...views.map((view) => textOf(...headlineOf(view, isIdle))),
    textOf(
      ...views.map((view) => summary(view, handled(view))),
      ...samplingText(sampling),
      updateLoadText(updates),
    ),
    warningsOf(
      problems.map(({ what, count }) => ({
        message: `${formatCount(count)} ${what}`,
        advice: null,
      })),
    ),
    {
      kind: 'graph',
      sheets: profiles.filter(({ threads }) => threads.length > 0).map(sheetOf),
      inWords: presentOf(views.map((view) => viewPart(view, handled(view)))),
    },
  ])
}

function samplingText(sampling: Partial<ProfileReport>): string[] {
  const { frequencyHz, intervalBytes, members, probeCycles } = sampling
  if (intervalBytes === 1) return ['Every allocation was recorded']
  if (intervalBytes !== undefined)
    return [`Sizes are estimated from a sample every ${formatBytes(intervalBytes)}`]
  if (frequencyHz === undefined || members === undefined) return []
  const membersNote = members > 1 ? ` in ${members} members together` : ''
  const cycles = probeCycles ? `, over ${plural(probeCycles, 'probe cycle')}` : ''
  return [`Sampled at ${formatCount(frequencyHz)} Hz${membersNote}${cycles}`]
}

function summary(view: ProfileView, updates: number): string {
  const { time, sample, busy } = WORDS[view.kind]
  const samples = view.busySamples ?? view.samples
  const perUpdate =
    updates > 0 ? `, ${sampledAmount(view, view.busy / updates, samples)} per update` : ''
  if (view.unit === 'bytes') {
    const objects = view.counts === 'records' ? '' : ` in ${plural(view.samples, sample)}`
    const hasPeriod = view.kind === 'allocations' && view.durationS
    const period = hasPeriod ? ` over ${formatDuration(view.durationS)}` : ''
    return `${time}: ${formatBytes(view.busy)}${objects}${period}${perUpdate}`
  }
  const weight = `${sampledAmount(view, view.busy, samples)} ${busy}${perUpdate}`
  if (view.kind === 'goroutines') return weight
  if (view.counts !== 'records') return `${time}: ${plural(view.samples, sample)}, ${weight}`
  const unstated = `${view.unit === 'unknown' ? 'the unit or ' : ''}the number of ${sample}s`
  return `${time}: ${weight} in ${plural(samples, 'record')}; the file does not state ${unstated}`
}

function viewPart(view: ProfileView, updates: number): Part | undefined {
  const { kind, threads, shown: shownThreadIndex } = view
  const thread = threads[shownThreadIndex ?? -1]
  const isRanked =
    !isHandful(view, shownSamples(view)) && view.functions.some(({ self }) => self > 0)
  const threadsTable = threads.length > 1 ? threadTable(view) : undefined
  if (!isRanked) return part('answer', `time-${kind}`, WORDS[kind].time, [threadsTable])
  const precisionNote = samplingErrorText(view, shownSamples(view))
  const isNamed = thread !== undefined && (threads.length > 1 || thread.tid !== null)
  return part('answer', `time-${kind}`, WORDS[kind].time, [
    threadsTable,
    part('answer', `functions-${kind}`, isNamed ? `Thread ${threadLabel(thread)}` : 'All threads', [
      asideOf(layersText(view)),
      asideOf(activitiesText(view)),
      functionTable(view, updates),
      asideOf(precisionNote === '' ? '' : `${asSentence(precisionNote)}.`),
    ]),
    part(
      'answer',
      `library-${kind}`,
      `${view.gossipLibrary?.name}, with its runtime and kernel calls`,
      [chargedTable('Library functions', view.gossipLibrary?.functions, view)],
    ),
    part(
      'answer',
      `own-${kind}`,
      kind === 'goroutines'
        ? 'Innermost function outside the runtime'
        : 'Own code, with its library and kernel calls',
      [chargedTable('Own functions', view.ownFunctions, view)],
    ),
  ])
}

function threadTable(view: ProfileView): Block | undefined {
  const columns = ['thread', `${countNoun(view)}s`, WORDS[view.kind].busy, 'waiting']
  const rows = view.threads.map((thread) => [
    threadLabel(thread),
    formatCount(thread.samples),
    sampledAmount(view, thread.busy, thread.busySamples ?? thread.samples),
    sampledAmount(view, thread.waiting, thread.samples),
  ])
  // Memory does not wait.
  const count = isTime(view.kind) ? columns.length : -1
  const table = { columns: columns.slice(0, count), rows: rows.map((row) => row.slice(0, count)) }
  return tableOf('Threads', table, { ranks: [0, 2, 0, 1], rowsShort: 5 })
}

function functionColumn<Entry extends Parameters<typeof distinctName>[0]>(all: readonly Entry[]) {
  const cell = (entry: Entry) => ({ text: distinctName(entry, all), look: 'code' }) as const
  return { ...textColumn('function', 0, cell), ...NAME_COLUMN }
}

/** For memory, a column with the size that an entry's share stands for. */
function sizeColumn<Entry>(view: ProfileView, shareOf: (entry: Entry) => number) {
  const { busy } = view.threads[view.shown ?? -1] ?? view
  const cell = (entry: Entry): string => formatBytes(shareOf(entry) * busy)
  return view.unit === 'bytes' ? [numberColumn('size', 0, cell)] : []
}

function functionTable(view: ProfileView, updates: number): Block {
  const { functions, threads, shown } = view
  const { busy } = threads[shown ?? -1] ?? view
  const samples = shownSamples(view)
  // A few samples may be long by chance, so such functions rank below those that were sampled often.
  const sampled = functions
    .filter(({ self }) => self > 0)
    .sort((a, b) => Number(isChance(view, a)) - Number(isChance(view, b)))
  const perUpdate = (entry: ProfileView['functions'][number]) =>
    sampledAmount(view, (entry.self * busy) / updates, entry.samples)
  const sourceFitting = { mayBeCut: true, charsWanted: 30, keepsEnd: true }
  const table = tableOfItems('Hottest functions', sampled, [
    functionColumn(sampled),
    numberColumn('self', 0, ({ self }) => sampledShare(self, view, samples)),
    ...sizeColumn(view, ({ self }: (typeof sampled)[number]) => self),
    ...(updates > 0 ? [numberColumn('per update', 0, perUpdate)] : []),
    numberColumn('total', 2, ({ total }) => sampledShare(total, view, samples)),
    textColumn('layer', 3, ({ layer }) => LAYERS[layer].label),
    {
      ...textColumn('source', 1, (one) => ({ text: placeOf(one), look: 'code' })),
      ...sourceFitting,
    },
    numberColumn(`${countNoun(view)}s`, 4, (entry) => formatCount(entry.samples)),
  ])
  const isMinor = (one: (typeof sampled)[number]): boolean =>
    view.unit === 'bytes' ? one.self < MEMORY_SHARE_MIN : isChance(view, one)
  const significant = sampled.findLastIndex((one) => !isMinor(one)) + 1
  const rowsShort = Math.min(FUNCTIONS_SHORT, Math.max(OWN_FUNCTIONS_SHORT, significant))
  return { ...table, rowsShort }
}

function chargedTable(
  title: string,
  functions: ProfileView['ownFunctions'],
  view: ProfileView,
): Block | undefined {
  if (functions === undefined) return undefined
  const table = tableOfItems(title, functions, [
    functionColumn(functions),
    numberColumn('share', 0, ({ share }) => sampledShare(share, view, shownSamples(view))),
    ...sizeColumn(view, ({ share }: (typeof functions)[number]) => share),
  ])
  return { ...table, rowsShort: OWN_FUNCTIONS_SHORT }
}

function activitiesText(view: ProfileView): string {
  return (view.activities ?? [])
    .map(({ activity, share }) => `${activity} ${sampledShare(share, view, shownSamples(view))}`)
    .join(' · ')
}

function layersText(view: ProfileView): string {
  return view.layers
    .filter(({ self }) => self > 0)
    .map(
      ({ layer, self }) => `${LAYERS[layer].label} ${sampledShare(self, view, shownSamples(view))}`,
    )
    .join(' · ')
}
