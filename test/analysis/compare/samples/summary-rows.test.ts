import assert from 'node:assert/strict'
import { test } from 'node:test'
import { parseSamples } from '../../../../analysis/compare/samples/parse-samples.ts'

const COUNTS = [3, 90, 2100, 640, 170, 41, 9, 4, 1, 1]
const TOTAL = COUNTS.reduce((sum, count) => sum + count)
const TIMES = [41, 38, 44, 39, 97, 40, 43, 37, 42, 45]
const upTo = (at: number): number => COUNTS.slice(0, at + 1).reduce((sum, count) => sum + count)
const table = (header: string, row: (count: number, at: number) => string): string =>
  [header, ...COUNTS.map(row)].join('\n').trim()
const edge = (at: number): number => 20 * (at + 1)

const SUMMARIES = {
  'one edge': table('rtt_us,count', (count, at) => `${edge(at)},${count}`),
  'the count first': table('n\tms', (count, at) => `${count}\t${edge(at)}`),
  'two edges': table('from_ms,to_ms,requests', (n, at) => `${edge(at)},${edge(at + 1)},${n}`),
  'ranges in one cell': table('latency,freq', (n, at) => `${edge(at)}-${edge(at + 1)}ms,${n}`),
  'cumulative counts': `${table('le,count', (_, at) => `${edge(at)},${upTo(at)}`)}\n+Inf,${TOTAL}`,
  shares: table('rtt_ms;percent', (count, at) => `${edge(at)};${(100 * count) / TOTAL}`),
  'a cumulative share': table('rtt_ms,cdf', (_, at) => `${edge(at)},${upTo(at) / TOTAL}`),
  'an unheaded share': table('', (_, at) => `${edge(at) + 0.5} ${upTo(at) / TOTAL}`),
  'an unknown heading': table('rtt_ms,anzahl', (count, at) => `${edge(at)},${count}`),
  'no header': table('', (count, at) => `${at}\t${count}`),
  'fine and jagged buckets': Array.from(
    { length: 160 },
    (_, at) =>
      `${900 + at} ${Math.ceil((1 + ((at * 7) % 5)) * 200 * Math.exp(-(((at - 40) / 25) ** 2)))}`,
  ).join('\n'),
  'lines like decimals': table('', (count, at) => `${edge(at)},${count}`),
  'an index': table(',bucket,count', (count, at) => `${at},${edge(at)},${count}`),
  'a column for each side': table('bucket_ms,old,new', (n, at) => `${edge(at)},${n},${n + 2}`),
  'the output of uniq -c': table('', (count, at) => `${count} ${edge(at)}`),
  'unheaded cumulative counts': table('', (_, at) => `${edge(at)}\t${upTo(at)}`),
  'open ranges': 'bucket,count\n<1ms,5\n1-5ms,300\n>5ms,2',
  'one row of percentiles': 'p50_ms,p99_ms\n1.2,8.1',
  'sorted by count': 'rtt_ms,count\n12,900\n13,410\n11,77\n15,9\n31,2\n14,1',
  'one for each peer': table(
    'peer,rtt_ms,count',
    (n, at) => `a,${edge(at)},${n}\nb,${edge(at)},${n}`,
  ),
  percentiles: 'percentile,latency_ms\n50,1.2\n75,1.9\n90,3.4\n99,8.1\n99.9,20.5',
  'named percentiles': 'stat,ms\nmean,2.2\np50,1.2\np90,3.4\np99,8.1\nmax,20.5',
  'percent signs': '50% 12\n75% 14\n90% 19\n99% 40',
  'pairs in JSON': JSON.stringify(COUNTS.map((count, at) => [edge(at), count])),
  HdrHistogram:
    '  Value  Percentile TotalCount 1/(1-Percentile)\n\n 1.5 0.0 1 1.00\n 2.5 0.5 9 2.00',
  cyclictest: '# Histogram\n000000 000000\n000001 000012\n000002 000007',
  Prometheus: 'rtt_bucket{le="0.1"} 4\nrtt_bucket{le="0.2"} 9\nrtt_bucket{le="+Inf"} 9',
  bpftrace: '[1, 2)    4 |@@@@    |\n[2, 4)    8 |@@@@@@@@|',
}

const SAMPLES = {
  'a count beside each time': table('rtt_ms,count', (count, at) => `${TIMES[at]},${count}`),
  'numbered rows that drift': table('seq,rtt_ms,count', (n, at) => `${at},${edge(at)},${n}`),
  'a clock, a count and a time': table('t_s,count,rtt_ms', (n, at) => `${at},${n},${TIMES[at]}`),
  'a count that numbers the rows': table('count,rtt_ms', (_, at) => `${at + 1},${edge(at)}`),
  'a growing input': table('count,time_ms', (_, at) => `${2 ** at},${edge(at) + 0.3}`),
  'retries during a drift': table('rtt_ms,retry_count', (n, at) => `${edge(at)},${n % 4}`),
  'a sweep over delays': table('delay_ms,joins', (_, at) => `${edge(at)},${900 - 70 * at}`),
  'a constant count': table('rtt_ms,count', (_, at) => `${edge(at)},4`),
  'a load through time': table('time_s,requests', (_, at) => `${at},${TIMES[at]}`),
  'spikes without a header': table('', (_, at) => `${at} ${at % 3 === 1 ? 300 : 1}`),
  'peers called p1 and p2': table('peer,rtt_ms', (_, at) => `p${at + 1},${edge(at)}`),
  'sorted times with their index': '0.3 0\n0.5 1\n0.5 2\n0.95 3\n7.2 4',
  'a running total': table('rtt_ms,cumulative_ms', (_, at) => `${at + 1.5},${5 * at}`),
}

const isRefused = (text: string, choice = {}): boolean => {
  const file = parseSamples(text, { isRecording: true, isWhole: true, ...choice })
  return file.all().length === 0 && /single values/.test(file.refusal)
}
const refusedAmong = (texts: Record<string, string>): string[] =>
  Object.entries(texts).flatMap(([name, text]) => (isRefused(text) ? name : []))

test('a table whose rows summarize values is refused', () => {
  assert.deepEqual(refusedAmong(SUMMARIES), Object.keys(SUMMARIES))
})

test('a table of samples is read, although it has a count', () => {
  assert.deepEqual(refusedAmong(SAMPLES), [])
})

test('a comparison, a history and a chosen column are refused too, and --by none overrules that', () => {
  const choices = [{ isRecording: false }, { isHistory: true }, { name: 'rtt_us' }, { by: 'none' }]
  assert.deepEqual(
    choices.map((choice) => isRefused(SUMMARIES['one edge'], choice)),
    [true, true, true, false],
  )
})

test('a comparison may give each percentile its own series', () => {
  const series = parseSamples('metric,ms\np50,2\np90,4\np99,8', {}).all()
  assert.deepEqual(
    series.flatMap(({ lists }) => lists),
    [[0.002], [0.004], [0.008]],
  )
})
