/** The file name and line number that grep and ripgrep print before a match (`:`) or a context line (`-`). */
import type { Layer } from '../log-record.ts'

const LOG_FILE = String.raw`(?:[A-Z]:)?[\w./\\@~-]{1,300}?\.(?:log|txt|out|err|jsonl?)(?:\.\d+|-\d{8})?(?:\.gz)?`
const PATH = String.raw`[\w.@~-]{0,100}/[\w./@~-]{1,300}`
/** A line number is not the start of a date or time. */
const NUMBER = String.raw`(?!\d{4}-\d\d-\d\d|\d\d:\d\d:\d\d)\d+[:-]`
const PREFIX = new RegExp(`^(?:(?:(${LOG_FILE})[:-]|(${PATH}):)(?:${NUMBER})?|${NUMBER})`)

export function grep(text: string): Layer | undefined {
  const match = PREFIX.exec(text)
  return match ? { message: text.slice(match[0].length), file: match[1] ?? match[2] } : undefined
}
