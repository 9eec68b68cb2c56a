import assert from 'node:assert/strict'
import { test } from 'node:test'
import { withCause } from '../../../../analysis/compare/tail/tail-cause.ts'

const TAIL = { verdict: 'regression', change: 0.02, delayS: 1e-3 }
const OWN = ['main', 'receive', 'audit', 'hash', 'copy']
const IDLE = 'prober waits 1 main __x64_sys_ppoll'

/** Each side has 1,500 probes. A slow one is a list of `MEMBER ACTIVITY MILLISECONDS FRAME...`. */
function causeOf(candidate: string[][], base: string[][] = []) {
  const [frames, stacks] = [[], []]
  const frameOf = (name) =>
    frames.push({ name, file: '', layer: OWN.includes(name) ? 'own' : 'stdlib' }) - 1
  const activityOf = (lines) =>
    [IDLE, ...lines].map((line) => {
      const [member, activity, ms, ...names] = line.split(' ')
      return { member, activity, samples: [[stacks.push(names.map(frameOf)) - 1, 1, ms / 1000]] }
    })
  const sideOf = (slow) => ({ count: 1500, slow: slow.map(activityOf), ordinary: [activityOf([])] })
  const probes = { base: sideOf(base), candidate: sideOf(candidate) }
  const { cause } = withCause(TAIL, { frames, stacks, probes, base: [], candidate: [] })
  return cause && Object.values(cause).join(' ')
}

const times = (count, ...lines) => Array(count).fill(lines)
const FLUSH = 'peer waits 1 main receive audit __x64_sys_fsync schedule'

for (const [lines, cause] of [
  [[FLUSH], 'peer waits disk fsync audit'],
  [['peer waits 0 receive audit time.Sleep runtime.gopark'], 'peer waits timer time.Sleep audit'],
  [['prober works 1 main receive audit memcpy'], 'prober works audit'],
  [['hash', 'copy', ''].map((leaf) => `peer works 0.3 main audit ${leaf}`), 'peer works audit'],
  [['peer works 1 _PyEval_EvalFrameDefault'], 'peer works'],
  [['peer works 0.5 main receive audit', FLUSH], 'peer waits disk fsync audit'],
  [[], undefined],
  [['peer works 0.1 main audit'], undefined],
  [['peer waits 1 main audit __x64_sys_sendto (preempted)'], undefined],
]) {
  test(`slow probes with [${lines}] have the cause ${cause}`, () => {
    assert.equal(causeOf(times(30, ...lines)), cause)
  })
}

test('a wait that the base has too is not the cause, even if it holds more probes', () => {
  const work = times(30, 'peer works 1 main hash')
  assert.equal(causeOf([...times(66, FLUSH), ...work], times(60, FLUSH)), 'peer works hash')
})

test('a few probes name no cause', () => {
  assert.equal(causeOf(times(5, FLUSH)), undefined)
})

test('without stacks, a call is named if it is new and as frequent as the slow probes', () => {
  const sideOf = (counts) => [[{ syscalls: { cycles: 1000, counts } }]]
  const candidate = sideOf({ fsync: 22, write: 21, getpid: 1000, brk: 2 })
  assert.deepEqual(withCause(TAIL, { base: sideOf({ write: 19 }), candidate }).newCalls, ['fsync'])
  assert.equal(withCause(TAIL, { base: [[{}]], candidate }).newCalls, undefined)
})
