/** The report of a profile diff: the functions that grew or shrank, and whether each change is significant. */

import {
  asideOf,
  asSentence,
  type Block,
  type Document,
  numberColumn,
  type Part,
  part,
  presentOf,
  type Table,
  type Tone,
  tableOfItems,
  textColumn,
  textOf,
  warningsOf,
} from '../../documents/document.ts'
import { formatCount, formatDuration, plural } from '../../formatting/format.ts'
import type { CaptureRecord } from '../../records/capture-record.ts'
import type { Change, DiffSide, FunctionChange, ProfileDiff } from '../../stacks/diff-profiles.ts'
import { diffSheetOf } from '../../stacks/graph/graph-sheet.ts'
import {
  amount,
  briefName,
  certainty,
  changeText,
  countNoun,
  distinctName,
  isHandful,
  isTime,
  measured,
  NAME_COLUMN,
  placeOf,
  WORDS,
} from '../../stacks/graph/wording.ts'
import type { ProfileKind, ProfileProblem } from '../../stacks/profile.ts'
import { differencesText, programOf } from './capture-differences.ts'

const FUNCTIONS_SHORT = 5

type Direction = 'grew' | 'shrank'

/** `problems` are those of reading the profiles. `captures` are the records of both sides, if both have one. */
export function profileDiffDocument(
  diff: ProfileDiff,
  problems: readonly ProfileProblem[] = [],
  captures?: readonly [before: CaptureRecord, after: CaptureRecord],
): Document {
  const { title, kind, before, after } = diff
  const facts = [
    ['before', `${before.title}: ${sideText(kind, before)}`],
    ['after', `${after.title}: ${sideText(kind, after)}`],
    [WORDS[kind].time, measureText(diff)],
  ] as const
  // A process that was idle on one side only still has rates to compare.
  const hasHandful =
    diff.measure === 'share' &&
    [before, after].some((side) => isHandful({ kind, ...side }, side.samples))
  const programs = captures && [...new Set(captures.map(programOf))]
  return {
    command: 'flamegraph diff',
    title: programs ? `Change in the profile of ${programs.join(' → ')}` : title,
    about: [],
    blocks: presentOf<Block>([
      textOf(hasHandful ? 'the samples are too few to compare' : headlineOf(diff)),
      textOf(captures && differencesText(...captures)),
      warningsOf(
        problems.map(({ what, count }) => ({
          message: `${formatCount(count)} ${what}`,
          advice: null,
        })),
      ),
      { kind: 'graph', sheets: [diffSheetOf(diff)], inWords: [] },
      { kind: 'facts', facts },
      ...(hasHandful
        ? []
        : [changePart('grew', diff), changePart('shrank', diff), asideOf(significanceNote(diff))]),
    ]),
  }
}

/**
 * Names one function only: where shares are compared, its change moves every other share the opposite way. Self weights
 * come first. A cost that is spread over many callees shows only in the total of their caller.
 */
function headlineOf(diff: ProfileDiff): string {
  const { functions } = diff
  // Rounding drops the floating-point noise of sums, which is no change.
  const sizeOf = ({ before, after }: Change): number => Number(Math.abs(after - before).toFixed(12))
  const largest = (of: 'self' | 'total'): FunctionChange | undefined =>
    functions
      .filter((one) => sizeOf(one[of]) > 0 && one[of].isBeyondChance !== false)
      // Of a function and callers that changed only through it, the function has the smallest total.
      .sort((a, b) => sizeOf(b[of]) - sizeOf(a[of]) || a.total.after - b.total.after)[0]
  const of = largest('self') ? 'self' : 'total'
  const found = largest(of)
  if (found === undefined) {
    const isSame = functions.every(({ self, total }) => sizeOf(self) + sizeOf(total) === 0)
    return isSame ? 'no function changed' : 'no function changed by more than sampling error'
  }
  const { before, after, isBeyondChance } = found[of]
  const frames = functions.map(({ frame }) => frame)
  const name = `${briefName(distinctName(found.frame, frames))}${of === 'total' ? ' with its callees' : ''}`
  const whole = diff.measure === 'share' ? ` of ${totalName(diff)}` : ''
  const change = `from ${measured(diff, before)} to ${measured(diff, after)}${whole}`
  const sentence = `is in ${name}, which ${after > before ? 'grew' : 'shrank'} ${change}`
  return isBeyondChance
    ? `the largest change beyond sampling error ${sentence}`
    : `the largest change ${sentence}; it may be chance`
}

