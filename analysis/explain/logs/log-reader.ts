/**
 * Turns log files into observations. Events are processed in batches, because a file's sort order, a banner's time and
 * a line's writer can only be inferred from the surrounding lines. Memory use does not grow with file length.
 */

import type { LogRecord } from '../../readers/logs/log-record.ts'
import { memoized } from '../../readers/logs/memoized.ts'
import { quotable } from '../../readers/logs/redact.ts'
import { SecretLines } from '../../readers/logs/secrets/secret-lines.ts'
import type { Timestamp } from '../../readers/logs/timestamps.ts'
import { type Section, unwrap } from '../../readers/logs/unwrap.ts'
import {
  asWarning,
  lacksFiles,
  mayBeWarning,
  type Warning,
  warningIn,
} from '../../readers/logs/warning.ts'
import { type ObservationSink, UNKNOWN_WRITER } from '../../records/observation.ts'
import { append } from '../history/events.ts'
import type { SourceCoverage } from '../model/coverage.ts'
import { applyContextLines } from './context-lines.ts'
import { EntryReader } from './entry-reader.ts'
import { ENTRY_CHARS_MAX } from './framing/framer.ts'
import { namespaceOf } from './kubernetes-origin.ts'
import { markTimeoutsAfterLateLines } from './late-lines.ts'
import { ListReader } from './list-reader.ts'
import { Listings } from './listings.ts'
import { LogCoverage } from './log-coverage.ts'
import {
  dropJoinSummaries,
  fillTimes,
  isBanner,
  isNewestFirst,
  LogClock,
  type LogEvent,
} from './log-event.ts'
import { isAboutMembership, matchMessage, mayBeGossip, quoteOf } from './match-message.ts'
import { Origins } from './origins.ts'
import type { Fact } from './products/message-table.ts'
import { UnreadTable } from './unread-table.ts'
import { WriterField } from './writer-field.ts'
import { Writers } from './writers.ts'

const BATCH_CHARS = 2 ** 20
/**
 * Lines that are neither gossip nor warnings only supply the time span and log level, so only the first lines, the last
 * line and one line in this many are parsed.
 */
const SAMPLE_EVERY = 500

/**
 * Matches the start of a log entry. A second match on one line means that line breaks were lost, so some entries cannot
 * be recognized.
 */
const ENTRY_HEADER = /\d\d:\d\d:\d\d\S{0,16} \[[A-Z]{3,5}\] +(?:[\w.]+: )?(?:memberlist|serf): /g

/** What kubectl, the kubelet and journald print in place of log lines. */
const LOST_LINES =
  /unable to retrieve container logs for |failed to try resolving symlinks in |Error from server[ :]|Suppressed \d+ messages from (?:consul|nomad|serf|docker|loki|mimir|tempo|\S*alertmanager)/

/** Errors of the gossip port's own socket. They are harmless only for as long as a shutdown takes. */
const CLOSED_PORT = /\b(?:udp|accept tcp)\b.{0,200}use of closed network connection/
const [START_S, SHUTDOWN_S] = [60, 60]
const READY = /^(?:\w+ started$|Synced node|Listening on)|agent running/
const PROGRESS = /\b(?:start(?:ed|ing)|running|listening|ready|completed?|synced|retry|joining)/i

/** Facts about the writer itself. They are dropped if the writer is unknown. */
const ABOUT_WRITER = new Set(['self', 'started', 'stopping'])

const quote = memoized(quoteOf)

/** What the files of one input share. */
type Context = {
  readonly listings: Listings
  readonly nearS: number
  readonly writers: Map<string, Writers>
  readonly unread: UnreadTable
  /** Masks the secrets whose values the caller knows. */
  readonly maskKnown: (text: string) => string
}

export class LogReader {
  readonly #context: Context
  readonly #files: LogCoverage[] = []
  readonly #levelsByLabel = new Map<string, Set<LogRecord['level']>>()

