import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  carriedEveryMs,
  paceBetween,
  rolloutFigures,
} from '../../../../analysis/metrics/capacity/pace.ts'
import { fullRolloutText, loadPercent } from '../../../../analysis/metrics/capacity/pace-text.ts'

const NONE = { joins: 0, leaves: 0, crashes: 0, pauses: 0, updates: 0 }
const REPLACED = { ...NONE, joins: 20, leaves: 10, crashes: 10 }
const GOSSIP_S = { departure: 0.125, join: 0.125, update: 0.0625 }

test('the pace is taken between the first departure and the last, and a burst has none', () => {
  const first = { atS: 7, changes: { ...NONE, leaves: 1, updates: 3 } }
  const paceAt = (atS: number) =>
    paceBetween(first, { atS, changes: { ...NONE, leaves: 6, crashes: 5, updates: 13 } })
  assert.deepEqual([paceAt(9), paceAt(7.5)], [{ departuresPerS: 5, updatesPerS: 5 }, undefined])
})

for (const [name, changes, pace, expected] of [
  ['a slow rollout', REPLACED, { departuresPerS: 1, updatesPerS: 0 }, [4, 1, 0.25]],
  ['a fast one', REPLACED, { departuresPerS: 5, updatesPerS: 0 }, [4, 5, 1.25]],
  ['one with updates', REPLACED, { departuresPerS: 2, updatesPerS: 16 }, [4, 2, 1.5]],
  [
    'one that shrinks',
    { ...REPLACED, joins: 10 },
    { departuresPerS: 4, updatesPerS: 0 },
    [4, 2, 0.75],
  ],
  ['a burst', REPLACED, undefined, [4, null, null]],
  [
    'departures alone',
    { ...REPLACED, joins: 0 },
    { departuresPerS: 4, updatesPerS: 0 },
    [null, null, null],
  ],
] as const) {
  test(`the capacity, pace and load of ${name}`, () => {
    const { capacityPerSecond, replacedPerSecond, gossipLoad } = rolloutFigures(
      changes,
      GOSSIP_S,
      pace,
    )
    assert.deepEqual([capacityPerSecond, replacedPerSecond, gossipLoad], expected)
  })
}

test('rounding never hides an overload, advises one, or lengthens a lower bound', () => {
  assert.deepEqual([0.996, 1.001, 1.25].map(loadPercent), ['100 %', '101 %', '125 %'])
  assert.deepEqual(
    [4, 0.3, 900].map((perS) => carriedEveryMs(perS)),
    [320, 4200, 2],
  )
  assert.deepEqual([fullRolloutText(5000, 4), fullRolloutText(100, 6)], ['20m', '16 s'])
})
