/** Tells an error message that was reworded from one that is new. */
import type { MemberError } from '../../records/member-errors.ts'

/** Words that most messages have say nothing about their meaning. */
const COMMON_WORDS: ReadonlySet<string> = new Set(
  'the and for from with was were not cannot could can unable failed fail failure error err warn warning while when has have are this that'.split(
    ' ',
  ),
)

/**
 * Each argument has one entry for each run that logged that message. A reworded message keeps at least half of the
 * words that carry its meaning, and occurs in about as many runs, about as often in each.
 */
export function isRewording(
  added: readonly MemberError[],
  vanished: readonly MemberError[],
): boolean {
  const [now, earlier] = [wordsOf(added), wordsOf(vanished)]
  const shared = [...now].filter((word) => earlier.has(word)).length
  return (
    shared > 0 &&
    2 * shared >= Math.min(now.size, earlier.size) &&
    isWithinFactor(2, added.length, vanished.length) &&
    isWithinFactor(3, linesOf(added), linesOf(vanished))
  )
}

/** The text before a first colon is often the name of the logger, which all messages share. */
function wordsOf([first]: readonly MemberError[]): Set<string> {
  const message = (first?.signature ?? '').toLowerCase().replace(/^\S+: /, '')
  const words = message.match(/\p{L}{3,}/gu) ?? []
  // The first letters are enough to match `decode` with `decoding`.
  return new Set(words.filter((word) => !COMMON_WORDS.has(word)).map((word) => word.slice(0, 5)))
}

function linesOf(errors: readonly MemberError[]): number {
  return errors.reduce((sum, { count }) => sum + count, 0)
}

function isWithinFactor(factor: number, one: number, other: number): boolean {
  return one <= factor * other && other <= factor * one
}
