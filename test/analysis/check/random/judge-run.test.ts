import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  failuresBySignature,
  judgementIn,
  judgeRun,
} from '../../../../analysis/check/random/judge-run.ts'
import { CaseScript, LIMITS } from '../../../support/case-script.ts'
import { SHORT_OF_CPU } from '../../../support/mock-executor.ts'
import { scheduleOf, stepOf } from '../../../support/random-schedules.ts'

const DAMAGED = scheduleOf([stepOf('damage', { amount: 0.1 })])
const PANIC = {
  members: ['c'],
  code: 2,
  signal: null,
  afterS: 5,
  lastLines: ['panic: index out of range [3]'],
}
const RACE = {
  kind: 'race',
  signature: 'data race in f and g',
  member: 'a',
  atS: 1,
  count: 1,
  lines: [],
}
const BROKEN = { ...RACE, kind: 'violation', signature: 'Leave kept the state' }
const ERROR = {
  signature: 'cannot decode',
  level: 'error',
  count: 1,
  members: ['a'],
  example: 'cannot decode',
}

/** Everything is healed at 10 s. */
function judge(script, changes = {}, schedule = scheduleOf(), stopsItself = undefined) {
  const record = script.affect(0, 'abc').record()
  const marks = [
    { name: 'step:cut', atS: 1, members: [] },
    { name: 'healed', atS: 10, members: [] },
    ...record.marks,
  ]
  const judged = judgeRun({ ...record, marks, ...changes }, schedule, LIMITS, stopsItself)
  return {
    ...judged,
    found: [...failuresBySignature(judged).values()].map((one) => judgementIn(judged, one).reason),
  }
}
const split = () => new CaseScript().report(5, 'a', 'b', 'dead')

test('deaths under faults are ordinary, and only a view that stays wrong fails', () => {
  const healed = judge(split().report(12, 'a', 'b', 'alive').expect(10, 20, 'recovered'))
  assert.deepEqual(
    [healed.found, healed.doubt, healed.exercised],
    [[], undefined, ['cut', 'views']],
  )
  assert.deepEqual(judge(split().expect(10, 50, 'recovered')).found, ['not-converged'])
})

test('a shortage of CPU excuses a missed deadline, but no crash or race', () => {
  const short = judge(split().expect(10, 50, 'recovered'), { ...SHORT_OF_CPU, violations: [RACE] })
  assert.deepEqual(
    [short.found, short.doubt.reason, short.exercised],
    [['race'], 'cpu-shortage', ['cut']],
  )
  assert.deepEqual(judge(split(), { ...SHORT_OF_CPU, exits: [PANIC] }).found, ['exited'])
})

test('damaged packets excuse errors and violations, but no crash or race', () => {
  const changes = { exits: [PANIC], violations: [RACE, BROKEN], errors: [ERROR] }
  assert.deepEqual(judge(split(), changes).found, ['exited', 'race', 'violation', 'new-error'])
  assert.deepEqual(judge(split(), changes, DAMAGED).found, ['exited', 'race'])
})

test('an exit by design is no failure, and a panic is never by design', () => {
  const lost = { ...PANIC, code: 1, lastLines: ['lost the vote'] }
  const foundWith = (exit, pattern) =>
    judge(split().stop(5, 'c', 'died', exit.code), { exits: [exit] }, undefined, pattern).found
  assert.deepEqual(
    [foundWith(lost, /vote/), foundWith(lost), foundWith(PANIC, /./)],
    [[], ['exited'], ['exited']],
  )
})

test('a member may give up joining during a fault, but not on a healthy network', () => {
  const exits = [{ ...PANIC, members: ['d'], code: 1, lastLines: ['cannot join'] }]
  const script = () => new CaseScript().start(3, 'd', 'd1').stop(4, 'd', 'died', 1)
  const cut = { kind: 'cut', from: null, to: ['d'], amount: null, startedAtS: 2, endedAtS: 6 }
  assert.deepEqual(judge(script(), { exits, faults: [cut] }).found, [])
  assert.deepEqual(judge(script(), { exits, faults: [{ ...cut, endedAtS: 2.5 }] }).found, [
    'exited',
  ])
})

test('bursts may send more than an idle cluster, and a flood after healing fails', () => {
  const foundWith = (fromS, packets) =>
    judge(new CaseScript().send(fromS, fromS + 4, packets)).found
  assert.deepEqual(
    [foundWith(2, 2000), foundWith(2, 6000), foundWith(12, 2000)],
    [[], ['flood'], ['flood']],
  )
})

test('a fixed case fails for a race or a violation too, even if it is exempt', () => {
  const script = new CaseScript().expect(0, 10, 'stable')
  const judged = [RACE, BROKEN].map((one) => script.judge({ violations: [one] }, 'by design'))
  assert.deepEqual(
    judged.map(({ result, reason }) => `${result} ${reason}`),
    ['failed race', 'failed violation'],
  )
})

test('the fragments of a large state are a flood only above the limit for bursts', () => {
  const foundWith = (packets) => judge(new CaseScript().send(12, 16, packets, 100, 1400)).found
  assert.deepEqual([foundWith(2000), foundWith(6000)], [[], ['flood']])
})

test('the lines of a crash report are not errors as well', () => {
  const errors = [ERROR, { ...ERROR, signature: 'panic: index out of range [#]' }]
  assert.deepEqual(judge(split(), { exits: [PANIC], errors }).errors, [ERROR])
})

test('only a failure before healing can be repeated without the recovery', () => {
  const violations = [RACE, { ...BROKEN, atS: 11 }]
  assert.deepEqual(judge(split(), { violations, exits: [PANIC] }).early, [
    'race: data race in f and g',
  ])
  assert.equal(judge(split(), { exits: [PANIC], marks: [] }).early.length, 1)
})

test('a storm of bytes fails the run, and the shortage of CPU that comes with it is no excuse', () => {
  const { failures, doubt } = judge(
    new CaseScript().send(0, 10, 10).send(10, 60, 10, 100, 990),
    SHORT_OF_CPU,
  )
  assert.deepEqual([failures.map(({ kind }) => kind), doubt], [['flood'], undefined])
})

test('a removal is unexplained only before the first step that can cause one', () => {
  const removalWith = (step, script = split(), changes = {}) =>
    judge(script.expect(-1, 0, 'formed'), changes, scheduleOf([step])).removal
  const [early, late] = [4000, 6000].map((atMs) => stepOf('cut', { atMs }))
  const updates = (amount) => stepOf('updates', { atMs: 0, forMs: 1000, bytes: 16, amount })
  const delay = (amount) => stepOf('delay', { atMs: 0, amount })
  for (const step of [late, updates(10), delay(10)]) assert.equal(removalWith(step), 'a removed b')
  for (const step of [early, updates(500), delay(500)]) assert.equal(removalWith(step), undefined)
  assert.equal(removalWith(late, split().stop(5.1, 'b', 'died')), undefined)
  assert.equal(removalWith(late, split(), SHORT_OF_CPU), undefined)
})
