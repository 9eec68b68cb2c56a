/**
 * Splits folded stacks into stacks and weights. A weight may have a fraction, and the differential form of
 * `difffolded.pl` and `inferno-diff-folded` has two: before and after.
 */

const WEIGHT = /^(?:\d+\.?\d*|\.\d+)(?:e[+-]?\d{1,2})?$/i
const WEIGHT_CHARS_MAX = 64
/** The last line of a file may be cut, and a paste may have a prompt. */
const DIFFERENTIAL_SHARE_MIN = 0.75
/** This many lines decide the form of a file. */
const EXAMINED_LINES = 1000

export type FoldedLine = { readonly stack: string; readonly weight: number }

/** Undefined if the line does not end in a weight. */
export function foldedLine(line: string): FoldedLine | undefined {
  const text = line.trimEnd()
  const gap = Math.max(text.lastIndexOf(' '), text.lastIndexOf('\t'))
  const digits = text.slice(gap + 1)
  if (gap < 0 || digits.length > WEIGHT_CHARS_MAX || !WEIGHT.test(digits)) return undefined
  const weight = Number(digits)
  return weight > Number.MAX_SAFE_INTEGER ? undefined : { stack: text.slice(0, gap), weight }
}

/** One side of a line with two weights. */
export function differentialLine(line: string, side: 'before' | 'after'): FoldedLine | undefined {
  const after = foldedLine(line)
  const before = after && foldedLine(after.stack)
  if (after === undefined || before === undefined || before.stack.trim() === '') return undefined
  return side === 'before' ? before : { stack: before.stack, weight: after.weight }
}

/**
 * A name can end in a number too (`worker 3`). That is the explanation if few lines have one, if callers have one, or if
 * little else tells the stacks apart.
 */
export function isDifferential(lines: readonly string[]): boolean {
  const weighted = lines
    .slice(0, EXAMINED_LINES)
    .filter((line) => !line.startsWith('# ') && foldedLine(line) !== undefined)
  const stacks = weighted.flatMap((line) => differentialLine(line, 'after')?.stack ?? [])
  if (stacks.length === 0 || stacks.length < weighted.length * DIFFERENTIAL_SHARE_MIN) return false
  const numbered = new Set(weighted.map((line) => foldedLine(line)?.stack))
  if (new Set(stacks).size < numbered.size / 2) return false
  // The first frame is left out, because it is often a numbered thread.
  const callers = stacks.flatMap((stack) => stack.split(';').slice(1, -1))
  return callers.filter((name) => foldedLine(name) !== undefined).length <= callers.length / 2
}
