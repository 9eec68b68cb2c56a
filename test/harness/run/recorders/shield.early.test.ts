import assert from 'node:assert/strict'
import { mock, test } from 'node:test'
import { shieldRecorder } from '../../../../harness/run/recorders/shield.ts'

test('a suspicion in the warm-up raises the shield early, and only once', async () => {
  const raise = mock.fn(async () => {})
  const recorder = shieldRecorder({ plan: { options: {} }, isFormed: true, shield: { raise } })
  recorder.take({ event: 'member', state: 'alive' })
  assert.equal(raise.mock.callCount(), 0)
  recorder.take({ event: 'member', state: 'suspect' })
  assert.equal(raise.mock.callCount(), 1)
  await recorder.begin()
  assert.equal(raise.mock.callCount(), 1)
})
