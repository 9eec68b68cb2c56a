/**
 * Decides which pod, host or container wrote each line of a file, using the line's envelope: the metadata that a log
 * collector, such as syslog or Docker, adds around the message.
 */

import type { LogRecord } from '../../readers/logs/log-record.ts'
import { redact } from '../../readers/logs/redact.ts'
import { isGenericName, labelFiles } from './file-labels.ts'

/**
 * The minimum number of lines needed to conclude that a tag is a per-line id. With fewer, each line could really come
 * from a different container.
 */
const LINE_IDS_MIN = 10

export class Origins {
  readonly #fileLabel: string
  /** The containers and files seen on each host; the key is empty for lines without a host. */
  readonly #partsByHost = new Map<string, Set<string>>()
  readonly #hostCountByPart = new Map<string, number>()
  readonly #fileLabels = new Map<string, string>()
  /** Caches the label chosen for each origin, so that it stays the same for the rest of the file. */
  readonly #labelsByOrigin = new Map<string, string>()

  /** Maps a lower-case label to its first spelling, because host names are case-insensitive. */
  readonly #spellings = new Map<string, string>()
  #previousLabel: string
  /** Set if the tags (line prefixes) turn out to be per-line numbers or ids rather than writer names. */
  #ignoresTags = false

  /** `fileLabel` names the writer of lines that do not state their origin. */
  constructor(fileLabel: string) {
    this.#fileLabel = fileLabel
    this.#previousLabel = fileLabel
  }

  /** Call this before `labelOf`: whether a name identifies a writer depends on the other names in the file. */
  learn(records: readonly LogRecord[]): void {
    const files = new Set(records.map(({ file }) => file).filter((file) => file !== undefined))
    if ([...files].some((file) => !this.#fileLabels.has(file))) {
      for (const [file, label] of labelFiles([...files, ...this.#fileLabels.keys()])) {
        if (!this.#fileLabels.has(file)) this.#fileLabels.set(file, label)
      }
    }
    const tags = records.flatMap(({ tag }) => tag ?? [])
    this.#ignoresTags ||=
      (tags.length >= LINE_IDS_MIN || tags.every((tag) => /^\d{4,}$/.test(tag))) &&
      tags.length > 1 &&
      new Set(tags).size > 0.8 * tags.length &&
      tags.every((tag) => /^[a-z]{0,8}[_-]?(?:\d{4,}|[\da-f-]{8,})$|^\d+$/i.test(tag))
    for (const record of records) {
      const part = this.#partOf(record)
      if (part === '') continue
      const parts = this.#partsByHost.get(hostOf(record)) ?? new Set()
      if (parts.has(part)) continue
      this.#partsByHost.set(hostOf(record), parts.add(part))
      this.#hostCountByPart.set(part, (this.#hostCountByPart.get(part) ?? 0) + 1)
    }
  }

  /**
   * Returns the label of the record's writer. Call it in file order: a line with neither a time nor an origin is a
   * continuation of the previous line.
   */
  labelOf(record: LogRecord): string {
    const { time, pod, host, tag, file } = record
    if ((time ?? pod ?? host ?? tag ?? file) === undefined) return this.#previousLabel
    this.#previousLabel = this.peek(record)
    this.#spellings.set(this.#previousLabel.toLowerCase(), this.#previousLabel)
    return this.#previousLabel
  }

  /** Like `labelOf`, but does not affect the labels of other lines. */
  peek(record: LogRecord): string {
    const label = this.#originOf(record).normalize('NFKC').trim() || this.#fileLabel
    return (
      this.#spellings.get(label.toLowerCase()) ??
      (label === this.#fileLabel ? label : redact(label))
    )
  }

  #originOf(record: LogRecord): string {
    if (record.pod !== undefined) return record.pod
    const host = hostOf(record)
    const part = this.#partOf(record)
    if (part === '') return host || this.#fileLabel
    const key = `${host}/${part}`
    const label = this.#labelsByOrigin.get(key) ?? this.#chooseLabel(host, part)
    if (this.#partsByHost.get(host)?.has(part)) this.#labelsByOrigin.set(key, label)
    return label
  }

  #chooseLabel(host: string, part: string): string {
    if (this.#partsByHost.get(host)?.size !== 1) {
      return host === '' || this.#hostCountByPart.get(part) === 1 ? part : `${host}/${part}`
    }
    // Docker Compose names the container "consul-1" on every host, so such a name does not identify the writer.
    return host || (isGenericName(part) && /(?:\D|\D1)$/.test(part) ? this.#fileLabel : part)
  }

  #partOf(record: LogRecord): string {
    const { file } = record
    const tag = this.#ignoresTags ? undefined : record.tag
    const fileLabel = file === undefined || hostOf(record) ? undefined : this.#fileLabels.get(file)
    if (
      tag === undefined ||
      (isGenericName(tag) && (fileLabel || !/\d|server|client|agent/.test(tag)))
    )
      return fileLabel ?? ''
    return tag
  }
}

function hostOf({ host = '' }: LogRecord): string {
  return host.startsWith('localhost') ? '' : host
}
