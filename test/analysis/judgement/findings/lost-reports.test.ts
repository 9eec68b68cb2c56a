import assert from 'node:assert/strict'
import { test } from 'node:test'
import { outcomesOf } from '../../../../analysis/judgement/findings/assess-sides.ts'
import { FLAWLESS } from '../../../support/flawed-runs.ts'

const DESIGN = { command: 'compare', primary: ['rtt.p50'], isPaired: true }
const SILENT = { unreported: ['joins', 'deaths'] }

function sideOf(fields: object) {
  const implementation = { ...FLAWLESS.implementation, name: 'mine', ...fields }
  const runs = [{ ...FLAWLESS, implementation }]
  return { attempts: runs, compared: runs }
}

for (const [name, base, candidate, fails] of [
  ['that stops reporting', {}, SILENT, true],
  ['that loses its announced name with its events', { name: 'announced' }, SILENT, true],
  ['that stops reporting deaths too', { unreported: ['joins'] }, SILENT, true],
  ['as silent as its base', SILENT, SILENT, false],
  ['that begins to report', SILENT, {}, false],
  ['beside a built-in implementation', { name: 'serf', isBuiltIn: true }, SILENT, false],
]) {
  test(`a candidate ${name} ${fails ? 'fails' : 'does not fail'}`, () => {
    const outcomes = outcomesOf({ base: sideOf(base), candidate: sideOf(candidate) }, DESIGN)
    assert.deepEqual([outcomes.base, outcomes.candidate.map(Boolean)], [[null], [fails]])
  })
}
