import assert from 'node:assert/strict'
import { test } from 'node:test'
import { layoutLine, tinySeriesNote } from '../../../../analysis/compare/samples/layout.ts'
import { driftOf } from '../../../../analysis/compare/samples/levels.ts'
import { parseSamples } from '../../../../analysis/compare/samples/parse-samples.ts'
import { pooledPeerNotes } from '../../../../analysis/compare/samples/pooled-peers.ts'
import { SCALES } from '../../../../analysis/report/recording-charts.ts'
import { summarizeRecordings } from '../../../../analysis/report/recording-document.ts'

const read = (text: string, choice = {}) =>
  parseSamples(text, { isRecording: true, isWhole: true, ...choice }).all()
const valuesIn = (text: string, choice = {}) => read(text, choice).flatMap(({ lists }) => lists[0])
const problemsIn = (text: string, choice = {}) =>
  read(text, choice).flatMap(({ problems }) => problems.problems)
/** Spread evenly between 0 and 1, without a trend. */
const noise = (at: number): number => (at * 0.618034) % 1
const listOf = <T>(length: number, item: (at: number) => T): T[] =>
  Array.from({ length }, (_, at) => item(at))

test('commas that might divide columns are explained, and #2 chooses the second', () => {
  for (const text of ['512,7\n64,9\n1400,8', '512,7\n64,\n,9\n1400,8', '3,120.5\n1,118.5\n2,121.5'])
    assert.match(layoutLine(read(text)), /#2/)
  assert.deepEqual(valuesIn('512,7\n64,9\n1400,8'), [512.7, 64.9, 1400.8])
  assert.deepEqual(parseSamples('512,7\n64,9\n1400,8', { name: '2' }).chosen.lists, [[7, 9, 8]])
  for (const text of [
    '4,05\n4,17\n4,21',
    '4,5\n4\n4,2',
    '4,5 ms\n4,7 ms',
    '4.5\n4.7',
    '1,204.5\n998.1',
  ])
    assert.equal(layoutLine(read(text)), '', text)
})

test('a recording leaves out the rows that failed, and a comparison says that it has them', () => {
  for (const [heading, good, bad] of [
    ['status', 'ok', 'timeout'],
    ['success', 'True', 'False'],
    ['is_success', '1', '0'],
    ['timed_out', 'false', 'true'],
    ['lost', '0', '1'],
    ['error', '', 'connection refused'],
    ['error_message', '', 'reset by peer'],
    ['status_code', '200', '503'],
    ['http_code', '200', '0'],
    ['code', '200', '000'],
    ['status', 'UP', 'DOWN'],
  ]) {
    const text = `seq,rtt,${heading}\n1,0,${bad}\n2,12.1,${good}\n3,0.2,${bad}\n4,11.7,${good}\n5,0,${bad}`
    assert.deepEqual(valuesIn(text), [12.1, 11.7], `${heading}=${bad}`)
    assert.match(problemsIn(text).join(), /3 rows.*leave out/)
  }
  const text = 'rtt,status\n0,timeout\n12,ok'
  assert.deepEqual(valuesIn(text, { isRecording: false }), [0, 12])
  assert.match(problemsIn(text, { isRecording: false }).join(), /include/)
})

test('rows stay if their outcome is uncertain, if all failed, or if the column is a setting', () => {
  for (const [text, count] of [
    ['rtt,status\n4.1,1\n5.2,0', 1],
    ['rtt,status\n4.1,503\n5.2,503', 1],
    ['rtt,status\n4.1,cached\n5.2,ok', 1],
    ['rtt,status\n4.1,200\n5.2,304', 0],
    ['rtt,timeout\n4.1,1\n5.2,1', 0],
  ] as const) {
    const [{ lists, problems }] = read(text)
    assert.deepEqual([lists, problems.bad], [[[4.1, 5.2]], count], text)
  }
})

test('a table without a header is read although most of its probes were lost', () => {
  for (const [good, bad] of [
    ['2026-01-05 09:00:00,db,#', '2026-01-05 09:00:00,db,'],
    ['2026-01-05 09:00:00\tdb\t#', '2026-01-05 09:00:00\tdb\t'],
    ['db;up;#', 'db;down'],
    ['db\t#', 'db\ttimeout'],
    ['db #', 'db timeout'],
    ['#', 'timeout'],
  ]) {
    const lines = listOf(18, (at) => (at % 6 === 5 ? good.replace('#', `${at}.5`) : bad))
    assert.deepEqual(valuesIn(lines.join('\n')), [5.5, 11.5, 17.5], bad)
    assert.match(problemsIn(lines.join('\n')).join(), /^15 rows/, bad)
  }
})

test("ping's output on Windows gets the command that extracts its times", () => {
  for (const time of ['time=7ms', 'time<1ms', 'Zeit=7ms', '时间=7ms']) {
    const line = `Reply from 192.0.2.1: bytes=32 ${time} TTL=57`
    const text = [
      'Pinging 192.0.2.1 with 32 bytes of data:',
      line,
      'Request timed out.',
      line,
      line,
    ]
    assert.match(parseSamples(text.join('\r\n'), {}).refusal, /grep/, time)
  }
})

test('pooled peers are named only if they differ, and the user has not chosen', () => {
  const notes = (heading: string, peers: string[], factor: number, choice = {}) => {
    const row = (at: number) => `${at},${peers[at % 2]},${(at % 2 ? factor : 1) * (9 + noise(at))}`
    const text = [`seq,${heading},rtt_ms`, ...listOf(60, row)].join('\n')
    return pooledPeerNotes(read(text, choice)).map(({ advice }) => advice?.split(' ').at(-1))
  }
  const addresses = ['192.0.2.1:7946', '192.0.2.2:7946']
  assert.deepEqual(notes('peer', addresses, 3), ['peer'])
  assert.deepEqual(notes('node_id', ['7', '9'], 3), ['node_id'])
  assert.deepEqual(notes('peer', addresses, 1.1), [])
  assert.deepEqual(notes('peer', addresses, 3, { by: 'none' }), [])
  assert.deepEqual(notes('peer', addresses, 3, { by: 'peer' }), [])
})

test('a small number without a unit keeps its digits', () => {
  assert.deepEqual([0.0003219, 0, 12.34].map(SCALES.number.text).map(Number), [0.000322, 0, 12.3])
})

const csv = (header: string, length: number, row: (at: number) => unknown[]): string =>
  [header, ...listOf(length, (at) => row(at).join())].join('\n').trim()

test('the name of a peer is no unit, and that of a metric has one', () => {
  const unitsOf = (header: string, ...names: string[]) =>
    read(csv(header, 12, (at) => [names[at % names.length], (20 + noise(at + 1)).toFixed(2)])).map(
      ({ unit }) => unit?.kind,
    )
  for (const header of ['', 'peer,value', 'name,value'])
    for (const names of [
      ['gossip-eu', 'gossip-us'],
      ['gossip_eu', 'gossip_us'],
      ['a.example.us', 'b.example.us'],
      ['ns1', 'ns2'],
      ['eu', 'us', 'gb'],
      ['node-A', 'node-B'],
      ['East US', 'West Europe'],
      ['gossip-us'],
    ])
      assert.deepEqual(
        new Set(unitsOf(header, ...names)),
        new Set([undefined]),
        `${header} ${names}`,
      )
  assert.deepEqual(unitsOf('', 'join_us', 'rtt-us', 'retries'), ['seconds', 'seconds', undefined])
  assert.deepEqual(unitsOf('', 'join-ms', 'rss-kb'), ['seconds', 'bytes'])
})

test('peers that follow each other are advised as a key, however many, small or close they are', () => {
  const adviceFor = (length: number, peer: (at: number) => number, rtt: (at: number) => number) =>
    pooledPeerNotes(
      read(csv('src_ip,rtt', length, (at) => [`192.0.2.${peer(at)}`, rtt(at).toFixed(2)])),
    ).map(({ advice }) => advice?.split(' ').at(-1))
  const hundreds = (at: number): number => Math.floor(at / 100)
  const scattered = (at: number): number => [120, 2][hundreds(at)] ?? [0.4, 300, 900][at % 3]
  assert.deepEqual(
    adviceFor(203, hundreds, (at) => scattered(at) + noise(at)),
    ['src_ip'],
  )
  assert.deepEqual(
    adviceFor(
      400,
      (at) => at >> 2,
      (at) => 5 + (at >> 2) + noise(at),
    ),
    ['src_ip'],
  )
  assert.deepEqual(
    adviceFor(200, hundreds, (at) => 30 + 10 * hundreds(at) + noise(at)),
    ['src_ip'],
  )
  assert.deepEqual(
    adviceFor(200, hundreds, (at) => 30 + noise(at)),
    [],
  )
  assert.deepEqual(
    adviceFor(
      200,
      (at) => at % 2,
      (at) => 30 + at / 10,
    ),
    [],
  )
})

test('a recording is also divided by a recurring ID, unlike a history', () => {
  const series = read(csv('prb_id,rtt', 60, (at) => (at < 30 ? [6001, 10.1] : [6018, 30.1])))
  assert.deepEqual(
    [true, false].map((is) => pooledPeerNotes(series, is).length),
    [1, 0],
  )
})

test('the numbers and starts of requests are no latencies in the order of completion', () => {
  const late = (at: number): number => (at % 10 === 3 ? at + 1 : at % 10 === 4 ? at - 1 : at)
  const measured = (heading: string, cell: (at: number) => number) =>
    read(csv(`${heading},duration`, 100, (at) => [cell(at), (12 + noise(at)).toFixed(2)])).map(
      ({ columnName }) => columnName,
    )
  assert.deepEqual(
    measured('request_num', (at) => 7 * late(at)),
    ['duration'],
  )
  assert.deepEqual(
    measured('req', (at) => 500 + Math.floor(1.1 * late(at))),
    ['duration'],
  )
  assert.deepEqual(
    measured('start_ms', (at) => 10.01 * late(at)),
    ['duration'],
  )
  const connect = (at: number): number => Math.round(40 * noise(at) ** 2)
  assert.deepEqual(measured('connect', connect), ['connect', 'duration'])
})

test('a key that names nearly every row gets the advice that pools them', () => {
  const adviceFor = (hosts: number, choice = {}, regions = ['eu']) => {
    const row = (at: number) => [
      regions[at % regions.length],
      `h${'x'.repeat(at % hosts)}.org`,
      10.1 + at,
    ]
    return tinySeriesNote(read(csv('region,name,rtt', 60, row), choice))
      ?.advice.split(' ')
      .at(-1)
  }
  assert.equal(adviceFor(60), 'none')
  assert.equal(adviceFor(60, {}, ['eu', 'ap']), 'none')
  assert.equal(adviceFor(15, {}, ['eu', 'ap']), 'region')
  assert.equal(adviceFor(6), undefined)
  assert.equal(adviceFor(60, { by: 'name' }), undefined)
})

test('the sizes of a sweep are not to be pooled', () => {
  const row = (at: number) => [at % 2 ? 'push' : 'pull', 10 * 2 ** (at >> 1), 1.3 + 2 ** (at >> 1)]
  const series = read(csv('operation,size_kb,latency_ms', 12, row))
  assert.deepEqual([series.length, tinySeriesNote(series)], [12, undefined])
})

test('the note on failed rows gives the --by that keeps them', () => {
  const text = 'detection_s,status\n4.1,failed\n0.01,ok\n4.3,failed\n0.02,ok'
  const by = problemsIn(text)[0].split('--by ')[1]
  assert.deepEqual(valuesIn(text, { by }), [4.1, 4.3, 0.01, 0.02])
  assert.deepEqual(problemsIn(text, { by }), [])
})

test('a drift is named, and noise, spikes and two alternating levels are none', () => {
  const courseOf = (level: (at: number) => number) =>
    driftOf(listOf(400, (at) => level(at) * (1 + noise(at) / 5)))?.course
  const drifting = [
    (at: number) => 100 + at,
    (at: number) => (at < 350 ? 10 : at),
    (at: number) => 500 - at,
    (at: number) => (at > 150 && at < 250 ? 50 : 10),
  ]
  assert.deepEqual(drifting.map(courseOf), ['rises', 'rises', 'falls', 'changes'])
  assert.equal(driftOf(listOf(400, (at) => at))?.course, 'sorted')
  for (const level of [
    (at: number) => 1 / (0.01 + noise(at * at)),
    (at: number) => (at % 37 === 0 ? 900 : 10),
    (at: number) => (at % 2 ? 40 : 1),
    (at: number) => 100 + at / 50,
  ])
    assert.equal(courseOf(level), undefined)
})

test('the intervals of a drifting recording end at values that it has', () => {
  const values = listOf(400, (at) => 1.01 ** at * (1 + noise(at) / 20))
  const [{ rtt, drift }] = summarizeRecordings([
    { name: '', unit: 'number', values, notes: [], problems: [] },
  ])
  const ends = [rtt.intervals.p50, rtt.intervals.p99].flat()
  assert.deepEqual(
    ends.map((end) => values.includes(end)),
    [true, true, true, true],
  )
  assert.equal(drift?.course, 'rises')
})

test('latencies by which the rows are sorted are not taken for a clock', () => {
  const rows = listOf(
    60,
    (at) => `${(1 + (at + noise(at)) / 7).toFixed(2)},${noise(at).toFixed(3)}`,
  )
  const countIn = (header: string) => valuesIn([header, ...rows].join('\n')).length
  assert.deepEqual(
    ['rtt_ms,load', 'latency (ms),load', 'offset_ms,load'].map(countIn),
    [120, 120, 60],
  )
})

test('start times are not measured, even if they begin again or come last', () => {
  const rows = Array.from({ length: 120 }, (_, at) => [(at % 30) / 7, 2 + ((at * 7) % 23) / 100])
  for (const lines of [
    ['offset_s,rtt_ms', ...rows],
    ['rtt_ms,elapsed_s', ...rows.map((row) => row.toReversed())],
  ]) {
    const measured = parseSamples(lines.join('\n'), {}).all()
    assert.deepEqual(
      measured.map(({ name }) => name),
      ['rtt_ms'],
    )
  }
})
