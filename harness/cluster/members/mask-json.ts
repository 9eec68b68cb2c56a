/** Masks the JSON that members send, and keeps the fields usable that identify members, states and spans. */

import { isObject, parseJson } from '../../../analysis/readers/logs/fields.ts'
import { memoized } from '../../../analysis/readers/logs/memoized.ts'
import {
  type JsonMasking,
  maskJsonValues,
} from '../../../analysis/readers/logs/secrets/json-values.ts'
import { maskDistinct, maskIdentity, maskLog } from '../../machine/credentials.ts'
import { Announcements } from './announcements.ts'
import { excerpt, type LineDefaults, type ParsedLine, parseAgentLine } from './parse-agent-line.ts'

const unchanged = (text: string): string => text

const EVENT_FIELDS: JsonMasking['fields'] = new Map([
  ...['event', 'state', 'why', 'outcome', 'evidence', 'updates', 'rows'].map(
    (name) => [name, unchanged] as const,
  ),
  // An identity or a payload can have the shape of a key.
  ...['agent', 'peer', 'peers', 'targets', 'by', 'id', 'replaces', 'payload'].map(
    (name) => [name, maskDistinct] as const,
  ),
  ...['implementation', 'transport', 'rttMethod'].map((name) => [name, maskIdentity] as const),
])

const OTLP_FIELDS: JsonMasking['fields'] = new Map(
  [
    'traceId',
    'spanId',
    'parentSpanId',
    'timeUnixNano',
    'startTimeUnixNano',
    'endTimeUnixNano',
    'intValue',
    'asInt',
    'count',
    'bucketCounts',
  ].map((name) => [name, unchanged]),
)

/** Parses the event lines of one process, so that neither an event nor its stored line has a secret. */
export class MaskedEvents {
  readonly #isForeign: boolean
  readonly #announcements = new Announcements()
  readonly #masking: JsonMasking = {
    maskText: memoized(maskLog),
    maskName: memoized(maskDistinct),
    fields: EVENT_FIELDS,
  }

  /** A foreign program can add any field to any event. Our own programs quote other text only in errors. */
  constructor({ isForeign }: { readonly isForeign: boolean }) {
    this.#isForeign = isForeign
  }

  /** A line that is not a valid event is returned unmasked. It is a log line, and `maskedProblem` describes it. */
  parse(line: string, defaults?: LineDefaults): { parsed: ParsedLine; line: string } {
    const parsed = parseAgentLine(line, defaults, this.#announcements)
    if (!parsed.ok || !(this.#isForeign || parsed.event.event === 'error')) return { parsed, line }
    const value = parseJson(line)
    if (!isObject(value) || !maskJsonValues(value, this.#masking)) return { parsed, line }
    const masked = JSON.stringify(value)
    return { parsed: parseAgentLine(masked, defaults, this.#announcements), line: masked }
  }
}

/** A problem ends with the quoted start of its line. A secret must be masked before that cut makes it unrecognizable. */
export function maskedProblem(
  problem: string,
  line: string,
  maskedLine: string = maskLog(line),
): string {
  return problem.replace(excerpt(line), () => excerpt(maskedLine))
}

/** Returns a function that masks OTLP requests in place, and says whether one had a secret. */
export function telemetryMasker(): (request: object) => boolean {
  const masking = {
    maskText: memoized(maskLog),
    maskName: memoized(maskDistinct),
    fields: OTLP_FIELDS,
  }
  return (request) => maskJsonValues(request, masking)
}
