/** Joins files that are one run each of a suite, such as a night's benchmarks. A run's value is the median of its file. */
import { median } from 'simple-statistics'
import { haveMostlyFailed } from './failed-rows.ts'
import { Problems, type Series } from './series.ts'

type RunFile = { readonly name: string; readonly series: readonly Series[] }

export function mergeFiles(
  files: readonly RunFile[],
  problems: Problems = new Problems(),
): Series[] {
  const entries = files.flatMap(({ name, series }, index) =>
    series.flatMap((one) =>
      one.lists.some(({ length }) => length > 0)
        ? { one, origin: { position: index + 1, run: name } }
        : [],
    ),
  )
  const namesakes = Map.groupBy(
    entries,
    ({ one }) => `${one.unit?.kind}\n${one.packageName}\n${one.keys.at(-1) || one.listedAs}`,
  )
  return [...namesakes.values()].flatMap((group) => {
    const first = (group.find(({ one }) => one.better) ?? group[0])?.one
    if (first === undefined) return []
    const values = group.map(
      ({ one }) => median(one.lists.flat()) * ((one.unit?.factor ?? 1) / (first.unit?.factor ?? 1)),
    )
    const byPosition = new Map(group.map(({ one, origin }) => [origin.position, one.otherMeasures]))
    const measures = files.map(({ name }, index) => ({
      name,
      series: byPosition.get(index + 1) ?? [],
    }))
    return {
      ...first,
      lists: [values],
      origins: group.map(({ origin }) => origin),
      problems,
      layouts: group.flatMap(({ one }) => one.layouts ?? []),
      hasMostlyFailed: haveMostlyFailed(group.map(({ one }) => one)),
      otherMeasures: mergeFiles(measures, problems),
    }
  })
}
