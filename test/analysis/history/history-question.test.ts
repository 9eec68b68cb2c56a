import assert from 'node:assert/strict'
import { test } from 'node:test'
import { seededRandom } from '../../../agent/runtime/random.ts'
import { sampleHistory } from '../../../analysis/history/build-history.ts'
import { decideHistory } from '../../../analysis/history/history-document.ts'

const TIME = { id: 'time', title: 'time', unit: 'number', better: 'lower', marginAbsolute: null }

function historyOf(values) {
  const runs = values.map((time, at) => ({
    id: `#${at + 1}`,
    values: { time },
    startedAt: null,
    bareRttP50S: null,
  }))
  return sampleHistory({ label: 'nightly', runs }, [TIME], 'numbers', undefined)
}

/** 25 values within 2 % of 100. */
const LEVEL = Array.from({ length: 25 }, (_, at) => 98 + ((at * 7) % 5))

for (const [name, newest, mark] of [
  ['no change', [100], 'good'],
  ['a newest value within the margin', [104], 'good'],
  ['an outlier that has passed', [1000, 100], 'good'],
  ['one newest value ten times worse', [1000], 'attention'],
  ['two newest values ten times worse', [1000, 1010], 'attention'],
  ['three newest values ten times worse', [1000, 1010, 990], 'attention'],
  ['a newest value of zero', [0], 'attention'],
  ['a lasting improvement', Array(10).fill(50), 'good'],
  ['a lasting improvement that the newest value undoes', [...Array(10).fill(50), 100], 'attention'],
  ['a lasting change for the worse', Array(10).fill(200), 'attention'],
  ['no newest value', [null], 'attention'],
]) {
  test(`a history with ${name} is ${mark}`, () => {
    assert.equal(decideHistory(historyOf([...LEVEL, ...newest])).mark, mark)
  })
}

test('the newest value is compared with the median of its level', () => {
  const { value, level } = historyOf([...LEVEL, 1000, 1010]).series[0].departure
  assert.deepEqual([value, Math.round(level)], [1010, 100])
})

test('noise of 10 % seldom makes the newest value depart', () => {
  const random = seededRandom(1, 0)
  const noisy = () =>
    100 * Math.exp(0.1 * (random() + random() + random() + random() - 2) * Math.sqrt(3))
  const histories = Array.from({ length: 40 }, () => historyOf(Array.from({ length: 20 }, noisy)))
  assert.ok(histories.filter(({ series }) => series[0].departure).length <= 1)
})

test('what could not be read denies the ✓, and a note on the method does not', () => {
  const markWith = (code) =>
    decideHistory({ ...historyOf(LEVEL), warnings: [{ code, message: 'x' }] }).mark
  assert.deepEqual(['unreadable-sample', 'unreadable-record', 'single-runs'].map(markWith), [
    'attention',
    'attention',
    'good',
  ])
})

test('a history needs twenty points for a ✓', () => {
  assert.deepEqual(
    [19, 20].map((count) => decideHistory(historyOf(LEVEL.slice(0, count))).mark),
    ['attention', 'good'],
  )
})
