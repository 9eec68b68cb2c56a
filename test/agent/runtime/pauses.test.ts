/** Tests the totals of thread pauses, and the observation of real garbage collections. */
import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import * as fc from 'fast-check'
import { type GcPause, observeGarbageCollection, Pauses } from '../../../agent/runtime/pauses.ts'

describe('durations', () => {
  test('are counted, summed and maximised in whole nanoseconds', async () => {
    await fc.assert(
      fc.property(fc.array(fc.double({ min: 0, max: 1000, noNaN: true })), (durationsMs) => {
        const pauses = new Pauses()
        for (const durationMs of durationsMs) pauses.add(durationMs)
        const { count, totalNs, maxNs } = pauses.totals()
        assert.equal(count, durationsMs.length)
        assert.ok(Number.isSafeInteger(totalNs) && Number.isSafeInteger(maxNs))
        const sumNs = durationsMs.reduce((sum, ms) => sum + ms, 0) * 1e6
        assert.ok(Math.abs(totalNs - sumNs) <= 1)
        assert.equal(maxNs, Math.round(Math.max(0, ...durationsMs) * 1e6))
      }),
    )
  })

  test('total zero when there were none', () => {
    assert.deepEqual(new Pauses().totals(), { count: 0, totalNs: 0, maxNs: 0 })
  })
})

test('requested garbage collections are reported as such, with their type and duration', async () => {
  setFlagsFromString('--expose-gc')
  const gc = runInNewContext('gc') as NodeJS.GCFunction
  const told: GcPause[] = []
  observeGarbageCollection((pause, _, wasRequested) => wasRequested && told.push(pause))
  const has = (wanted: string) => told.some(([type]) => type === wanted)
  // A request is not always reported as one, so it is repeated.
  for (let turn = 0; turn < 200 && !(has('minor') && has('major')); turn++) {
    if (!has('minor')) gc({ type: 'minor', execution: 'sync' })
    if (!has('major')) gc({ type: 'major', execution: 'sync' })
    await nextTurn()
  }
  assert.ok(has('minor') && has('major'))
  assert.ok(told.every(([type, durationMs]) => type !== 'other' && durationMs > 0))
})
