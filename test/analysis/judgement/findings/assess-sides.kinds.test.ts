/** A worse candidate never gets a better mark. Each kind that denies a run its ✓ is given to the candidate's runs alone. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { decideComparison } from '../../../../analysis/compare/judgement/decide-comparison.ts'
import { countFailures } from '../../../../analysis/judgement/failures/run-failures.ts'
import { findingOf } from '../../../../analysis/judgement/findings/assess-run.ts'
import {
  findingsOfDiscarded,
  findingsOfSides,
  outcomesOf,
} from '../../../../analysis/judgement/findings/assess-sides.ts'
import { useOfRun } from '../../../../analysis/judgement/findings/use-of-run.ts'
import { usableRun } from '../../../../analysis/records/evidence.ts'
import { effectOf } from '../../../../analysis/records/findings/finding.ts'
import { RUN_KINDS } from '../../../../analysis/records/findings/run-kinds.ts'
import { FLAWLESS, FLAWS, flawed } from '../../../support/flawed-runs.ts'

const DESIGN = { command: 'compare', primary: ['rtt.p50'], isPaired: false }

/** The candidate has this record in `count` of eight runs, and the timings are equivalent. */
function rulingWith(record, count) {
  const sideOf = (affected) => {
    const attempts = Array.from({ length: 8 }, (_, at) => ({
      ...(at < affected ? record : FLAWLESS),
    }))
    return { attempts, compared: attempts.filter((one) => !useOfRun(one, 'compare').problem) }
  }
  const sides = { base: sideOf(0), candidate: sideOf(count) }
  const compared = { base: sides.base.compared, candidate: sides.candidate.compared }
  const { base, candidate } = outcomesOf(sides, DESIGN)
  const stage = {
    required: [usableRun(compared.candidate.length)],
    findings: [...findingsOfDiscarded(sides), ...findingsOfSides(compared, DESIGN)],
    failures: { base: countFailures(base), candidate: countFailures(candidate) },
  }
  return decideComparison({ verdict: 'equivalent' }, [stage]).ruling
}

const skipping = (skipped) => ({
  ...FLAWLESS,
  probes: { ...FLAWLESS.probes, intended: 100, skipped, sent: 100 - skipped },
})
const RECORDS = [...Object.keys(FLAWS).map((one) => flawed(one)), skipping(30)]

test('a flawless candidate passes', () => assert.equal(rulingWith(FLAWLESS, 8).mark, 'good'))

for (const kind of Object.keys(RUN_KINDS).filter((one) => effectOf(one) !== 'none')) {
  test(`${kind} in most runs of the candidate alone denies the ✓`, () => {
    const warned = { ...FLAWLESS, warnings: [{ code: kind, message: kind, advice: null }] }
    const record = [warned, ...RECORDS].find((one) => findingOf(one, kind))
    assert.ok(record, 'flawed-runs.ts needs a record with this kind')
    assert.notEqual(rulingWith(record, 6).mark, 'good')
  })
}

test('skipping most probes fails the gate that skipping some fails', () => {
  const codes = [30, 75, 99].map((one) => rulingWith(skipping(one), 8).exitCodes['any-regression'])
  assert.deepEqual(codes, [99, 99, 99])
})
