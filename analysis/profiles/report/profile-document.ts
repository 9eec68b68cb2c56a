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
import { undividedBlocks } from '../../documents/undivided-blocks.ts'
import { formatBytes, formatCount } from '../../formatting/format.ts'
import type { CaptureOf, CaptureRecord } from '../../records/capture-record.ts'
import type { ProfileCost, ProfileReport, ProfileView } from '../../records/profile-report.ts'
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
import type { Profile } from '../../stacks/profile.ts'
import { FUNCTIONS_MAX, OWN_FUNCTIONS_MAX } from '../metrics/report-profiles.ts'
import {
  hasRankedTrips,
  hasSmallLead,
  slowText,
  tripAnswer,
  tripDetails,
  tripPart,
  tripWarnings,
} from '../round-trips/trip-blocks.ts'
import { blockedPart } from './blocked-goroutines.ts'
import { costLabel } from './cost-names.ts'
import { type MissingNames, missingNames } from './missing-names.ts'
import {
  costsText,
  headlineOf,
  probableWaits,
  residentText,
  shownCosts,
  shownSamples,
  timerText,
} from './profile-headline.ts'
import { addedLoadText, replayText, samplingText, totalText, wordsFor } from './profile-method.ts'

/** The maximum number of functions listed in a terminal. */
const FUNCTIONS_SHORT = 10
const OWN_FUNCTIONS_SHORT = 5
/** A terminal lists further functions only if they have this share. */
const SHARE_MIN = 0.02

const PYTHON_ONLY = 'py-spy shows only Python functions. For native code, use --backend perf.'

/** What a capture adds to its profile. A saved profile has none of it. */
type Context = Partial<
  Pick<CaptureRecord, 'updates' | 'durationS' | 'target' | 'tool' | 'warnings'>
> & {
  readonly missing?: MissingNames | undefined
}

/** Pass `profiles` to include a flame graph. */
export function profileDocument(
  record: CaptureOf<'flamegraph'>,
  profiles: readonly Profile[] = [],
): Document {
  const missing = missingNames(record.profile.views, record.warnings)
  const warnings = record.warnings.filter((one) => one !== missing?.finding)
  const blocks = profileBlocks(record.profile, profiles, { ...record, missing })
  return framedCapture({ ...record, warnings }, 'Profile of', blocks)
}

/**
 * The summary has one answer and one table: those of the round trips if there are any, and otherwise those of the whole profile.
 * `profiles` holds the full stacks for the flame graph. Without them, the report has only text and tables.
 */
export function profileBlocks(
  report: Pick<ProfileReport, 'views'> & Partial<ProfileReport>,
  profiles: readonly Profile[] = [],
  context: Context = {},
): Block[] {
  const { views, roundTrips, atRest } = report
  const { updates, target, tool, missing = missingNames(views, []) } = context
  // A user who publishes updates asks what those cost, and they are no part of a round trip.
  const trips = hasRankedTrips(roundTrips) && !updates ? roundTrips : undefined
  const besideTrips = trips === undefined ? [] : views.filter(hasCosts)
  const leading = views.filter((view) => !besideTrips.includes(view))
  const ofCpu = besideTrips.map((view) =>
    textOf(missing ? '' : costsText(view), timerText(view, atRest)),
  )
  // A function with most of the CPU time, as on a library's own goroutine, matters more than a small part of a round trip.
  const isCpuFirst =
    trips !== undefined &&
    hasSmallLead(trips) &&
    besideTrips.flatMap(shownCosts).some(({ kind, share }) => kind === 'function' && share > 0.5)
  const isTotalShown = (view: ProfileView): boolean =>
    isTime(view.kind) ? updates !== undefined : view.goroutineWaits === undefined
  const total = (view: ProfileView): string =>
    totalText(view, updatesIn(view, report.members, context))
  const isLoadInWarning = context.warnings?.some(({ code }) => code === 'added-load')
  const problems = views
    .flatMap((view) => view.problems)
    .map(({ what, count }) => ({ message: `${formatCount(count)} ${what}`, advice: null }))
  return presentOf<Block>([
    textOf(...(missing?.sentences ?? [])),
    textOf(residentText(report)),
    ...(isCpuFirst ? ofCpu : []),
    trips && textOf(...tripAnswer(trips, missing !== undefined)),
    ...leading.map((view) =>
      textOf(...headlineOf(view, report.mayIncludeCallees), timerText(view, atRest)),
    ),
    textOf(trips ? '' : slowText(roundTrips), ...views.filter(isTotalShown).map(total)),
    {
      kind: 'graph',
      sheets: profiles.filter(({ threads }) => threads.length > 0).map(sheetOf),
      inWords: presentOf([...views.map(blockedPart), ...leading.filter(isRanked).map(viewPart)]),
    },
    trips && tripPart(trips),
    ...(isCpuFirst ? [] : ofCpu),
    asideOf(isLoadInWarning ? '' : addedLoadText(report, target?.cluster?.nodes)),
    ...undividedBlocks(report.undivided),
    warningsOf([...problems, ...tripWarnings(trips)]),
    tripDetails(roundTrips, trips !== undefined),
    ...views.map((view) => breakdownPart(view, besideTrips.includes(view))),
    part('detail', 'sampling', 'Sampling', [
      textOf(
        ...views.filter((view) => !isTotalShown(view)).map(total),
        samplingText(views, { intervalBytes: profiles[0]?.intervalBytes, ...report }),
        updateLoadText(updates),
        replayText(report),
      ),
      asideOf(tool?.name === 'py-spy' ? PYTHON_ONLY : ''),
    ]),
  ])
}

/** The updates that the profiled members handled during a view. Each of them handles every update. */
function updatesIn(view: ProfileView, members = 1, { updates, durationS }: Context): number {
  const all = (updates?.published ?? 0) * members
  if (isTime(view.kind)) return all
  // Allocations may be sampled for less than the whole capture. The other kinds show one moment.
  const hasPeriod = view.kind === 'allocations' && view.durationS && durationS
  return hasPeriod ? (all * (view.durationS ?? 0)) / durationS : 0
}

function hasCosts(view: ProfileView): boolean {
  return isRanked(view) && shownCosts(view).length > 0
}

function isRanked(view: ProfileView): boolean {
  return !isHandful(view, shownSamples(view)) && view.functions.some(({ self }) => self > 0)
}

/** A memory profile has several views. Each has its sentence in the summary, but only the first its tables. A dump's table is that of its waits. */
function viewPart(view: ProfileView, index: number): Part | undefined {
  const { kind, threads } = view
  const thread = threads.length > 1 ? threads[view.shown ?? -1] : undefined
  // The shares leave out the time in which the thread waited.
  const measure =
    kind === 'wall' && probableWaits(view).length === 0 ? 'Busy time' : wordsFor(view).time
  const title = `${measure}${thread ? `, thread ${threadLabel(thread)}` : ''}`
  const tables = hasCosts(view) ? [costTable(view)] : [functionTable(view), ...chargedParts(view)]
  const isAnswer = (index === 0 || isTime(kind)) && view.goroutineWaits === undefined
  return part(isAnswer ? 'answer' : 'detail', `time-${kind}`, title, tables)
}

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
    ...(hasCosts(view)
      ? [isBesideTrips ? costTable(view) : undefined, innermostPart(view), ...chargedParts(view)]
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
