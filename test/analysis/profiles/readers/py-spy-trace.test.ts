import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  profileOfChanges,
  readStackChanges,
  sampledIntervalS,
  traceOriginNs,
} from '../../../../analysis/profiles/readers/py-spy-trace.ts'
import { periodWeights } from '../../../support/period-weights.ts'
import { PY_SPY_TRACE } from '../../../support/timed-recordings.ts'

function weightsIn(tid: number, fromS: number, toS: number) {
  const changes = readStackChanges(PY_SPY_TRACE, 100, (address) => address + 40)
  assert.ok(changes)
  return periodWeights(profileOfChanges(changes, [{ tids: [tid], fromS, toS }], 0.1, false))
}

test('a stack counts until the next change, and the last one for another interval', () => {
  assert.deepEqual(weightsIn(71, 101.9, 103.2), { '1 main;answer': 1, '1 main': 0.3 })
})

test('an earlier stack counts only in a period that must have been sampled', () => {
  assert.deepEqual(weightsIn(71, 101.1, 101.3), {})
  assert.deepEqual(weightsIn(71, 102.1, 102.9), { '1 main;answer': 0.8 })
})

test('a lasting busy stack counts in a short period too, and a brief one does not', () => {
  assert.deepEqual(weightsIn(71, 102.1, 102.3), { '1 main;answer': 0.2 })
  const changes = readStackChanges(PY_SPY_TRACE, 100, () => undefined)
  const periods = [{ tids: [71], fromS: 102.1, toS: 102.3 }]
  assert.deepEqual(periodWeights(profileOfChanges(changes, periods, 0.5, false)), {})
})

test('the idle stack may stand for a long wait, but not for long work', () => {
  const changes = readStackChanges(PY_SPY_TRACE, 100, () => undefined)
  const weightsOf = (isWork: boolean) =>
    periodWeights(
      profileOfChanges(changes, [{ tids: [71], fromS: 101.1, toS: 101.9, isWork }], 0.1),
    )
  assert.deepEqual([weightsOf(false), weightsOf(true)], [{ '1 main': 0.8 }, {}])
})

test('samples that are far apart keep only the busy stacks that were seen in the period', () => {
  const changes = readStackChanges(PY_SPY_TRACE, 100, () => undefined)
  const weightsOf = (fromS: number, toS: number) =>
    periodWeights(profileOfChanges(changes, [{ tids: [71], fromS, toS }], 0.1))
  assert.deepEqual([weightsOf(101.9, 103.2), weightsOf(102.1, 102.3)], [{ '1 main;answer': 1 }, {}])
})

test('the interval is the time of all threads divided by the samples that py-spy took', () => {
  const changes = [1, 2].flatMap((tid) => [10, 11, 13].map((atS) => ({ tid, atS, stack: [] })))
  const log = "py-spy> Wrote chrome trace to 'a.json'. Samples: 300 Errors: 0"
  assert.deepEqual(
    [sampledIntervalS(log, changes), sampledIntervalS('', changes)],
    [0.02, undefined],
  )
})

test('a thread without an id is found by its address', () => {
  assert.deepEqual(weightsIn(72, 102, 104), { '1 probe': 2 })
})

test('a trace that was cut off is refused', () => {
  assert.equal(
    readStackChanges(PY_SPY_TRACE.slice(0, -9), 0, () => 1),
    undefined,
  )
})

test('the origin needs a log line with nanoseconds', () => {
  const line = (time: string) => `[1970-01-01T${time}Z INFO  py_spy::config] config Config {`
  assert.equal(traceOriginNs(line('00:01:00.000000007')), 60_000_150_007n)
  assert.equal(traceOriginNs(line('00:01:00')), undefined)
})
