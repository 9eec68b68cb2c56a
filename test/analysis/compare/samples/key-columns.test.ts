/** Which columns divide a table's rows, and which leave them as the runs of one series. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { parseSamples } from '../../../../analysis/compare/samples/parse-samples.ts'

/** The values of the column `time` in each group, as `join: 4 5`. Rows are separated by spaces. */
function times(text: string, isHistory = false): string {
  return parseSamples(text.replaceAll(' ', '\n'), { isHistory })
    .all()
    .filter(({ column, name }) => (column ?? name) === 'time')
    .map(({ group = 'all', lists }) => `${group}: ${lists[0]?.join(' ')}`)
    .join(', ')
}

for (const [column, text, expected] of [
  [
    'numbered inputs',
    'input_number,time 1,4 2,43 3,420',
    'input_number=1: 4, input_number=2: 43, input_number=3: 420',
  ],
  [
    'a setting with two values at one commit',
    'commit,threads,time a1,1,41 a1,4,43 b2,1,17',
    'threads=1: 41 17, threads=4: 43',
  ],
  [
    'a known setting that counts',
    'level,time 1,41 2,43 3,42',
    'level=1: 41, level=2: 43, level=3: 42',
  ],
  [
    'a count that the results follow',
    'hilos,time 1,91 2,52 3,37',
    'hilos=1: 91, hilos=2: 52, hilos=3: 37',
  ],
  ['a count that the results ignore', 'lauf,time 1,41 2,43 3,42', 'all: 41 43 42'],
  ['a count with a slow first run', 'lauf,time 1,410 2,43 3,42 4,44 5,41', 'all: 410 43 42 44 41'],
  ['numbered runs that speed up', 'run,time 1,91 2,52 3,37', 'all: 91 52 37'],
  [
    'a count that starts again',
    'name,lauf,time x,1,41 x,2,43 x,3,42 y,1,71 y,2,73 y,3,72',
    'x: 41 43 42, y: 71 73 72',
  ],
  [
    'repetitions that the tool chose',
    'numRuns,size,time 9713,64,3 9688,64,4 291,512,97',
    'size=64: 3 4, size=512: 97',
  ],
  [
    'a round count in numbered runs',
    'run,pings,time 1,20,41 2,30,43 3,20,42 4,20,44',
    'all: 41 43 42 44',
  ],
  ['numbered queries', 'query,time Q1,41 Q2,43 Q3,42', 'Q1: 41, Q2: 43, Q3: 42'],
  [
    'settings beside an id',
    'id,tile,time 1,16,41 2,32,43 3,64,42',
    'tile=16: 41, tile=32: 43, tile=64: 42',
  ],
  [
    'a seed for each row',
    'n,seed,time 12,7,41 12,3,43 20,9,51 20,5,53',
    'n=12: 41 43, n=20: 51 53',
  ],
  ['round fractions', 'fill,time 0.9,41 0.99,43 0.9,42', 'fill=0.9: 41 42, fill=0.99: 43'],
  [
    'equal steps',
    'r,time 1.1,41 1.2,43 1.3,42 1.4,44',
    'r=1.1: 41, r=1.2: 43, r=1.3: 42, r=1.4: 44',
  ],
  [
    'a loop over odd numbers',
    'slot,time 71,41 73,51 71,42 73,52',
    'slot=71: 41 42, slot=73: 51 52',
  ],
  [
    'a chosen delay',
    'delay_ms,time 10,41 10,42 50,81 50,82',
    'delay_ms=10: 41 42, delay_ms=50: 81 82',
  ],
  [
    'a setting after the result',
    `time,frame${' 4,64 7,512'.repeat(6)}`,
    'frame=64: 4 4 4 4 4 4, frame=512: 7 7 7 7 7 7',
  ],
  [
    'a sweep after the result',
    'time,tile 41,16 73,64 97,256',
    'tile=16: 41, tile=64: 73, tile=256: 97',
  ],
  [
    'an unbalanced size after the result',
    'time,size 41,100 42,100 973,5000',
    'size=100: 41 42, size=5000: 973',
  ],
  [
    'a numbered mode after the result',
    'time,mode 41,1 42,1 43,1 73,2',
    'mode=1: 41 42 43, mode=2: 73',
  ],
  ['a round count after the result', 'time,pings 41,20 42,100 43,30 44,20', 'all: 41 42 43 44'],
  [
    'an outcome before the result',
    'converged,time true,41 true,42 false,43 true,44',
    'all: 41 42 43 44',
  ],
  ['the names of pods', 'wo,time api-x7kqz,41 api-bw2mn,42 api-t9rrd,43', 'all: 41 42 43'],
  ['names with one prefix', 'was,time sum-float,41 sum-short,42', 'sum-float: 41, sum-short: 42'],
  [
    'a Unix time in each row',
    'ts,image,time 1700000000000,plain,41 1700000060000,lazy,42',
    'plain: 41, lazy: 42',
  ],
  [
    'a setting in two spellings',
    'size,time 100,41 100.0,42 900,73',
    'size=100: 41 42, size=900: 73',
  ],
  ['an output after the result', 'time,found 41,true 43,true 42,false 44,true', 'all: 41 43 42 44'],
  [
    'a switch after the result',
    'time,simd 41,true 73,false 42,true 74,false',
    'simd=true: 41 42, simd=false: 73 74',
  ],
  [
    'results that grow with the size',
    'size,swaps,time 10,2,3 100,27,41 1000,311,523',
    'size=10: 3, size=100: 41, size=1000: 523',
  ],
] as const)
  test(`a comparison with ${column}`, () => assert.equal(times(text), expected))

