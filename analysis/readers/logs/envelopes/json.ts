/** A JSON object: structured loggers, Docker's json-file, `journalctl -o json` and the exports of log stores. */
import { flatten, isObject, layerOf, parseJson, unescaped } from '../fields.ts'
import type { Fields, Layer } from '../log-record.ts'

const STRING_PAIR = /"([\w@. -]{1,64})" ?: ?"([^"\\]*(?:\\.[^"\\]*)*)/g

export function json(text: string): Layer | undefined {
  // json-seq starts an entry with a record separator, and json-sse with "data:".
  const start = /^(?:\p{Cc}|data: )?(?=\{\s*")/u.exec(text)
  if (start === null) return undefined
  const value = text.endsWith('}') ? parseJson(text.slice(start[0].length)) : undefined
  const fields = isObject(value) ? flatten(value) : salvage(text)
  // MetalLB logs some errors without a message.
  const isError = fields.has('caller') && fields.has('level') && fields.has('error')
  return layerOf(fields) ?? layerOf(fields, isError ? '' : longestText(fields))
}

/** Fallback for an unknown message field name: returns the longest value that has several words. */
function longestText(fields: Fields): string | undefined {
  if (fields.has('caller')) return undefined
  let longest: string | undefined
  for (const value of fields.values()) {
    const isText =
      value.length > (longest?.length ?? 0) && /[a-z]{2}\S{0,80} \S/i.test(value.slice(0, 200))
    if (isText) longest = value
  }
  return longest
}

/** The string fields of an object that was cut off or edited. */
function salvage(text: string): Fields {
  return new Map(
    Array.from(text.matchAll(STRING_PAIR), ([, key = '', value = '']) => [
      key.toLowerCase(),
      unescaped(value),
    ]),
  )
}
