/** Compares the RTT segments of both sides, to show in which of them a change occurred. */

import { type Block, tableOf, textOf } from '../../documents/document.ts'
import { ABSENT, formatDuration } from '../../formatting/format.ts'
import { SEGMENT_LABELS, SEGMENT_NAMES } from '../../metrics/latency/segments.ts'
import { meanOnScale, scaleTransformOf } from '../../metrics/scale.ts'
import type { RunRecord } from '../../records/run-record.ts'
import type { SegmentChanges } from './comparison-report-input.ts'

/** Returns undefined if a side has no run whose probe cycles could be split into segments. */
export function segmentChanges(
  base: readonly RunRecord[],
  candidate: readonly RunRecord[],
): SegmentChanges | undefined {
  const changes = SEGMENT_NAMES.map((name) => {
    const [before, after] = [p50sOf(base, name), p50sOf(candidate, name)]
    // Segments are averaged on the same scale as the RTT, or their changes would not be consistent with the RTT's.
    const ruler = scaleTransformOf({ marginAbsolute: null }, before, after, 0)
    return {
      label: SEGMENT_LABELS[name],
      baseS: meanOnScale(before.map(ruler.toScale), ruler),
      candidateS: meanOnScale(after.map(ruler.toScale), ruler),
    }
  })
  const hasBothSides = changes.some(
    ({ baseS, candidateS }) => baseS !== null && candidateS !== null,
  )
  return hasBothSides ? changes : undefined
}

export function segmentChangeBlocks(changes: SegmentChanges | undefined): (Block | undefined)[] {
  if (changes === undefined) return []
  const rows = changes.map(({ label, baseS, candidateS }) => [
    label,
    formatDuration(baseS),
    formatDuration(candidateS),
    baseS === null || candidateS === null ? ABSENT : signed(candidateS - baseS),
  ])
  const columns = ['segment', 'base', 'candidate', 'difference']
  const ranks = [0, 1, 1, 0]
  return [textOf(largestChangeText(changes)), tableOf('RTT segments', { columns, rows }, { ranks })]
}

/** Names the segment that changed most. Empty if none changed. */
function largestChangeText(changes: SegmentChanges): string {
  const differences = changes.flatMap(({ label, baseS, candidateS }) =>
    baseS === null || candidateS === null ? [] : [{ label, byS: candidateS - baseS }],
  )
  const largest = differences.toSorted((one, other) => Math.abs(other.byS) - Math.abs(one.byS))[0]
  if (largest === undefined || largest.byS === 0) return ''
  return `the largest change is in “${largest.label}”: ${signed(largest.byS)} (mean of each run’s p50)`
}

function signed(seconds: number): string {
  return seconds > 0 ? `+${formatDuration(seconds)}` : formatDuration(seconds)
}

function p50sOf(records: readonly RunRecord[], name: (typeof SEGMENT_NAMES)[number]): number[] {
  return records.flatMap(({ rtt }) => rtt?.segments?.parts[name].p50 ?? [])
}
