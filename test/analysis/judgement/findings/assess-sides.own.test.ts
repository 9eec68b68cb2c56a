import assert from 'node:assert/strict'
import { test } from 'node:test'
import { decideComparison } from '../../../../analysis/compare/judgement/decide-comparison.ts'
import {
  findingsOfDiscarded,
  findingsOfSides,
} from '../../../../analysis/judgement/findings/assess-sides.ts'
import { FLAWLESS, flawed } from '../../../support/flawed-runs.ts'

const DESIGN = { command: 'compare', primary: ['rtt.p50'], isPaired: true }
const runsWith = (count, kind) =>
  Array.from({ length: 10 }, (_, at) => (at < count ? flawed(kind) : { ...FLAWLESS }))

/** The mark, and the exit code with `--fail-on regression`. */
function answerTo(kind, [base, candidate]) {
  const findings = findingsOfSides(
    { base: runsWith(base, kind), candidate: runsWith(candidate, kind) },
    DESIGN,
  )
  const { mark, exitCodes } = decideComparison({ verdict: 'equivalent' }, [
    { findings, required: [{ isPresent: true }] },
  ]).ruling
  return `${mark} ${exitCodes.regression}`
}

for (const [kind, counts, answer] of [
  ['false-deaths', [0, 1], 'good 0'],
  ['false-deaths', [0, 2], 'attention 1'],
  ['false-deaths', [1, 2], 'good 0'],
  ['memory-growth', [0, 2], 'good 0'],
  ['memory-growth', [0, 3], 'attention 1'],
  ['memory-growth', [0, 10], 'bad 99'],
  ['no-packets', [1, 1], 'good 0'],
  ['no-packets', [10, 10], 'attention 1'],
  ['not-probing', [0, 1], 'attention 1'],
  ['not-probing', [0, 10], 'bad 99'],
  ['not-probing', [10, 10], 'good 0'],
  ['not-probing', [10, 0], 'good 0'],
]) {
  test(`${kind} in ${counts.join(' and ')} of ten runs gives ${answer}`, () => {
    assert.equal(answerTo(kind, counts), answer)
  })
}

test('runs that only the candidate loses to its own load deny the ✓', () => {
  const sideOf = (count) => {
    const attempts = runsWith(count, 'cpu-overload')
    return { attempts, compared: attempts.slice(count) }
  }
  const found = ([base, candidate]) =>
    findingsOfDiscarded({ base: sideOf(base), candidate: sideOf(candidate) }).length
  assert.deepEqual(
    [
      [0, 4],
      [0, 1],
      [3, 4],
      [4, 0],
    ].map(found),
    [1, 0, 0, 0],
  )
})
