/** Matches the series of two files by name. */
import type { Series } from './series.ts'

/** At least one side has the series. */
export type SeriesPair = {
  readonly base: Series | undefined
  readonly candidate: Series | undefined
}

/** Tries each key in turn. A key counts only if it belongs to one series on each side, so the order of the files never matters. */
export function matchSeries(base: readonly Series[], candidate: readonly Series[]): SeriesPair[] {
  const partners = new Map<Series, Series>()
  const taken = new Set<Series>()
  for (const level of base[0]?.keys.keys() ?? []) {
    const candidates = byUniqueKey(candidate, level)
    for (const [key, series] of byUniqueKey(base, level)) {
      const partner = candidates.get(key)
      if (partner === undefined || partners.has(series) || taken.has(partner)) continue
      partners.set(series, partner)
      taken.add(partner)
    }
  }
  return [
    ...base.map((series) => ({ base: series, candidate: partners.get(series) })),
    ...candidate
      .filter((one) => !taken.has(one))
      .map((one) => ({ base: undefined, candidate: one })),
  ]
}

/** The series among `others` that has the name of this one. */
export function namesakeOf(series: Series, others: readonly Series[]): Series | undefined {
  return matchSeries([series], others)[0]?.candidate
}

function byUniqueKey(series: readonly Series[], level: number): Map<string, Series> {
  const groups = Map.groupBy(series, ({ keys }) => keys[level])
  return new Map(
    [...groups].flatMap(([key, [only, another]]) => (key && only && !another ? [[key, only]] : [])),
  )
}
