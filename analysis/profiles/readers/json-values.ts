/** Reads the values of a JSON profile, in which any field may be missing or of another type. */

export function record(value: unknown): Record<string, unknown> {
  return typeof value === 'object' && value !== null ? (value as Record<string, unknown>) : {}
}

export function numbers(value: unknown): number[] {
  return Array.isArray(value) ? value.map(finite) : []
}

export function finite(value: unknown): number {
  return typeof value === 'number' && Number.isFinite(value) ? value : 0
}
