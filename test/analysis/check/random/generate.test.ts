import assert from 'node:assert/strict'
import { test } from 'node:test'
import { seededRandom } from '../../../../agent/runtime/random.ts'
import { intensified } from '../../../../analysis/check/random/generate.ts'
import { misleads, parseSchedule, STEP_KINDS } from '../../../../analysis/check/random/schedule.ts'
import { drawn, leavesWhileCut, REPERTOIRE } from '../../../support/random-schedules.ts'

const schedules = drawn(1000)
const shareOf = (test) => schedules.filter(test).length / schedules.length

test('every drawn schedule is a valid file, and a seed repeats it', () => {
  for (const schedule of schedules)
    assert.deepEqual(parseSchedule(JSON.stringify(schedule)), { ok: true, value: schedule })
  assert.deepEqual(drawn(3), schedules.slice(0, 3))
})

test('every kind of step and cluster size occurs, but no kind in most runs', () => {
  assert.deepEqual(new Set(schedules.map(({ members }) => members)), new Set([2, 3, 4, 5, 6, 7]))
  for (const kind of STEP_KINDS) {
    const share = shareOf(({ steps }) => steps.some((step) => step.kind === kind))
    assert.ok(share > 0 && share < 0.85, `${kind}: ${share}`)
  }
  assert.ok(shareOf(misleads) < 0.4)
  assert.ok(shareOf(leavesWhileCut) > 0.01)
})

test('only what the subject allows is drawn', () => {
  const few = drawn(200, { ...REPERTOIRE, kinds: ['cut', 'updates'], filtersBySize: false })
  const steps = few.flatMap(({ steps }) => steps)
  assert.deepEqual(new Set(steps.map(({ kind }) => kind)), new Set(['cut', 'updates']))
  assert.ok(steps.every(({ largerThanBytes }) => largerThanBytes === undefined))
  const sizes = (buffer) =>
    schedules
      .filter(({ features }) => features.buffer === buffer)
      .flatMap(({ steps }) => steps.flatMap(({ bytes }) => bytes ?? []))
  assert.deepEqual([Math.max(...sizes(512)), Math.max(...sizes(undefined))], [507, 1395])
  assert.equal(
    shareOf(({ features }) => features.reconnectMs === 500),
    1,
  )
})

test('runs use both builds if there are two', () => {
  const buildsIn = (all) => new Set(all.map(({ unchecked }) => unchecked))
  assert.deepEqual(buildsIn(schedules), new Set([undefined]))
  assert.deepEqual(
    buildsIn(drawn(20, { ...REPERTOIRE, hasUncheckedBuild: true })),
    new Set([undefined, true]),
  )
})

test('a schedule that is intensified again and again stays valid, and gets no longer', () => {
  const endOf = ({ steps }) => Math.max(...steps.map(({ atMs, forMs }) => atMs + forMs))
  const random = seededRandom(1, 0)
  for (const original of schedules.slice(0, 100)) {
    let dense = original
    for (let round = 0; round < 12; round++) dense = intensified(dense, random)
    assert.equal(parseSchedule(JSON.stringify(dense)).ok, true)
    assert.equal(endOf(dense), endOf(original))
    assert.ok(dense.steps.every(({ kind, amount }) => kind !== 'calls' || amount === 900))
  }
})

test('the others often make calls of every kind after a member has left for good', () => {
  const hasCallsAfterLeave = ({ steps }) =>
    steps.some(
      ({ kind, returns, atMs, members: [gone] }) =>
        kind === 'leave' &&
        returns === undefined &&
        steps.some(
          (step) =>
            step.kind === 'calls' &&
            !step.calls &&
            step.atMs > atMs &&
            !step.members.includes(gone),
        ),
    )
  assert.ok(shareOf(hasCallsAfterLeave) > 0.15)
})
