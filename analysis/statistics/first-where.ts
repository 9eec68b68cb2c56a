/**
 * Binary search for the first integer in [from, to) at which the monotonic `holds` is true. Returns `to` if there is
 * none.
 */
export function firstWhere(from: number, to: number, holds: (index: number) => boolean): number {
  let [low, high] = [from, to]
  while (low < high) {
    const middle = (low + high) >>> 1
    if (holds(middle)) high = middle
    else low = middle + 1
  }
  return low
}
