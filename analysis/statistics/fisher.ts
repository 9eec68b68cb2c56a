/** Fisher's exact test for two proportions. R. A. Fisher, *The logic of inductive inference*, JRSS 98 (1935). */

export type Proportion = { readonly runs: number; readonly failed: number }

/** The one-sided p-value: the chance that `one` has at least its share of all failures, if both fail equally often. */
export function fisherP(one: Proportion, other: Proportion): number {
  const [runs, failed] = [one.runs + other.runs, one.failed + other.failed]
  let p = 0
  for (let failures = one.failed; failures <= Math.min(failed, one.runs); failures++) {
    p += Math.exp(
      logChoose(one.runs, failures) +
        logChoose(other.runs, failed - failures) -
        logChoose(runs, failed),
    )
  }
  return Math.min(1, p)
}

function logChoose(n: number, k: number): number {
  let sum = 0
  for (let i = 1; i <= k; i++) sum += Math.log((n - k + i) / i)
  return sum
}
