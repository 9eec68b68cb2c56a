import assert from 'node:assert/strict'
import { test } from 'node:test'
import { withOrigins } from '../../../analysis/history/build-history.ts'
import { decideHistory, historyDocument } from '../../../analysis/history/history-document.ts'
import { isAbrupt } from '../../../analysis/history/overall.ts'
import { saidIn } from '../../support/in-document.ts'
import {
  curvedHistory,
  historyOf,
  sampleCommits,
  sampleHistoryRun,
} from '../../support/sample-history.ts'

const levels =
  (...values) =>
  (progress) =>
    values[Math.floor(0.999 * progress * values.length)]

for (const [name, levelAt, mark, abruptSteps, headline] of [
  ['a steady rise', (x) => 100 + 50 * x, 'attention', 0, /^value rose by .* in all/],
  ['a steady fall', (x) => 150 - 50 * x, 'good', 0, /^value fell by .* in all/],
  [
    'a rise that begins late',
    (x) => Math.max(100, 40 + 100 * x),
    'attention',
    0,
    /^value rose by .* in all/,
  ],
  ['small steps', levels(100, 103, 106, 109, 112), 'attention', 0, /^value rose by .* in all/],
  ['a drift within the margin', (x) => 100 + 3 * x, 'good', 0, /^No relevant change/],
  ['one step', levels(100, 130), 'attention', 1, /^value rose by \S+ % between #30 and #31/],
  ['a reverted rise', levels(100, 150, 100), 'good', 2, /^value is about where it began(?!.*rose)/],
  [
    'a rise that was reverted in part',
    levels(100, 200, 130),
    'attention',
    2,
    /^value rose by (29|30)/,
  ],
  [
    'a lasting rise and a reverted one',
    levels(100, 120, 200, 120),
    'attention',
    3,
    /between #15 and #16/,
  ],
  ['a lost improvement', levels(100, 50, 100), 'attention', 2, /where it began.* It rose/],
]) {
  test(`${name} has its planted overall change`, () => {
    const history = curvedHistory(levelAt)
    const [{ overall, steps }] = history.series
    const decision = decideHistory(history)
    assert.ok(Math.abs(1 + overall.change - levelAt(1) / levelAt(0)) < 0.03, `${overall.change}`)
    assert.deepEqual([decision.mark, steps.filter(isAbrupt).length], [mark, abruptSteps])
    assert.match(decision.sentence, headline)
  })
}

test('the runs of two commits show a change, but never earn a ✓', () => {
  const [first, second] = sampleCommits(2)
  const runsOf = ({ sha }, count, us) =>
    Array.from({ length: count }, (_, run) =>
      sampleHistoryRun({ sha, run, rttP50S: (us + 5 * ((run % 3) - 1)) / 1e6 }),
    )
  const decisionFor = (count, us) =>
    decideHistory(historyOf({ runs: [...runsOf(first, 29, 78), ...runsOf(second, count, us)] }))
  assert.match(decisionFor(6, 191).sentence, /^rtt.p50 rose by 145 %, from 78.0 µs .* to 191 µs/)
  assert.equal(decisionFor(6, 40).mark, 'attention')
  for (const { sentence } of [decisionFor(6, 80), decisionFor(1, 191)])
    assert.doesNotMatch(sentence, /rose/)
})

test('without a known direction, a change is neither better nor worse, and only a flat history gets a ✓', () => {
  const documents = [50, 100, 200].map((last) => {
    const history = curvedHistory(levels(100, last))
    const series = history.series.map((one) => ({ ...one, isDirectionUnknown: true }))
    return historyDocument({ ...history, series })
  })
  assert.deepEqual(
    documents.map(({ verdict }) => verdict.tone),
    ['attention', 'good', 'attention'],
  )
  assert.doesNotMatch(documents.map(saidIn).join(), /better|worse/)
})

test('a step is named by its run and line, also among the last rows of a file', () => {
  const origins = Array.from({ length: 70 }, (_, at) => ({
    position: at + 1,
    line: at + 2,
    run: `run ${at + 1}`,
  }))
  const history = withOrigins(curvedHistory(levels(100, 130)), origins)
  assert.match(decideHistory(history).sentence, /at run 41 \(line 42\)/)
})
