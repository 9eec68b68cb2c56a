/** Parses OTLP/JSON, in which a field with its default value means the same as an absent one. */
export function withoutDefaults(json: string): unknown {
  const isDefault = (key: string, value: unknown) =>
    value === '' ||
    (Array.isArray(value) && value.length === 0) ||
    (value === 0 && /^(?:dropped\w+Count|code)$/.test(key))
  return JSON.parse(json, (key, value) => (isDefault(key, value) ? undefined : value))
}
