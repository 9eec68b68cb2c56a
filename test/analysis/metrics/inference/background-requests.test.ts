import assert from 'node:assert/strict'
import { test } from 'node:test'
import { timerTicks } from '../../../../analysis/metrics/inference/background-requests.ts'
import type { Transfer } from '../../../../analysis/metrics/inference/pair-messages.ts'

/** Eleven messages, and so ten gaps. */
function sentBy(from: string, msAt: (at: number) => number): Transfer[] {
  return Array.from({ length: 11 }, (_, at) => {
    const sentNs = msAt(at) * 1e6
    return { from, to: 'peer', sentNs, arrivesNs: sentNs, bytes: 32 }
  })
}

test('every tick counts, although each member has a period of its own', () => {
  const messages = [86, 98, 100, 114].flatMap((ms) => sentBy(`every ${ms}`, (at) => at * ms))
  assert.equal(timerTicks(messages.toSorted((a, b) => a.sentNs - b.sentNs)), 40)
})

test('retries at growing intervals follow no timer', () => {
  assert.equal(timerTicks(sentBy('a', (at) => 2 ** at)), 0)
})
