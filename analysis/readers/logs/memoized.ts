/** A bounded cache for functions of log messages. It is effective because most messages repeat. */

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
    const key = copy(text)
    const result = compute(key)
    results.set(key, result)
    return result
  }
}

/** Copies a string. In V8, a substring would keep the whole source line in memory. */
export function copy(text: string): string {
  return ` ${text}`.slice(1)
}
