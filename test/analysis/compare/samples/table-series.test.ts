/** The values and the problems of tables in the shapes that projects keep. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { matchSeries } from '../../../../analysis/compare/samples/match-series.ts'
import { parseSamples } from '../../../../analysis/compare/samples/parse-samples.ts'
import { poolingNotes } from '../../../../analysis/compare/samples/possible-settings.ts'

/** `join: 4 5`, followed by a `!` for each problem. Rows are separated by ` / `. */
function read(text: string, isHistory = false): string {
  return parseSamples(text.replaceAll(' / ', '\n'), { isHistory, isWhole: true })
    .all()
    .filter(({ isMinor }) => !isMinor)
    .map(
      ({ name = 'all', lists, problems }) =>
        `${name}: ${lists[0]?.join(' ')}${'!'.repeat(problems.bad)}`,
    )
    .join(', ')
}

for (const [shape, text, expected] of [
  [
    'a rule above its total',
    'name | time / join | 41 / sync | 73 / -----|--- / total | 114',
    'join: 41, sync: 73',
  ],
  [
    'an error below a Markdown table',
    '| name | time | / |---|---| / | join | 41 | / | sync | 73 | / | ping | 9 | /  / ERROR: put failed',
    'join: 41!, sync: 73, ping: 9',
  ],
  [
    'a word in place of one value of a metric',
    'run,metric,value / 1,time,41 / 2,time,TLE / 3,time,43',
    'value: 41 43!',
  ],
  ['a deviation without a header', 'join,41s,0.3s / sync,73s,0.9s', 'join: 41, sync: 73'],
  [
    'iterations in one cell',
    'name,time / join,9.5 4.1 4.3 4.2 4.4 / sync,7.3',
    'join: 4.3, sync: 7.3',
  ],
  [
    'a status among the metrics',
    'name,metric,value / x,status,PASS / x,time,41 / y,time,73',
    'x: 41, y: 73',
  ],
  [
    'a unit in the name of each metric',
    'metric,serf / Join (ms),500 / Sync (s),2',
    'Join (ms): 0.5, Sync (s): 2',
  ],
  [
    'a Markdown table among prose',
    'Host=one, Cores=4 /  / | name | time | / |---|---| / | **join** | **41** | / | sync | 73 | /  / build: 7',
    'join: 41, sync: 73',
  ],
  [
    'an issue number after a colon',
    'name,time / fix: #12 again,41 / sync,73',
    'fix: #12 again: 41, sync: 73',
  ],
  [
    'headers in base64',
    `time,reply${[1, 1, 2, 2].map((one) => ` / 41,${btoa(`Set-Cookie: id=${one}; `.repeat(4).trim())}`).join('')}`,
    'time: 41 41 41 41',
  ],
  ['values with their spread', 'name,time / join,41+-0.3 / sync,73 ± 2%', 'join: 41, sync: 73'],
  [
    'a unit after the spread',
    'name,time / join,500 ± 3 ms / sync,2 s ± 40 ms',
    'join: 0.5, sync: 2',
  ],
  [
    'runs across each row',
    'join,41,43,42,44,41, / sync,73,71,74,72,73,',
    'join: 41 43 42 44 41, sync: 73 71 74 72 73',
  ],
  [
    'numbered days and leading zeros',
    'day,time / 01,001 / 02,040 / 03,007',
    'day=01: 1, day=02: 40, day=03: 7',
  ],
  [
    'a parameter that ends in Id',
    'name,time,Param: implId / join,41,OLD / join,73,FAST',
    'OLD: 41, FAST: 73',
  ],
  [
    'a parameter that most rows lack',
    'name,time,Param: io / x,7, / y,2, / z,3, / w,4,tcp / w,5,udp',
    'x: 7, y: 2, z: 3, w/tcp: 4, w/udp: 5',
  ],
  [
    'a setting that some rows lack',
    'name,tile,time / x,n/a,41 / y,16,43 / y,64,73',
    'x/n/a: 41, y/tile=16: 43, y/tile=64: 73',
  ],
  ['a # in a name', 'name,time / issue #12 again,41 / sync,73', 'issue #12 again: 41, sync: 73'],
  [
    'a row that describes the machine',
    'metric,value / cpu,Apple M2 / join,41 / sync,73',
    'join: 41, sync: 73',
  ],
  [
    'a metric that failed',
    'metric,value / leave,timeout / join,41 / sync,73',
    'leave: !, join: 41, sync: 73',
  ],
  ['an average below a list', '41 / 43 / 45 / avg / 43', 'all: 41 43 45'],
  [
    'thousands that another row shows',
    'name,time / join,"1,200" / sync,"1,200,300"',
    'join: 1200, sync: 1200300',
  ],
  [
    'a counter beside times',
    'name,cpu_time,time_unit,hits / join,500,ms,7',
    'cpu_time: 0.5, hits: 7',
  ],
  [
    "JMeter's columns",
    'timeStamp,elapsed,URL,allThreads / 1700000000002,500,null,1 / 1700000000001,250,null,2',
    'elapsed: 0.5 0.25',
  ],
  ['an empty cell', 'time,rss / 41,713 / ,719 / 43,717', 'time: 41 43!, rss: 713 719 717'],
  ['-1 for a run that failed', 'run,time / 1,41 / 2,-1 / 3,43', 'time: 41 43!'],
  ['a time that can be negative', 'run,skew_s / 1,4 / 2,-1 / 3,2', 'skew_s: 4 -1 2'],
  ['a header in a comment', '# name,wall_ms / join,500 / sync,250', 'join: 0.5, sync: 0.25'],
  ['prose above the rows', '# cold, in ms / join,500 / sync,250', 'join: 500, sync: 250'],
  [
    'rows that differ in their unit',
    'name,unit,value / x,s,41 / x,B,713 / x,s,43 / x,B,719',
    's: 41 43, B: 713 719',
  ],
  [
    'numbers that explain the result',
    'n_end,time / 3,41 / 3,43 / 3,42 / 7,413 / 7,419',
    'n_end=3: 41 43 42, n_end=7: 413 419',
  ],
  ['the exit code 255', 'time,exit_code / 41,0 / 3,255', 'time: 41 3!'],
  ['a time that is called delta', 'delta,rss / 4.1,713 / 4.3,719', 'delta: 4.1 4.3, rss: 713 719'],
  [
    'a time that is named after a setting',
    'name,thread_s,ipc_s / x,4.1,7.3',
    'thread_s: 4.1, ipc_s: 7.3',
  ],
  [
    'values of x and y',
    'x_value,y_value / 512,4.1 / 4096,7.3',
    'x_value=512: 4.1, x_value=4096: 7.3',
  ],
  [
    'a setting that only some benchmarks vary',
    'name,split,time / v,1,41 / w,1,43 / x,1,47 / y,2,51 / y,4,53 / z,2,57 / z,4,59',
    'v/split=1: 41, w/split=1: 43, x/split=1: 47, y/split=2: 51, y/split=4: 53, z/split=2: 57, z/split=4: 59',
  ],
  ['an unknown status', 'time,status / 41,ok / 42,kaputt', 'time: 41 42!'],
] as const)
  test(`a comparison with ${shape}`, () => assert.equal(read(text), expected))