  /** A timestamp without a year is placed in the year closest to `nearS`. */
  constructor(
    observe: ObservationSink,
    nearS: number,
    maskKnown: Context['maskKnown'] = (text) => text,
  ) {
    this.#context = {
      listings: new Listings(observe),
      nearS,
      writers: new Map(),
      unread: new UnreadTable(),
      maskKnown,
    }
  }

  /**
   * The sink for observations from packet captures that accompany the logs, so that a pod list can map their addresses
   * to names.
   */
  get observe(): ObservationSink {
    return this.#context.listings.observe
  }

  /**
   * Processes the member and pod lists. Call once, after all input. `captureCoverage` describes the packet captures.
   */
  finish(captureCoverage: readonly SourceCoverage[] = []): void {
    const timesS = [...this.coverage(), ...captureCoverage]
      .flatMap(({ fromS, toS }) => [fromS ?? [], toS ?? []].flat())
      .sort((a, b) => a - b)
    this.#context.listings.finish(timesS[0] ?? Number.NaN, timesS.at(-1) ?? Number.NaN)
  }

  /** Files are read one at a time. `label` names the writer of lines that do not state their origin. */
  open(source: string, label: string): LogFile {
    const levels = this.#levelsByLabel.get(label) ?? new Set()
    const coverage = new LogCoverage(source, levels)
    this.#levelsByLabel.set(label, levels)
    this.#files.push(coverage)
    return new LogFile(source, label, coverage, this.#context)
  }

  /** One entry per file, in the order in which they were opened. */
  coverage(): SourceCoverage[] {
    const unread = this.#context.unread.bySource()
    return this.#files.map((file) => file.result(unread))
  }
}

