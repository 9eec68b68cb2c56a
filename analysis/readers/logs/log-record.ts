/** A log entry with its envelopes removed, and what one envelope contributes to it. */
import type { Timestamp } from './timestamps.ts'

export type Level = 'debug' | 'info' | 'warn' | 'error'

/** Keys are in lower case; nested keys are joined with dots. */
export type Fields = ReadonlyMap<string, string>

/** The content of one envelope. `message` may be another envelope. */
export type Layer = {
  message: string
  time?: Timestamp | undefined
  level?: Level | undefined
  /** The program, module or source file that logged the message. */
  logger?: string | undefined
  fields?: Fields | undefined
  pod?: string | undefined
  host?: string | undefined
  /** A container name or line prefix. It is unique within one file only. */
  tag?: string | undefined
  /** The file that the line was copied from. */
  file?: string | undefined
  /** Values outside the message that may identify the member that logged it, keyed by field name or position. */
  marks?: Fields | undefined
}

export type LogRecord = Readonly<Omit<Layer, 'marks'>> & {
  /** The fields and marks of all layers, from the outside in. */
  readonly marks: readonly Fields[]
  /** The loggers of all layers, separated by spaces. */
  readonly logger: string
  /** The outermost timestamp, which can be less complete than `time`. */
  readonly outerTime: Timestamp | undefined
}

/** Removes one layer, or returns undefined if the text does not start with this envelope. */
export type Envelope = (text: string) => Layer | undefined

const LEVEL_WORDS: Readonly<Record<Level, string>> = {
  debug: 'trace trc debug debu dbg',
  info: 'info inf information notice',
  warn: 'warn warning wrn',
  error: 'error erro err eror crit critical fatal fata panic',
}
const LEVELS = new Map(
  Object.entries(LEVEL_WORDS).flatMap(([level, words]) =>
    words.split(' ').map((word) => [word, level as Level] as const),
  ),
)

export function parseLevel(word: string | undefined): Level | undefined {
  return word === undefined ? undefined : LEVELS.get(word.toLowerCase())
}
