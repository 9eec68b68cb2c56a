/** The tables of well-known tools. Their first rows identify them, so their columns need not be guessed. */
import type { Row } from './cells.ts'
import type { KnownColumn } from './table-column.ts'

/** A row's cell below a heading, or else empty. */
export type CellOf = (row: Row, heading: string) => string

export type Layout = {
  /** Matches the cells of the first row, joined by commas. That is the header, unless there are `headings`. */
  readonly firstRow: RegExp
  /** For a tool that writes no header. */
  readonly headings?: readonly string[]
  /** The first pattern that matches a heading decides. Other columns are judged as in any table. */
  readonly columns: readonly (readonly [heading: RegExp, known: KnownColumn])[]
  /** Returns a test for the rows that are results. `rows` may be a sample. */
  readonly resultTest?: (cellOf: CellOf, rows: readonly Row[]) => (row: Row) => boolean
  /** A column that is computed, and added at the end. */
  readonly derived?: {
    readonly heading: string
    readonly cell: (cellOf: CellOf, row: Row) => string
  }
  /** Corrects a cell. Undefined stands for one that the row lacks. */
  readonly repaired?: (cell: string | undefined, heading: string) => string | undefined
  /**
   * Scripts use the columns and the unconverted values that earlier releases give for `LABEL=FILE`. So a layout applies to
   * that form only if the result would be wrong without it.
   */
  readonly appliesWithLabel?: true
  readonly isComparisonOnly?: true
}

const KEY: KnownColumn = { role: 'key' }
const NOTE: KnownColumn = { role: 'note' }
const DATE: KnownColumn = { role: 'date' }
const OUTCOME: KnownColumn = { role: 'outcome' }
const MEASURED: KnownColumn = { role: 'measurement' }
const ANY = /^/
const AGGREGATE = /_(?:mean|median|stddev|cv|min|max|BigO|RMS)$/

