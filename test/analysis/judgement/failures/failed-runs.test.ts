import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  blamedSide,
  failuresText,
  isSuspected,
  quoteOfFailures,
  withTrialFailures,
} from '../../../../analysis/judgement/failures/failed-runs.ts'
import { countFailures } from '../../../../analysis/judgement/failures/run-failures.ts'
import { useOfRun } from '../../../../analysis/judgement/findings/use-of-run.ts'
import { flawed, THREAD_CRASH } from '../../../support/flawed-runs.ts'

const of = (failed: number, runs: number) => ({ failed, runs, exited: 0 })

test('a side is blamed only when chance does not explain its failures', () => {
  for (const [base, candidate, blamed, suspected] of [
    [of(0, 4), of(4, 4), 'candidate', false],
    [of(4, 4), of(0, 4), 'base', false],
    [of(0, 3), of(3, 3), undefined, true],
    [of(0, 30), of(6, 30), 'candidate', false],
    [of(0, 30), of(5, 30), undefined, true],
    [of(0, 30), of(1, 30), undefined, true],
    [of(0, 100), of(1, 1), undefined, true],
    [of(1, 6), of(6, 6), undefined, true],
    [of(2, 6), of(4, 6), undefined, false],
    [of(1, 8), of(8, 8), 'candidate', false],
    [of(0, 9), of(0, 9), undefined, false],
  ]) {
    const counts = { base, candidate }
    assert.deepEqual(
      [blamedSide(counts), isSuspected(counts)],
      [blamed, suspected],
      JSON.stringify(counts),
    )
  }
})

test('exits of one side are not excused by the other side failing to converge', () => {
  const base = of(3, 6)
  const blamed = [6, 5].map((exited) => blamedSide({ base, candidate: { ...of(6, 6), exited } }))
  assert.deepEqual(blamed, ['candidate', undefined])
})

test('an exit in an untimed trial counts as a failed run of its side', () => {
  const exit = { members: ['a:1'], code: 2, signal: null, afterS: 1, lastLines: ['panic'] }
  const trial = (side, exits = []) => ({ side, name: side, nodes: 4, exits })
  const counts = {
    base: { runs: 6, failed: 0, exited: 0 },
    candidate: { runs: 6, failed: 0, exited: 0 },
  }
  const clean = [trial('base'), trial('base'), trial('candidate')]
  assert.equal(withTrialFailures(counts, clean), counts)
  const { base, candidate } = withTrialFailures(counts, [...clean, trial('candidate', [exit])])
  assert.deepEqual(base, { runs: 8, failed: 0, exited: 0 })
  assert.deepEqual(
    [candidate.runs, candidate.failed, candidate.exited, candidate.example.exits],
    [8, 1, 1, [exit]],
  )
})

test('a new crash in runs that an old one fails anyway is blamed, named and quoted', () => {
  const countOf = (...kinds) =>
    countFailures(Array(6).fill(useOfRun(flawed(...kinds), 'compare').failure))
  const counts = { base: countOf('exit'), candidate: countOf('exit', 'thread-crash') }
  assert.equal(blamedSide(counts), 'candidate')
  assert.deepEqual(quoteOfFailures(counts), THREAD_CRASH.lines)
  assert.match(
    failuresText({ ...counts, blamed: 'candidate' }),
    /^6 of .*member::receive” at member.rs:11, against 0/,
  )
})
