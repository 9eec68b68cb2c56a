/** How invariants, exemptions and warnings about a run combine into its result. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { judgeCase } from '../../../analysis/check/judge.ts'
import { type Judgement, overallResult, type Result } from '../../../analysis/check/result.ts'
import type { Fault } from '../../../analysis/records/fault.ts'
import { CaseScript, LIMITS } from '../../support/case-script.ts'

const outcome = ({ result, reason }: Judgement) => `${result} ${reason}`
const correct = () => new CaseScript().expect(0, 10, 'stable')
const missedByB = () =>
  new CaseScript()
    .stop(5, 'c')
    .report(8, 'a', 'c', 'dead')
    .report(7, 'b', 'c', 'suspect')
    .expect(5, 20, 'detected', 'c')
const warned = (code: string) => ({ warnings: [{ code, message: code, advice: null }] })
const cut = (packets: number): Fault => ({
  kind: 'cut',
  from: ['a'],
  to: ['b'],
  amount: null,
  startedAtS: 5,
  endedAtS: 30,
  agreedAtS: null,
  packets,
})

test('a failure names the wrong views, and only the events that led to it', () => {
  const { result, wrongViews, events } = missedByB().judge({ faults: [cut(1)] })
  assert.equal(result, 'failed')
  assert.deepEqual(wrongViews, [{ agent: 'b', member: 'c' }])
  assert.deepEqual(
    events.map(({ atS }) => atS),
    [-1, 5, 7],
  )
})

test('an exemption changes the result but not what was observed', () => {
  const script = correct().affect(5, 'c').report(6, 'a', 'c', 'dead')
  const { shown: _, ...failed } = script.judge()
  assert.deepEqual(script.judge({}, 'by design'), {
    ...failed,
    result: 'not-guaranteed',
    exemption: 'by design',
  })
  assert.equal(correct().judge({}, 'by design').result, 'passed')
})

test('no exemption covers an exit, a flood, a hang or the removal of a bystander', () => {
  const scripts = [
    missedByB().stop(30, 'a', 'died'),
    missedByB().send(30, 33, 2000),
    correct().stop(30, 'a').expect(30, 50, 'responsive', 'ab'),
    missedByB().report(30, 'a', 'b', 'dead'),
  ]
  assert.deepEqual(
    scripts.map((script) => outcome(script.judge({}, 'by design'))),
    ['failed exited', 'failed flood', 'failed unresponsive', 'failed false-positive'],
  )
})

test('a missed death or a resurrection is excused only if crash is exempt too', () => {
  const revived = new CaseScript()
    .stop(5, 'c')
    .report(6, 'ab', 'c', 'left')
    .report(9, 'a', 'c', 'alive')
    .expect(7, 20, 'never-revived', 'c')
  for (const script of [missedByB(), revived]) {
    assert.equal(script.judge({}, 'by design').result, 'failed')
    assert.equal(
      judgeCase(script.record(), { ...LIMITS, isCrashExempt: true }, 'by design').result,
      'not-guaranteed',
    )
  }
})

test('an error exit on the leave command is a crash', () => {
  const leaving = (code: number) => correct().stop(20, 'c', 'stopped', code)
  assert.deepEqual(
    [0, 1, 101, 143].map((code) => leaving(code).judge().reason),
    [null, 'exited', 'exited', null],
  )
  assert.equal(judgeCase(leaving(1).record(), { ...LIMITS, leavesBySignal: true }).reason, null)
})

test('each phase of a case must affect packets', () => {
  const later = { ...cut(0), startedAtS: 40, endedAtS: 50 }
  assert.equal(correct().judge({ faults: [cut(3), later] }).reason, 'no-effect')
})

test('a short burst is not a flood', () => {
  assert.equal(correct().send(1, 3, 5000).send(3, 4, 5).send(4, 6, 5000).judge().result, 'passed')
})

test('a leak is not guaranteed without a retention time', () => {
  const script = correct().send(0, 5, 10).affect(5, 'c').send(5, 50, 40).expect(10, 50, 'forgotten')
  assert.equal(
    outcome(judgeCase(script.record(), { ...LIMITS, retentionS: null })),
    'not-guaranteed leak',
  )
})

test('a CPU shortage voids passes and failures, except the flood that causes it', () => {
  const cpuDelay = {
    delays: [{ source: 'steal' as const, peakS: 2, typicalS: null }],
    limits: { peakS: 1, typicalS: 1 },
    isShort: true,
  }
  assert.deepEqual(
    [correct(), missedByB(), correct().send(0, 3, 2000)].map((one) =>
      outcome(one.judge({ cpuDelay })),
    ),
    ['inconclusive cpu-shortage', 'inconclusive cpu-shortage', 'failed flood'],
  )
})

test('a fault that affected no packets proves nothing', () => {
  assert.equal(outcome(correct().judge({ faults: [cut(0)] })), 'inconclusive no-effect')
  assert.equal(
    outcome(correct().judge({ faults: [cut(0)] }, 'TCP only')),
    'not-guaranteed no-effect',
  )
  assert.equal(correct().judge({ faults: [cut(0), cut(3)] }).result, 'passed')
})

test('a cluster that never forms is inconclusive, unless its members removed each other', () => {
  const forming = (acquainted: string) => new CaseScript(acquainted).expect(0, 30, 'formed')
  assert.equal(outcome(new CaseScript('').judge()), 'inconclusive not-formed')
  assert.equal(outcome(forming('ab').judge({}, 'by design')), 'inconclusive not-formed')
  assert.equal(
    outcome(forming('abc').report(-0.5, 'a', 'bc', 'dead').judge()),
    'failed false-positive',
  )
})

test('an exit during formation is a failure once the member was ready', () => {
  const { timeline: _, ...record } = { ...correct().record(), ...warned('cluster-not-formed') }
  assert.equal(outcome(judgeCase(record, LIMITS)), 'inconclusive not-formed')
  assert.equal(
    outcome(judgeCase({ ...record, perAgent: [{ outcome: 'died' }] }, LIMITS)),
    'failed exited',
  )
})

test('an unfinished run does not pass', () => {
  assert.equal(outcome(correct().judge({ marks: [] })), 'inconclusive incomplete')
  assert.equal(outcome(correct().judge({ outcome: 'interrupted' })), 'inconclusive interrupted')
})

test('faults of the harness or the adapter are not blamed on the members', () => {
  for (const code of ['network-lost', 'adapter-failed', 'pattern-unmatched']) {
    assert.equal(outcome(missedByB().judge(warned(code))), 'inconclusive incomplete')
  }
})

test('a member that hangs while starting fails the case', () => {
  const script = correct().start(20, 'd', 'd1', null)
  assert.equal(outcome(script.judge({ outcome: 'failed' })), 'failed unresponsive')
})

test('a suite fails with any case, and does not pass with an inconclusive one', () => {
  const overall = (...results: Result[]) => overallResult(results.map((result) => ({ result })))
  assert.equal(overall('passed', 'not-guaranteed'), 'passed')
  assert.equal(overall('passed', 'inconclusive'), 'inconclusive')
  assert.equal(overall('inconclusive', 'failed'), 'failed')
})
