/**
 * Parses samples from other tools. The format is recognized first, and is then read, or refused with the command that
 * gives a readable one. An invalid entry is reported with its position, and is never converted to a number.
 */

import { unpasted } from '../../readers/pasted-text.ts'
import { withMicroSigns } from '../../records/text-decoding.ts'
import { isGoBenchmarks, parseGoBenchmarks } from './go-benchmarks.ts'
import { parseHyperfineSummary } from './hyperfine.ts'
import { parseJson } from './json.ts'
import { type SampleFile, type SeriesChoice, unreadable } from './series.ts'
import { SINGLE_VALUES_ADVICE } from './summary-rows.ts'
import { parseTable } from './table.ts'
import { LAYOUTS } from './tool-layouts.ts'

const HEAD_CHARS = 65_536
/** Read line by line, JSON below a comment would give the last number of each list. */
const COMMENTS = /^(?:\s*(?:#|\/\/).*\r?\n){1,100}/

/** Formats that hold summaries instead of samples, or that one command converts. */
const OTHER_FORMATS: readonly (readonly [pattern: RegExp, problem: string])[] = [
  [
    /^[ \t]*Time \((?:mean|abs)|^Benchmark \d+: .*\(\d+ runs\)$/m,
    "it is hyperfine's summary, without the single runs. Save them: hyperfine --export-json FILE",
  ],
  [
    /[│,][ \t]{0,80}sec\/op|^name +(?:old )?time\/op|^benchmark +old ns\/op/m,
    "it is benchstat's summary, without the single runs. Pass the output of go test -bench . -count 10",
  ],
  [
    /^\{.{0,80}"Action":"(?:start|run|output)"/m,
    "it is the output of go test -json. Convert it: jq -j '.Output // empty' FILE",
  ],
  [
    /^\s*\{\s*"context":[\s\S]*"benchmarks":/,
    `it is Google Benchmark's JSON. Convert it: jq -r '.benchmarks[] | select(.name == "NAME") | (.real_time | tostring) + .time_unit' FILE`,
  ],
  [
    /^\s*\[\s*\{[\s\S]*"primaryMetric"/,
    "it is JMH's JSON. Convert it: jq -r '.[0].primaryMetric | .scoreUnit, (.rawData[] | add / length)' FILE",
  ],
  [
    /^real\s+\d+(?:m\d+)?[.,]\d+s?\s+user\s/m,
    "it is the output of time. Convert it: awk '/^real/ {print $2}' FILE",
  ],
]

/** The histograms and percentiles that tools print as text. `summary-rows.ts` recognizes those in a table. */
const DISTRIBUTIONS: Readonly<Record<string, RegExp>> = {
  "HdrHistogram's list of percentiles": /^[ \t"]*Value[\s",]+Percentile[\s",]+TotalCount\b/m,
  "HdrHistogram's log of histograms": /^"StartTimestamp","Interval_Length"|,HISTF[\w+/]{8}/m,
  "cyclictest's histogram": /^# Histogram Overflows:|^0{6}[ \t]\d{6}\b.*\n000001[ \t]\d{6}\b/m,
  "fortio's histogram": /^# range, mid point, percentile, count|"DurationHistogram"/m,
  'a Prometheus histogram or summary':
    /^\w+\{[^\n]{0,500}?\b(?:le|quantile)="[^"\n]*"[^\n]{0,500}\} +\S/m,
  'a histogram with bars': /^[ \t]*[[(\d][^\n|]{0,60}\d\]?\s{1,20}\|(?:[@*∎■#]{3}|[@*∎■#]+ )/m,
  'a summary with percentiles':
    /^[ \t]*(?:Latency [Dd]istribution\b|Percentage of the requests served|Latency by percentile)/m,
}

export function parseSamples(text: string, choice: SeriesChoice): SampleFile {
  const plain = unpasted(withMicroSigns(text), { keepsLayout: true })
  const head = plain.slice(0, HEAD_CHARS)
  if (head.includes('\0'))
    return unreadable(
      'it is not text, or it is UTF-16 without a byte order mark. Save it as CSV in UTF-8, or unpack it',
    )
  const tool = isGoBenchmarks(plain)
    ? parseGoBenchmarks(plain, choice)
    : parseHyperfineSummary(plain, choice)
  if (choice.by !== undefined && (tool || isJson(plain)))
    return unreadable('its format has no columns to choose. Omit --by')
  if (tool) return tool
  if (choice.isHistory && LAYOUTS.pytestBenchmark.firstRow.test(head))
    return unreadable(
      "pytest-benchmark sorts its rows by their results. Export each run, and pass them all: 'run-*.csv'",
    )
  const [, problem] = OTHER_FORMATS.find(([pattern]) => pattern.test(head)) ?? []
  if (problem !== undefined) return unreadable(problem)
  const [distribution] = Object.entries(DISTRIBUTIONS).find(([, one]) => one.test(head)) ?? []
  if (distribution !== undefined)
    return unreadable(`it is ${distribution}, without the single values. ${SINGLE_VALUES_ADVICE}`)
  return isJson(plain) ? parseJson(plain.replace(COMMENTS, ''), choice) : parseTable(plain, choice)
}

/** Judges by the beginning of the text. Neither a header such as `[ms]` nor a row such as `[12:00] 4.1` begins a list. */
function isJson(text: string): boolean {
  const body = text.slice(0, HEAD_CHARS).replace(COMMENTS, '')
  if (/^\s*\[[^[\]"\n]*\][^\w\n]*\w/.test(body)) return false
  return /^\s*(?:\{|\[(?!\p{L})|\[(?:null|true|false|NaN|Infinity))/u.test(body)
}