function changePart(direction: Direction, diff: ProfileDiff): Part | undefined {
  const functions = diff.functions.filter(({ self }) =>
    direction === 'grew' ? self.after > self.before : self.after < self.before,
  )
  const table = functions.length === 0 ? textOf('none') : changeTable(direction, diff, functions)
  return part('answer', direction, asSentence(direction), [table])
}

function changeTable(
  direction: Direction,
  diff: ProfileDiff,
  functions: readonly FunctionChange[],
): Table {
  const tone: Tone = direction === 'grew' ? 'attention' : 'good'
  const table = tableOfItems(`Functions that ${direction}`, functions, [
    {
      ...textColumn('function', 0, ({ frame }) => ({
        text: frame.name,
        look: 'code',
        finds: frame.name,
      })),
      ...NAME_COLUMN,
    },
    textColumn('source', 2, ({ frame }) => ({ text: placeOf(frame), look: 'code' })),
    numberColumn('self before', 1, ({ self }) => measured(diff, self.before)),
    numberColumn('after', 1, ({ self }) => measured(diff, self.after)),
    numberColumn('change', 0, ({ self }) => ({
      text: changeText(diff, self),
      ...(self.isBeyondChance === false ? { look: 'quiet' } : { tone }),
    })),
    numberColumn('total before', 4, ({ total }) => measured(diff, total.before)),
    numberColumn('after', 4, ({ total }) => measured(diff, total.after)),
    textColumn('', 0, ({ self }) => ({ text: certainty(self), look: 'quiet' })),
  ])
  return { ...table, rowsShort: FUNCTIONS_SHORT }
}

/** `1.21 s busy in 10.0 s, 1,207 samples`. */
function sideText(kind: ProfileKind, { samples, busy, durationS, unit, counts }: DiffSide): string {
  const durationNote = durationS === undefined ? '' : ` in ${formatDuration(durationS)}`
  if (kind === 'goroutines') return amount({ unit }, busy)
  const count = unit === 'samples' ? '' : `, ${plural(samples, countNoun({ kind, counts }))}`
  return `${amount({ unit }, busy)} ${WORDS[kind].busy}${durationNote}${count}`
}

function totalName({ kind }: ProfileDiff): string {
  if (isTime(kind)) return `${WORDS[kind].busy} time`
  return kind === 'goroutines' ? 'all goroutines' : 'all bytes'
}

function measureText(diff: ProfileDiff): string {
  const { measure } = diff
  if (measure === 'work') return 'in absolute amounts'
  return measure === 'share'
    ? `as a share of ${totalName(diff)}, so when one function shrinks, the shares of the others grow`
    : 'per second of capture'
}

/** Explains how significance was tested, and the limits of that test. */
function significanceNote({ kind, measure, functions }: ProfileDiff): string {
  const isTested = functions.every(({ self }) => self.isBeyondChance !== undefined)
  if (kind === 'allocations' && measure === 'work')
    return 'Allocations add up from the start of a process, so compare profiles of equally long runs.'
  if (!isTested && (kind === 'heap' || kind === 'allocations'))
    return 'Significance cannot be estimated without a sampling interval. Compare several profiles.'
  if (kind === 'goroutines') return 'Each profile shows one moment. Compare several.'
  if (kind === 'off-cpu') {
    return 'Significance cannot be estimated for off-CPU time, because waits differ in length. Compare several captures.'
  }
  if (!isTested)
    return 'Significance cannot be estimated, because the number of samples behind these weights is unknown. Any change may be chance.'
  return 'Changes are tested against sampling error (5 % level, for all changes together). Run-to-run variation is larger, so confirm a change with several captures or swimbench compare.'
}