for (const [shape, text, expected] of [
  ['an empty cell', 'time,rss / 41,713 / ,719 / 43,717', 'time: 41 43, rss: 713 719 717'],
  ['an unknown status', 'time,status / 41,keep / 42,discard', 'time: 41 42'],
  ['zero for no result', 'commit,wall_s / a1,413 / b2,0 / c3,419 / d4,417', 'wall_s: 413 419 417'],
  ['a time that rounds to zero', 'commit,wall_s / a1,2 / b2,0 / c3,1 / d4,2', 'wall_s: 2 0 1 2'],
  [
    'commits without a value',
    'commit,time / a1, / b2,41 / c3, / d4,43 / e5,42 / f6,',
    'time: 41 43 42!',
  ],
  [
    'a loop over versions',
    'version,time / v1.0,41 / v1.1,73 / v1.0,42 / v1.1,74',
    'time: 41 42 73 74',
  ],
  [
    'attempts with other settings',
    'policy,time,choice / fair,91,keep / fair,93,discard / fifo,52,keep / fifo,37,keep',
    'time: 91 93 52 37',
  ],
  [
    'a row of zeros beside a status',
    'speedup,rss,status / 1.7,713,keep / 0,0,incorrect / 1.9,719,keep',
    'speedup: 1.7 1.9, rss: 713 719',
  ],
  [
    'a gap that lasts to the end',
    'time,rss / 41,713 / 43,719 / ,717 / ,711',
    'time: 41 43!, rss: 713 719 717 711',
  ],
  ['a slow run with errors', 'time,errors / 41,0 / 43,0 / 42,0 / 83,7', 'time: 41 43 42 83!'],
  ['a crash', 'time,status / 41,ok / 0,crash / 42,ok / 43,ok / 44,ok', 'time: 41 42 43 44!'],
  ['numbers below "metric"', 'run,metric,delta / 1,41,0 / 2,37,-4 / 3,39,2', 'metric: 41 37 39'],
  [
    'words for commits',
    'commit,time / baseline,91 / HEAD,52 / HEAD,37 / HEAD,33',
    'time: 91 52 37 33',
  ],
  [
    'a log for each version',
    'version,name,time,log / v1.0,x,1,may / v1.0,y,7,may / v1.1,x,2,june / v1.1,y,8,june / v1.2,x,3,july / v1.2,y,9,july',
    'x: 1 2 3, y: 7 8 9',
  ],
  [
    'a size that grows in steps',
    'rom,time / 528,41 / 528,42 / 1808,43 / 1808,44',
    'rom: 528 528 1808 1808, time: 41 42 43 44',
  ],
] as const)
  test(`a history with ${shape}`, () => assert.equal(read(text, true), expected))

