/** The sentences and headline numbers for members that were paused or cut off, and for reconvergence. */

import { type HeadlineNumber, numberOf } from '../../documents/document.ts'
import { formatCount, formatDuration, plural } from '../../formatting/format.ts'
import type { Healings } from '../../metrics/detection/healings.ts'
import type { InterruptionSummary } from '../../metrics/detection/interruptions.ts'

const PAST_PARTICIPLES = { pause: 'paused', cut: 'cut off' } as const

/**
 * Describes the fault and its outcome: `8 members were cut off for 20.0 s`, `all declared dead, after 3.12 s on
 * average`.
 */
export function interruptionSentences(summary: InterruptionSummary): string[] {
  const { kind, members, count, dead, firstDeadS } = summary
  const interruption = `${plural(members, 'member')} ${members === 1 ? 'was' : 'were'} ${PAST_PARTICIPLES[kind]} ${lengthText(summary)}`
  const delayNote =
    firstDeadS === undefined ? '' : `, after ${formatDuration(firstDeadS.mean)} on average`
  const outcome =
    dead === 0 ? 'none declared dead' : `${dead === count ? 'all' : dead} declared dead${delayNote}`
  return summary.isDeadKnown ? [interruption, outcome] : [interruption]
}

export function interruptionNumbers(summary: InterruptionSummary): HeadlineNumber[] {
  const { kind, members, count, dead, shortestDeadS, firstDeadS } = summary
  const deaths = summary.isDeadKnown ? `${formatCount(dead)} of ${formatCount(count)}` : 'unknown'
  const delay =
    kind === 'pause'
      ? `shortest pause that caused it: ${formatDuration(shortestDeadS)}`
      : `after ${formatDuration(firstDeadS?.mean)}`
  return [
    numberOf(kind === 'cut' ? 'Cut off' : 'Paused', plural(members, 'member'), lengthText(summary)),
    numberOf('Declared dead', deaths, shortestDeadS === undefined ? '' : delay),
  ]
}

/** Describes reconvergence: `reconverged 1.20 s after the fault ended`. */
export function healingSentence({ agreedAfterS, never }: Healings): string {
  if (never > 0 || agreedAfterS === undefined) return 'the cluster did not reconverge'
  return `reconverged ${formatDuration(agreedAfterS.mean)} after the fault ended`
}

export function healingNumber({ agreedAfterS, never }: Healings): HeadlineNumber {
  const interval = agreedAfterS?.interval?.map(formatDuration).join(' … ')
  const spread = interval ? `95 % CI ${interval}` : ''
  return {
    label: 'Reconverged after',
    value: agreedAfterS === undefined ? 'never' : formatDuration(agreedAfterS.mean),
    note: never > 0 ? `no reconvergence after ${plural(never, 'fault')}` : spread,
    alarming: never > 0,
  }
}

/** The duration of the interruptions: `for 5.00 s`, or `12 times in total, for 100 ms … 10.0 s`. */
function lengthText({ lengthsS, members, count }: InterruptionSummary): string {
  if (lengthsS.length === 0) return 'until the end'
  const ends = [lengthsS[0], lengthsS.at(-1)].map(formatDuration)
  const times = count === members ? '' : `${formatCount(count)} times in total, `
  return `${times}for ${[...new Set(ends)].join(' … ')}`
}
