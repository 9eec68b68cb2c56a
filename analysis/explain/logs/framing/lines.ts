/** One entry per line, which is the default framing. */

import type { Section } from '../../../readers/logs/unwrap.ts'
import { TextLines } from '../../../records/text-lines.ts'
import { ENTRY_CHARS_MAX, type EntrySink, type Framer } from './framer.ts'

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
export class PlainLines {
  readonly #sink: EntrySink
  #section: Section | undefined
  #pending = ''
  #firstLine = 0

  constructor(sink: EntrySink) {
    this.#sink = sink
  }

  take(text: string, line: number): void {
    const cri = CRI_HEADER.exec(text)
    if (cri === null || this.#pending === '') {
      this.flush()
      if (this.#sink.claims?.(text.slice(0, ENTRY_CHARS_MAX), line)) return
      if (text.length < ENTRY_CHARS_MAX) this.#section = sectionAfter(text.trim(), this.#section)
      this.#pending = text
      this.#firstLine = line
    } else if (this.#pending.length <= ENTRY_CHARS_MAX) this.#pending += text.slice(cri[0].length)
    if (cri?.[1] !== 'P') this.flush()
  }

  /** Passes on a complete entry, with the origin that its section states. */
  entry(text: string, line: number): void {
    this.#sink.entry(text.slice(0, ENTRY_CHARS_MAX + 1), line, this.#section)
  }

  flush(): void {
    if (this.#pending !== '') this.entry(this.#pending, this.#firstLine)
    this.#pending = ''
  }
}

/** The name of each group is the field that it supplies. */
const HEADERS: readonly RegExp[] = [
  // tail and head.
  /^==> (?<file>.+) <==$/,
  // Ansible and parallel-ssh.
  /^(?<host>[\w.-]+) \| (?:CHANGED|SUCCESS|FAILED) \| rc=\d+ >>$/,
  /^\[\d+\] [\d:]{8} \[SUCCESS\] (?<host>[\w.-]+)$/,
  // kubectl cluster-info dump.
  /^==== START logs for container \S+ of pod [\w-]+\/(?<pod>\S+) ====$/,
]
const END = /^==== END logs for container /
/** Headings such as `### web-1` and `--- web-1 ---`. The word in the heading may or may not name the log's source. */
const HEADING =
  /^(?!==> )[#=*~>-]{2,80} ?(?:[A-Za-z ]{1,20}:? )?(\w[\w./@-]{0,200}):?(?: ?[#=*~<-]{2,80})?$/
const LOGS_COMMAND =
  /^(?:.{0,80}[$#%❯] )?(kubectl|oc|docker|podman) ((?:\S+ ){0,4}logs [^|>]{1,300})/
const FLAG_WITH_VALUE =
  /^(?:-[ncl]|--(?:namespace|container|selector|context|kubeconfig|tail|since|since-time|until))$/

/**
 * The section that applies from this line on. When several logs are in one file, a header states the origin of the
 * lines below it. The section is empty if its header names no single origin.
 */
function sectionAfter(line: string, current: Section | undefined): Section | undefined {
  if (line.includes(' logs ')) {
    if (END.test(line)) return undefined
    const [, program, args] = LOGS_COMMAND.exec(line) ?? []
    if (args !== undefined) return commandSection(program === 'kubectl' || program === 'oc', args)
  }
  const headerOrigin = HEADERS.find((header) => header.test(line))?.exec(line)?.groups
  if (headerOrigin !== undefined || (current !== undefined && current.marks === undefined))
    return headerOrigin ?? current
  const heading = HEADING.exec(line)?.[1]
  return heading === undefined ? current : { marks: new Map([['heading', heading]]) }
}

function commandSection(isPod: boolean, args: string): Section {
  const [verb, target = ''] = args
    .split(/ +/)
    .filter((word, at, all) => !word.startsWith('-') && !FLAG_WITH_VALUE.test(all[at - 1] ?? ''))
  const name = /^(?:pods?\/)?([\w.-]+)$/.exec(target)?.[1]
  if (verb !== 'logs' || name === undefined) return {}
  return isPod ? { pod: name } : { tag: name }
}
