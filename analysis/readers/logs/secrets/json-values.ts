/** Masks the secrets in parsed JSON. Masking its text instead could break its syntax or change a measurement. */
import { isSecretName } from './names.ts'
import { MASK } from './spans.ts'

export type JsonMasking = {
  readonly maskText: (text: string) => string
  /** For the names of fields, which must stay apart. The name of a counter can hold a label's value. */
  readonly maskName: (name: string) => string
  /** The fields that the format defines, each with the masking that keeps it usable. */
  readonly fields: ReadonlyMap<string, (text: string) => string>
}

type Container = Record<string, unknown>
const KEY_BYTES_MIN = 8

/** Changes `root` in place, and returns whether it had a secret. It uses no recursion, because JSON can have any depth. */
export function maskJsonValues(root: object, { maskText, maskName, fields }: JsonMasking): boolean {
  let hasChanged = false
  const pending = [{ container: root as Container, mask: maskText }]
  for (let next = pending.pop(); next !== undefined; next = pending.pop()) {
    const { container } = next
    const isList = Array.isArray(container)
    const label = labelOf(container)
    for (const field of Object.keys(container)) {
      const value = container[field]
      // In `{ name: 'TOKEN', value: … }`, the label decides whether the value is secret. The label itself never is.
      const name = field === 'value' && label !== undefined ? label : field
      const isText = typeof value === 'string'
      if (isText || (typeof value === 'object' && value !== null)) {
        const isSecret = !isList && value !== label && isSecretName(name)
        // A field's masking passes on to everything inside it, unless an inner field has its own.
        const mask = isSecret ? maskWhole : (fields.get(field) ?? next.mask)
        if (isText) container[field] = mask(value)
        else if (mask === maskWhole && isByteList(value)) container[field] = MASK
        else pending.push({ container: value as Container, mask })
        hasChanged ||= container[field] !== value
      }
      const maskedField = isList ? field : maskName(field)
      if (maskedField === field) continue
      container[maskedField] = container[field]
      delete container[field]
      hasChanged = true
    }
  }
  return hasChanged
}

/** An OTLP attribute or a Kubernetes variable has its name in one field, and its value in another. */
function labelOf(container: Container): string | undefined {
  const label = 'value' in container ? (container['key'] ?? container['name']) : undefined
  return typeof label === 'string' ? label : undefined
}

function maskWhole(): string {
  return MASK
}

/** JavaScript serializes a `Uint8Array` as an object with numbered fields. */
function isByteList(value: object): boolean {
  return typeof (value as Container)[KEY_BYTES_MIN - 1] === 'number'
}
