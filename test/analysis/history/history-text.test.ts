import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { History, HistorySeries, HistoryStep } from '../../../analysis/history/history.ts'
import {
  bisectText,
  commonText,
  culpritText,
  differenceText,
  stepText,
  titleOf,
} from '../../../analysis/history/history-text.ts'
import { steppedHistory } from '../../support/sample-history.ts'

const history: History = steppedHistory()
const [series] = history.series as [HistorySeries]
const [found] = series.steps as [HistoryStep]
const step = (changes: Partial<HistoryStep>): HistoryStep => ({ ...found, ...changes })

test('a change point is described by its size, interval and levels', () => {
  const told = step({ change: 0.101, interval: [0.08, 0.12], before: 0.000125, after: 0.0001376 })
  assert.match(stepText(told, series), /^\+10\.1 % \(\+8\.0 .*\+12\.0 %\), worse: 125 µs → 138 µs$/)
  assert.match(stepText(step({ interval: null }), series), /^\+[\d.]+ %, worse: /)
})

test('a change point names the commits that may have caused it', () => {
  assert.equal(culpritText(history, step({ commits: 1 })), 'the first commit after c0240000')
  assert.equal(
    culpritText(history, step({ commits: 2 })),
    'or the commit before it, after c0240000',
  )
  assert.match(
    culpritText(history, step({ commits: 5 })),
    /^or one of the 4 commits before it, after c0240000$/,
  )
  assert.equal(culpritText(history, step({ commits: null })), 'after c0240000')
})

test('where commits lie between, bisecting them is advised', () => {
  assert.equal(bisectText(history, series, step({ commits: 1 })), undefined)
  assert.equal(bisectText(history, series, step({ commits: null })), undefined)
  assert.equal(
    bisectText(history, series, step({ commits: 3 })),
    'swimbench bisect c0240000 c0250000 --metric rtt.p50',
  )
})

test('a history is titled by its metrics, commits and runs', () => {
  assert.equal(titleOf(history), 'rtt.p50 over 40 commits, 121 runs')
  const three = ['a', 'b', 'c'].map((id) => ({ ...series, id }))
  assert.match(titleOf({ ...history, series: three }), /^a, b and c over /)
  assert.match(titleOf({ ...history, order: 'given' }), /over 121 runs$/)
})

test('the first few differences are listed by name', () => {
  const differences = [
    { key: 'nodes', here: 4, there: 6 },
    { key: 'settings.buddy', here: null, there: false },
    { key: 'settings.nack', here: true, there: null },
  ]
  const group = { runs: 1, commits: 1, run: 'x', differences }
  assert.equal(differenceText(group), 'agents 6 instead of 4, buddy no, nack unknown')
  const many = { ...group, differences: [...differences, ...differences] }
  assert.match(differenceText(many), / and 2 more$/)
})

test('a history of plain samples says what counted as a run', () => {
  const samples = 'other: 3 numbers, each treated as the result of one run'
  assert.equal(commonText({ ...history, samples }), samples)
})
