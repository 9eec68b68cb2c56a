import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  failedRunOf,
  failuresOfConduct,
  whyVoid,
  wrongViewIn,
} from '../../../../analysis/judgement/failures/conduct.ts'
import { failureOf } from '../../../../analysis/judgement/failures/failure.ts'
import { useOfRun } from '../../../../analysis/judgement/findings/use-of-run.ts'
import { flawed } from '../../../support/flawed-runs.ts'

function conductOf(...kinds) {
  const { exits, crashes, violations, warnings, config } = flawed(...kinds)
  return { exits, crashes, violations, warnings, config: { nodes: config.nodes } }
}

const kindsOf = (conduct) => failuresOfConduct(conduct).map(({ kind }) => kind)

for (const kind of [
  'exit',
  'exit-on-stop',
  'thread-crash',
  'thread-crash-on-stop',
  'race',
  'violation',
  'not-formed',
  'peers-unknown',
  'probes-unanswered',
  'wrong-member-list',
]) {
  test(`a cluster without a record has the same failure as a run: ${kind}`, () => {
    const record = flawed(kind)
    const failure = failedRunOf(record.id, conductOf(kind))
    assert.equal(failure.shown[0].kind, kind)
    assert.deepEqual(failure, useOfRun(record, 'compare').failure)
    assert.equal(whyVoid(conductOf(kind)), undefined)
  })
}

test('a healthy cluster has no failure', () => {
  assert.equal(failedRunOf('run', conductOf()), undefined)
  assert.equal(whyVoid(conductOf()), undefined)
})

test('members that never saw each other have failed', () => {
  const warnings = [{ code: 'partial-views', message: 'a sees only b', advice: null }]
  assert.deepEqual(kindsOf({ ...conductOf(), warnings }), ['not-converged'])
})

test('a failure of our instruments excuses a lost member list, but no crash report', () => {
  const conduct = conductOf('instrument-failed', 'peers-unknown', 'thread-crash', 'violation')
  assert.deepEqual(kindsOf(conduct), ['thread-crash', 'violation'])
  assert.equal(whyVoid(conduct), conduct.warnings[0].message)
})

test('a failure that only the caller saw gets a signature, and ranks below a crash', () => {
  const undone = failureOf('missed-expectation', 'dropped its updates', { observed: '3 of 9' })
  const { name, signature, symptom, detail } = failedRunOf('run', conductOf(), [undone])
  assert.deepEqual(
    [name, signature, symptom, detail],
    ['convergence', 'dropped its updates', 'dropped its updates', '3 of 9'],
  )
  const { shown } = failedRunOf('run', conductOf('thread-crash'), [undone])
  assert.deepEqual(
    shown.map(({ kind }) => kind),
    ['thread-crash', 'missed-expectation'],
  )
})

test('a shortage of memory and peers that fell behind are breakdowns, and blame no member', () => {
  for (const kind of ['short-of-memory', 'peers-behind']) {
    const conduct = conductOf(kind, 'probes-unanswered')
    assert.deepEqual([typeof whyVoid(conduct), kindsOf(conduct)], ['string', []], kind)
  }
})

test('a dropped member is found among the warnings, and is neither a failure nor a breakdown', () => {
  const warnings = ['other', 'members-dropped'].map((code) => ({ code, message: code }))
  const conduct = { ...conductOf(), warnings }
  assert.deepEqual(
    [wrongViewIn(conduct), kindsOf(conduct), whyVoid(conduct)],
    [warnings[1], [], undefined],
  )
  assert.equal(wrongViewIn({ warnings: warnings.slice(0, 1) }), undefined)
})