for (const [column, text, expected] of [
  [
    'a label for each attempt',
    'commit,label,time a1,trie,91 a1,pool,52 b2,simd,17 b2,mmap,16',
    'all: 91 52 17 16',
  ],
  [
    'several labels at one moment',
    'date,label,time 2026-03-01T02:00,small,41 2026-03-01T02:00,large,43',
    'small: 41, large: 43',
  ],
  [
    'a platform for each row',
    'date,platform,time 2026-03-01,metal,41 2026-03-02,cuda,43',
    'metal: 41, cuda: 43',
  ],
  [
    'a size that alternates after the result',
    'time,size 41,100 73,900 42,100 74,900',
    'size=100: 41 42, size=900: 73 74',
  ],
  ['a size that changes once', 'time,size 41,100 42,100 73,900 74,900', 'all: 41 42 73 74'],
  ['a count that the results follow', 'nacht,time 1,91 2,52 3,37', 'all: 91 52 37'],
] as const)
  test(`a history with ${column}`, () => assert.equal(times(text, true), expected))

test('an infinite PSNR is no problem, but an infinite time is', () => {
  const series = parseSamples('time,psnr\n4,inf\ninf,31.5\n5,31.5', {}).all()
  assert.deepEqual(
    series.map(({ lists, problems }) => [lists[0], problems.bad]),
    [
      [[4, 5], 1],
      [[31.5, 31.5], 0],
    ],
  )
})

test("the lines above Google Benchmark's header are skipped", () => {
  const text = `${'L1 Data 48 KiB\n'.repeat(5)}Load Average: 0.3, 0.6, 0.6\nname,iterations,real_time,time_unit\njoin,9,4,s\nsync,7,70,s`
  const series = parseSamples(text, {})
    .all()
    .filter(({ isMinor }) => !isMinor)
  assert.deepEqual(
    series.map(({ name, lists, origins }) => [name, lists, origins[0]?.line]),
    [
      ['join', [[4]], 8],
      ['sync', [[70]], 9],
    ],
  )
})

test('a setting between two others is no measurement', () => {
  const series = parseSamples(
    'width,height,rays,time\n400,225,100,61\n400,225,100,62\n1200,675,200,983\n1200,675,200,987',
    {},
  ).all()
  assert.deepEqual(
    series.map(({ name }) => name),
    ['width=400', 'width=1200'],
  )
})

test('a run is named by its commit, and not by the hash of its output', () => {
  const { chosen } = parseSamples('commit,time,hash\naaa1,4,ccc1\naaa1,5,ccc2\nbbb2,6,ccc3', {
    isHistory: true,
  })
  assert.deepEqual(
    chosen?.origins.map(({ run }) => run),
    ['aaa1', 'aaa1', 'bbb2'],
  )
})

test('a benchmark that is repeated on each day stays one series', () => {
  const rows = [1, 2].flatMap((day) =>
    [...'kkkkxyz'].map((name) => `2026-03-0${day},${name},${day}`),
  )
  assert.equal(
    times(['date,name,time', ...rows].join(' '), true),
    'k: 1 1 1 1 2 2 2 2, x: 1 2, y: 1 2, z: 1 2',
  )
})

test('a failure is reported below any heading', () => {
  const { chosen } = parseSamples('time,check\n41,ok\n3,crashed\n43,ok\n42,ok', {})
  assert.deepEqual(chosen?.problems.problems, [
    'a failure is reported in 1 row, first in line 3 (check=crashed). The figures include that row',
  ])
})

for (const [text, expected] of [
  ['file,bytes,compiler,time x,417,gcc,41 x,417,tcc,12 y,933,gcc,73 y,933,tcc,23', ['time']],
  ['n_points,total_points,time 20,417,41 20,417,42 200,3933,73 200,3933,74', ['time']],
  ['n_points,swaps,time 20,417,41 20,417,42 200,3933,73 200,3933,74', ['swaps', 'time']],
] as const)
  test(`the measurements of ${text.split(' ')[0]}`, () => {
    const series = parseSamples(text.replaceAll(' ', '\n'), {}).all()
    assert.deepEqual([...new Set(series.map(({ column }) => column))], expected)
  })
