/** Counts the understood and skipped entries of a log file, and warns about evidence that the file lacks. */
import { plural } from '../../formatting/format.ts'
import type { LogRecord } from '../../readers/logs/log-record.ts'
import { quotable } from '../../readers/logs/redact.ts'
import { COMPLETENESS } from '../../readers/logs/timestamps.ts'
import type { Product } from '../../records/observation.ts'
import type { CoverageWarning, SourceCoverage, UnreadLines } from '../model/coverage.ts'
import type { Profile } from '../products/profile.ts'
import { profileMarkedIn, profileOf, profileTracedIn } from '../products/registry.ts'
import type { Row } from './list-rows/row.ts'
import type { LogEvent } from './log-event.ts'
import type { MessageMatch } from './match-message.ts'
import type { Fact } from './products/message-table.ts'
import { MESSAGE_TABLES } from './products/registry.ts'

type SkipReason = 'unrelated' | 'unrecognized' | 'too-long' | 'malformed'

const NOTES = MESSAGE_TABLES.flatMap(({ notes = [] }) => notes)
const UNRECOGNIZED_MAX = 50
const WARNINGS_MAX = 1000
const PODS_MAX = 5000
const KUBERNETES_NAME = /^[a-z\d][a-z\d.-]{0,252}$/
/** Only this many records are tested for product markers, which appear early. Testing all would slow down long logs. */
const MARKED_RECORDS_MAX = 5000

export class LogCoverage {
  unreadCount = 0
  /** The lines with facts and without a timestamp. */
  untimed = 0
  /** The field that was found to name the writer of each line. */
  writerField: string | undefined
  assumedWriter: string | undefined
  readonly #source: string
  readonly #skipped: Partial<Record<SkipReason, number>> = {}
  readonly #products = new Set<Product>()
  readonly #levels: Set<LogRecord['level']>
  /** Products recognized by a non-gossip message, because their gossip messages are those of an embedded library. */
  readonly #markedProfiles = new Set<Profile>()
  /** Products that the messages suggest, used if no logger names the product. */
  readonly #suggestedProfiles = new Set<Profile>()
  #records = 0
  #largestSize = 0
  readonly #pods = new Set<string>()
  readonly #namespaces = new Set<string>()
  #context: string | undefined
  readonly #addedWarnings: CoverageWarning[] = []
  readonly #notes = new Set<string>()
  #rows = 0
  #understood = 0
  #isMixed = false
  /**
   * What the lines with unknown writers show. `trouble`: at least one failure. `contact`: no failures, and a completed
   * join or a change logged by several members proves that members reached each other.
   */
  #mixedEvidence: 'nothing' | 'contact' | 'trouble' = 'nothing'
  #bestCompleteness = -1
  #fromS: number | undefined
  #toS: number | undefined

  /** `levels` is shared by the rotated files of one log. */
  constructor(source: string, levels: Set<LogRecord['level']>) {
    this.#levels = levels
    this.#source = source
  }

  skip(reason: SkipReason): void {
    this.#skipped[reason] = (this.#skipped[reason] ?? 0) + 1
  }

  addMessage({ facts, product, text, isKnown }: MessageMatch): void {
    if (product !== undefined) this.#products.add(product)
    const suggestedProfile = this.#understood < MARKED_RECORDS_MAX && profileTracedIn(text)
    if (suggestedProfile) this.#suggestedProfiles.add(suggestedProfile)
    if (isKnown) {
      this.#understood += 1
      for (const [pattern, note] of facts.length === 0 ? NOTES : [])
        if (pattern.test(text)) this.#notes.add(note)
      for (const fact of facts)
        if (fact.kind === 'cluster-size') this.#largestSize = Math.max(this.#largestSize, fact.size)
      return
    }
    this.skip('unrecognized')
  }

  /** Notes the level and time of any record, related or not. */
  addRecord({ level, time, logger, message }: LogRecord, atS: number): void {
    const markedProfile =
      this.#records++ < MARKED_RECORDS_MAX && profileMarkedIn(`${logger} ${message}`)
    if (markedProfile) this.#markedProfiles.add(markedProfile)
    this.#levels.add(level)
    if (time === undefined) return
    this.#bestCompleteness = Math.max(this.#bestCompleteness, time.completeness)
    if (time.completeness === COMPLETENESS.noDate) return
    this.#fromS = Math.min(this.#fromS ?? atS, atS)
    this.#toS = Math.max(this.#toS ?? atS, atS)
  }

  addRow(row: Row): void {
    this.#rows += 1
    if (row.kind === 'pod') this.#context ??= row.context
    if (row.kind === 'pod') this.addPod(row.name, row.namespace)
    else this.#products.add(row.kind === 'ring' || row.kind === 'memberlist' ? 'dskit' : row.kind)
  }

