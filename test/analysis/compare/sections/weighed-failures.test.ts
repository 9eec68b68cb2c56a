import assert from 'node:assert/strict'
import { test } from 'node:test'
import { weighFailures } from '../../../../analysis/compare/sections/weighed-failures.ts'
import { FLAWLESS } from '../../../support/flawed-runs.ts'

const ERROR = { signature: 'timeout', level: 'error', count: 1, members: ['a'], example: 'timeout' }
/** Nine runs, of which the first `count` log the error. */
const runs = (count) =>
  Array.from({ length: 9 }, (_, at) => ({ ...FLAWLESS, errors: at < count ? [ERROR] : [] }))

/** Each stage has the counts of the base and of the candidate. */
function weighed(stages) {
  const blocks = Object.entries(stages).map(([stage, [base, candidate]]) => [
    stage,
    { base: runs(base), candidate: runs(candidate) },
  ])
  const [{ status, stage, candidate }] = weighFailures(new Map(blocks))
  return [status, stage, candidate.runs]
}

test('an error is new in one stage, although the base has it in the others', () => {
  assert.deepEqual(weighed({ steady: [0, 6], crash: [9, 9], updates: [9, 9] }), [
    'undecided',
    'steady',
    9,
  ])
  assert.deepEqual(weighed({ steady: [0, 7], crash: [9, 9], updates: [9, 9] }), [
    'new',
    'steady',
    9,
  ])
})

test('an error that is rare in every stage is new in all of them together', () => {
  assert.deepEqual(weighed({ steady: [0, 3], crash: [0, 4], updates: [0, 3] }), [
    'new',
    'crash',
    27,
  ])
})

test('an error that the base logs as often is known, and one that it logs more often is never new', () => {
  assert.deepEqual(
    [
      [9, 9],
      [9, 1],
      [1, 9],
    ].map((steady) => weighed({ steady })[0]),
    ['known', 'fixed', 'new'],
  )
})

test('a rewording needs an error that has vanished, and excuses only one new error', () => {
  const statusesOf = (before, after) => {
    const side = (signatures) =>
      Array(9).fill({
        ...FLAWLESS,
        errors: signatures.map((signature) => ({ ...ERROR, signature })),
      })
    return weighFailures(new Map([['steady', { base: side(before), candidate: side(after) }]]))
      .map(({ status }) => status)
      .sort()
  }
  assert.deepEqual(statusesOf(['timeout'], ['ack timeout']), ['known'])
  assert.deepEqual(statusesOf(['timeout'], ['timeout', 'ack timeout']), ['known', 'new'])
  assert.deepEqual(statusesOf(['timeout'], ['ack timeout', 'lock timeout']), ['known', 'new'])
})
