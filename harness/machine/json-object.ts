/** Parses JSON that may be cut off or may not be JSON at all, such as a line of another program's output. */

/** Undefined unless the text is a JSON object or array. Its fields are not validated. */
export function jsonObject<T extends object = Record<string, unknown>>(
  text: string,
): T | undefined {
  try {
    const value: unknown = JSON.parse(text)
    return value instanceof Object ? (value as T) : undefined
  } catch {
    return undefined
  }
}
