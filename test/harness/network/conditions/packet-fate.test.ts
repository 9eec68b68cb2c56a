import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import * as fc from 'fast-check'
import { seededRandom } from '../../../../agent/runtime/random.ts'
import {
  type LinkConditions,
  NO_FAULTS,
} from '../../../../harness/network/conditions/conditions.ts'
import {
  type Fate,
  Link,
  QUEUE_MS_MAX,
} from '../../../../harness/network/conditions/packet-fate.ts'

const anySeed = fc.integer({ min: 0, max: 2 ** 32 - 1 })
const share = fc.double({ min: 0, max: 1, noNaN: true })
const time = fc.double({ min: 0, max: 1000, noNaN: true })
const anyConditions: fc.Arbitrary<LinkConditions> = fc.record({
  cut: fc.boolean(),
  loss: share,
  delayMs: time,
  jitterMs: time,
  duplicates: share,
  reordering: share,
  damage: share,
  bytesPerSecond: fc.integer({ min: 1000, max: 1e9 }),
})
function newLink(seed: number, conditions: () => LinkConditions): Link {
  const chance = seededRandom(seed, 1)
  return new Link(conditions, () => chance)
}

const anyGaps = fc.array(time, { minLength: 1, maxLength: 100 })

/** Sends a packet after each gap; returns when each was sent, and its fate. */
function sendAll(
  conditions: Partial<LinkConditions>,
  { seed = 1, gapsMs, sizeBytes = 100 }: { seed?: number; gapsMs: number[]; sizeBytes?: number },
): { readonly sentMs: number; readonly fate: Fate }[] {
  const link = newLink(seed, () => ({ ...NO_FAULTS, ...conditions }))
  let sentMs = 0
  return gapsMs.map((gapMs) => {
    sentMs += gapMs
    return { sentMs, fate: link.fate(sizeBytes, sentMs) }
  })
}

function arrivalsOf(sent: readonly { readonly fate: Fate }[]): number[] {
  return sent.flatMap(({ fate }) => (fate.arrives ? [fate.atMs] : []))
}

