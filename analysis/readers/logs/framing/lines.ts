/** One entry per line, which is the default framing. */
import { TextLines } from '../../../records/text-lines.ts'
import { ENTRY_CHARS_MAX, type EntrySink, type Framer } from './framer.ts'

const CRI_HEADER = /^\d{4}-\S+ std(?:out|err) ([FP]) /
const FILE_HEADER = /^==> (.+) <==$/

/** Calls `take` for every line, and `finish` after the last one. */
export function byLine(take: (text: string, line: number) => void, finish: () => void): Framer {
  const splitter = new TextLines()
  let line = 0
  return {
    push(text) {
      for (const next of splitter.push(text)) take(next, ++line)
    },
    end() {
      for (const last of splitter.end()) take(last, ++line)
      finish()
    },
  }
}

/** Joins partial CRI lines, and applies the file headers that `tail` and `head` print. */
export function lines(sink: EntrySink): Framer {
  let filename: string | undefined
  let pending = ''
  let firstLine = 0
  const flush = (): void => {
    if (pending !== '')
      sink.entry(filename ? JSON.stringify({ filename, line: pending }) : pending, firstLine)
    pending = ''
  }
  return byLine((text, line) => {
    const cri = CRI_HEADER.exec(text)
    if (cri === null || pending === '') {
      flush()
      filename = FILE_HEADER.exec(text)?.[1] ?? filename
      pending = text
      firstLine = line
    } else if (pending.length <= ENTRY_CHARS_MAX) pending += text.slice(cri[0].length)
    if (cri?.[1] !== 'P') flush()
  }, flush)
}
