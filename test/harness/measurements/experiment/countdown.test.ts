import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Countdown } from '../../../../harness/measurements/experiment/countdown.ts'

test('trials that run side by side end with the slowest', () => {
  const countdown = new Countdown(2, 12, 30_000)
  assert.equal(countdown.leftMs(5000), 25_000)
  countdown.advance('quick', 0.5, 8000)
  countdown.advance('slow', 0.25, 10_000)
  assert.equal(countdown.leftMs(12_000), 28_000)
})

test('trials that take turns add up', () => {
  const countdown = new Countdown(4, 1, 30_000)
  assert.equal(countdown.leftMs(0), 120_000)
  countdown.advance('first', 1, 10_000)
  assert.equal(countdown.leftMs(10_000), 30_000)
})
