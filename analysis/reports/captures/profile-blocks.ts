/** Reports where a profile's time was spent, by thread, layer and function. */
import { formatCount, formatPercent, plural } from '../../formatting/format.ts'
import { LAYERS } from '../../readers/profiles/layers.ts'
import type { Profile } from '../../readers/profiles/profile.ts'
import type { CaptureRecord } from '../../records/capture-record.ts'
import type { ProfileReport, ProfileView } from '../../records/profile-report.ts'
import {
  asideOf,
  asSentence,
  type Block,
  type Cell,
  type Part,
  part,
  presentOf,
  textOf,
  warningsOf,
} from '../document.ts'
import { sheetOf } from '../flamegraph/graph-sheet.ts'
import {
  amount,
  NAME_COLUMN,
  placeOf,
  samplingErrorText,
  threadLabel,
  WORDS,
} from '../flamegraph/wording.ts'
import { updateLoadText } from './update-load.ts'

/** The maximum number of functions listed in a terminal. */
const FUNCTIONS_SHORT = 15
const OWN_FUNCTIONS_SHORT = 5

/** `profiles` holds the full stacks for the flame graph. Without them, the report has only text and tables. */
export function profileBlocks(
  { views, ...sampling }: Pick<ProfileReport, 'views'> & Partial<ProfileReport>,
  profiles: readonly Profile[] = [],
  updates?: CaptureRecord['updates'],
): Block[] {
  // Each of the profiled members handles every update.
  const handled = (updates?.published ?? 0) * (sampling.members ?? 1)
  const problems = views.flatMap((view) => view.problems)
  return presentOf<Block>([
    textOf(
      ...views.map((view) => summary(view, handled)),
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
      inWords: presentOf(views.map((view) => viewPart(view, handled))),
    },
  ])
}

function samplingText({ frequencyHz, members, probeCycles }: Partial<ProfileReport>): string[] {
  if (frequencyHz === undefined || members === undefined) return []
  const membersNote = members > 1 ? ` in ${members} members together` : ''
  const cycles = probeCycles ? `, over ${plural(probeCycles, 'probe cycle')}` : ''
  return [`Sampled at ${formatCount(frequencyHz)} Hz${membersNote}${cycles}`]
}

function summary(view: ProfileView, updates: number): string {
  const { time, sample, busy } = WORDS[view.kind]
  const perUpdate = updates > 0 ? `, ${amount(view, view.busy / updates)} per update` : ''
  return `${time}: ${plural(view.samples, sample)}, ${amount(view, view.busy)} ${busy}${perUpdate}`
}

function viewPart(view: ProfileView, updates: number): Part | undefined {
  const { kind, threads, shown: shownThreadIndex } = view
  const thread = threads[shownThreadIndex ?? -1]
  const precisionNote = samplingErrorText(
    kind,
    (thread ?? view).busySamples ?? estimateBusySamples(view),
  )
  const isIdle = !view.functions.some(({ self }) => self > 0)
  const isNamed = thread !== undefined && (threads.length > 1 || thread.tid !== null)
  return part('answer', `time-${kind}`, WORDS[kind].time, [
    threads.length > 1 ? threadTable(view) : undefined,
    isIdle
      ? textOf('the process was idle in every sample')
      : part(
          'answer',
          `functions-${kind}`,
          isNamed ? `Thread ${threadLabel(thread)}` : 'All threads',
          [
            asideOf(layersText(view)),
            functionTable(view, updates),
            asideOf(precisionNote === '' ? '' : `${asSentence(precisionNote)}.`),
          ],
        ),
    part('answer', `own-${kind}`, 'Own code, with its library and kernel calls', [
      ownCodeTable(view),
    ]),
  ])
}

function threadTable(view: ProfileView): Block {
  const { sample, busy } = WORDS[view.kind]
  return {
    kind: 'table',
    label: 'Threads',
    columns: [
      { name: 'thread', holds: 'text', rank: 0 },
      { name: `${sample}s`, holds: 'number', rank: 2 },
      { name: busy, holds: 'number', rank: 0 },
      { name: 'waiting', holds: 'number', rank: 1 },
    ],
    rows: view.threads.map((thread) => [
      threadLabel(thread),
      formatCount(thread.samples),
      amount(view, thread.busy),
      amount(view, thread.waiting),
    ]),
    rowsShort: 5,
  }
}

function functionTable(view: ProfileView, updates: number): Block {
  const { functions, kind, threads, shown } = view
  const { busy } = threads[shown ?? -1] ?? view
  return {
    kind: 'table',
    label: 'Hottest functions',
    columns: [
      { name: 'function', ...NAME_COLUMN },
      { name: 'self', holds: 'number', rank: 0 },
      ...(updates > 0 ? [{ name: 'per update', holds: 'number', rank: 0 } as const] : []),
      { name: 'total', holds: 'number', rank: 2 },
      { name: 'layer', holds: 'text', rank: 3 },
      { name: 'source', holds: 'text', rank: 1 },
      { name: `${WORDS[kind].sample}s`, holds: 'number', rank: 4 },
    ],
    rows: functions
      .filter(({ self }) => self > 0)
      .map((entry): Cell[] => [
        { text: entry.name, look: 'code' },
        formatPercent(entry.self),
        ...(updates > 0 ? [amount(view, (entry.self * busy) / updates)] : []),
        formatPercent(entry.total),
        LAYERS[entry.layer].label,
        { text: placeOf(entry), look: 'code' },
        formatCount(entry.samples),
      ]),
    rowsShort: FUNCTIONS_SHORT,
  }
}

function ownCodeTable({ ownFunctions }: ProfileView): Block | undefined {
  if (ownFunctions === undefined) return undefined
  return {
    kind: 'table',
    label: 'Own functions',
    columns: [
      { name: 'function', ...NAME_COLUMN },
      { name: 'share', holds: 'number', rank: 0 },
    ],
    rows: ownFunctions.map(({ name, share }): Cell[] => [
      { text: name, look: 'code' },
      formatPercent(share),
    ]),
    rowsShort: OWN_FUNCTIONS_SHORT,
  }
}

function layersText({ layers }: ProfileView): string {
  return layers
    .filter(({ self }) => self > 0)
    .map(({ layer, self }) => `${LAYERS[layer].label} ${formatPercent(self)}`)
    .join(' · ')
}

/** Estimates a thread's busy samples from its hottest functions, for older records that do not store the count. */
function estimateBusySamples({ functions }: ProfileView): number {
  const sum = (field: 'samples' | 'self') =>
    functions.reduce((total, entry) => total + entry[field], 0)
  return Math.round(sum('samples') / sum('self'))
}
