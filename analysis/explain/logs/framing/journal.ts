/** `journalctl -o export` and `-o verbose`: one field per line. */
import { ENTRY_CHARS_MAX, type EntrySink, type Framer } from './framer.ts'
import { byLine } from './lines.ts'

const FIELD = /^ *(MESSAGE|_HOSTNAME|__REALTIME_TIMESTAMP|SYSLOG_IDENTIFIER|CONTAINER_NAME)=(.*)/
const VERBOSE_HEADER = /^(\w{3} \d{4}-[^[]+)\[/
/** A message with control characters is exported as its name, a line break, a 64-bit length and the data. */
const BINARY_MESSAGE = /^.{0,2}\0{6,7}(.*)/

export function journal(head: string, sink: EntrySink): Framer | undefined {
  if (!/^ *(?:__CURSOR|__REALTIME_TIMESTAMP|_HOSTNAME|_BOOT_ID)=/m.test(head)) return undefined
  let fields: Record<string, string> = {}
  let messageLine = 0
  const flush = (): void => {
    if ('MESSAGE' in fields) sink.entry(JSON.stringify(fields), messageLine)
    fields = {}
  }
  return byLine((text, line) => {
    const time = VERBOSE_HEADER.exec(text)?.[1]
    if (text === '' || time !== undefined) flush()
    if (time !== undefined) fields['time'] = time
    const [, name, value = ''] = FIELD.exec(text.replace(BINARY_MESSAGE, 'MESSAGE=$1')) ?? []
    if (name !== undefined) {
      if (name in fields) flush()
      fields[name] = value
      if (name === 'MESSAGE') messageLine = line
    } else if (
      /^(?: {5}|\t)/.test(text) &&
      (fields['MESSAGE']?.length ?? Infinity) <= ENTRY_CHARS_MAX
    ) {
      fields['MESSAGE'] += `\n${text}`
    }
  }, flush)
}