  /** Records a pod. The advice inserts these names into shell commands, so only valid Kubernetes names are kept. */
  addPod(name: string, namespace: string | undefined): void {
    if (this.#pods.size < PODS_MAX && KUBERNETES_NAME.test(name)) this.#pods.add(name)
    if (namespace !== undefined && KUBERNETES_NAME.test(namespace)) this.#namespaces.add(namespace)
  }

  warn(warning: CoverageWarning): void {
    if (this.#addedWarnings.length < WARNINGS_MAX) this.#addedWarnings.push(warning)
  }

  addMixed(events: readonly LogEvent[]): void {
    this.#isMixed = true
    const facts = events.flatMap((event) => event.facts)
    const joins = facts.filter((fact) => 'state' in fact)
    if (!facts.every(isRoutine)) this.#mixedEvidence = 'trouble'
    else if (
      this.#mixedEvidence === 'nothing' &&
      (new Set(joins.map(({ subject }) => subject)).size * 2 < joins.length ||
        facts.some(({ kind }) => kind === 'stream'))
    )
      this.#mixedEvidence = 'contact'
  }

  /**
   * Adds the product that ports or names suggest, if exactly one fits and no product was identified. If the log has
   * Serf messages, products that embed only memberlist are ruled out, since a Serf agent may use any port.
   */
  #addSuggestedProduct(): void {
    const products = this.#products
    if ([...products].some((product) => product !== 'memberlist' && product !== 'serf')) return
    const [profile, secondProfile] = [...this.#suggestedProfiles].filter(
      ({ embeds }) => embeds === 'serf' || !products.has('serf'),
    )
    if (profile !== undefined && secondProfile === undefined) products.add(profile.product)
  }

  result(unreadBySource: ReadonlyMap<string, readonly UnreadLines[]>): SourceCoverage {
    const unread = unreadBySource.get(this.#source) ?? []
    this.#addSuggestedProduct()
    for (const { product, embeds } of this.#markedProfiles)
      if (embeds !== undefined && this.#products.has(embeds)) this.#products.add(product)
    const understood = this.#understood + this.#rows
    const [namespace] = this.#namespaces.size === 1 ? this.#namespaces : []
    return {
      source: this.#source,
      unit: 'lines',
      read: Object.values(this.#skipped).reduce((sum, count) => sum + count, understood),
      understood,
      skipped: this.#skipped,
      products: [...this.#products].sort(),
      unrecognized: unread
        .flatMap(({ isGossip, count, example }) => (isGossip ? { count, example } : []))
        .slice(0, UNRECOGNIZED_MAX),
      unread,
      unreadCount: this.unreadCount,
      warnings: [...this.#warnings(), ...this.#addedWarnings],
      ...(this.#pods.size > 0 && {
        kubernetes: {
          namespace,
          pods: [...this.#pods],
          ...(this.#context !== undefined && { context: this.#context }),
        },
      }),
      ...(this.#notes.size > 0 && { notes: [...this.#notes] }),
      assumedWriter: this.assumedWriter,
      fromS: this.#fromS,
      toS: this.#toS,
    }
  }

  *#warnings(): Generator<CoverageWarning> {
    const warning = (problem: string, advice: string, isBlindSpot = true): CoverageWarning => ({
      message: `${this.#source}: ${problem}`,
      advice,
      isBlindSpot,
    })
    const { 'too-long': tooLong, malformed } = this.#skipped
    if (tooLong)
      yield warning(
        `skipped ${plural(tooLong, 'record')} over the size limit (64 KiB per line, 32 MiB per JSON object)`,
        'Export the log with one record per line.',
      )
    if (malformed)
      yield warning(
        `found ${plural(malformed, 'incomplete or malformed record')}`,
        'Export the log again.',
      )
    if (this.#isMixed)
      yield warning(
        'the lines appear to come from several members, and do not say which wrote each',
        'Pass one file per member, or keep a label on each line (grep -H, kubectl logs --prefix).',
        this.#mixedEvidence !== 'contact',
      )
    if (this.writerField !== undefined && !/^(?:program|heading)$/.test(this.writerField))
      yield warning(
        `the format is not a known one; writers were told apart by "${quotable(this.writerField)}"`,
        'If that is not the host or pod, pass one file per member.',
        false,
      )
    if (this.#understood === 0) return
    const has = (level: LogRecord['level']): boolean => this.#levels.has(level)
    const { hidesSuspicions } = profileOf(this.#products)
    if (hidesSuspicions !== undefined && !has('debug')) {
      yield warning(
        `${hidesSuspicions.name} logs suspicions and failed probes only at debug level`,
        `Run it with ${hidesSuspicions.debugLevel}, or capture its gossip port.`,
        // A member without peers has none to suspect.
        this.#largestSize !== 1,
      )
    } else if ((has('warn') || has('error')) && !has('info') && !has('debug')) {
      yield warning(
        'only warnings and errors are present; suspicions and deaths are logged at info level',
        'Collect the unfiltered log at info level.',
      )
    }
    const advice =
      'Collect the log with full timestamps (kubectl logs --timestamps, journalctl -o short-iso).'
    if (this.untimed > 0)
      yield warning(
        `no timestamp on ${plural(this.untimed, 'line')}, so durations are unknown`,
        advice,
      )
    else if (this.#bestCompleteness === COMPLETENESS.noDate)
      yield warning('timestamps have no unambiguous date', advice, false)
    else if (this.#bestCompleteness === COMPLETENESS.noYear)
      yield warning(
        'timestamps have no year or zone; the year is a guess and the zone is taken as UTC',
        advice,
        false,
      )
  }
}

function isRoutine(fact: Fact): boolean {
  if (fact.kind === 'membership') return ['alive', 'left', 'reaped'].includes(fact.state)
  if (fact.kind === 'stream') return fact.outcome === 'ok'
  return ['self', 'started', 'stopping', 'identity', 'leaderless'].includes(fact.kind)
}
