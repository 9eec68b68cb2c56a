/** Splits chunked text into lines in linear time. */

/** Longer lines are truncated, because regular expressions can fail on them. */
const LINE_CHARS_MAX = 2 ** 20

export class TextLines {
  #rest = ''

  /** Returns the lines completed by this chunk. */
  push(text: string): string[] {
    const lines = text.split('\n')
    lines[0] = this.#rest.length > LINE_CHARS_MAX ? this.#rest : this.#rest + lines[0]
    this.#rest = lines.pop() ?? ''
    return lines.some(isLong) ? lines.map(shortened) : lines
  }

  /** The last line, if no line break ends it. */
  end(): string[] {
    const last = shortened(this.#rest)
    this.#rest = ''
    return last === '' ? [] : [last]
  }
}

/** Splits text into lines, without line endings. */
export function linesOf(text: string): string[] {
  const lines = new TextLines()
  const whole = [...lines.push(text), ...lines.end()]
  return whole.map((line) => (line.endsWith('\r') ? line.slice(0, -1) : line))
}

function isLong(line: string): boolean {
  return line.length > LINE_CHARS_MAX
}

function shortened(line: string): string {
  return isLong(line) ? line.slice(0, LINE_CHARS_MAX) : line
}
