/** Reads the output of `go test -bench`. Each result line is one run, as `-count` repeats them. */
import { getOrInsert } from '../../records/get-or-insert.ts'
import {
  chosenIndex,
  fileOf,
  type Origin,
  Problems,
  quoted,
  type SampleFile,
  type Series,
  type SeriesChoice,
  shownName,
  unreadable,
} from './series.ts'
import { type Direction, type Meaning, meaningOf, SECONDS } from './units.ts'

/** No small letter follows the prefix, so a line that says "Benchmarking" is a benchmark's own output. */
const NAME = /^\s*(Benchmark(?!\p{Ll})\S*)(?=\s*$| *\t|\s+\d+\s+-?\d|(?<=-\d+) )/u
/** Other tools write this format too, with any name. */
const NAME_WITH_TIME = /^\s*(Benchmark\S*)\s+\d+\s+\S+\s+ns\/op/
/** What a benchmark prints comes between its name and its result, which then starts a line of its own. */
const RESULT = /^\s*(?:Benchmark\S*\s+)?\d+(?=\s+\d+(?:\.\d+)?(?:e[+-]?\d+)?\s+ns\/op)(.*)/
/** A benchmark can suppress its time, and report only measures of its own. */
const UNTIMED_RESULT =
  /^\s*Benchmark(?![a-z])\S*\s+\d+((?:\s+-?\d[\d.e+-]*\s+[^\s\d]\S*){1,50})\s*$/
const MEASURE = /\s(-?\d+(?:\.\d+)?(?:e[+-]?\d+)?)\s+(ns\/op|\S+)/g
const FAILURE = /--- FAIL|^panic: |^fatal error: |^signal: |^\*\*\* Test killed/
const TIME = 'ns/op'
/** A larger number at the end of a name is a parameter, and not GOMAXPROCS. */
const CORES_MAX = 999

type Measured = { readonly values: number[]; readonly origins: Origin[] }

type Benchmark = {
  readonly name: string
  readonly goPackage: string
  /** By unit, in the order of the result line. */
  readonly measures: Map<string, Measured>
}

type Output = {
  readonly benchmarks: readonly Benchmark[]
  /** By unit, from lines such as `Unit hits/op better=higher`. */
  readonly directions: ReadonlyMap<string, Direction>
  readonly problems: Problems
}

export function isGoBenchmarks(text: string): boolean {
  return /\d\s+ns\/op/.test(text) && /^[ \t]*Benchmark/m.test(text)
}

export function parseGoBenchmarks(text: string, choice: SeriesChoice): SampleFile {
  const output = readOutput(text)
  const { benchmarks, problems } = output
  if (benchmarks.length === 0) return unreadable(problems.problems[0] ?? 'it has no result')
  // Go appends GOMAXPROCS to every name. A number that differs between the names tells benchmarks apart.
  const suffixes = new Set(benchmarks.map(({ name }) => /-(\d+)$/.exec(name)?.[1]))
  const [cores] = suffixes.size === 1 ? [...suffixes].filter((one) => Number(one) <= CORES_MAX) : []
  const numberedStems = new Set(benchmarks.map(({ name }) => /^(.*)-\d+$/.exec(name)?.[1]))
  const cpuModel = /^[ \t]*cpu: (.+)/m.exec(text)?.[1]?.trim()
  const machine = {
    ...(cpuModel && { cpuModel: quoted(cpuModel) }),
    ...(cores && { cores: Number(cores) }),
  }
  const names: string[] = []
  const series: Series[] = []
  for (const namesakes of Map.groupBy(benchmarks, ({ name }) => name).values()) {
    for (const benchmark of namesakes) {
      const { name, goPackage } = benchmark
      const prefix = namesakes.length === 1 ? '' : `${goPackage}.`
      const stem = cores === undefined ? name : name.replace(/-\d+$/, '')
      // Beside `A-4`, as with -cpu 1,4, `A` ran on one core, and is not another file's `A-8`.
      const key = cores === undefined && numberedStems.has(name) ? `${name}-1` : stem
      const shown = `${prefix.split('/').at(-1)}${stem.replace(/^Benchmark_?(?=.)/, '')}`
      const [first, ...otherMeasures] = measuresOf(benchmark, output)
      if (first === undefined) continue
      names.push(`${prefix}${name}`)
      series.push({
        ...first,
        name: shownName(first.name === TIME ? shown : `${shown} ${first.name}`),
        listedAs: quoted(`${prefix}${name}`),
        keys: [`${goPackage} ${name}`, `${goPackage} ${key}`, name, key],
        suffix: /-\d{1,20}$/.exec(name)?.[0] ?? '',
        packageName: quoted(
          goPackage
            .replace(/[/.]v\d+$/, '')
            .split('/')
            .at(-1) ?? '',
        ),
        otherMeasures,
        machine,
      })
    }
  }
  return fileOf('benchmark', series, chosenBenchmark(names, choice))
}

