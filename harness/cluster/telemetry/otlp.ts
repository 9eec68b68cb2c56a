/**
 * The parts of OTLP/JSON that the harness reads. They are validated before a request is stored, so that readers of
 * the capture can rely on them. All other fields are stored unchanged. As in the JSON mapping of Protocol Buffers,
 * null means the same as an absent field.
 */

export type OtlpValue = {
  readonly stringValue?: string | null
  readonly intValue?: number | string | null
  readonly doubleValue?: number | null
  readonly boolValue?: boolean | null
}

export type OtlpAttribute = { readonly key: string; readonly value: OtlpValue }

export type OtlpSpan = {
  /** Hex. */
  readonly traceId: string
  readonly spanId: string
  readonly parentSpanId?: string | null
  readonly name: string
  readonly startTimeUnixNano: string | number
  readonly endTimeUnixNano: string | number
  readonly attributes?: readonly OtlpAttribute[] | null
  readonly status?: { readonly code?: number } | null
}

/** An object whose fields have not been validated yet. */
type Unchecked<T> = { readonly [Key in keyof T]?: unknown }

/** All spans of a trace request. Undefined if it is not a valid trace request. */
export function spansOf(request: object): OtlpSpan[] | undefined {
  const { resourceSpans } = request as { readonly resourceSpans?: unknown }
  if (!Array.isArray(resourceSpans)) return undefined
  const allSpans: OtlpSpan[] = []
  for (const resource of resourceSpans) {
    const scopes = listIn(resource, 'scopeSpans')
    if (scopes === undefined) return undefined
    for (const scope of scopes) {
      const spans = listIn(scope, 'spans')
      if (spans === undefined || !spans.every(isSpan)) return undefined
      for (const span of spans) allSpans.push(span)
    }
  }
  return allSpans
}

/** The list under `key`. Empty if the key is absent, and undefined if the value is not a list. */
function listIn(owner: unknown, key: string): unknown[] | undefined {
  if (typeof owner !== 'object' || owner === null) return undefined
  const list = (owner as Record<string, unknown>)[key] ?? []
  return Array.isArray(list) ? list : undefined
}

function isSpan(value: unknown): value is OtlpSpan {
  const span = (value ?? {}) as Unchecked<OtlpSpan>
  return (
    isId(span.traceId, 16) &&
    isId(span.spanId, 8) &&
    ((span.parentSpanId ?? '') === '' || isId(span.parentSpanId, 8)) &&
    typeof span.name === 'string' &&
    isTime(span.startTimeUnixNano) &&
    isTime(span.endTimeUnixNano) &&
    (listIn(span, 'attributes')?.every(isAttribute) ?? false)
  )
}

function isId(value: unknown, bytes: number): boolean {
  return typeof value === 'string' && value.length === 2 * bytes && /^[\da-f]+$/i.test(value)
}

/** OTLP/JSON has 64-bit numbers as strings; some senders write plain numbers. */
function isInteger64(value: unknown): boolean {
  if (typeof value === 'string') return /^-?\d{1,20}$/.test(value)
  return Number.isInteger(value) && Math.abs(value as number) < 2 ** 64
}

function isTime(value: unknown): boolean {
  return isInteger64(value) && Number(value) >= 0
}

/** Values of other kinds, such as lists, are not read. */
function isAttribute(attribute: unknown): attribute is OtlpAttribute {
  const { key, value } = (attribute ?? {}) as Unchecked<OtlpAttribute>
  if (typeof key !== 'string' || typeof value !== 'object' || value === null) return false
  const { stringValue, intValue, doubleValue, boolValue } = value as Unchecked<OtlpValue>
  return (
    typeof (stringValue ?? '') === 'string' &&
    isInteger64(intValue ?? 0) &&
    Number.isFinite(doubleValue ?? 0) &&
    typeof (boolValue ?? false) === 'boolean'
  )
}

/** Attributes as plain values; lists and maps are left out. */
export function plainAttributes(
  attributes: OtlpSpan['attributes'],
): Record<string, string | number | boolean> {
  const plain: Record<string, string | number | boolean> = {}
  for (const { key, value } of attributes ?? []) {
    const { stringValue, intValue, doubleValue, boolValue } = value
    const integer = (intValue ?? undefined) === undefined ? undefined : Number(intValue)
    const plainValue = stringValue ?? integer ?? doubleValue ?? boolValue ?? undefined
    if (plainValue !== undefined) plain[key] = plainValue
  }
  return plain
}
