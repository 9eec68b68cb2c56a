/** The binomial distribution, for a few trials. */

/** The probability of at least `successes` in `trials`, each of which succeeds with the probability `chance`. */
export function binomialTail(successes: number, trials: number, chance: number): number {
  let tail = 0
  let ways = 1
  for (let count = 0; count <= trials; count++) {
    if (count >= successes) tail += ways * chance ** count * (1 - chance) ** (trials - count)
    ways *= (trials - count) / (count + 1)
  }
  return tail
}
