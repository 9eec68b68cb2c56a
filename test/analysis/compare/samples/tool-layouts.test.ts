import assert from 'node:assert/strict'
import { test } from 'node:test'
import { parseSamples } from '../../../../analysis/compare/samples/parse-samples.ts'

/** Each series with its values in the base unit, `↑` if higher is better, and `!` if it has a problem. */
function read(lines, choice = { isWhole: true }) {
  return parseSamples(lines.join('\n'), choice)
    .all()
    .filter(({ isMinor }) => !isMinor)
    .map(({ name, listedAs, lists, unit, better, problems }) => {
      const values = lists[0].map((one) => Number((one * (unit?.factor ?? 1)).toPrecision(6)))
      return `${name ?? listedAs}: ${values.join(' ')}${better === 'higher' ? '↑' : ''}${problems.bad ? '!' : ''}`
    })
}

const GOOGLE = 'name,iterations,real_time,cpu_time,time_unit,error_occurred,error_message'
const google = (...rows) => [GOOGLE, ...rows.map((row) => `${row},s,,`)]
const JMETER = [
  'timeStamp,elapsed,label,URL',
  '1798866005001,40,join,/1',
  '1798866005002,50,join,/2',
]

for (const [tool, lines, expected] of [
  [
    'BenchmarkDotNet without an allocation',
    ['Method,Mean,Error,StdDev,Allocated', 'Join,4.1 s,0.1 s,0.1 s,-'],
    ['Mean: 4.1', 'Allocated: 0'],
  ],
  [
    "JMeter's report, saved with tabs",
    ['Label\t# Samples\tAverage\tMax', 'join\t55\t40\t90'],
    ['Average: 0.04'],
  ],
  [
    'Google Benchmark with repetitions',
    google('x,9,4,3', 'x,9,6,5', 'x_mean,2,5,4', 'x_stddev,2,1,1', 'x_BigO,,7,7'),
    ['real_time: 4 6', 'cpu_time: 3 5'],
  ],
  [
    'Google Benchmark with aggregates only',
    google('x_mean,2,5,4', 'x_median,2,6,5', 'x_stddev,2,1,1'),
    ['real_time: 5', 'cpu_time: 4'],
  ],
  [
    'Google Benchmark with a name that ends like an aggregate',
    google('x,9,4,3', 'x_max,9,6,5'),
    ['x real_time: 4', 'x cpu_time: 3', 'x_max real_time: 6', 'x_max cpu_time: 5'],
  ],
  [
    'JMH with its GC profiler',
    [
      'Benchmark,Mode,Threads,Samples,Score,Score Error (99.9%),Unit',
      'x,avgt,1,5,4.1,0.1,s/op',
      'x:gc.alloc.rate,avgt,1,5,310.7,0.2,MB/sec',
      'x:gc.alloc.rate.norm,avgt,1,5,80.0,0.0,B/op',
    ],
    ['x: 4.1', 'x:gc.alloc.rate.norm: 80'],
  ],
  [
    "Rust's criterion",
    [
      'group,function,value,throughput_num,throughput_type,sample_measured_value,unit,iteration_count',
      'join,udp,4,,,40000000.0,ns,10',
      'join,udp,4,,,100000000.0,ns,20',
    ],
    ['time: 0.004 0.005'],
  ],
  [
    "BenchmarkDotNet's measurements",
    [
      'Target,Params,Measurement_IterationMode,Measurement_Nanoseconds,Measurement_Value',
      'Join,,Pilot,9000000,9000000',
      'Join,,Result,64000000,4000000',
    ],
    ['Measurement_Value: 0.004'],
  ],
  [
    "BenchmarkDotNet's report",
    [
      'Method,Mean,Error,StdDev,Ratio',
      'Join,4.1 s,0.1 s,0.1 s,1.00',
      'Sync,7.3 s,0.2 s,0.3 s,1.78',
    ],
    ['Join: 4.1', 'Sync: 7.3'],
  ],
  ["JMeter's requests", JMETER, ['elapsed: 0.04 0.05']],
  [
    "JMeter's report",
    ['Label,# Samples,Average,Max,Error %,Throughput', 'join,55,40,90,2.000%,7.3'],
    ['Average: 0.04', 'Throughput: 7.3↑', 'Error %: 0.02'],
  ],
  [
    "Locust's statistics",
    ['Type,Name,Request Count,Failure Count,Requests/s,66%,95%', 'GET,/join,90,0,7.3,30,40'],
    ['Requests/s: 7.3↑', '95%: 0.04'],
  ],
  [
    "Locust's history",
    [
      'Timestamp,User Count,Type,Name,Total Median Response Time',
      '1798866019,0,,Aggregated,0',
      '1798866020,4,,Aggregated,40',
    ],
    ['Total Median Response Time: 0.04'],
  ],
  [
    'hey',
    [
      'response-time,DNS+dialup,status-code,offset',
      '0.0410,0.0001,200,0.01',
      '0.0020,0.0000,503,0.05',
    ],
    ['response-time: 0.041 0.002!'],
  ],
  [
    'vegeta',
    [
      '1798866005272768706,200,40000000,0,2,,b2s=,,0,GET,http://a/join,QQ==',
      '1798866005282433495,200,70000000,0,2,,b2s=,,1,GET,http://a/sync,Qg==',
    ].flatMap((row) => [row, row]),
    ['http://a/join: 0.04 0.04', 'http://a/sync: 0.07 0.07'],
  ],
  [
    'perf stat',
    [
      '41.00,msec,task-clock,41000011,100.00,0.975,CPUs utilized',
      '8,,context-switches,41000011,100.00,195.1,/sec',
      '<not supported>,,cycles,0,100.00,,',
    ],
    ['task-clock: 0.041', 'context-switches: 8'],
  ],
  [
    'pytest-benchmark',
    ['name,min,max,mean,stddev,median,iqr,outliers,ops,rounds', 'join,3,6,4.1,1,4,1,1;2,0.24,5'],
    ['median: 4'],
  ],
  [
    'ab',
    [
      'starttime\tseconds\tctime\tdtime\tttime\twait',
      'Sat Jan 02 05:00:09 2027\t1798866009\t1\t39\t40\t38',
    ],
    ['ttime: 0.04'],
  ],
  [
    'Snakemake',
    ['s\th:m:s\tmax_rss\tmax_vms', '41.3\t0:00:41\t0.50\t9.1'],
    ['s: 41.3', 'max_rss: 524288'],
  ],
  [
    'llama-bench',
    [
      '| model | size | test | t/s |',
      '|---|---|---|---|',
      '| small | 1.62 GiB | tg128 | 7.3 ± 0.2 |',
    ],
    ['t/s: 7.3↑'],
  ],
])
  test(`reads the table of ${tool}`, () => {
    assert.deepEqual(read(lines), expected)
  })

test('a labelled recording keeps its unconverted values', () => {
  assert.deepEqual(read(JMETER, { label: 'old' }), ['elapsed: 40 50'])
})

test("pytest-benchmark's sorted rows are not a history", () => {
  const lines = ['name,min,max,mean,stddev,median,iqr,outliers,ops', 'join,3,6,4.1,1,4,1,1;2,0.24']
  assert.deepEqual(read(lines, { isHistory: true }), [])
})
