/** Reads the time per operation from the output of `go test -bench`. Each result line is one run, as `-count` repeats them. */
import { getOrInsert } from '../../records/get-or-insert.ts'
import {
  chosenIndex,
  type ParsedSamples,
  Problems,
  quoted,
  type SeriesChoice,
  unchosen,
} from './series.ts'

const NAME = /^\s*(Benchmark\S*)/
/** What a benchmark prints comes between its name and its result, which then starts a line of its own. */
const RESULT = /^\s*(?:Benchmark\S*\s+)?\d+\s+(\d+(?:\.\d+)?(?:e[+-]?\d+)?)\s+ns\/op/
const FAILURE = /--- FAIL|^panic: |^fatal error: |^signal: |^\*\*\* Test killed/

export function isGoBenchmarks(text: string): boolean {
  return /\d\s+ns\/op/.test(text) && /^[ \t]*Benchmark/m.test(text)
}

export function parseGoBenchmarks(text: string, choice: SeriesChoice): ParsedSamples {
  const byName = new Map<string, Map<string, number[]>>()
  const problems = new Problems()
  let failedRuns = 0
  let goPackage = ''
  let name = ''
  text.split(/\r\n|\n|\r/).forEach((line, index) => {
    goPackage = /^\s*pkg: (\S+)/.exec(line)?.[1] ?? goPackage
    name = NAME.exec(line)?.[1] ?? name
    const timeNs = RESULT.exec(line)?.[1]
    if (timeNs !== undefined) {
      const byPackage = getOrInsert(byName, name, () => new Map<string, number[]>())
      getOrInsert(byPackage, goPackage, () => []).push(Number(timeNs) / 1e9)
    } else if (FAILURE.test(line) || (/^FAIL\b/.test(line) && failedRuns === 0)) {
      failedRuns += 1
      problems.add(`line ${index + 1} reports a failure: ${quoted(line.trim())}`)
    } else if (line.includes(' ns/op') || /^Benchmark\S*\s+\d+(?:\s+[\d.]+)?\s*$/.test(line)) {
      problems.add(`line ${index + 1} is not a whole result: ${quoted(line.trim())}`)
    }
  })
  const series = [...byName].flatMap(([benchmark, byPackage]) =>
    [...byPackage].map(([path, timesS]) => ({
      name: byPackage.size === 1 ? benchmark : `${path}.${benchmark}`,
      timesS,
    })),
  )
  if (series.length === 0) return { shape: 'values', lists: [[]], ...problems }
  const names = series.map((one) => one.name)
  // `Merge` is BenchmarkMerge-8, even beside BenchmarkMergeAll-8.
  const shortNames = names.map((one) => one.replace(/^Benchmark_?|-\d+$/g, ''))
  // A label such as `new` names a side, and is not meant to choose BenchmarkNewList.
  const isWhole = (short: string) =>
    short
      .toLowerCase()
      .split(/[/=]/)
      .includes(choice.label?.toLowerCase() ?? '')
  const labelled = shortNames.filter(isWhole)
  const wanted = { name: choice.name, label: labelled.length === 1 ? labelled[0] : undefined }
  const chosen = series[chosenIndex(shortNames, wanted) ?? chosenIndex(names, wanted) ?? -1]
  if (chosen === undefined) return unchosen('benchmarks', names)
  return {
    shape: 'values',
    lists: [chosen.timesS],
    ...problems,
    unit: 's',
    writtenUnits: ['ns'],
    failedRuns,
    series: quoted(chosen.name),
  }
}
