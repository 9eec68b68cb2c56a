import assert from 'node:assert/strict'
import { test } from 'node:test'
import { INTERRUPTED } from '../../../../analysis/check/judge.ts'
import { checkDocument } from '../../../../analysis/check/report/check-document.ts'
import { LIMITS } from '../../../support/case-script.ts'
import { scheduleOf } from '../../../support/random-schedules.ts'

const FAILED = { ...INTERRUPTED, result: 'failed', reason: 'exited', timeline: null, repeat: '' }
const attributed = (status, failed) => ({
  status,
  signature: status,
  commit: { runs: 18, failed },
  base: { runs: 18, failed: 0 },
})

function documentOf(caseResult) {
  return checkDocument({
    id: 'id',
    durationS: 9,
    interrupted: false,
    implementation: { name: 'mine', version: null },
    seed: 1,
    limits: LIMITS,
    against: { name: 'main', sha: 'abc' },
    cases: [{ ...FAILED, durationS: 1, runs: [], ...caseResult }],
  })
}

test('the table counts the same failure as the headline, and names the others', () => {
  const runs = Array.from({ length: 18 }, (_, index) => ({
    result: index < 8 ? 'failed' : 'passed',
  }))
  const { verdict, blocks } = documentOf({ name: 'crash', runs, against: attributed('new', 4) })
  assert.match(verdict.text, /failed 4 of 18/)
  const [[, cell]] = blocks.find(({ kind }) => kind === 'table').rows
  assert.equal(cell.text, 'failed 4 of 18 (new), and 4 in another way')
})

test('the summary has each failure that the base lacks, with its location and its stack once', () => {
  const failures = ['new', 'flaky', 'flaky', 'known'].map((status, index) => ({
    ...FAILED,
    observed: `panic ${index}`,
    location: `net.go:${index}`,
    quote: [`stack ${index}`],
    found: { runs: 18, failed: 1 },
    against: attributed(status, 1),
    schedule: scheduleOf(),
    isShrunk: index === 0,
  }))
  const random = { runs: 18, schedules: 9, judged: 9, exercised: {}, features: {}, checks: null }
  const { verdict, blocks } = documentOf({
    name: 'random',
    against: failures[0].against,
    random: { ...random, caveat: null, failures },
  })
  const summary = JSON.stringify([verdict, blocks.filter(({ weight }) => weight === 'answer')])
  assert.deepEqual(summary.match(/stack \d/g), ['stack 0', 'stack 1', 'stack 2'])
  assert.deepEqual(
    summary.match(/net\.go:\d/g)?.slice(-4),
    [0, 1, 2, 3].map((line) => `net.go:${line}`),
  )
  assert.equal(summary.match(/Shortest/g).length, 1)
})
