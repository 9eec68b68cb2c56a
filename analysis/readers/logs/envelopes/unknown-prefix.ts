/**
 * Fallback for unrecognized text before a complete log line. The words of the prefix are stored by position, because
 * one of them may identify the member that wrote the line.
 */

import { withoutEntities } from '../../entities.ts'
import { unescaped } from '../fields.ts'
import type { Layer } from '../log-record.ts'
import { findTimestamp } from '../timestamps.ts'

const PREFIX_CHARS_MAX = 1000
const LINE_START =
  /(?<![\w\\](?<!\\t))(?:\d{4}[/-]\d\d[/-]\d\d[ T]\d\d:\d\d:\d\d\S{0,16} \[[A-Z]{3,5}\] |(?:ts|time|level|caller)=(?=.{0,200}?(?:level|caller)=)|\{\\?"(?:@level|@message|level|caller|ts)\\?":|==> |\* Failed to |(?:Node name|Datacenter|(?:Cluster|Bind|Advertise) [Aa]ddr): )/

export function unknownPrefix(text: string): Layer | undefined {
  const isMarkup = text.startsWith('<') && text.endsWith('>')
  const line = isMarkup ? withoutEntities(text) : text
  const start = line.slice(0, PREFIX_CHARS_MAX).search(LINE_START)
  const prefix = line.slice(0, start)
  // A prefix that contains a gossip log message is a separate entry whose line break was lost, not an envelope.
  if (start <= 0 || /(?:memberlist|serf): /.test(prefix)) return undefined
  // A failed join lists its errors as `* …` items in one message, so an item does not start a new log line.
  if (line.startsWith('* ', start) && /occurred:|Failed to (?:join|resolve) /.test(prefix))
    return undefined
  const [message, suffix] = splitEnd(
    line.slice(start),
    prefix.replace(/\\t$/, '').trimEnd().at(-1),
    isMarkup,
  )
  return {
    message,
    time: findTimestamp(prefix),
    marks: new Map([...wordsOf(prefix, 'word'), ...wordsOf(suffix, 'later word')]),
  }
}

/** Splits `rest` into the log line and the text after it. The log line ends at its closing quote or markup tag. */
function splitEnd(rest: string, opener: string | undefined, isMarkup: boolean): [string, string] {
  if (opener === '"' || opener === "'") {
    const end = rest.search(new RegExp(`(?<![\\\\${opener}])${opener}(?:$|[,;}\\])\t])`))
    const quoted = end < 0 ? rest : rest.slice(0, end)
    const isDoubled = /=""\w/.test(quoted)
    return [isDoubled ? quoted.replaceAll('""', '"') : unescaped(quoted), rest.slice(quoted.length)]
  }
  const end = isMarkup ? rest.search(/<\/|\]\]>/) : -1
  return end < 0 ? [rest, ''] : [rest.slice(0, end), rest.slice(end)]
}

/** Returns the words of a text, keyed by position. Timestamps are omitted, because their number of words varies. */
export function wordsOf(text: string, name: string): [string, string][] {
  return text
    .split(/[^\p{L}\w.:/-]+|:(?=\D|$)/u)
    .filter((word) => /[\p{L}\d]/u.test(word) && !/\d:\d\d:\d\d|^\d{4}[/-]\d\d/.test(word))
    .map((word, at) => [`${name} ${at + 1}`, word])
}
