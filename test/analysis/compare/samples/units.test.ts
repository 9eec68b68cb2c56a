import assert from 'node:assert/strict'
import { test } from 'node:test'
import { parseSamples } from '../../../../analysis/compare/samples/parse-samples.ts'
import { meaningOf } from '../../../../analysis/compare/samples/units.ts'

/** The first value in its base unit, the kind of that unit, the better direction and the number of problems. */
function meaningIn(text: string, name?: string): unknown[] {
  const { lists, unit, better, problems } = parseSamples(text, { name }).chosen ?? assert.fail(text)
  const value = Number(((lists[0]?.[0] ?? 0) * (unit?.factor ?? 1)).toPrecision(9))
  return [value, unit?.kind, better, problems.bad]
}

for (const [headers, ...expected] of [
  [
    [
      'ops/s',
      'ops_sec',
      'updatesPerSec',
      'Requests per second',
      'QPS',
      'rate (1/s)',
      'rps_mean',
      'throughput_ops_s',
    ],
    8,
    'per-second',
    'higher',
  ],
  [['ops/ms', 'ops_ms', 'kops/s', 'Score [ops/ms]'], 8000, 'per-second', 'higher'],
  [['MB/s', 'mb_s', 'speed_MBps'], 8e6, 'bytes-per-second', 'higher'],
  [['Mbps', 'Mbit/s'], 1e6, 'bytes-per-second', 'higher'],
  [['errors/s', 'timeouts_per_sec'], 8, 'per-second', 'lower'],
  [
    ['join_ms', 'ms/op', 'Time per request (ms)', 't/ms', 'req_ms', 'rtt_ms_p99'],
    0.008,
    'seconds',
    'lower',
  ],
  [['elapsed_sec', 'process_s', 'sec/iter', 'seconds'], 8, 'seconds', 'lower'],
  [['rssKiB', 'KiB/op'], 8192, 'bytes', 'lower'],
  [['value', 'old', 'B', 'latency', 'p99', 'error_rate'], 8, undefined, 'lower'],
  [['Throughput'], 8, undefined, 'higher'],
  [['Download', 'score', 'hit_rate', 'ops/cpu', 'free_memory'], 8, undefined, undefined],
  [['joins_sec'], 8, 'seconds', undefined],
  [['latency_ms_at_1000_rps', 'p99 (ms) @ 5k req/s', 'rtt_ms_1gbps'], 0.008, 'seconds', 'lower'],
  [['ops/sec/core', 'ops/node/s', 'node_1_qps', 'cpu_ops/s', 'msgs/s'], 8, 'per-second', 'higher'],
  [['Mpkts/s', 'Mpps', 'million_ops/s'], 8e6, 'per-second', 'higher'],
  [['flaps/s', 'false_positives_per_sec'], 8, 'per-second', 'lower'],
  [['syscalls/s', 'packets/node/s'], 8, 'per-second', undefined],
  [
    ['gossip_bytes/s', 'B/s/node', 'bytes/node/s', 'heap_growth_B/s'],
    8,
    'bytes-per-second',
    undefined,
  ],
  [['bytes_per_sec', 'bytesPerSecond', 'bytes_s', 'B/s'], 8, 'bytes-per-second', undefined],
  [['tx_kB/s', 'net_kb_per_sec'], 8000, 'bytes-per-second', undefined],
  [['throughput_bytes/s', 'processed_bytes_per_sec'], 8, 'bytes-per-second', 'higher'],
  [['ops/MB', 'requests_in_10s', 'ops_per_cpu_second'], 8, undefined, undefined],
  [
    [
      'cpu_score',
      'detection_rate',
      'instructions_per_cycle',
      'bandwidth_usage',
      'throughput_under_loss',
    ],
    8,
    undefined,
    undefined,
  ],
] as const) {
  test(`the header ${headers[0]} and its like mean ${expected.map(String).join(', ')}`, () => {
    for (const header of headers)
      for (const text of [`${header}\n8\n9\n7`, `run,${header}\n1,8\n2,9\n3,7`])
        assert.deepEqual(meaningIn(text), [...expected, 0], text)
  })
}