describe('a link', () => {
  test('without faults delivers every packet once, immediately', () => {
    for (const { sentMs, fate } of sendAll({}, { gapsMs: [0, 3, 5] })) {
      assert.deepEqual(fate, { arrives: true, atMs: sentMs, copies: 1, isHeldBack: false })
    }
  })

  test('damages the configured share of the packets that arrive', () => {
    for (const [loss, damage] of [
      [0, 0],
      [0, 0.2],
      [0.5, 0.2],
      [0.5, 1],
    ] as const) {
      const link = newLink(1, () => ({ ...NO_FAULTS, loss, damage }))
      const fates = Array.from({ length: 5000 }, (_, atMs) => link.fate(100, atMs))
      const arrived = fates.filter((fate) => fate.arrives)
      const damaged = arrived.filter(({ damageSeed }) => damageSeed !== undefined)
      assert.ok(Math.abs(damaged.length / arrived.length - damage) <= 0.15 * damage * (1 - damage))
    }
  })

  test('loses and duplicates the configured shares', async () => {
    const count = 20_000
    await fc.assert(
      fc.property(anySeed, share, share, (seed, loss, duplicates) => {
        const gapsMs = Array.from({ length: count }, () => 1)
        const sent = sendAll({ loss, duplicates }, { seed, gapsMs })
        const arrived = sent.filter(({ fate }) => fate.arrives)
        const twice = arrived.filter(({ fate }) => fate.arrives && fate.copies === 2)
        // Five standard deviations: the chance of a spurious failure is below one in a million.
        const near = (part: number, of: number, wanted: number) =>
          Math.abs(part - of * wanted) <= 5 * Math.sqrt(of * wanted * (1 - wanted)) + 1e-6
        assert.ok(near(count - arrived.length, count, loss))
        assert.ok(near(twice.length, arrived.length, duplicates))
      }),
      { numRuns: 20 },
    )
  })

  test('that is cut drops everything, whatever the other conditions', async () => {
    await fc.assert(
      fc.property(anyConditions, anyGaps, (conditions, gapsMs) => {
        assert.deepEqual(arrivalsOf(sendAll({ ...conditions, cut: true }, { gapsMs })), [])
      }),
    )
  })

  test('keeps the order of packets unless it is asked not to', async () => {
    await fc.assert(
      fc.property(anySeed, anyConditions, anyGaps, (seed, conditions, gapsMs) => {
        const sent = sendAll({ ...conditions, cut: false, reordering: 0 }, { seed, gapsMs })
        const arrivals = arrivalsOf(sent)
        assert.ok(arrivals.every((atMs, index) => index === 0 || (arrivals[index - 1] ?? 0) < atMs))
      }),
    )
  })

  test('lets later packets overtake those that it holds back', () => {
    const gapsMs = Array.from({ length: 1000 }, () => 1)
    const sent = sendAll({ reordering: 0.1 }, { gapsMs })
    const heldBack = sent.flatMap(({ fate }, index) =>
      fate.arrives && fate.isHeldBack ? [{ atMs: fate.atMs, next: sent[index + 1]?.fate }] : [],
    )
    assert.ok(heldBack.length > 50 && heldBack.length < 200)
    assert.ok(
      heldBack.some(({ atMs, next }) => next?.arrives === true && next.atMs < atMs),
      'nobody passed',
    )
  })

  test('delays each packet by the configured delay, within the jitter', async () => {
    await fc.assert(
      fc.property(anySeed, time, time, (seed, delayMs, jitterMs) => {
        // So far apart that none waits for the one before it.
        const gapsMs = Array.from({ length: 50 }, () => 5000)
        for (const { sentMs, fate } of sendAll({ delayMs, jitterMs }, { seed, gapsMs })) {
          const tookMs = fate.arrives ? fate.atMs - sentMs : Number.NaN
          assert.ok(tookMs >= Math.max(0, delayMs - jitterMs) - 1e-6)
          assert.ok(tookMs <= delayMs + jitterMs + 1e-6)
        }
      }),
    )
  })

  test('carries no more than its rate, and loses what would wait too long', async () => {
    await fc.assert(
      fc.property(fc.integer({ min: 1000, max: 1e6 }), anyGaps, (bytesPerSecond, gapsMs) => {
        const sizeBytes = 500
        const sent = sendAll(
          { bytesPerSecond },
          { gapsMs: gapsMs.map((ms) => ms / 100), sizeBytes },
        )
        const packetMs = (sizeBytes / bytesPerSecond) * 1000
        const arrivals = arrivalsOf(sent)
        const tooClose = arrivals.filter(
          (atMs, index) => index > 0 && atMs - (arrivals[index - 1] ?? 0) < packetMs - 1e-6,
        )
        assert.deepEqual(tooClose, [])
        for (const { sentMs, fate } of sent) {
          if (fate.arrives) assert.ok(fate.atMs - sentMs <= QUEUE_MS_MAX + 1e-3)
          else assert.equal(fate.because, 'queue full')
        }
      }),
    )
  })

  test('gives the n-th packet the same fate, regardless of earlier conditions', async () => {
    await fc.assert(
      fc.property(anySeed, anyConditions, anyConditions, (seed, before, after) => {
        const lossesAfter = (first: LinkConditions) => {
          let conditions = first
          const link = newLink(seed, () => conditions)
          for (let n = 0; n < 20; n++) link.fate(100, n)
          conditions = { ...after, cut: false, bytesPerSecond: NO_FAULTS.bytesPerSecond }
          return Array.from({ length: 50 }, (_, n) => link.fate(100, 1e6 + n).arrives)
        }
        assert.deepEqual(lossesAfter(before), lossesAfter(NO_FAULTS))
      }),
    )
  })
})