/** The first that fits applies. */
export const LAYOUTS = {
  googleBenchmark: {
    firstRow: /^name,iterations,real_time,cpu_time,time_unit/,
    columns: [
      [/^(?:iterations|label|error_message)$/, NOTE],
      [/^error_occurred$/, OUTCOME],
      [/^bytes_per_second$/, { meaning: 'processed B/s' }],
    ],
    // A run that failed has no cells for the counters.
    repaired: (cell) => cell ?? '',
    // Aggregates repeat the runs. Where a benchmark has only those, its mean stands for it.
    resultTest(cellOf, rows) {
      const names = new Set(rows.map((row) => cellOf(row, 'name')))
      return (row) => {
        const name = cellOf(row, 'name')
        const benchmark = name.replace(AGGREGATE, '')
        if (benchmark === name) return true
        if (/_(?:BigO|RMS)$/.test(name)) return false
        // A benchmark may itself be called `find_median`.
        if (!names.has(`${benchmark}_stddev`) || !names.has(`${benchmark}_mean`)) return true
        return name === `${benchmark}_mean` && !names.has(benchmark)
      }
    },
    appliesWithLabel: true,
  },
  jmh: {
    firstRow: /^Benchmark,Mode,Threads,Samples,Score,/,
    columns: [[/^(?:Samples$|Score Error)/, NOTE]],
    // These grow with the speed of the code. `gc.alloc.rate.norm` has the cost of one operation.
    resultTest: (cellOf) => (row) =>
      !/:\W?gc\.(?:alloc\.rate|churn\.[^.]+|count|time)$/.test(cellOf(row, 'Benchmark')),
    appliesWithLabel: true,
  },
  /** Each sample times more iterations than the one before. */
  rustCriterion: {
    firstRow: /^group,function,value,.*sample_(?:measured_value,unit|time_nanos),iteration_count\b/,
    columns: [
      [/^(?:group|function|value)$/, KEY],
      [/^time$/, MEASURED],
      [ANY, NOTE],
    ],
    derived: {
      heading: 'time',
      cell(cellOf, row) {
        const total = cellOf(row, 'sample_measured_value') || cellOf(row, 'sample_time_nanos')
        const each = wholeNumber(total) / wholeNumber(cellOf(row, 'iteration_count'))
        return ['', 'ns'].includes(cellOf(row, 'unit')) ? `${each} ns` : String(each)
      },
    },
    appliesWithLabel: true,
  },
  haskellCriterion: {
    firstRow: /^Name,Mean,MeanLB,/,
    columns: [
      [/^Mean$/, measured('seconds')],
      [/^(?:Mean|Stddev)/, { ...NOTE, meaning: 'seconds' }],
    ],
  },
  benchmarkDotnetMeasurements: {
    firstRow: /^Target,.*,Measurement_Value(?:,|$)/,
    columns: [
      [/^(?:Target|Job_Display|Params)$/, KEY],
      [/^Measurement_Value$/, measured('ns')],
      [ANY, NOTE],
    ],
    // The other rows are the pilot, the warm-up and the overhead.
    resultTest: (cellOf) => (row) =>
      ['Mode', 'Stage'].some((word) => cellOf(row, `Measurement_Iteration${word}`) === 'Result'),
    appliesWithLabel: true,
  },
  benchmarkDotnetReport: {
    firstRow: /(?:^|,)Method,(?:.*,)?Mean,(?:Error|StdErr),StdDev(?:,|$)/,
    columns: [
      [
        /^(?:(?:Alloc )?Ratio|Scaled)(?:SD)?$|^(?:Rank|Baseline|Error|StdErr|StdDev|Median|Gen ?\d)$/,
        NOTE,
      ],
    ],
    repaired: (cell, heading) => (heading === 'Allocated' && cell === '-' ? '0 B' : cell),
    appliesWithLabel: true,
  },
  jmeterRequests: {
    firstRow: /^timeStamp,elapsed,/,
    columns: [
      [/^(?:elapsed|Latency|Connect)$/, measured('ms')],
      [/^label$/, KEY],
      [/^(?:URL|dataType|IdleTime)$/, NOTE],
    ],
  },
  jmeterReport: {
    firstRow: /^Label,# Samples,Average,/,
    columns: [
      [/^Label$/, KEY],
      [/^(?:Average|Median|\d+% Line)$/, measured('ms')],
      [/^Error %$/, measured('errors')],
      [/^Throughput$/, measured('requests/s')],
      [ANY, NOTE],
    ],
  },
  locust: {
    firstRow: /^Type,Name,Request Count,Failure Count,/,
    columns: [
      [/^(?:Type|Name)$/, KEY],
      [/^(?:(?:Median|Average) Response Time|9[59]%)$/, measured('ms')],
      [/^(?:Requests|Failures)\/s$/, MEASURED],
      [ANY, NOTE],
    ],
  },
  /** Its rows are running totals and not samples, so only the last ones are results. */
  locustHistory: {
    firstRow: /^Timestamp,User Count,Type,Name,/,
    columns: [
      [/^(?:Type|Name)$/, KEY],
      [/^Total (?:Median|Average) Response Time$/, measured('ms')],
      [/^Total Failure Count$/, measured('failures')],
      [ANY, NOTE],
    ],
    resultTest(cellOf, rows) {
      const end = rows.map((row) => cellOf(row, 'Timestamp')).at(-1)
      return (row) => cellOf(row, 'Timestamp') === end
    },
    isComparisonOnly: true,
  },
  hey: {
    firstRow: /^response-time,DNS\+dialup,/,
    columns: [
      [/^response-time$/, measured('seconds')],
      [/^status-code$/, OUTCOME],
      [ANY, { ...NOTE, meaning: 'seconds' }],
    ],
  },
  vegeta: {
    firstRow: /^\d{19},\d{1,3},\d+,\d+,\d+,.*,[A-Z]+,https?:/,
    headings:
      'timestamp status latency bytes_out bytes_in error body attack seq method url headers'.split(
        ' ',
      ),
    columns: [
      [/^latency$/, measured('ns')],
      [/^method$/, KEY],
      [/^(?:status|error)$/, OUTCOME],
      // A URL may name a kind of request, or differ in each.
      [/^(?!url$)/, NOTE],
    ],
  },
  /** From `perf stat -x,`. The columns after the event are derived from its count. */
  perfStat: {
    firstRow: /^(?:[\d.]+|<not \w+>),(?:msec|ns)?,[a-zL][\w:/.=-]+,\d+,\d+\.\d\d,/,
    headings: ['value', 'unit', 'event', 'counted_ns', 'counted_percent', 'ratio', 'ratio_name'],
    columns: [
      [/^event$/, KEY],
      [/^(?:counted|ratio)/, NOTE],
    ],
    resultTest: (cellOf) => (row) =>
      cellOf(row, 'value') !== '<not supported>' && cellOf(row, 'event') !== '',
    appliesWithLabel: true,
  },
  pytestBenchmark: {
    firstRow: /^name,(?:param:.*,)?min,max,mean,stddev,median,iqr,outliers,/,
    columns: [
      [/^name$/, KEY],
      [/^median$/, measured('seconds')],
      [/^(?:min|max|mean)$/, { ...NOTE, meaning: 'seconds' }],
      [/^ops$/, { ...NOTE, meaning: 'ops/s' }],
      [ANY, NOTE],
    ],
  },
  apacheBenchRequests: {
    firstRow: /^starttime,seconds,ctime,dtime,ttime,wait$/,
    columns: [
      [/^(?:starttime|seconds)$/, DATE],
      [/^ttime$/, measured('ms')],
      [ANY, { ...NOTE, meaning: 'ms' }],
    ],
  },
  snakemake: {
    firstRow: /^s,h:m:s,max_rss,/,
    columns: [
      [/^(?:s|cpu_time)$/, measured('seconds')],
      [/^(?:max_rss|io_in|io_out)$/, measured('MiB')],
      [/^(?:h:m:s|max_(?:vms|uss|pss)|mean_load)$/, NOTE],
    ],
  },
  llamaBench: {
    firstRow: /^model,.*,test,t\/s$/,
    columns: [
      [/^t\/s$/, measured('tokens/s')],
      [ANY, KEY],
    ],
    appliesWithLabel: true,
  },
  /** `itr/sec` and `gc/sec` lose their slash on the way into a file. */
  rBench: {
    firstRow: /(?:^|,)itr.sec,/,
    columns: [[/^gc.sec$/, { meaning: 'gc/sec' }]],
    appliesWithLabel: true,
  },
} satisfies Record<string, Layout>

function measured(meaning: string): KnownColumn {
  return { role: 'measurement', meaning }
}

/** Also reads `18,250.0` and `18.250,0`, as a spreadsheet saves them. */
function wholeNumber(cell: string): number {
  return Number(cell.replace(/[.,\s](?=\d{3}(?:[.,\s]|$))/g, '').replace(',', '.') || Number.NaN)
}
