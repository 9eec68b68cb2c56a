import assert from 'node:assert/strict'
import { mock, test } from 'node:test'
import { shieldRecorder } from '../../../../harness/run/recorders/shield.ts'

test('members with a short warm-up are shielded while other clusters start', () => {
  const raise = mock.fn(async () => {})
  shieldRecorder({ plan: { options: { warmupMs: 1000 } }, shield: { raise } }).attach()
  assert.equal(raise.mock.callCount(), 1)
})

test('a suspicion in a long warm-up raises the shield early, and only once', async () => {
  const raise = mock.fn(async () => {})
  const plan = { options: { warmupMs: 20_000 } }
  const recorder = shieldRecorder({ plan, isFormed: true, shield: { raise } })
  recorder.attach()
  recorder.take({ event: 'member', state: 'alive' })
  assert.equal(raise.mock.callCount(), 0)
  recorder.take({ event: 'member', state: 'suspect' })
  assert.equal(raise.mock.callCount(), 1)
  await recorder.begin()
  assert.equal(raise.mock.callCount(), 1)
})
