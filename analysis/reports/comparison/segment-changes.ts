/** Where the round trip goes on both sides: which of its segments the change sits in. */

import { ABSENT, formatDuration } from '../../formatting/format.ts'
import { levelOf, rulerOf } from '../../metrics/comparison/scale.ts'
import { SEGMENT_LABELS, SEGMENT_NAMES } from '../../metrics/latency/segments.ts'
import type { RunRecord } from '../../records/run-record.ts'
import { type Block, tableOf, textOf } from '../document.ts'
import type { SegmentChanges } from './comparison-findings.ts'

/** Undefined where a side has no run whose cycles could be split. */
export function segmentChanges(
  base: readonly RunRecord[],
  candidate: readonly RunRecord[],
): SegmentChanges | undefined {
  const changes = SEGMENT_NAMES.map((name) => {
    const [before, after] = [p50sOf(base, name), p50sOf(candidate, name)]
    // On the same scale as the round trip that they are parts of, or they would tell of another change.
    const ruler = rulerOf({ marginAbsolute: null }, before, after, 0)
    return {
      label: SEGMENT_LABELS[name],
      baseS: levelOf(before.map(ruler.toScale), ruler),
      candidateS: levelOf(after.map(ruler.toScale), ruler),
    }
  })
  const isKnown = changes.some(({ baseS, candidateS }) => baseS !== null && candidateS !== null)
  return isKnown ? changes : undefined
}

export function segmentChangeBlocks(changes: SegmentChanges | undefined): (Block | undefined)[] {
  if (changes === undefined) return []
  const rows = changes.map(({ label, baseS, candidateS }) => [
    label,
    formatDuration(baseS),
    formatDuration(candidateS),
    differenceText(baseS, candidateS),
  ])
  const columns = ['segment', 'base', 'candidate', 'difference']
  const ranks = [0, 1, 1, 0]
  return [textOf(mostMoved(changes)), tableOf('RTT segments', { columns, rows }, { ranks })]
}

/** The segment that moved most, in words; nothing where none did. */
function mostMoved(changes: SegmentChanges): string {
  const moved = changes.flatMap(({ label, baseS, candidateS }) =>
    baseS === null || candidateS === null ? [] : [{ label, byS: candidateS - baseS }],
  )
  const most = moved.toSorted((one, other) => Math.abs(other.byS) - Math.abs(one.byS))[0]
  if (most === undefined || most.byS === 0) return ''
  return `the largest change is in “${most.label}”: ${signed(most.byS)} (mean of each run’s p50)`
}

function differenceText(baseS: number | null, candidateS: number | null): string {
  return baseS === null || candidateS === null ? ABSENT : signed(candidateS - baseS)
}

function signed(seconds: number): string {
  return seconds > 0 ? `+${formatDuration(seconds)}` : formatDuration(seconds)
}

function p50sOf(records: readonly RunRecord[], name: (typeof SEGMENT_NAMES)[number]): number[] {
  return records.flatMap(({ rtt }) => rtt?.segments?.parts[name].p50 ?? [])
}
