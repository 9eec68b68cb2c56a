import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  countSought,
  decideRate,
  decideRateEnds,
  failuresToFollow,
  logEvidence,
} from '../../../analysis/bisect/failure-search.ts'

/** A letter is a signature, and a dot is a run that passed. */
const outcomes = (text: string) =>
  [...text].map((one) => (one === '.' ? runWith() : { ...runWith(one), isCutShort: true }))
const failure = (signature) => ({ kind: 'missed-expectation', signature, hasStack: false })
const runWith = (...signatures) => ({ shown: signatures.map(failure), isCutShort: false })
const namesOf = (failures) => failures.map(({ signature }) => signature).join('')
const runs = (text: string) => countSought(outcomes(text), ['a'])

test('the search follows the signature that makes the difference between the ends', () => {
  const follow = (failing: string, passing: string) =>
    namesOf(failuresToFollow(outcomes(failing), outcomes(passing)))
  assert.deepEqual(
    [
      follow('aaab....', '........'),
      follow('bbbbaaa.', 'bbbb....'),
      follow('abc.', '....'),
      follow('a...', 'a...'),
      follow('aa', 'bb'),
    ],
    ['a', 'a', 'abc', 'a', 'ab'],
  )
})

test('a new failure is followed behind one that both ends always have, and its symptoms are not', () => {
  const [good, bad] = [Array(8).fill(runWith('a')), Array(8).fill(runWith('a', 'b', 'c'))]
  assert.equal(namesOf(failuresToFollow(bad, good)), 'b')
  assert.deepEqual(countSought(good, ['b']), { runs: 8, failed: 0, others: 0 })
})

test('a run that fails in another way counts neither as passed nor as failed', () => {
  assert.deepEqual(runs('aab...'), { runs: 5, failed: 2, others: 1 })
})

test('the evidence is the probability of the runs under the prior', () => {
  const probabilities = ['', '.', 'a', 'a.', '..'].map((text) =>
    Math.exp(logEvidence([runs(text)])),
  )
  assert.deepEqual(
    probabilities.map((one) => one.toFixed(6)),
    [1, 5 / 8, 3 / 8, 3 / 32, 17 / 32].map((one) => one.toFixed(6)),
  )
})

test('the ends differ in either direction, and need less evidence at the last look', () => {
  const verdict = (good: string, bad: string, isLast = false) =>
    decideRateEnds({ good: runs(good), bad: runs(bad) }, isLast).verdict
  assert.deepEqual(
    [
      verdict('........', 'aaaaaaaa'),
      verdict('aaaaaaaa', '........'),
      verdict('....', 'aaaa'),
      verdict('....', 'aaaa', true),
      verdict('a...a...', 'aa.aa.a.', true),
    ],
    ['bad', 'bad', 'undecided', 'bad', 'undecided'],
  )
})

test('a commit gets the name of the end that it is like, whichever of them fails', () => {
  const verdicts = (good: string, bad: string) => {
    const search = {
      case: { good: runs(good) },
      steps: [{ sha: 'b', verdict: 'bad', caseRuns: runs(bad) }],
    } as never
    const early = ['......', 'aaaaaa', 'aaaaa', 'aaa...', 'bbbbbb', 'bbbbb'].map((text) =>
      decideRate(runs(text), search, false),
    )
    return [...early, decideRate(runs('a.bbb'), search, true)]
      .map(({ verdict }) => verdict[0])
      .join('')
  }
  assert.equal(verdicts('........', 'aaaaaaaa'), 'gbuusus')
  assert.equal(verdicts('aaaaaaaa', '........'), 'bguusus')
})
