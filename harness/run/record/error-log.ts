/** Groups the warnings and errors in members' output by signature, in bounded memory. */

import { lineSignature } from '../../../analysis/judgement/signatures/signature.ts'
import { familyOf, isSameLogMessage } from '../../../analysis/judgement/signatures/varying-names.ts'
import { levelInFields, levelInHeader } from '../../../analysis/readers/logs/member-level.ts'
import { quotable } from '../../../analysis/readers/logs/redact.ts'
import { unwrap } from '../../../analysis/readers/logs/unwrap.ts'
import { asWarning } from '../../../analysis/readers/logs/warning.ts'
import type { MemberError } from '../../../analysis/records/member-errors.ts'
import { shapeOf } from '../../cluster/members/log-budget.ts'

/** `stderr` has diagnostics only, `stdout` may have anything, and an `error` event is an error whatever it says. */
export type LogSource = 'stdout' | 'stderr' | 'event'

const SIGNATURES_PER_LEVEL_MAX = 50
const MEMBERS_MAX = 20
const SHAPES_MAX = 1000
const LINE_CHARS_MAX = 1000
/** A word that is followed by a value or preceded by a zero, as in `failed=0` or `0 errors`, is a statistic. */
const ERROR_WORDING =
  /(?<!\b(?:0|no) )(?:^[\w.]+(?:error|exception)|\b(?:error|exception|fail(?:s|ed)?|fatal|panic(?:ked)?|cannot|can't|could ?n[o']t|unable|invalid|malformed|corrupt(?:ed)?|unexpected|refused|denied|unreachable|timed out|too (?:many|large|long)|bad))\b(?!=|":|: ?\d)/i
const LEVEL = /\b(?:WARN(?:ING)?|ERR(?:OR)?|FATAL)\b(?!=)|^(?:panic|fatal error|Error): /
/** The rest of a stack trace, whose first line is kept. */
const CONTINUATION = /^(?:\s|$|goroutine \d|created by |\S+\(.*\)$)/
/** java.util.logging puts the time, class and method on a line before the level. */
const JAVA_HEADER = /^[A-Z][a-z]{2} \d\d?, \d{4} \d\d?:\d\d:\d\d\s[AP]M \S+(?: \S+)?$/
/** The value of a field that names a member. */
const MEMBER_FIELD = /\b((?:peer|member|node|name|host|from|to|target)=)(?:"[^"]*"|[^\s,}]+)/g
/** The digits that decide whether a line is an error. The others are left out of its shape. */
const MEANINGFUL_DIGITS = /\b0(?= )|(?<=(?:level|severity)"?[:=] ?"?)\d/g
const HEAD_WORDS = 3
const SEVERITY = ['unknown', 'warn', 'error'] as const

type Entry = Pick<MemberError, 'signature' | 'level' | 'isGuessed'>

/** Undefined if the line is no error. */
function entryOf(line: string, source: LogSource): Entry | undefined {
  const header = levelInHeader(line)
  const isContinuation = header === undefined && (CONTINUATION.test(line) || JAVA_HEADER.test(line))
  if (isContinuation && source !== 'event') return undefined
  const record = unwrap(line)
  const ofRecord = record.level ?? levelInFields(record)
  const stated = ofRecord ?? header?.level
  if (stated === 'info' || stated === 'debug') return undefined
  const { text } = asWarning(record)
  const isError = source === 'event' || LEVEL.test(text)
  const isGuessed = !stated && !isError && source === 'stderr' && ERROR_WORDING.test(text)
  const level = stated ?? (isError || isGuessed ? 'error' : 'unknown')
  if (level === 'unknown' && source === 'stdout') return undefined
  const message = ofRecord === undefined && header ? header.message : text
  const signature = lineSignature(quotable(message.replace(MEMBER_FIELD, '$1#')))
  if (signature === '') return undefined
  return { signature, level, ...(isGuessed && { isGuessed }) }
}

export class ErrorLog {
  /** The lines that were not counted, because there were too many signatures. */
  cut = 0
  readonly #errors = new Map<string, MemberError>()
  /** Most lines repeat, and unwrapping and redacting them is slow. Null stands for a line that is no error. */
  readonly #byShape = new Map<string, MemberError | null>()

  take(members: readonly string[], text: string, source: LogSource): void {
    const line = text.slice(0, LINE_CHARS_MAX)
    const shape =
      source +
      shapeOf(line.replace(MEANINGFUL_DIGITS, (digit) => `<${'abcdefghij'[Number(digit)]}>`))
    let error = this.#byShape.get(shape)
    if (error === undefined) error = this.#errorFor(line, source)
    if (error === undefined) this.cut += 1
    else if (this.#byShape.size < SHAPES_MAX) this.#byShape.set(shape, error)
    if (error) add(error, 1, members)
  }

  /** Removes the errors that the lines of a crash report were counted as. */
  forget(lines: readonly string[]): void {
    const entries = lines.flatMap((line) => entryOf(line.slice(0, LINE_CHARS_MAX), 'stderr') ?? [])
    for (const { signature } of entries) this.#remove(signature)
  }

  /** Most frequent first. */
  recorded(): MemberError[] {
    return structuredClone([...this.#errors.values()]).sort((a, b) => b.count - a.count)
  }

  /** Null if the line is no error, and undefined if the table is full. */
  #errorFor(line: string, source: LogSource): MemberError | null | undefined {
    const entry = entryOf(line, source)
    if (entry === undefined) return null
    const { signature, level } = entry
    const sameLevel = [...this.#errors.values()].filter((one) => one.level === level)
    const error =
      this.#errors.get(signature) ??
      sameLevel.find((one) => isSameLogMessage(one.signature, signature)) ??
      this.#insert({ ...entry, count: 0, members: [], example: quotable(line) }, sameLevel)
    if (error === undefined) return undefined
    if (SEVERITY.indexOf(level) > SEVERITY.indexOf(error.level))
      Object.assign(error, { level, example: quotable(line) })
    return error
  }

  #insert(error: MemberError, sameLevel: readonly MemberError[]): MemberError | undefined {
    const family = familyOf(
      error.signature,
      sameLevel.map(({ signature }) => signature),
    )
    if (family !== undefined) {
      error.signature = family
      const relatives = sameLevel.filter(({ signature }) => isSameLogMessage(family, signature))
      error.example = relatives[0]?.example ?? error.example
      for (const { signature, count, members } of relatives) {
        add(error, count, members)
        this.#remove(signature)
      }
    } else if (sameLevel.length >= SIGNATURES_PER_LEVEL_MAX && !this.#makeRoom(error, sameLevel)) {
      return undefined
    }
    this.#errors.set(error.signature, error)
    return error
  }

  /** A message that ends in free text cannot be folded. Its variants give way to a message that starts differently. */
  #makeRoom(error: MemberError, sameLevel: readonly MemberError[]): boolean {
    const headOf = ({ signature }: MemberError): string =>
      signature.split(' ', HEAD_WORDS).join(' ')
    const groups = Map.groupBy(sameLevel, headOf)
    const [largest = []] = [...groups.values()].sort((a, b) => b.length - a.length)
    const last = largest.at(-1)
    if (!last || largest.length <= (groups.get(headOf(error))?.length ?? 0) + 1) return false
    this.cut += last.count
    this.#remove(last.signature)
    return true
  }

  #remove(signature: string): void {
    if (this.#errors.delete(signature)) this.#byShape.clear()
  }
}

function add(error: MemberError, count: number, members: readonly string[]): void {
  error.count += count
  if (error.members.length < MEMBERS_MAX)
    error.members = [...new Set([...error.members, ...members])].slice(0, MEMBERS_MAX)
}
