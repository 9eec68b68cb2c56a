import assert from 'node:assert/strict'
import { test } from 'node:test'
import { assessRun, flawOf } from '../../../../analysis/judgement/flaws/assess-run.ts'
import { runValues } from '../../../../analysis/judgement/flaws/run-values.ts'
import { FLAW_KINDS } from '../../../../analysis/judgement/flaws/treatments.ts'
import { DELIVERED, FLAWLESS, FLAWS, flawed, type Kind } from '../../../support/flawed-runs.ts'

const kindsOf = (record: object) => assessRun(record as never).map(({ kind }) => kind)

/** The flaws that come with another one. */
const WITH: Partial<Record<Kind, Kind[]>> = {
  'cpu-overload': ['short-of-cpu'],
  'not-formed': ['unfinished'],
  'fell-apart': ['false-deaths', 'recovery-unseen', 'false-suspicions'],
  'adapter-failed': ['instrument-failed'],
}

test('a healthy run has no flaw, with or without updates', () => {
  assert.deepEqual([FLAWLESS, { ...FLAWLESS, updates: DELIVERED }].map(kindsOf), [[], []])
})

test('every kind of flaw has a sample', () => {
  assert.deepEqual(Object.keys(FLAWS).sort(), [...FLAW_KINDS].sort())
})

for (const kind of FLAW_KINDS) {
  test(`a run with the flaw ${kind} has no unrelated one`, () => {
    assert.deepEqual(kindsOf(flawed(kind)).sort(), [kind, ...(WITH[kind] ?? [])].sort())
  })
}

test('an interrupted run is not judged for a hang, a shortage or a split', () => {
  const kinds = kindsOf(flawed('hung', 'short-of-cpu', 'fell-apart', 'interrupted'))
  assert.deepEqual(kinds, ['interrupted', 'false-deaths', 'false-suspicions'])
})

test('a crash on stop is a flaw of its own only without another exit', () => {
  const exits = [...FLAWS.exit.exits, ...FLAWS['exit-on-stop'].exits]
  assert.deepEqual(kindsOf({ ...FLAWLESS, exits }), ['exit'])
})

test('a flaw has the signature of its crash, or else its kind', () => {
  assert.deepEqual(
    (['exit', 'hung'] as const).map((kind) => flawOf(flawed(kind), kind)?.signature),
    ['panic: runtime error: integer divide by zero', 'hung'],
  )
})

test('a flaw keeps the observation and the advice of its warning', () => {
  const { fault, detail, advice } = flawOf(flawed('not-formed'), 'not-formed') ?? {}
  assert.deepEqual(
    [fault, detail, advice],
    ['subject', 'cluster-not-formed', 'fix cluster-not-formed'],
  )
})

test('the cause of an unfinished run is its scenario, or else its first warning', () => {
  const detail = (...codes: string[]) => {
    const warnings = codes.map((code) => ({ code, message: code, advice: null }))
    return flawOf({ ...FLAWLESS, outcome: 'failed', warnings }, 'unfinished')?.detail
  }
  assert.deepEqual([detail('a', 'scenario-failed'), detail('a', 'b')], ['scenario-failed', 'a'])
})

test('silence about failures is a flaw only after a fault that the members should have noticed', () => {
  const isFlawed = (kind: string, more = {}) => {
    const faults = [{ kind, to: ['a'], startedAtS: 1, endedAtS: null, agreedAtS: null }]
    return kindsOf({ ...flawed('suspicions-unreported'), faults, ...more }).includes(
      'states-unreported',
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
