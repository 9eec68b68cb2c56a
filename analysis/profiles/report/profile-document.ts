/** Reports where a profile's time was spent, by thread, layer and function. */

import { framedCapture } from '../../capture/capture-frame.ts'
import { updateLoadText } from '../../capture/target-label.ts'
import {
  asideOf,
  type Block,
  type Document,
  numberColumn,
  type Part,
  part,
  presentOf,
  tableOf,
  tableOfItems,
  textColumn,
  textOf,
  warningsOf,
} from '../../documents/document.ts'
import { formatBytes, formatCount, formatDuration, plural } from '../../formatting/format.ts'
import type { CaptureOf, CaptureRecord } from '../../records/capture-record.ts'
import type { ProfileCost, ProfileReport, ProfileView } from '../../records/profile-report.ts'
import { undividedText } from '../../round-trips/undivided-text.ts'
import { sheetOf } from '../../stacks/graph/graph-sheet.ts'
import {
  countNoun,
  distinctName,
  isHandful,
  isTime,
  NAME_COLUMN,
  placeOf,
  sampledAmount,
  sampledShare,
  threadLabel,
  WORDS,
} from '../../stacks/graph/wording.ts'
import { LAYERS } from '../../stacks/layers.ts'
import { isSampled, type Profile } from '../../stacks/profile.ts'
import { FUNCTIONS_MAX, OWN_FUNCTIONS_MAX } from '../metrics/report-profiles.ts'
import { tripPart, tripSentences } from '../round-trips/trip-blocks.ts'
import { blockedPart } from './blocked-goroutines.ts'
import { costLabel } from './cost-names.ts'
import {
  headlineOf,
  probableWaits,
  residentText,
  shownCosts,
  shownSamples,
  timerText,
} from './profile-headline.ts'

/** The maximum number of functions listed in a terminal. */
const FUNCTIONS_SHORT = 15
const OWN_FUNCTIONS_SHORT = 5
/** A terminal lists further functions only if they have this share. */
const SHARE_MIN = 0.02

const PYTHON_ONLY = 'py-spy shows only Python functions. For native code, use --backend perf.'

/** Pass `profiles` to include a flame graph. */
export function profileDocument(
  record: CaptureOf<'flamegraph'>,
  profiles: readonly Profile[] = [],
): Document {
  const { profile, updates, durationS } = record
  const hasScope = record.warnings.some(({ code }) => code === 'gil-only')
  const blocks = presentOf<Block>([
    ...profileBlocks(profile, profiles, updates, durationS),
    asideOf(record.tool.name === 'py-spy' && !hasScope ? PYTHON_ONLY : ''),
  ])
  return framedCapture(record, 'Profile of', blocks)
}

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
  const hasTrips = sampling.roundTrips !== undefined
  const problems = views.flatMap((view) => view.problems)
  return presentOf<Block>([
    textOf(residentText({ views, ...sampling })),
    tripSentences(sampling.roundTrips),
    ...views.map((view) =>
      textOf(...headlineOf(view, sampling.mayIncludeCallees), timerText(view, sampling.atRest)),
    ),
    textOf(
      ...views.map((view) => summary(view, handled(view))),
      samplingText(views, { intervalBytes: profiles[0]?.intervalBytes, ...sampling }),
      updateLoadText(updates),
      ...addedLoadTexts(sampling),
    ),
    asideOf(undividedText(sampling.undivided)),
    warningsOf(
      problems.map(({ what, count }) => ({
        message: `${formatCount(count)} ${what}`,
        advice: null,
      })),
    ),
    {
      kind: 'graph',
      sheets: profiles.filter(({ threads }) => threads.length > 0).map(sheetOf),
      inWords: presentOf([
        tripPart(sampling.roundTrips),
        ...views.map(blockedPart),
        ...views.filter(isRanked).map((view, index) => viewPart(view, index, hasTrips)),
      ]),
    },
    ...views.map((view) => breakdownPart(view, hasTrips)),
  ])
}

