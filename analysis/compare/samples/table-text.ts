/** Removes the text around a table. The other lines keep their numbers. */
import { isCaption } from './rows.ts'

/** Google Benchmark describes the machine above its header. */
const PREAMBLE = /^(?:.*\n){1,30}?(?=name,iterations,real_time,)/
/** `Error  : Half of…` is BenchmarkDotNet's legend. */
const ERROR = /\b(?:error|failed|panic|fatal|traceback|killed|aborted|fault)\b(?! +:)/i
const MARKDOWN_RULE = /^[ |]{0,4}:?-{3}[-: ]*\|[-:| ]*$/gm

export function tableText(text: string): string {
  if (text.match(MARKDOWN_RULE)?.length === 1) return markdownTable(text)
  return text.replace(PREAMBLE, (lines) =>
    lines.startsWith('name,') ? lines : lines.replace(/.+/g, ''),
  )
}

/** A line that directly follows the rows stays, because it may be the message of a failed run. So does a later error. */
function markdownTable(page: string): string {
  const lines = page.split('\n')
  const header = lines.findIndex((line) => line.match(MARKDOWN_RULE)) - 1
  // Below several rows, a rule sets off their total.
  if (/\|.*\d/.test(lines[header - 1] ?? '')) return page
  const lastRow = lines.findLastIndex((line) => /\|.*\||\| *\d/.test(line))
  const gap = lines.findIndex((line, at) => at > lastRow && /^\s*(?:```)?$/.test(line))
  const isKept = (line: string, at: number): boolean =>
    at < header ? isCaption(line) : gap === -1 || at < gap || ERROR.test(line)
  return lines
    .map((line, at) => (isKept(line, at) ? line.replace(/\*\*([^*|]+)\*\*/g, '$1') : ''))
    .join('\n')
}
