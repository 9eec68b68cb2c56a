/**
 * A name without digits is not masked in a line's signature, so one message can have any number of signatures. These
 * functions find such a family, and give it one signature with a placeholder for each name.
 */

const NAME = '<name>'
/** Fewer lines that differ in one word are more likely different errors, such as `sync failed: timeout` and `…: EOF`. */
const FAMILY_MIN = 10
/** A position holds a name only if it has this many values, so that a family cannot swallow a similar message. */
const VALUES_MIN = 4
const NAMES_MAX = 3

/** Whether two signatures of log lines are of one message, where either may have placeholders. */
export function isSameLogMessage(one: string, other: string): boolean {
  if (one === other) return true
  if (!one.includes(NAME) && !other.includes(NAME)) return false
  const [ours, theirs] = [one.split(' '), other.split(' ')]
  return (
    ours.length === theirs.length &&
    ours.every((word, at) => word === theirs[at] || word === NAME || theirs[at] === NAME)
  )
}

/** The signature for a new one and those of `known` that differ from it only in names. Undefined if they are too few. */
export function familyOf(signature: string, known: readonly string[]): string | undefined {
  const words = signature.split(' ')
  const similar = known
    .map((one) => one.split(' '))
    .filter((other) => other.length === words.length)
    .map((other) => ({
      other,
      /** Where its words differ from the new signature's. */
      positions: [...words.keys()].filter((at) => other[at] !== words[at]),
    }))
    .filter(({ positions }) => positions.length <= Math.min(NAMES_MAX, words.length - 1))
    .sort((a, b) => a.positions.length - b.positions.length)
  // Try each set of positions as the places of names, fewest first. Its family differs nowhere else.
  for (const { positions } of similar) {
    const family = similar.filter((one) => one.positions.every((at) => positions.includes(at)))
    const isName = (at: number): boolean => {
      const values = new Set([words[at], ...family.map(({ other }) => other[at])])
      return values.size >= VALUES_MIN || values.has(NAME)
    }
    if (family.length + 1 >= FAMILY_MIN && positions.every(isName))
      return words.map((word, at) => (positions.includes(at) ? NAME : word)).join(' ')
  }
  return undefined
}
