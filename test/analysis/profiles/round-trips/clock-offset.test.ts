import assert from 'node:assert/strict'
import { test } from 'node:test'
import { onClockOf } from '../../../../analysis/profiles/round-trips/clock-offset.ts'

/** Each ping is answered in 100 µs, and then logged for 200 µs. One sample falls into that time. */
function offsetFoundUs(offsetUs: number, pings: number) {
  const startsS = Array.from({ length: pings }, (_, at) => at * 0.02)
  const periods = startsS.map((fromS) => ({ tids: [7], fromS, toS: fromS + 100e-6, isWork: true }))
  const changes = startsS.flatMap((fromS, at) => {
    const us = (at * 37) % 300
    const sample = (name, afterUs) => {
      return { tid: 7, atS: fromS + (offsetUs + afterUs) / 1e6, stack: [{ name }] }
    }
    return [sample(us < 100 ? 'answer' : 'log', us), sample('select', us + 500)]
  })
  return Math.round(1e6 * (changes[0].atS - onClockOf(periods, changes)[0].atS))
}

test('the offset is found from where work begins, although work goes on after the ack', () => {
  for (const offsetUs of [-2300, -150, 0, 400])
    assert.ok(Math.abs(offsetFoundUs(offsetUs, 600) - offsetUs) <= 10, `${offsetUs} µs`)
})

test('a few samples leave the clock as it is', () => {
  assert.equal(offsetFoundUs(400, 20), 0)
})
