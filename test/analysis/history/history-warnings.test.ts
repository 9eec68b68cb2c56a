import assert from 'node:assert/strict'
import { test } from 'node:test'
import { historyWarnings } from '../../../analysis/history/history-warnings.ts'

/** A point for each letter: `1` and `2` count its runs, and `+` has uncommitted changes. They are labelled c0, c1 … */
const pointsOf = (letters) =>
  [...letters].map((letter, at) => ({
    point: { label: `c${at}`, dirty: letter === '+' },
    runs: Array(letter === '2' ? 2 : 1).fill({}),
  }))
const spreads = Array.from({ length: 9 }, (_, at) => ({ median: 10 * at }))
const seriesOf = (id, more) => ({ id, unit: 'count', considered: 20, strays: [], spreads, ...more })
const warningsOf = ({ points = '22', ...more }) =>
  historyWarnings({ order: 'commits', points: pointsOf(points), series: [], offLine: [], ...more })
function only(code, input) {
  const warnings = warningsOf(input)
  assert.deepEqual(
    warnings.map((one) => one.code),
    [code],
  )
  return warnings[0]
}

test('a history that is long, clean, ordered and repeated has no warning', () => {
  assert.deepEqual(warningsOf({ series: [seriesOf('a')] }), [])
})

test('short series are counted, each by itself if they differ', () => {
  const warningOf = (order, ...counts) =>
    only('too-few-for-change-points', {
      order,
      series: counts.map((considered, at) => seriesOf('abc'[at], { considered })),
    })
  assert.match(warningOf('commits', 1).message, /20 clean commits; there is 1$/)
  assert.match(warningOf('commits', 19, 19, 20).message, /; there are 19$/)
  assert.match(warningOf('given', 3, 20, 5).message, /20 runs; a has 3, c has 5$/)
  assert.match(warningOf('commits', 1).advice, /swimbench compare/)
  assert.equal(warningOf('given', 1).advice, null)
})

test('runs outside the history are counted, and three of their commits are named', () => {
  const messageOf = (letters, points) =>
    only('off-line', {
      points,
      offLine: [...letters].map((letter) => ({ commit: { sha: letter.repeat(40) } })),
    }).message
  assert.match(messageOf('aabc'), /^4 runs .*\(a{8}, b{8}, c{8}\)$/)
  assert.match(messageOf('abcd'), /\(a{8}, b{8}, c{8}, …\)$/)
  assert.match(messageOf('a', ''), /^1 run /)
  assert.deepEqual(warningsOf({ points: '', series: [seriesOf('a', { considered: 0 })] }), [])
})

test('the order by time matters from two points on', () => {
  const { message, advice } = only('ordered-by-time', { order: 'time' })
  assert.match(`${message} ${advice}`, /first measurement .* repository/)
  assert.deepEqual(warningsOf({ order: 'time', points: '2' }), [])
})

test('points with uncommitted changes are counted', () => {
  assert.match(only('dirty-runs', { points: '2+2' }).message, /^1 point .* has .* is ignored/)
  assert.match(only('dirty-runs', { points: '2+2+2' }).message, /^2 points .* have .* are ignored/)
})

test('single runs are a warning from half of the clean commits on, and never in plain samples', () => {
  assert.match(only('single-runs', { points: '11' }).message, /^every commit has/)
  const { message, advice } = only('single-runs', { points: '111222' })
  assert.match(`${message} ${advice}`, /^3 of 6 commits .* several times/)
  assert.deepEqual(warningsOf({ points: '122' }), [])
  assert.deepEqual(warningsOf({ points: '11', order: 'given' }), [])
  for (const points of ['+', '2++']) assert.equal(only('dirty-runs', { points }).advice, null)
})

test('the newest three outliers are named, each with the metrics in which it is one', () => {
  const messageOf = (order, a, b = []) =>
    only('strays', {
      order,
      points: '222222',
      series: [seriesOf('a', { strays: a }), seriesOf('b', { strays: b })],
    }).message
  assert.match(messageOf('given', [2]), /^1 run is an outlier.*: c2 \(a 20\)$/)
  assert.match(
    messageOf('commits', [4, 5], [1, 4]),
    /^3 commits are outliers.*: c1 \(b 10\), c4 \(a 40, b 40\), c5 \(a 50\)$/,
  )
  assert.match(
    messageOf('commits', [1, 2, 3, 4]),
    /^4 .*: …, c2 \(a 20\), c3 \(a 30\), c4 \(a 40\)$/,
  )
})

test('the newest outlier is to be compared with the last clean commit before it that is none', () => {
  const adviceOf = (order, points, strays) =>
    warningsOf({ order, points, series: [seriesOf('a', { strays })] }).find(
      ({ code }) => code === 'strays',
    ).advice
  assert.match(adviceOf('commits', '2+222', [2, 3]), /`swimbench compare c0 c3`/)
  assert.equal(adviceOf('commits', '222', [0]), null)
  assert.equal(adviceOf('time', '222', [1]), null)
})
