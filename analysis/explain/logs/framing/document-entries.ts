/**
 * Finds the entries in a JSON or YAML document by its structure, whichever log store wrote it. An entry inherits the
 * labels of the batches around it, such as a CloudWatch stream or an OTLP resource.
 */
import { flatten, isMessageField, isObject } from '../../../readers/logs/fields.ts'
import { textAt } from '../list-rows/document-rows.ts'
import type { EntrySink } from './framer.ts'

type Entry = Record<string, unknown>

const DEPTH_MAX = 16
/** Limits on inherited labels, which are repeated in every entry. */
const LABELS_MAX = 64
const LABEL_CHARS_MAX = 300
const COLUMN_LISTS = ['columns', 'fields', 'meta']
const KEY_NAMES = ['field', 'key', 'name', 'Key', 'Name']

export function emitDocument(document: unknown, line: number, sink: EntrySink): void {
  for (const value of Array.isArray(document) ? document : [document]) {
    if (sink.claims?.(value, line)) continue
    // The agent.json of a `consul debug` bundle.
    const node = textAt(value, 'Config', 'NodeName')
    if (node !== '') sink.entry(`Node name: '${node}'`, line)
    else for (const entry of entriesIn(value, {}, 0)) sink.entry(JSON.stringify(entry), line)
  }
}

function entriesIn(item: unknown, labels: Entry, depth: number): Entry[] {
  if (typeof item === 'string') return [{ line: item, labels }]
  const value = unwrapValue(item)
  if (depth > DEPTH_MAX || typeof value !== 'object' || value === null) return []
  const lists: unknown[][] = []
  const ownFields = withoutLists({ ...value }, lists, depth)
  if (lists.length === 0) return [{ ...ownFields, '': labels }]
  const fields = [...flatten({ ...ownFields, '': labels })]
  const inherited = Object.fromEntries(
    fields
      .filter(([name, text]) => text.length <= LABEL_CHARS_MAX && !isMessageField(name))
      .slice(0, LABELS_MAX),
  )
  const children = lists.flat().flatMap((child) => entriesIn(child, inherited, depth + 1))
  const hasMessage = fields.some(([name]) => isMessageField(name))
  return hasMessage ? [{ ...ownFields, '': labels }, ...children.filter(hasOwnMessage)] : children
}

function hasOwnMessage(entry: Entry): boolean {
  return Object.keys(entry).some(isMessageField)
}

/** Moves the lists of entries out of an object and those inside it. */
function withoutLists(object: Entry, lists: unknown[][], depth: number): Entry {
  const columns = COLUMN_LISTS.map((name) => object[name]).find(Array.isArray)
  const remainingFields = Object.entries(object).flatMap(([key, child]): [string, unknown][] => {
    const value = unwrapValue(child)
    if (isObject(value))
      return depth > DEPTH_MAX ? [] : [[key, withoutLists(value, lists, depth + 1)]]
    if (!Array.isArray(value) || !value.some(isEntry)) return [[key, value]]
    if (child !== columns) lists.push(value.map((row) => withColumnNames(row, columns)))
    return []
  })
  return Object.fromEntries(remainingFields)
}

function isEntry(item: unknown): boolean {
  return typeof item === 'string'
    ? /\d:\d\d.* \S/.test(item.slice(0, 200))
    : typeof item === 'object'
}

/** A row of a table. Loki's query API has no column names: a row is the time, the line and its metadata. */
function withColumnNames(row: unknown, columns: readonly unknown[] | undefined): unknown {
  if (!Array.isArray(row) || isPair(row[0])) return row
  if (columns === undefined)
    return /^\d{19}$/.test(textOr(row[0], ''))
      ? { timestamp: row[0], line: row[1], '': row[2] }
      : row
  const nameOf = (column: unknown): unknown =>
    isObject(column) ? (column['name'] ?? column['ColumnName']) : column
  return Object.fromEntries(row.map((cell, at) => [textOr(nameOf(columns[at]), `${at}`), cell]))
}

function textOr(value: unknown, fallback: string): string {
  return typeof value === 'string' ? value : fallback
}

/** Turns a list of names and values (CloudWatch, OTLP) into an object, and removes OTLP's type wrappers. */
function unwrapValue(value: unknown): unknown {
  if (Array.isArray(value)) {
    if (value.length === 0 || !value.every(isPair)) return value
    return Object.fromEntries(value.map((pair) => [keyOf(pair), pair['value'] ?? pair['Value']]))
  }
  if (!isObject(value)) return value
  const [type = '', ...otherKeys] = Object.keys(value)
  if (otherKeys.length > 0 || !/^(?:string|int|bool|double|kvlist|array)_?[vV]alue$/.test(type))
    return value
  const inner = value[type]
  return isObject(inner) ? unwrapValue(inner['values']) : inner
}

function isPair(item: unknown): item is Entry {
  return (
    isObject(item) &&
    ('value' in item || 'Value' in item || 'field' in item) &&
    keyOf(item) !== undefined
  )
}

function keyOf(pair: Entry): unknown {
  return KEY_NAMES.map((name) => pair[name]).find((key) => typeof key === 'string')
}
