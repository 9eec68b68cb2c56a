import assert from 'node:assert/strict'
import { test } from 'node:test'
import { runValues } from '../../../../analysis/compare/judgement/run-values.ts'
import { assessRun, findingOf } from '../../../../analysis/judgement/findings/assess-run.ts'
import { kindOf } from '../../../../analysis/records/findings/finding.ts'
import { DELIVERED, FLAWLESS, FLAWS, flawed, type Kind } from '../../../support/flawed-runs.ts'

const kindsOf = (record: object) => assessRun(record as never).map(({ code }) => code)

/** The findings that come with another one. */
const WITH: Partial<Record<Kind, Kind[]>> = {
  'cpu-overload': ['short-of-cpu'],
  'not-formed': ['unfinished'],
  'fell-apart': ['false-deaths', 'recovery-unseen', 'false-suspicions'],
}

test('a healthy run has no finding, with or without updates', () => {
  assert.deepEqual([FLAWLESS, { ...FLAWLESS, updates: DELIVERED }].map(kindsOf), [[], []])
})

test('a stored finding needs no rule', () => {
  const warnings = ['cpu-stolen', 'floor-moved', 'unheard-of'].map((code) => ({ code }))
  assert.deepEqual(kindsOf({ ...FLAWLESS, warnings }), [
    'cpu-stolen',
    'bare-rtt-moved',
    'undeclared',
  ])
})

for (const kind of Object.keys(FLAWS)) {
  test(`a run with the finding ${kind} has no unrelated one`, () => {
    assert.deepEqual(kindsOf(flawed(kind)).sort(), [kindOf(kind), ...(WITH[kind] ?? [])].sort())
  })
}

test('an interrupted run is not judged for a hang, a shortage or a split', () => {
  const kinds = kindsOf(flawed('hung', 'short-of-cpu', 'fell-apart', 'interrupted'))
  assert.deepEqual(kinds, ['interrupted', 'false-deaths', 'false-suspicions'])
})

test('a crash on stop is a finding of its own only without another exit', () => {
  const exits = [...FLAWS.exit.exits, ...FLAWS['exit-on-stop'].exits]
  assert.deepEqual(kindsOf({ ...FLAWLESS, exits }), ['exit'])
})

test('a finding has the signature of its crash, or else its kind', () => {
  assert.deepEqual(
    (['exit', 'hung'] as const).map((kind) => findingOf(flawed(kind), kind)?.signature),
    ['panic: runtime error: integer divide by zero', 'hung'],
  )
})

test('a finding keeps the observation and the advice of its warning', () => {
  const { message, advice } = findingOf(flawed('not-formed'), 'not-formed') ?? {}
  assert.deepEqual([message, advice], ['cluster-not-formed', 'fix cluster-not-formed'])
})

test('the cause of an unfinished run is its scenario, or else its first warning', () => {
  const detail = (...codes: string[]) => {
    const warnings = codes.map((code) => ({ code, message: code, advice: null }))
    return findingOf({ ...FLAWLESS, outcome: 'failed', warnings }, 'unfinished')?.message
  }
  assert.deepEqual([detail('a', 'scenario-failed'), detail('a', 'b')], ['scenario-failed', 'a'])
})

test('silence about failures is a finding only after a fault that the members should have noticed', () => {
  const isFlawed = (kind: string, more = {}) => {
    const faults = [{ kind, to: ['a'], startedAtS: 1, endedAtS: null, agreedAtS: null }]
    return kindsOf({ ...flawed('suspicions-unreported'), faults, ...more }).includes(
      'states-missing',
    )
  }
  assert.deepEqual(
    ['crash', 'join', 'died'].map((kind) => isFlawed(kind)),
    [true, false, false],
  )
  assert.equal(isFlawed('crash', FLAWS['members-unreached']), false)
})

for (const [kind, unknown, known] of [
  ['suspicions-unreported', 'falsePositives.suspicions', 'falsePositives.deaths'],
  ['suspicions-unreported', 'falsePositives.healthySuspicions', 'rtt.p50'],
  ['members-unreached', 'cpu.perAgent', 'rtt.p50'],
  ['members-unreached', 'memory.perAgent', 'rtt.p50'],
  ['rtt-unmeasured', 'probes.lost', 'cpu.perAgent'],
] as const) {
  test(`${kind} leaves ${unknown} unknown in a comparison, and keeps ${known}`, () => {
    const [before, after] = [FLAWLESS, flawed(kind)].map((record) => runValues(record).values)
    assert.deepEqual(
      [before?.[unknown] === null, after?.[unknown], after?.[known] === null],
      [false, null, false],
    )
  })
}