function readOutput(text: string): Output {
  const benchmarks = new Map<string, Benchmark>()
  const directions = new Map<string, Direction>()
  const problems = new Problems()
  let goPackage = ''
  let name = ''
  text.split('\n').forEach((line, index) => {
    goPackage = /^\s*pkg: (\S+)/.exec(line)?.[1] ?? goPackage
    name = NAME.exec(line)?.[1] ?? NAME_WITH_TIME.exec(line)?.[1] ?? name
    const [, declared, better] = /^Unit (\S+) .*better=(lower|higher)/.exec(line) ?? []
    const isCutOff = /^Benchmark(?![a-z])\S*\s+\d+(?:\s+[\d.]+(?:\s+(?:n|ns|ns\/o?))?)?\s*$/.test(
      line,
    )
    const result = RESULT.exec(line)?.[1] ?? UNTIMED_RESULT.exec(line)?.[1]
    if (result !== undefined && !isCutOff) {
      const create = (): Benchmark => ({ name, goPackage, measures: new Map() })
      addResult(getOrInsert(benchmarks, `${goPackage} ${name}`, create), result, index + 1)
    } else if (declared !== undefined) {
      directions.set(declared, better as Direction)
    } else if (FAILURE.test(line) || (/^FAIL\b/.test(line) && problems.failedRuns === 0)) {
      problems.addFailedRun(`line ${index + 1} reports a failure: ${quoted(line.trim())}`)
    } else if (/\d\s+ns\/op/.test(line) || isCutOff) {
      problems.add(`line ${index + 1} is not a whole result: ${quoted(line.trim())}`)
    }
  })
  return { benchmarks: [...benchmarks.values()], directions, problems }
}

function addResult({ measures }: Benchmark, result: string, line: number): void {
  for (const [, value, unit = ''] of result.matchAll(MEASURE)) {
    if (!Number.isFinite(Number(value))) continue
    const { values, origins } = getOrInsert(measures, unit, () => ({ values: [], origins: [] }))
    values.push(unit === TIME ? Number(value) / 1e9 : Number(value))
    // Earlier runs may lack this measure, as they do if -benchmem was added later.
    const position = Math.max(values.length, measures.get(TIME)?.values.length ?? 0)
    origins.push({ position, line })
  }
}

/** A series for each unit of the result lines, and named after it. The time comes first. */
function measuresOf({ measures }: Benchmark, { directions, problems }: Output): Series[] {
  const ordered = [...measures].sort(([a], [b]) => Number(b === TIME) - Number(a === TIME))
  return ordered.map(([written, { values, origins }]) => {
    const { unit, better } = meaningOfMeasure(written)
    return {
      name: quoted(written),
      keys: [written],
      unit,
      better: directions.get(written) ?? better,
      shape: 'values',
      lists: [values],
      origins,
      problems,
      ...(written === TIME && { timeUnits: ['ns'] }),
    }
  })
}

function meaningOfMeasure(name: string): Meaning {
  if (name === TIME) return { unit: SECONDS, better: 'lower' }
  if (name === 'allocs/op') return { unit: { name, kind: 'count', factor: 1 }, better: 'lower' }
  return meaningOf(name)
}

function chosenBenchmark(names: readonly string[], choice: SeriesChoice): number | undefined {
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
  return chosenIndex(shortNames, wanted) ?? chosenIndex(names, wanted)
}