/** The rate is the one that was achieved. A wall-clock sampler misses most of its turns on a busy machine. */
function samplingText(
  views: readonly ProfileView[],
  { intervalBytes, members }: Partial<ProfileReport>,
): string {
  if (intervalBytes === 1) return 'every allocation was recorded'
  if (intervalBytes) return `sizes are estimated from a sample every ${formatBytes(intervalBytes)}`
  const view = views.find(isSampled)
  if (view === undefined || members === undefined) return ''
  const thread = view.threads[view.shown ?? -1]
  const { samples, busy, waiting } = thread ?? view
  const isWall = view.kind === 'wall'
  const seconds = isWall
    ? (view.durationS ?? 0) * (thread ? 1 : view.threads.length) * members
    : busy + waiting
  if (seconds === 0) return ''
  const rate = `sampled at ${formatCount(Number((samples / seconds).toPrecision(3)))} Hz`
  return `${rate}${isWall ? '' : ' of CPU time'}${members > 1 ? `, in ${members} members together` : ''}`
}

function addedLoadTexts({ addedMembers, replay, probeCycles }: Partial<ProfileReport>): string[] {
  const added = addedMembers
    ? `for more load, swimbench added ${plural(addedMembers, 'member')}`
    : ''
  if (replay === undefined) return [added]
  const beside = probeCycles ? `, beside ${plural(probeCycles, 'real probe')}` : ''
  return [
    `${added ? `${added} and` : 'for more load, swimbench'} replayed ${plural(replay.pings, 'ping')} at ${plural(replay.members, 'member')}${beside}`,
    'that favours answering over probing and timers; with --nodes, no load is added',
  ]
}

function wordsFor(view: ProfileView): (typeof WORDS)[ProfileView['kind']] {
  const words = WORDS[view.kind]
  return probableWaits(view).length > 0
    ? { ...words, time: 'Sampled time', busy: 'busy or waiting' }
    : words
}

function summary(view: ProfileView, updates: number): string {
  const { time, sample, busy } = wordsFor(view)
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
  if (!isTime(view.kind)) return view.unit === 'goroutines' ? weight : ''
  if (view.counts !== 'records') return `${time}: ${plural(view.samples, sample)}, ${weight}`
  const unstated = `${view.unit === 'unknown' ? 'the unit or ' : ''}the number of ${sample}s`
  return `${time}: ${weight} in ${plural(samples, 'record')}; the file does not state ${unstated}`
}

function isRanked(view: ProfileView): boolean {
  return !isHandful(view, shownSamples(view)) && view.functions.some(({ self }) => self > 0)
}

/** A memory profile has several views. Each has its sentence in the summary, but only the first its tables. */
function viewPart(view: ProfileView, index: number, isBesideTrips: boolean): Part | undefined {
  const { kind, threads } = view
  const thread = threads.length > 1 ? threads[view.shown ?? -1] : undefined
  // The shares leave out the time in which the thread waited.
  const measure =
    kind === 'wall' && probableWaits(view).length === 0 ? 'Busy time' : wordsFor(view).time
  const title = `${measure}${thread ? `, thread ${threadLabel(thread)}` : ''}`
  const tables =
    shownCosts(view).length > 0
      ? [costTable(view), isBesideTrips ? undefined : innermostPart(view)]
      : [functionTable(view), ...chargedParts(view)]
  return part(index === 0 || isTime(kind) ? 'answer' : 'detail', `time-${kind}`, title, tables)
}

/** Beside the round trips, a summary has no room for it. */
function innermostPart(view: ProfileView): Part | undefined {
  const table = { ...functionTable(view), rowsShort: OWN_FUNCTIONS_SHORT }
  return part('answer', `self-${view.kind}`, 'Innermost functions', [table])
}

