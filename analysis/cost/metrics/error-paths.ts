/** Recognizes the statements that run only after an error, which no healthy workload reaches. Lines have no spaces. */
import type { SourceFunction } from '../../readers/source-outline.ts'

/** A statement that makes an error and leaves with it. `return value, err` may also be a success, and is not among them. */
const RAISES = new RegExp(
  [
    String.raw`^return(?:[\w"{}.]+,)*(?:fmt\.Errorf\(|errors\.New\(|(?:\w+\.)?[eE]rr[A-Z]\w*$)`,
    String.raw`^(?:return)?Err\(`,
    '^return-(?:1|E[A-Z]+);',
    String.raw`^(?:thrownew|panic!?\(|(?:anyhow::)?bail!|unreachable!)`,
  ].join('|'),
)
/** The line that opens a block for an error, in Go, Rust, TypeScript or C++. */
const HANDLES = /[eE]rr!=nil(?:&&[^|]*)?\{$|^(?:(?:\}else)?iflet)?Err\(.*\{$|^\}?catch\b/

export function isErrorPath({ firstLine, lines }: SourceFunction, line: number): boolean {
  const index = line - firstLine
  return (
    RAISES.test(lines[index] ?? '') ||
    openBlocksAfter(lines.slice(0, index)).some((header) => HANDLES.test(header))
  )
}

/** The first line of each block that these lines leave open. */
function openBlocksAfter(lines: readonly string[]): string[] {
  const headers: string[] = []
  for (const line of lines) {
    for (const [brace] of line.matchAll(/[{}]/g)) {
      if (brace === '{') headers.push(line)
      else headers.pop()
    }
  }
  return headers
}
