/** Recognizes a warning or an error of any component, whether or not a message table knows it. */
import { parseLogfmt } from './fields.ts'
import type { LogRecord } from './log-record.ts'

export type Warning = {
  /** The message without its `key=value` fields. */
  readonly head: string
  /** The message, its error and the member that it is about. It is not redacted yet. */
  readonly text: string
  /** The same for all repetitions of a message with the same kind of error. */
  readonly shape: string
  /** Its wording or level says that the process ends. */
  readonly isFatal: boolean
  /** It says that something a program needs at its start has failed. */
  readonly mayEndStart?: boolean
}

/** A level may follow an escaped tab or colour, which end in `t` and `m`. */
const HINT =
  /(?<![a-ln-su-z])(?:warn(?:ing)?|wrn|err(?:or?)?|eror|crit(?:ical)?|fatal?|panic)\b|[WEF]\d{4} \d\d:|==> |code=(?:killed|dumped|exited)|Killed(?: process|$)/i
/** A level that no envelope has read, because unknown text precedes it. */
const LATE_LEVEL =
  /^.{0,120}?(?:\[(?:WARN(?:ING)?|ERR(?:OR)?)\]| (?:WARN(?:ING)?|ERROR)\b)|^error /is
/** The heading of a list of errors, whose items follow on their own lines. */
const ERROR_COUNT = /^\d+ errors? occurred:$/
const FATAL_LEVEL = /level\W{1,6}(?:fatal|panic)\b|\b(?:FATAL?|PANIC)\b|\bF\d{4} \d\d:/
/** Go's runtime, command-line libraries, shells, systemd and the kernel print these without a level. */
const LAST_WORDS =
  /^(?:panic|fatal error|Error): |^failed to start daemon|^error (?:starting agent|running \w+:|initiali[sz]ing module)|Main process exited, code=(?:dumped|killed, status=9|exited, status=[1-9])|Killed process \d+ \(|^Killed$/i
const EXITING = /^(?:error running \w+|module failed)$|, (?:exiting|quitting)\b/i
/** HashiCorp's agents print the reason for a failed start after an arrow. */
const FAILED_START = /==> (?!Newer |.* <==)(?:Error|Failed|.{0,200}\b(?:cannot|must|invalid)\b)/
const START_STEP =
  '(?:load|pars|read|validat|open|creat|initiali[sz]|start|listen|bind)(?:e|ing|ion|up)?'
const FAILED_STEP = new RegExp(
  `\\b(?:fail(?:ed|ure)|unable|cannot|could ?n.t|error)(?: to)? ${START_STEP}\\b|\\b${START_STEP} (?:\\w+ ){0,3}(?:failed|error)|\\binvalid config`,
  'i',
)
/** A client that went away, or a warning of HashiCorp's agents, which never exit on one. */
const PASSING = /context canceled|: EOF\b|broken pipe|reset by peer|\[WARN\]/
const ERROR_FIELDS = ['err', 'error', 'last_error']
const SUBJECT_FIELDS = ['member', 'peer', 'server', 'addr']
const TEXT_CHARS_MAX = 2048
const [FIRST_WORDS, LAST_WORDS_KEPT] = [10, 4]

/** A cheap prefilter, like `mayBeGossip`. */
export function mayBeWarning(entry: string): boolean {
  return HINT.test(entry)
}

/** Whether the writer could not open a socket for lack of file descriptors, which affects its gossip too. */
export function lacksFiles({ text }: Warning): boolean {
  return /(?:accept4?|socket): too many open files/.test(text) && !text.includes('rpc error')
}

export function errorOf({ fields }: Pick<LogRecord, 'fields'>): string {
  return ERROR_FIELDS.map((name) => fields?.get(name)).find(Boolean) ?? ''
}

/** `entry` is the record before it was unwrapped. Undefined if it is not a warning or an error. */
export function warningIn(record: LogRecord, entry: string): Warning | undefined {
  const { level, message } = record
  const mayEndStart = FAILED_STEP.test(/^(?:[\w.]+: )?[^:={]{0,80}/.exec(message)?.[0] ?? '')
  const isMisfiled =
    mayEndStart &&
    (level === undefined ? /^(?:fail|unable|error)/i.test(message) : errorOf(record) !== '')
  if (level === 'debug' || (level === 'info' && !isMisfiled)) return undefined
  const isLast = LAST_WORDS.test(message) || (level === undefined && FAILED_START.test(entry))
  if (level === undefined && ERROR_COUNT.test(message)) return undefined
  if (level === undefined && !isLast && !isMisfiled && !LATE_LEVEL.test(message)) return undefined
  const warning = { ...asWarning(record), mayEndStart: mayEndStart && !PASSING.test(entry) }
  const isFatal =
    isLast || (level === 'error' && (EXITING.test(warning.head) || FATAL_LEVEL.test(entry)))
  // Loki, Mimir and Tempo report a module that was interrupted by a planned stop as failed.
  return isFatal && !warning.text.includes('context canceled') ? { ...warning, isFatal } : warning
}

/** Text, logfmt and JSON forms of one message give the same result. */
export function asWarning(record: LogRecord): Warning {
  const message = record.message.slice(0, TEXT_CHARS_MAX)
  const fieldsAt = message.search(/:? +[\w.-]+=/)
  const head = fieldsAt < 0 ? message : message.slice(0, fieldsAt)
  const inlineError = fieldsAt < 0 ? '' : errorOf({ fields: parseLogfmt(message) })
  const error = errorOf(record).slice(0, TEXT_CHARS_MAX)
  const subjects = SUBJECT_FIELDS.filter((name) => record.fields?.get(name)).map(
    (name) => ` ${name}=${record.fields?.get(name)}`,
  )
  const text = [message, error].filter(Boolean).join(': ') + subjects.join('')
  return {
    head,
    text: (text || record.logger).slice(0, TEXT_CHARS_MAX),
    shape: shapeOf(`${head} ${error || inlineError}`),
    isFatal: false,
  }
}

/** The first and last words, without those that vary: quoted text, numbers, addresses, paths and most names. */
function shapeOf(text: string): string {
  const words = text
    .replace(/'[^'\s]*'|"[^"]*"/g, ' ')
    .match(/(?<!\S)\p{L}{1,40}(?=[:,.]?(?!\S))/gu)
  words?.splice(FIRST_WORDS, words.length - FIRST_WORDS - LAST_WORDS_KEPT)
  return words?.join(' ') ?? ''
}