function chargedParts(view: ProfileView): (Part | undefined)[] {
  const { kind, gossipLibrary } = view
  const ownTitle =
    kind === 'goroutines'
      ? 'Innermost function outside the standard library, or else the outermost'
      : 'Own code, with its calls to other code'
  return [
    part('answer', `library-${kind}`, `${gossipLibrary?.name}, with its runtime and kernel calls`, [
      chargedTable('Library functions', gossipLibrary?.functions, view),
    ]),
    part('answer', `own-${kind}`, ownTitle, [
      chargedTable('Own functions', view.ownFunctions, view),
    ]),
  ]
}

/** Not part of the summary. Layers and activities rest on rules for well-known names, which can never be complete. */
function breakdownPart(view: ProfileView, isBesideTrips: boolean): Part | undefined {
  const shares = (entries: readonly (readonly [label: string, share: number])[]) =>
    asideOf(
      entries
        .filter(([, share]) => share > 0 && isRanked(view))
        .map(([label, share]) => `${label} ${sampledShare(share, view, shownSamples(view))}`)
        .join(' · '),
    )
  return part('detail', `breakdown-${view.kind}`, `${WORDS[view.kind].time}, broken down`, [
    shares(view.layers.map(({ layer, self }) => [LAYERS[layer].label, self])),
    shares((view.activities ?? []).map(({ activity, share }) => [activity, share])),
    view.threads.length > 1 ? threadTable(view) : undefined,
    ...(isRanked(view) && shownCosts(view).length > 0
      ? [isBesideTrips ? innermostPart(view) : undefined, ...chargedParts(view)]
      : []),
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

function costTable(view: ProfileView): Block {
  const costs = shownCosts(view)
  const table = tableOfItems('Functions and activities', costs, [
    {
      ...textColumn('function or activity', 0, (one: ProfileCost) =>
        one.kind === 'function'
          ? { text: costLabel(one, costs), look: 'code' }
          : costLabel(one, costs),
      ),
      ...NAME_COLUMN,
    },
    numberColumn('share', 0, ({ share }) => sampledShare(share, view, shownSamples(view))),
    sourceColumn(),
  ])
  const rowsShort = rowsToList(costs.map(({ share }) => share))
  return { ...table, rowsShort, isPartial: costs.length >= FUNCTIONS_MAX }
}

function sourceColumn<Entry extends Parameters<typeof placeOf>[0]>() {
  const cell = (entry: Entry) => ({ text: placeOf(entry), look: 'code' }) as const
  return { ...textColumn('source', 1, cell), mayBeCut: true, charsWanted: 30, keepsEnd: true }
}

function rowsToList(shares: readonly number[]): number {
  const significant = shares.findLastIndex((share) => share >= SHARE_MIN) + 1
  return Math.min(FUNCTIONS_SHORT, Math.max(OWN_FUNCTIONS_SHORT, significant))
}

function functionTable(view: ProfileView): Extract<Block, { kind: 'table' }> {
  const samples = shownSamples(view)
  const sampled = view.functions.filter(({ self }) => self > 0)
  const table = tableOfItems('Hottest functions', sampled, [
    functionColumn(sampled),
    numberColumn('self', 0, ({ self }) => sampledShare(self, view, samples)),
    ...sizeColumn(view, ({ self }: (typeof sampled)[number]) => self),
    numberColumn('total', 2, ({ total }) => sampledShare(total, view, samples)),
    textColumn('layer', 3, ({ layer }) => LAYERS[layer].label),
    sourceColumn(),
    numberColumn(`${countNoun(view)}s`, 4, (entry) => formatCount(entry.samples)),
  ])
  const rowsShort = rowsToList(sampled.map(({ self }) => self))
  return { ...table, rowsShort, isPartial: sampled.length >= FUNCTIONS_MAX }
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
  return {
    ...table,
    rowsShort: OWN_FUNCTIONS_SHORT,
    isPartial: functions.length >= OWN_FUNCTIONS_MAX,
  }
}
