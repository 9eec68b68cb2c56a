import assert from 'node:assert/strict'
import { test } from 'node:test'
import { StretchLog } from '../../../analysis/round-trips/stretch-log.ts'

const between = (fromNs, toNs) => ({ fromNs, toNs })
const running = (period) => ({
  ...period,
  tid: 7,
  state: 'running',
  cpu: 1,
  withoutCpuNsMax: 0,
  queuedNs: 0,
})

function logOf(starts, sizeMax?) {
  const log = new StretchLog(sizeMax)
  for (const at of starts) log.add('a', between(at, at + 10), [running(between(at, at + 10))])
  return log
}

test('nothing is known of a period that touches lost events', () => {
  const log = logOf([0, 10, 30])
  assert.deepEqual(log.within('a', between(5, 15)), [between(0, 10), between(10, 20)].map(running))
  for (const period of [between(15, 25), between(25, 35), between(35, 45), between(-5, 5)])
    assert.equal(log.within('a', period), undefined)
})

test('the oldest stretches make room for new ones', () => {
  const log = logOf([0, 10, 20, 30], 15)
  assert.equal(log.within('a', between(11, 12)), undefined)
  assert.equal(log.within('a', between(21, 39)).length, 2)
})
