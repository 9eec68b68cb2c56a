/** What container runtimes, log commands and people put around a line that they pass on. */

import { layerOf, parseLogfmt, unescaped } from '../fields.ts'
import type { Layer } from '../log-record.ts'

/** The stream and flag that containerd and CRI-O write after the timestamp: `stderr F …`. */
export function cri(text: string): Layer | undefined {
  const prefix = /^std(?:out|err) [FP](?: |$)/.exec(text)?.[0]
  return prefix === undefined ? undefined : { message: text.slice(prefix.length) }
}

/** `kubectl logs --prefix` (`[pod/name/container] …`) and kail (`namespace/name[container]: …`). */
export function kubectl(text: string): Layer | undefined {
  const match = /^(?:\[?pod\/([^/\]\s]+)\S*|[\w-]+\/([\w.-]+)\[[a-z][\w-]*\]:)/.exec(text)
  return match ? { message: text.slice(match[0].length), pod: match[1] ?? match[2] } : undefined
}

/** `docker compose logs` (`name | …`) and `docker service logs` (`service.slot.task@host | …`). */
export function compose(text: string): Layer | undefined {
  const match = /^(\w[\w.-]*)(?:@([\w.-]+))? *\|(?:\s|$)/.exec(text)
  if (match === null) return undefined
  const [prefix, name = '', host] = match
  // The task id changes with every restart.
  const tag = host === undefined ? name : name.replace(/\.\w+$/, '')
  return { message: text.slice(prefix.length), tag, host }
}

/** A Loki label set before the line, as logcli prints it: `{pod="a", container="b"} …`. */
export function logcli(text: string): Layer | undefined {
  const labels = /^\{(?:\w+="[^"]*",? ?)*\}\s/.exec(text)?.[0]
  if (labels === undefined) return undefined
  const fields = parseLogfmt(labels)
  const layer = layerOf(fields, text.slice(labels.length))
  return layer && { ...layer, fields: undefined, marks: fields }
}

const LOG_FILE = String.raw`(?:[A-Z]:)?[\w./\\@~-]{1,300}?\.(?:log|txt|out|err|jsonl?)(?:\.\d+|-\d{8})?(?:\.gz)?`
const PATH = String.raw`[\w.@~-]{0,100}/[\w./@~-]{1,300}`
/** A line number is not the start of a date or time. */
const NUMBER = String.raw`(?!\d{4}-\d\d-\d\d|\d\d:\d\d:\d\d)\d+[:-]`
const GREP_PREFIX = new RegExp(`^(?:(?:(${LOG_FILE})[:-]|(${PATH}):)(?:${NUMBER})?|${NUMBER})`)

/** The file name and line number that grep and ripgrep print before a match (`:`) or a context line (`-`). */
export function grep(text: string): Layer | undefined {
  const match = GREP_PREFIX.exec(text)
  return match ? { message: text.slice(match[0].length), file: match[1] ?? match[2] } : undefined
}

/** Decoration around a line: Markdown quotes and code spans, `cat -n`, string quotes and rsyslog's repeat notice. */
export function quotation(text: string): Layer | undefined {
  const quoted = /^"(.*)",?$/s.exec(text)?.[1]
  if (quoted !== undefined) return { message: unescaped(quoted) }
  const match =
    /^(?:(?:[>|│]|[*-] |==> |\d+\t)(.*)|`{1,3}([^`]+)`*|message repeated \d+ times: \[(.*)\])$/s.exec(
      text,
    )
  return match ? { message: match[1] ?? match[2] ?? match[3] ?? '' } : undefined
}
