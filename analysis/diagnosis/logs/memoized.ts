/** A bounded cache for work on log messages, which repeat far more often than they vary. */

const KEY_CHARS_MAX = 2 ** 19

export function memoized<Result extends string | number>(
  compute: (text: string) => Result,
): (text: string) => Result {
  const results = new Map<string, Result>()
  let keyChars = 0
  return (text) => {
    const cached = results.get(text)
    if (cached !== undefined) return cached
    keyChars += text.length
    if (keyChars > KEY_CHARS_MAX) {
      results.clear()
      keyChars = text.length
    }
    // A copy, so that the key does not keep its whole line alive.
    const key = ` ${text}`.slice(1)
    const result = compute(key)
    results.set(key, result)
    return result
  }
}
