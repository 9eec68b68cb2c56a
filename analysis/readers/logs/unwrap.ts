/** Removes the nested envelopes of a log entry, from the outside in. */
import stripAnsi from 'strip-ansi'
import { ENVELOPES } from './envelopes/registry.ts'
import { unknownPrefix } from './envelopes/unknown-prefix.ts'
import type { Fields, Layer, LogRecord } from './log-record.ts'
import { findTimestamp, type Timestamp } from './timestamps.ts'

/** Deeper layers stay in the message, which is still searched for known text. */
const LAYERS_MAX = 16
/** A timestamp further into the message is part of its content. */
const HEADER_CHARS = 120

/** The origin that a header states for the lines below it. */
export type Section = Pick<Layer, 'pod' | 'host' | 'tag' | 'file' | 'marks'>

export function unwrap(entry: string, section: Section = {}): LogRecord {
  let message = visible(entry).replaceAll('\u00a0', ' ').trim()
  // Forums and chat programs replace the quotes of pasted fields.
  if (message.includes('=“')) message = message.replace(/[“”]/g, '"')
  let logger = ''
  const marks: Fields[] = section.marks ? [section.marks] : []
  let isInProgram = false
  let outerTime: Timestamp | undefined
  let { time, level, fields, pod, host, tag, file }: Partial<Layer> = section
  for (let depth = 0; depth < LAYERS_MAX; depth++) {
    const layer: Layer | undefined =
      outerLayer(message) ?? (isInProgram ? undefined : unknownPrefix(message))
    if (layer === undefined) break
    message = (layer.fields ? visible(layer.message) : layer.message).trim()
    if (layer.logger) logger += ` ${layer.logger}`
    if (layer.time && layer.time.completeness >= (time?.completeness ?? 0)) time = layer.time
    outerTime ??= layer.time
    // Prefer the innermost level, which the program wrote, and the outermost origin, which the log collector wrote.
    level = layer.level ?? level
    fields = layer.fields ?? fields
    isInProgram ||= layer.fields ? layer.fields.has('caller') : layer.level !== undefined
    if (layer.marks) marks.push(layer.marks)
    if (layer.fields) marks.push(layer.fields)
    if (tag !== undefined && layer.tag !== undefined) marks.push(new Map([['word', layer.tag]]))
    pod ??= layer.pod
    host ??= layer.host
    tag ??= layer.tag
    file ??= layer.file
  }
  // A banner states when the program was built.
  time ??= findTimestamp(message.slice(0, HEADER_CHARS).replace(/\bbuil[dt].*/is, ''))
  return { message, logger, time, outerTime, level, fields, pod, host, tag, file, marks }
}

/** Removes colours that were escaped in an outer layer, and the BOMs of RFC 5424 and of concatenated files. */
function visible(text: string): string {
  return stripAnsi(text.replaceAll('#033[', '\x1b[')).replace(/[\ufeff\0]/g, '')
}

function outerLayer(text: string): Layer | undefined {
  for (const envelope of ENVELOPES) {
    const layer = envelope(text)
    if (layer !== undefined) return layer
  }
  return undefined
}
