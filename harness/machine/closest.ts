/** Suggests the intended word for a mistyped one. */

/** The candidate that is most similar to `word`, or undefined if none is close enough to suggest. */
export function closest(word: string, candidates: Iterable<string>): string | undefined {
  let best: string | undefined
  // Two edits in four letters make a different word: "time" is not a typo for "name".
  let bestDistance = (word.length <= 4 ? 1 : Math.max(2, Math.floor(word.length / 3))) + 1
  for (const candidate of candidates) {
    const distance = editDistance(word, candidate)
    if (distance < bestDistance && distance < candidate.length) {
      best = candidate
      bestDistance = distance
    }
  }
  return best
}

/**
 * How many letters have to be inserted, deleted, replaced or swapped with their neighbour to turn `from`
 * into `to`.
 */
export function editDistance(from: string, to: string): number {
  let rowBeforePrevious: number[] = []
  let previousRow = Array.from({ length: to.length + 1 }, (_, column) => column)
  for (let row = 1; row <= from.length; row++) {
    const currentRow = [row]
    for (let column = 1; column <= to.length; column++) {
      const isSameLetter = from[row - 1] === to[column - 1]
      const isTransposition =
        row > 1 &&
        column > 1 &&
        from[row - 1] === to[column - 2] &&
        from[row - 2] === to[column - 1]
      currentRow[column] = Math.min(
        (previousRow[column] ?? 0) + 1,
        (currentRow[column - 1] ?? 0) + 1,
        (previousRow[column - 1] ?? 0) + (isSameLetter ? 0 : 1),
        isTransposition ? (rowBeforePrevious[column - 2] ?? 0) + 1 : Number.POSITIVE_INFINITY,
      )
    }
    rowBeforePrevious = previousRow
    previousRow = currentRow
  }
  return previousRow[to.length] ?? 0
}
