/** Suggests the intended word for a mistyped one. */
import editDistance from 'damerau-levenshtein'

/** The candidate that is most similar to `word`, or undefined if none is close enough to suggest. */
export function closest(word: string, candidates: Iterable<string>): string | undefined {
  let best: string | undefined
  // Two edits in four letters make a different word: "time" is not a typo for "name".
  let bestDistance = (word.length <= 4 ? 1 : Math.max(2, Math.floor(word.length / 3))) + 1
  for (const candidate of candidates) {
    const distance = editDistance(word, candidate).steps
    if (distance < bestDistance && distance < candidate.length) {
      best = candidate
      bestDistance = distance
    }
  }
  return best
}
