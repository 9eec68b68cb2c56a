/** The released `LogsByHost`: splits one file into a `MemberLog` per host. */

import { EntryReader } from '../../explain/logs/entry-reader.ts'
import { ENTRY_CHARS_MAX } from '../../explain/logs/framing/framer.ts'
import { mayBeGossip } from '../../explain/logs/match-message.ts'
import { type Section, unwrap } from '../../readers/logs/unwrap.ts'
import { type MemberLog, MemberLogParser } from './parse-member-log.ts'

const HOSTS_MAX = 100_000

export class LogsByHost {
  readonly #entries = new EntryReader({
    entry: (text, _, section) => this.#addEntry(text, section),
    skip: () => {},
  })
  readonly #logs: { readonly host: string; readonly log: MemberLogParser }[] = []
  readonly #currentByHost = new Map<string, MemberLogParser>()

  push(piece: Uint8Array): void {
    this.#entries.push(piece)
  }

  /** The logs that mention members. `host` is empty if the lines do not state one. */
  end(): { readonly host: string; readonly log: MemberLog }[] {
    this.#entries.end()
    const logs = this.#logs.map(({ host, log }) => ({ host, log: log.end() }))
    const relevant = logs.filter(({ log }) => log.told > 0)
    return relevant.length === 0 ? logs.slice(0, 1) : relevant
  }

  #addEntry(entry: string, section: Section | undefined): void {
    // Any other line can supply neither an event nor a time.
    if (this.#logs.length > 0 && !/\d:\d\d:\d\d|info/i.test(entry) && !mayBeGossip(entry)) return
    const record = unwrap(entry.slice(0, ENTRY_CHARS_MAX), section)
    const origin = record.pod ?? record.host ?? ''
    const host = origin.startsWith('localhost') ? '' : origin
    const log = this.#currentByHost.get(host) ?? this.#startLog(host)
    if (!log.take(entry, record)) this.#startLog(host).take(entry, record)
  }

  #startLog(host: string): MemberLogParser {
    const log = new MemberLogParser()
    if (this.#logs.length < HOSTS_MAX) {
      this.#logs.push({ host, log })
      this.#currentByHost.set(host, log)
    }
    return log
  }
}