test('percentiles across each row are not runs', () => {
  assert.equal(parseSamples('join,41,42,43,44,45\nsync,71,72,73,74,75', {}).all().length, 10)
})

test('a long list is divided only if it grows with its numbers', () => {
  const seriesOf = (timeAt) =>
    parseSamples(
      Array.from({ length: 60 }, (_, at) => `${at + 1},${timeAt(at) + 9.3 * (at % 2)}`).join('\n'),
      {},
    ).all().length
  assert.deepEqual([seriesOf((at) => 1.1 + at * at), seriesOf(() => 41.1)], [60, 1])
})

test('a round number that lasts for many rows is a setting', () => {
  const series = parseSamples(`time,grid${'\n41,128'.repeat(9)}${'\n73,192'.repeat(14)}`, {}).all()
  assert.deepEqual(
    series.map(({ name }) => name),
    ['grid=128', 'grid=192'],
  )
})

test('rows are matched by the keys of both files', () => {
  const base = parseSamples('host,policy,users,time\nx,fair,100,41\nx,fair,900,73\nx,fifo,100,43', {
    isWhole: true,
  })
  const candidate = parseSamples('host,policy,users,time\ny,fair,100,51\ny,fair,900,83', {
    keyHeadings: ['policy', 'users'],
  })
  const pairs = matchSeries(base.all(), candidate.all())
  assert.deepEqual(
    pairs.map((pair) => [pair.base?.lists[0], pair.candidate?.lists[0]]),
    [
      [[41], [51]],
      [[73], [83]],
      [[43], undefined],
    ],
  )
})

test('beside a value and its unit, irregular numbers are settings', () => {
  const rows = '\n217,s,41\n217,B,713\n329,s,43\n329,B,719'.repeat(5)
  const names = parseSamples(`n_base,unit,value${rows}`, {})
    .all()
    .map(({ name }) => name)
  assert.deepEqual(names, ['n_base=217/s', 'n_base=217/B', 'n_base=329/s', 'n_base=329/B'])
})

test('the note on pooled versions ends once their column divides the rows', () => {
  const text = 'version,time\nv1.0,4.1\nv1.0,4.3\nv1.1,4.2\nv1.1,4.4'
  const codes = [undefined, 'version'].map((by) => {
    const file = parseSamples(text, { isWhole: true, by })
    return poolingNotes(file.all()[0].layouts).map(({ code }) => code)
  })
  assert.deepEqual(codes, [['rows-pooled'], []])
})

test('an upgrade of the compiler does not divide a history', () => {
  const rows = 'a1,41,rustc 1.91.1 / b2,43,rustc 1.91.1 / c3,73,rustc 1.96.0 / d4,71,rustc 1.96.0'
  assert.equal(read(`commit,time,rustc / ${rows}`, true), 'time: 41 43 73 71')
})

test('a broken row does not keep the others from being sorted', () => {
  assert.equal(
    read('time,date / 43,2026-03-02 / 9 / 41,2026-03-01 / 47,2026-03-03', true),
    'time: 41 43 47!',
  )
})

test('a measurement called metric keeps the rows that end in a remark', () => {
  assert.equal(read('run,metric,note / 1,41,first / 2,43,cache', true), 'metric: 41 43')
})

test('results below a header of another kind are not read by the first header', () => {
  const text = 'host,cores,ram,os / alpha,4,16,linux / test,mean,rss / x,41,7 / y,73,9 / z,12,8'
  assert.equal(read(text), '')
})

test('a long sweep below "number of" is not a recording', () => {
  const rows = Array.from({ length: 60 }, (_, at) => `\n${at},${900 - 7 * at}`).join('')
  assert.equal(parseSamples(`Number of rules,MB/s${rows}`, {}).all().length, 60)
})
