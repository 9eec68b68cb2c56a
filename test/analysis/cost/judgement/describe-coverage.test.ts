import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  coverageClause,
  namesOf,
  unreachedFindings,
} from '../../../../analysis/cost/judgement/describe-coverage.ts'

/** Each function has run, has not, or has that cause for not having run. */
const functionsOf = (...states) =>
  states.map((one, at) => ({
    name: `f${at}`,
    file: 'a.go',
    line: 10 + at,
    ran: one === true,
    ...(typeof one === 'string' && { because: one }),
  }))

test('the ✓ is denied if the member could have run a changed statement and ran none, or did not load a file', () => {
  for (const [states, isDenied] of [
    [[false], true],
    [[false, 'absent'], true],
    [[true, 'unloaded'], true],
    [[true, false], false],
    [['absent'], false],
    [['start-up'], false],
    [[], false],
  ])
    assert.equal(
      unreachedFindings({ changed: functionsOf(...states) }).length,
      Number(isDenied),
      `${states}`,
    )
})

test('the clause gives the limit of a result, and counts only what is in the member', () => {
  for (const [states, expected] of [
    [[true, true, 'absent'], undefined],
    [[true, false, 'absent'], '1 of 2 changed functions did not run'],
    [['start-up', false], '1 of 2 changed functions did not run'],
    [['start-up', 'absent'], 'the changed code ran only at start-up'],
    [['absent'], 'no changed function is in the member'],
  ])
    assert.equal(coverageClause({ changed: functionsOf(...states) }), expected)
  const changed = functionsOf(true, true).map((one) => ({ ...one, unreachedLines: [1, 2] }))
  assert.match(coverageClause({ changed }), /^4 changed statements/)
})

test('three functions are named, and the rest is counted', () => {
  const three = 'f0 (a.go:10), f1 (a.go:11), f2 (a.go:12)'
  assert.equal(namesOf(functionsOf(true, true, true)), three)
  assert.equal(namesOf(functionsOf(true, true, true, true, true)), `${three}, and 2 more`)
})

test('the finding names the functions that did not run', () => {
  assert.deepEqual(unreachedFindings({ changed: functionsOf(false) }), [
    { code: 'cost-unreached', message: 'no changed statement ran in f0 (a.go:10)', advice: null },
  ])
})
