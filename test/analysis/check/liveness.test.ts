import assert from 'node:assert/strict'
import { test } from 'node:test'
import { LASTING_SUSPICION } from '../../../analysis/check/liveness.ts'
import { CaseScript } from '../../support/case-script.ts'

/** The wait begins at 10 s, and its deadline is at 40 s. */
const signatureOf = (script) =>
  script.affect(0, 'abc').expect(10, 50, 'recovered').judge().signature

const split = () => new CaseScript().report(5, 'a', 'b', 'dead')
const suspicious = () => new CaseScript().report(5, 'a', 'b', 'suspect')
function flapping(untilS = 50) {
  const script = split()
  for (let atS = 6; atS < untilS; atS += 2)
    script
      .report(atS, 'a', 'b', 'alive')
      .report(atS + 0.5, 'a', 'b', 'suspect')
      .report(atS + 1.5, 'a', 'b', 'dead')
  return script
}

test('a split, flapping and a lasting suspicion have different signatures', () => {
  assert.deepEqual([split(), flapping(), suspicious()].map(signatureOf), [
    'not-converged: every member lists exactly the running members',
    'not-converged: every member lists exactly the running members, without flapping',
    `not-converged: ${LASTING_SUSPICION}`,
  ])
})

test('a suspicion does not hide a wrong view beside it', () => {
  assert.equal(signatureOf(suspicious().report(5, 'c', 'b', 'dead')), signatureOf(split()))
  assert.equal(signatureOf(flapping().report(5, 'c', 'b', 'suspect')), signatureOf(flapping()))
  assert.equal(
    signatureOf(suspicious().stop(6, 'b').report(7, 'c', 'b', 'dead')),
    signatureOf(split()),
  )
})

test('flapping that has ended in a split is a split', () => {
  assert.equal(signatureOf(flapping(20)), signatureOf(split()))
})

test('a suspicion that is refuted and raised again without end is flapping', () => {
  const script = new CaseScript()
  for (let atS = 5; atS < 50; atS += 0.5)
    script.report(atS, 'a', 'b', 'suspect').report(atS + 0.01, 'a', 'b', 'alive')
  assert.equal(signatureOf(script), signatureOf(flapping()))
})