test('a rate is better when higher, wherever its unit stands', () => {
  for (const [head, row] of [
    ['', '@ ops/s'],
    ['', '@ops/s'],
    ['', 'Requests/sec:   @'],
    ['', '@ requests per second'],
    ['', 'Requests per second: @ [#/sec] (mean)'],
    ['value,unit\n', '@,ops/s'],
    ['unit,value\n', 'ops/s,@'],
    ['host,value\n', 'ash,@ req/s'],
    ['host,value\n,ops/s\n', 'ash,@'],
    ['metric,value\n', 'ops_per_sec,@'],
    ['# ops/s\n', '@'],
  ] as const) {
    const text = head + ['1007', '1010', '998'].map((value) => row.replace('@', value)).join('\n')
    assert.deepEqual(meaningIn(text), [1007, 'per-second', 'higher', 0], text)
  }
  assert.deepEqual(meaningIn('Transfer/sec: 1.5MB\nTransfer/sec: 900KB'), [
    1.5e6,
    'bytes-per-second',
    'higher',
    0,
  ])
})

test('a multiple before a rate scales it', () => {
  assert.deepEqual(meaningIn('1.2 M ops/s\n1.3 M ops/s'), [1.2e6, 'per-second', 'higher', 0])
  assert.deepEqual(meaningIn('600 K ops/s\n610 K ops/s'), [6e5, 'per-second', 'higher', 0])
})

test('a first comment can say that higher is better', () => {
  const comments = ['Throughput', 'score (higher is better)', 'throughput test']
  assert.deepEqual(
    comments.map((one) => meaningIn(`# ${one}\n8\n9`)[2]),
    ['higher', 'higher', 'lower'],
  )
})

test('a unit or a label belongs to one of the numbers in a line', () => {
  const text = '1007 ops/s errors: 3\n1010 ops/s errors: 5'
  assert.deepEqual(meaningIn(text, '1'), [1007, 'per-second', 'higher', 0])
  assert.deepEqual(meaningIn(text, '2'), [3, undefined, 'lower', 0])
})

test('a time among rates is a problem, and no sample', () => {
  assert.deepEqual(meaningIn('5 ms\n8 ops/s\n9 ops/s'), [8, 'per-second', 'higher', 1])
})

test('a unit of time can lead a heading', () => {
  const names = ['us_tick_median', 'ms_p99', 'us_east_median', 'ns_lookups', 'ms_ssim_mean']
  assert.deepEqual(
    names.map((name) => meaningOf(name).unit?.factor),
    [1e-6, 1e-3, undefined, undefined, undefined],
  )
})

test('millions of something before _s are a rate', () => {
  assert.deepEqual(meaningIn('MRays_s\n8'), [8e6, 'per-second', 'higher', 0])
})

test('the end of a name such as re2s is not a unit', () => {
  assert.equal(parseSamples('re2s,41\nparser,73', {}).all()[0]?.unit, undefined)
})

test('a formula has no better direction', () => {
  assert.deepEqual(
    ['aX', 'X+Y', 'X'].map((name) => meaningOf(name).better),
    [undefined, undefined, 'lower'],
  )
})

test('a heading in capitals has its unit', () => {
  assert.equal(meaningOf('RTT_S').unit?.name, 's')
  assert.equal(meaningOf('RTT (S)').unit?.name, 's')
})

test('one word of a cost gives no direction to a count of something else', () => {
  for (const name of ['max_cluster_size', 'acks_before_timeout', 'probes_per_cpu_second'])
    assert.deepEqual(meaningOf(name), { unit: undefined, better: undefined }, name)
  assert.equal(meaningOf('binary_size').better, 'lower')
})
