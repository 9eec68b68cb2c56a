import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  coverageClause,
  namesOf,
  unreachedFindings,
} from '../../../../analysis/judgement/cost/describe-coverage.ts'

const functionsOf = (...ran) =>
  ran.map((one, at) => ({ name: `f${at}`, file: 'a.go', line: 10 + at, ran: one }))

test('the clause counts the changed functions that ran', () => {
  for (const [ran, expected] of [
    [[true], 'the changed function'],
    [[true, true], 'both changed functions'],
    [[true, true, true], 'all 3 changed functions'],
    [[true, false, true], '2 of 3 changed functions'],
  ])
    assert.equal(coverageClause({ changed: functionsOf(...ran) }), `the phases ran ${expected}`)
})

test('unreached lines are counted only in functions that ran', () => {
  const changed = functionsOf(true, true, false).map((one) => ({ ...one, unreachedLines: [1, 2] }))
  assert.match(coverageClause({ changed }), /, except for 4 changed lines$/)
})

test('three functions are named, and the rest is counted', () => {
  const three = 'f0 (a.go:10), f1 (a.go:11), f2 (a.go:12)'
  assert.equal(namesOf(functionsOf(true, true, true)), three)
  assert.equal(namesOf(functionsOf(true, true, true, true, true)), `${three}, and 2 more`)
})

test('the finding names the functions that did not run', () => {
  assert.deepEqual(unreachedFindings({ changed: functionsOf(false) }), [
    { code: 'cost-unreached', message: 'no changed function ran: f0 (a.go:10)', advice: null },
  ])
})
