/** Reduces the members' `counters` events to totals and levels for the measured time, in bounded memory. */
import { mean, sum } from 'simple-statistics'
import type { CountersEvent } from '../../../agent/contract.ts'
import { when } from '../../../analysis/metrics/record-warnings.ts'
import type { Counters } from '../../../analysis/records/counters.ts'
import type { Finding } from '../../../analysis/records/findings/finding.ts'
import type { AgentLife } from './agent-life.ts'

export const NAMES_MAX = 32
const NAME_CHARS_MAX = 80
/** A reading that was requested at an end of the measured time arrives within this time of it. */
const ANSWER_NS_MAX = 250e6
const GROWTH_NS_MIN = 1e9

type Window = { readonly beganAtNs: number | undefined; readonly endedAtNs: number | undefined }
type Life = Pick<AgentLife, 'ready'> & { readonly process: Pick<AgentLife['process'], 'exit'> }
type Reading = { readonly atNs: number; readonly total: number }

/** One counter in one life of a member, with its readings nearest to the start and the end of the measured time. */
type Series = { first: Reading; last: Reading; latestValue: number; offset: number }
type Levels = { count: number; sum: number; max: number; ends: Map<Life, [Reading, Reading]> }

export class CounterLog {
  readonly #window: Window
  readonly #series = new Map<string, Map<Life, Series>>()
  readonly #levels = new Map<string, Levels>()
  #hasDroppedNames = false

  constructor(window: Window) {
    this.#window = window
  }

  take(life: Life, { timeNs, values = {}, gauges = {} }: CountersEvent): void {
    for (const [name, value] of Object.entries(values)) {
      this.#hasDroppedNames ||= value < 0
      const byLife = value < 0 ? undefined : this.#entry(this.#series, name, () => new Map())
      if (byLife !== undefined) this.#takeValue(byLife, life, timeNs, value)
    }
    const { beganAtNs = Infinity, endedAtNs = Infinity } = this.#window
    for (const [name, value] of Object.entries(gauges)) {
      const levels = this.#entry(this.#levels, name, () => ({
        count: 0,
        sum: 0,
        max: -Infinity,
        ends: new Map(),
      }))
      // The last reading is requested once a partner run has ended too. A late one still shows growth.
      const isLate = timeNs > endedAtNs + ANSWER_NS_MAX
      const hasEnd = (levels?.ends.get(life)?.[1].atNs ?? 0) > endedAtNs - GROWTH_NS_MIN
      if (levels === undefined || (isLate && hasEnd)) continue
      const reading = { atNs: timeNs, total: value }
      const first = timeNs < beganAtNs ? reading : levels.ends.get(life)?.[0]
      levels.ends.set(life, [first ?? reading, reading])
      if (timeNs < beganAtNs || isLate) continue
      levels.count += 1
      levels.sum += value
      levels.max = Math.max(levels.max, value)
    }
  }

  /** Undefined if no member reported any. `cycles` and `updates` are those of the whole cluster. */
  recorded(cycles: number | null, updates: number | undefined): Counters | undefined {
    if (this.#series.size + this.#levels.size === 0) return undefined
    const { beganAtNs = 0, endedAtNs = beganAtNs } = this.#window
    const values = [...this.#series].map(([name, byLife]) => {
      const total = this.#totalOf(byLife)
      const per = (count: number | null | undefined) =>
        total !== null && count ? total / count : null
      const perSecond = per((endedAtNs - beganAtNs) / 1e9)
      return { name, total, perSecond, perCycle: per(cycles), perUpdate: per(updates) }
    })
    const gauges = [...this.#levels].map(([name, { count, sum, max, ends }]) => {
      // A member's reading at start-up precedes its steady state, so it is no base for growth.
      const slopes = [...ends].flatMap(([life, [first, last]]) =>
        last.atNs - first.atNs < GROWTH_NS_MIN ||
        first.atNs < beganAtNs - GROWTH_NS_MIN ||
        (life.ready?.timeNs ?? 0) > beganAtNs
          ? []
          : (last.total - first.total) / ((last.atNs - first.atNs) / 1e9),
      )
      const growth = slopes.length > 0 &&
        Number.isFinite(mean(slopes)) && { growthPerS: mean(slopes) }
      const isKnown = count > 0 && Number.isFinite(sum)
      return { name, mean: isKnown ? sum / count : null, max: isKnown ? max : null, ...growth }
    })
    return { values, gauges }
  }

  warnings(): Finding[] {
    return when(
      this.#hasDroppedNames,
      'counters-dropped',
      `some counters were left out: a run keeps ${NAMES_MAX} counters and ${NAMES_MAX} gauges, with names of up to ${NAME_CHARS_MAX} characters, and no negative total`,
      'Report a fixed set of short names, without addresses or ids in them. A value that can fall is a gauge.',
    )
  }

  #entry<T>(entries: Map<string, T>, name: string, create: () => T): T | undefined {
    if (entries.has(name)) return entries.get(name)
    if (entries.size < NAMES_MAX && name.length <= NAME_CHARS_MAX)
      return entries.set(name, create()).get(name)
    this.#hasDroppedNames = true
    return undefined
  }

  #takeValue(byLife: Map<Life, Series>, life: Life, atNs: number, value: number): void {
    const { beganAtNs, endedAtNs } = this.#window
    const readyAtNs = life.ready?.timeNs ?? -Infinity
    // A member that starts during the measurement counts from zero.
    const isNew = beganAtNs !== undefined && readyAtNs > beganAtNs
    const start = isNew ? { atNs: readyAtNs, total: 0 } : { atNs, total: value }
    const series = byLife.get(life) ?? { first: start, last: start, latestValue: value, offset: 0 }
    byLife.set(life, series)
    // A total that falls was reset, so the new value is all increase.
    if (value < series.latestValue) series.offset += series.latestValue
    series.latestValue = value
    const reading = { atNs, total: series.offset + value }
    const isNearer = (edgeNs: number | undefined, kept: Reading): boolean =>
      edgeNs === undefined || Math.abs(atNs - edgeNs) <= Math.abs(kept.atNs - edgeNs)
    if (!isNew && isNearer(beganAtNs, series.first)) series.first = reading
    if (isNearer(endedAtNs, series.last)) series.last = reading
  }

  /**
   * The rate between the readings, times the time that the members ran. Readings that mostly span another time, such
   * as the start-up, are not used.
   */
  #totalOf(byLife: ReadonlyMap<Life, Series>): number | null {
    const { beganAtNs = 0, endedAtNs = beganAtNs } = this.#window
    const measuredNs = (fromNs = beganAtNs, toNs = endedAtNs): number =>
      Math.max(0, Math.min(toNs, endedAtNs) - Math.max(fromNs, beganAtNs))
    const usable = [...byLife.values()].filter(
      ({ first, last }) => 2 * measuredNs(first.atNs, last.atNs) > last.atNs - first.atNs,
    )
    const increase = sum(usable.map(({ first, last }) => last.total - first.total))
    const spanNs = sum(usable.map(({ first, last }) => last.atNs - first.atNs))
    const ranNs = sum(
      [...byLife.keys()].map(({ ready, process }) => measuredNs(ready?.timeNs, process.exit?.atNs)),
    )
    const total = increase * (ranNs / spanNs)
    return Number.isFinite(total) ? total : null
  }
}
