/** Decoration around a line: Markdown quotes and code spans, `cat -n`, string quotes and rsyslog's repeat notice. */
import { unescaped } from '../fields.ts'
import type { Layer } from '../log-record.ts'

export function quotation(text: string): Layer | undefined {
  const quoted = /^"(.*)",?$/s.exec(text)?.[1]
  if (quoted !== undefined) return { message: unescaped(quoted) }
  const match =
    /^(?:(?:[>|│]|[*-] |==> |\d+\t)(.*)|`{1,3}([^`]+)`*|message repeated \d+ times: \[(.*)\])$/s.exec(
      text,
    )
  return match ? { message: match[1] ?? match[2] ?? match[3] ?? '' } : undefined
}