export class LogFile {
  readonly #source: string
  readonly #label: string
  readonly #writerField = new WriterField()
  readonly #secretLines = new SecretLines()
  readonly #context: Context
  readonly #clock: LogClock
  readonly #origins: Origins
  readonly #coverage: LogCoverage
  readonly #lists: ListReader
  readonly #entries = new EntryReader({
    entry: (text, line, section) => this.#addEntry(this.#secretLines.mask(text), line, section),
    claims: (content, line) => this.#lists.claims(content, line),
    skip: (reason) => this.#coverage.skip(reason),
  })
  #events: LogEvent[] = []
  #unrelated: LogEvent[] = []
  /** The syslog programs that wrote gossip lines. The name is empty in other envelopes. */
  readonly #programs = new Set<string>()
  /** By line. A fatal error often has no timestamp, and then gets that of the line before it. */
  readonly #fatalTimes = new Map<number, Timestamp | undefined>()
  /** By writer: when its port was first closed, since it last started or saw a member join. */
  readonly #closedAtS = new Map<string, number>()
  /** The time of the last start, until the process is ready. */
  #startS = Number.NEGATIVE_INFINITY
  #failedStep: { readonly line: number; readonly lastLine: number } | undefined
  #isInPage = false
  #lastTime: Timestamp | undefined
  #batchChars = 0
  #entryCount = 0
  #lastUnparsed = ''
  #lastS = Number.NaN

  constructor(source: string, label: string, coverage: LogCoverage, context: Context) {
    this.#source = source
    this.#label = label
    this.#context = context
    this.#clock = new LogClock(context.nearS)
    this.#origins = new Origins(label)
    this.#lists = new ListReader(source, coverage, context.listings)
    this.#coverage = coverage
  }

  push(chunk: Uint8Array): void {
    this.#entries.push(chunk)
  }

  end(): void {
    this.#entries.end()
    this.#unrelated.push(unrelatedEvent(unwrap(this.#lastUnparsed), 0))
    this.#flush()
  }

  #addEntry(entry: string, line: number, section: Section | undefined): void {
    this.#entryCount += 1
    const isCandidate = mayBeGossip(entry)
    const isNotable = isCandidate || mayBeWarning(entry)
    if (LOST_LINES.test(entry)) this.#noteLostLines(entry, line)
    if (entry.length > ENTRY_CHARS_MAX && isCandidate) this.#coverage.skip('too-long')
    else if (isNotable || this.#entryCount < SAMPLE_EVERY || this.#entryCount % SAMPLE_EVERY === 0)
      this.#parse(entry.slice(0, ENTRY_CHARS_MAX), line, isCandidate, section)
    else {
      this.#coverage.skip('unrelated')
      this.#lastUnparsed = entry
    }
  }

  #noteLostLines(entry: string, line: number): void {
    const notice = LOST_LINES.exec(unwrap(entry).message)
    if (notice?.index !== 0) return
    this.#coverage.warn({
      message: `${this.#source}:${line}: lines are missing from the log (${quotable(notice.input)})`,
      advice: 'Collect it again, or export it from your log store.',
      isBlindSpot: true,
    })
  }

  #parse(entry: string, line: number, isCandidate: boolean, section?: Section): void {
    // The concatenation copies the entry. In V8 a substring keeps the whole chunk that it came from alive.
    const record = unwrap(` ${this.#context.maskKnown(entry)}`, section)
    // A proxy's error page, which a log may quote over many lines, says nothing about the writer.
    this.#isInPage &&= !record.level && !/^(?:panic|fatal error):/.test(record.message)
    this.#isInPage ||= entry.includes('<') && /<(?:!doctype )?html.{0,400}>\s*$/i.test(entry)
    const isPageText = !record.level && (this.#isInPage || record.message.startsWith('<'))
    this.#isInPage &&= !/<\/html>/i.test(entry)
    const warning = isPageText ? undefined : warningIn(record, entry)
    const isGossip =
      warning !== undefined &&
      (isAboutMembership(record, warning) ||
        (lacksFiles(warning) && this.#programs.has(programOf(record))))
    const match = isCandidate || isGossip ? matchMessage(record, isGossip) : undefined
    this.#clock.learn(record)
    this.#batchChars += entry.length
    this.#lastTime = record.time ?? this.#lastTime
    if (warning?.isFatal || warning?.mayEndStart) this.#fatalTimes.set(line, this.#lastTime)
    this.#followStart(record, line, match?.facts ?? [], warning)
    if (match === undefined) {
      this.#coverage.skip('unrelated')
      this.#unrelated.push(unrelatedEvent(record, line, warning))
    } else {
      const { facts, text, isWan, product, isKnown } = match
      const innerHeaders = text.includes(' [') ? text.match(ENTRY_HEADER) : null
      const headers = (record.level ? 1 : 0) + (innerHeaders?.length ?? 0)
      if (headers > 1) this.#coverage.skip('malformed')
      else this.#coverage.addMessage(match)
      this.#programs.add(programOf(record))
      const unread = isKnown ? undefined : { ...(warning ?? asWarning(record)), isGossip: true }
      this.#events.push({ record, line, text, isWan, product, facts, unread, atS: Number.NaN })
    }
    if (this.#batchChars < BATCH_CHARS) return
    // Delay the flush after a start banner, so that it is in the same batch as the lines that follow it.
    if (this.#batchChars > 2 * BATCH_CHARS || !this.#events.slice(-3).some(isBanner)) this.#flush()
  }

  #flush(): void {
    const clock = this.#clock
    const events = this.#events
    const unrelated = this.#unrelated
    for (const event of events.concat(unrelated)) {
      event.atS = clock.secondsOf(event.record.time)
      this.#coverage.addRecord(event.record, event.atS)
    }
    const inSystemLog = events.concat(unrelated).filter(({ record }) => programOf(record) !== '')
    for (const lines of Map.groupBy(
      inSystemLog,
      ({ record }) => `${record.host} ${programOf(record)}`,
    ).values())
      markTimeoutsAfterLateLines(lines)
    const runs = new Map<string, { line: number; writer: string }[]>()
    if (isNewestFirst(events)) events.reverse()
    this.#origins.learn(events.filter(({ facts }) => facts.length > 0).map(({ record }) => record))
    const eventsByLabel = Map.groupBy(events, ({ record }) => this.#origins.labelOf(record))
    for (const { label, events: writerEvents, isMixed } of this.#writerField.regroup(
      eventsByLabel,
      unrelated,
    )) {
      fillTimes(writerEvents, this.#lastS)
      dropJoinSummaries(writerEvents)
      applyContextLines(writerEvents)
      if (label === this.#label) this.#coverage.assumedWriter = label
      if (writerEvents[0]?.record.pod === label)
        this.#coverage.addPod(label, namespaceOf(writerEvents[0].record))
      if (isMixed) {
        this.#coverage.addMixed(writerEvents)
        for (const event of writerEvents) this.#emit(UNKNOWN_WRITER, event)
        continue
      }
      const writers = this.#context.writers.get(label) ?? new Writers(label)
      this.#context.writers.set(label, writers)
      for (const [writer, run] of writers.attribute(writerEvents)) {
        append(runs, label, { line: run[0]?.line ?? 0, writer })
        for (const event of run) this.#emit(writer, event)
      }
    }
    for (const event of unrelated) {
      if (event.unread === undefined) continue
      const label = this.#writerField.writerOf(this.#origins.peek(event.record), event)
      const run = runs.get(label)?.findLast(({ line }) => line <= event.line)
      this.#addUnread(run?.writer ?? label, event)
    }
    this.#fatalTimes.clear()
    this.#coverage.writerField = this.#writerField.inferredField
    this.#lastS = events.at(-1)?.atS ?? this.#lastS
    this.#events = []
    this.#unrelated = []
    this.#batchChars = 0
  }

  #addUnread(writer: string, { unread, record, line }: LogEvent): void {
    if (unread === undefined) return
    const { shape, text, isGossip } = unread
    // A host's syslog also has the fatal errors of other programs. systemd and the kernel name the program that ended.
    const isFatal =
      (unread.isFatal || line === this.#failedStep?.line) &&
      (this.#programs.size === 0 ||
        this.#programs.has(programOf(record)) ||
        `${record.logger} ${text}`
          .split(/[\s()]|\.service\b/)
          .some((word) => word !== '' && this.#programs.has(word)))
    const fatalAtS = isFatal ? this.#clock.secondsOf(this.#fatalTimes.get(line)) : undefined
    const example = { source: this.#source, line, text }
    this.#coverage.unreadCount += 1
    this.#context.unread.add({ shape, writer, count: 1, example, isGossip, fatalAtS })
  }

  /** Remembers a step that fails soon after a start, until the process logs progress or more than its last words. */
  #followStart(record: LogRecord, line: number, facts: readonly Fact[], warning?: Warning): void {
    const atS = record.time?.atS ?? Number.NaN
    if (facts.some(({ kind }) => kind === 'started') || Number.isNaN(this.#startS))
      this.#startS = atS
    const isStarting = this.#startS !== Number.NEGATIVE_INFINITY
    if (isStarting && READY.test(record.message)) this.#startS = Number.NEGATIVE_INFINITY
    if (warning?.mayEndStart && !((this.#lastTime?.atS ?? 0) - this.#startS > START_S))
      this.#failedStep = { line, lastLine: line + (record.level === 'error' ? 5 : 1) }
    else if (this.#failedStep !== undefined) {
      const goesOn = facts.some(({ kind }) => kind !== 'stopping') || PROGRESS.test(record.message)
      if (goesOn || line > this.#failedStep.lastLine) this.#failedStep = undefined
    }
  }

  #noteClosedPort(writer: string, event: LogEvent): void {
    const sinceS = this.#closedAtS.get(writer) ?? event.atS
    this.#closedAtS.set(writer, sinceS)
    if (event.atS - sinceS > SHUTDOWN_S)
      this.#addUnread(writer, { ...event, unread: { ...asWarning(event.record), isGossip: true } })
  }

  #emit(observer: string, event: LogEvent): void {
    const { facts, atS, isWan, line, text } = event
    this.#addUnread(observer, event)
    if (event.unread === undefined && CLOSED_PORT.test(text)) this.#noteClosedPort(observer, event)
    if (facts.length === 0) return
    if (
      facts.some((fact) => fact.kind === 'started' || ('state' in fact && fact.state === 'alive'))
    )
      this.#closedAtS.delete(observer)
    if (Number.isNaN(atS) && !isBanner(event)) this.#coverage.untimed += 1
    const ref = { source: this.#source, line, text: quote(text) }
    for (const fact of facts) {
      if (observer === UNKNOWN_WRITER && ABOUT_WRITER.has(fact.kind)) continue
      this.#context.listings.observe({ atS, observer, isWan, ref, ...fact })
    }
  }
}

function unrelatedEvent(record: LogRecord, line: number, warning?: Warning): LogEvent {
  const unread = warning && { ...warning, isGossip: false }
  const text = record.message
  return { record, line, text, unread, atS: Number.NaN, isWan: false, facts: [] }
}

function programOf({ marks }: LogRecord): string {
  const names = marks.map((fields) => fields.get('program') ?? fields.get('syslog_identifier'))
  return names.find(Boolean) ?? ''
}
