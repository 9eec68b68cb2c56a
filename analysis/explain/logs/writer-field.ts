/**
 * Splits a file's lines by writer when no known log format identifies the writer, using an inferred field or prefix
 * word. If no such field is found, interleaved lines are reported as mixed.
 */

import { redact } from '../../readers/logs/redact.ts'
import { UNKNOWN_WRITER } from '../../records/observation.ts'
import { isGenericName } from './file-labels.ts'
import type { LogEvent } from './log-event.ts'
import { hasSeveralWriters } from './mixed-writers.ts'
import { type Candidate, candidatesIn, namesIn, splitBy } from './writer-candidates.ts'

export type WriterGroup = {
  readonly label: string
  readonly events: LogEvent[]
  /** The lines come, or may come, from several writers that cannot be distinguished. */
  readonly isMixed: boolean
}

type Groups = ReadonlyMap<string, LogEvent[]>

export class WriterField {
  /** The field chosen to identify the writer. Once chosen, it is used for the rest of the file. */
  #key: string | undefined
  #batchCount = 0
  readonly #mixedLabels = new Set<string>()
  readonly #labels = new Map<string, string>()

  /** The field or position that names the writer, if one had to be found. */
  get inferredField(): string | undefined {
    return this.#key?.replace(/^\d+ /, '')
  }

  /**
   * `groups` is a batch, grouped by envelope label. `unrelated` holds its non-gossip lines, which can reveal further
   * writers.
   */
  regroup(groups: Groups, unrelated: readonly LogEvent[]): WriterGroup[] {
    if (this.#key === undefined) {
      const mixedBefore = this.#mixedLabels.size
      this.#noteMixed(groups)
      // A file's format rarely changes, so search only in batches 1, 2, 4, 8 and so on, or when new mixed lines appear.
      const isDue =
        Number.isInteger(Math.log2(++this.#batchCount)) || this.#mixedLabels.size > mixedBefore
      if (isDue) this.#chooseField(groups, unrelated)
      if (this.#key === undefined) return this.#toWriterGroups(groups)
      this.#mixedLabels.clear()
    }
    const names = namesIn([...groups.values()].flat())
    const split = new Map<string, LogEvent[]>()
    for (const [label, events] of groups) {
      for (const [value, writerEvents] of splitBy(events, this.#key)) {
        const isComplete = names.has(value) || (groups.size === 1 && !isGenericName(value))
        const writer = this.#labelOf(label, value, isComplete)
        split.set(writer, split.get(writer)?.concat(writerEvents) ?? writerEvents)
      }
    }
    this.#noteMixed(split)
    return this.#toWriterGroups(split)
  }

  /** The writer of a line that `regroup` has not seen. `label` is that of its envelope. */
  writerOf(label: string, event: LogEvent): string {
    const [value] = this.#key === undefined ? [] : splitBy([event], this.#key).keys()
    const writer = this.#labels.get(`${label}/${value}`) ?? label
    return this.#mixedLabels.has(writer) && event.record.pod !== writer ? UNKNOWN_WRITER : writer
  }

  #noteMixed(groups: Groups): void {
    for (const [label, events] of groups) {
      if (!this.#mixedLabels.has(label) && hasSeveralWriters(events)) this.#mixedLabels.add(label)
    }
  }

  #toWriterGroups(groups: Groups): WriterGroup[] {
    return Array.from(groups, ([label, events]) => ({
      label,
      events,
      // A pod is one writer, so its repeated lines were collected twice.
      isMixed: this.#mixedLabels.has(label) && events[0]?.record.pod !== label,
    }))
  }

  #chooseField(groups: Groups, unrelated: readonly LogEvent[]): void {
    const isMixed = [...groups.keys()].some((label) => this.#mixedLabels.has(label))
    const hasPods = [...groups.values()].every(([event]) => event?.record.pod !== undefined)
    if (hasPods && !isMixed) return
    const candidates = candidatesIn([...groups.values()], groups.size === 1 ? unrelated : [])
    this.#key = candidates.find((candidate) => isWriter(candidate, isMixed))?.key
    const isAmbiguous = candidates.some(({ isPlausible }) => isPlausible)
    if (isAmbiguous && groups.size === 1)
      for (const label of groups.keys()) this.#mixedLabels.add(label)
  }

  #labelOf(label: string, value: string, isComplete: boolean): string {
    if (value === '') return label
    const key = `${label}/${value}`
    const writerLabel = this.#labels.get(key) ?? redact(isComplete ? value : key)
    this.#labels.set(key, writerLabel)
    return writerLabel
  }
}

function isWriter(candidate: Candidate, isMixed: boolean): boolean {
  const { named, values, concurrent, isPlausible, isCorroborated, isInMessage } = candidate
  if (isMixed) return concurrent > 1 || named > 0
  if (isInMessage) return named === values
  return named * 2 >= values || (isPlausible && (named > 0 || isCorroborated))
}
