/** One entry per line, which is the default framing. */
import { TextLines } from '../../../records/text-lines.ts'
import { ENTRY_CHARS_MAX, type EntrySink, type Framer } from './framer.ts'
import { type Section, sectionHeader } from './section-header.ts'

const CRI_HEADER = /^\d{4}-\S+ std(?:out|err) ([FP]) /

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

/** Joins partial CRI lines, and applies section headers. */
export function lines(sink: EntrySink): Framer {
  let section: Section | undefined
  let pending = ''
  let firstLine = 0
  const flush = (): void => {
    if (pending !== '')
      sink.entry(section ? JSON.stringify({ ...section, line: pending }) : pending, firstLine)
    pending = ''
  }
  return byLine((text, line) => {
    const cri = CRI_HEADER.exec(text)
    if (cri === null || pending === '') {
      flush()
      section = sectionHeader(text) ?? section
      pending = text
      firstLine = line
    } else if (pending.length <= ENTRY_CHARS_MAX) pending += text.slice(cri[0].length)
    if (cri?.[1] !== 'P') flush()
  }, flush)
}
