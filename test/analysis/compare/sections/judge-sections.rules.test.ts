import assert from 'node:assert/strict'
import { test } from 'node:test'
import { STAGES } from '../../../../analysis/compare/sections/checks.ts'
import {
  errorShareOf,
  evidenceOf,
  isStageDecided,
  withSections,
} from '../../../../analysis/compare/sections/judge-sections.ts'
import { worstOf } from '../../../../analysis/judgement/rule.ts'
import { FLAWLESS, flawed } from '../../../support/flawed-runs.ts'

const count = (failed, runs = 9) => ({ runs, failed, exited: failed })
const CLEAN = { ...FLAWLESS, errors: [] }
/** Nine blocks without values. In the first `affected`, the candidate has these changes. */
const stageOf = ({ failed = [0, 0], affected = 0, changes = {}, ofBase = {} } = {}) => ({
  base: Array(9).fill({ ...CLEAN, ...ofBase }),
  candidate: Array.from({ length: 9 }, (_, at) =>
    at < affected ? { ...CLEAN, ...changes } : CLEAN,
  ),
  failures: { base: count(failed[0]), candidate: count(failed[1]) },
  flags: [],
})
const sectioned = (stages) => withSections({ metrics: [], options: {} }, stages, 0.05)
const verdictIn = (name, stage) =>
  sectioned({ steady: stageOf(stage) }).sections.find((one) => one.name === name).verdict
const LOGS = {
  errors: [{ signature: 'bad checksum', level: 'error', count: 1, members: ['a'], example: '' }],
}

test('the order of verdicts, and the shares of the error rate', () => {
  const order = ['regression', 'inconclusive', 'unmeasured', 'improvement', 'equivalent']
  assert.deepEqual(
    order.map((_, at) => worstOf(order.slice(at).toReversed())),
    order,
  )
  assert.deepEqual(STAGES.map(errorShareOf), [1, 1 / 2, 1 / 3])
})

test('a stage without runs leaves its section unmeasured, and the whole inconclusive', () => {
  const { verdict, sections } = sectioned({
    steady: stageOf(),
    crash: 'interrupted',
    updates: 'the subject cannot publish updates',
  })
  const unmeasured = sections.filter((one) => one.verdict === 'unmeasured').map(({ name }) => name)
  assert.deepEqual([verdict, unmeasured], ['inconclusive', ['detection', 'updates']])
})

test('an undecided error is reported from five runs on', () => {
  assert.deepEqual(
    [4, 5, 7].map((affected) => verdictIn('errors', { affected, changes: LOGS })),
    ['equivalent', 'inconclusive', 'regression'],
  )
})

test('one false suspicion or death keeps failure detection open', () => {
  for (const falsePositives of [
    { suspicions: 1, deaths: 0 },
    { suspicions: 0, deaths: 1 },
  ])
    assert.equal(
      verdictIn('detection', { affected: 1, changes: { falsePositives } }),
      'inconclusive',
    )
})

test('errors are unmeasured unless the logs of all runs of both sides are complete', () => {
  const stages = [
    { ofBase: { errors: undefined } },
    { affected: 1, changes: { errors: undefined } },
    { ofBase: { errorsCut: 1 } },
  ]
  assert.deepEqual(
    stages.map((stage) => verdictIn('errors', stage)),
    Array(3).fill('unmeasured'),
  )
  assert.equal(sectioned({}).sections.at(-1).verdict, 'unmeasured')
})

test('exits belong to the section of errors, and count against the candidate only', () => {
  assert.deepEqual(
    [
      [0, 1],
      [0, 9],
      [1, 0],
    ].map((failed) => verdictIn('errors', { failed })),
    ['inconclusive', 'regression', 'equivalent'],
  )
})

test('the stage that blames the candidate decides, and its failed runs in any other are a flaw', () => {
  const evidenceWith = (steady, crash) => {
    const { failures, findings } = evidenceOf({
      steady: stageOf({ failed: steady }),
      crash: stageOf({ failed: crash }),
      updates: 'skipped',
    })
    return [failures.candidate.failed, ...findings.map(({ code }) => code)]
  }
  assert.deepEqual(
    [
      evidenceWith([0, 1], [0, 0]),
      evidenceWith([0, 0], [0, 1]),
      evidenceWith([0, 0], [1, 0]),
      evidenceWith([0, 0], [0, 9]),
      evidenceWith([0, 1], [0, 9]),
    ],
    [[1], [0, 'failed-runs'], [0], [9], [9, 'failed-runs']],
  )
})

test('a flaw of a later stage stands', () => {
  const { findings } = evidenceOf({
    steady: stageOf(),
    crash: stageOf({ affected: 1, changes: flawed('not-probing') }),
  })
  assert.deepEqual(
    findings.map(({ code }) => code),
    ['not-probing'],
  )
})

test('a stage goes on while a failure, an error or a required metric is open', () => {
  const isDecided = (stage, name = 'crash') => isStageDecided(name, stageOf(stage), 0.05)
  const slow = { rtt: { ...FLAWLESS.rtt, p50: 3 * FLAWLESS.rtt.p50 } }
  assert.deepEqual(
    [
      isDecided({}),
      isDecided({ failed: [0, 1] }),
      isDecided({ affected: 5, changes: LOGS }),
      isDecided({ affected: 3, changes: slow }, 'steady'),
      isDecided({ affected: 9, changes: slow, failed: [0, 1] }, 'steady'),
    ],
    [true, false, false, false, true],
  )
})
