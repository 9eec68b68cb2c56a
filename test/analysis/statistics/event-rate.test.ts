import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { seededRandom } from '../../../agent/runtime/random.ts'
import { estimateRate } from '../../../analysis/statistics/event-rate.ts'

const near = (value: number | undefined, expected: number) =>
  assert.ok(
    Math.abs((value ?? Number.NaN) - expected) < 0.01 * expected,
    `${value}, not ${expected}`,
  )

describe('the rate of events', () => {
  test('has the Poisson interval for a single run', () => {
    const rate = estimateRate([{ events: 10, hours: 2 }])
    assert.equal(rate?.perHour, 5)
    // Garwood's interval for ten events is 4.795 to 18.39.
    near(rate.interval[0], 4.795 / 2)
    near(rate.interval[1], 18.39 / 2)
  })

  test('has only an upper bound if no event occurred', () => {
    const rate = estimateRate([
      { events: 0, hours: 1 },
      { events: 0, hours: 1 },
    ])
    assert.equal(rate?.interval[0], 0)
    near(rate?.interval[1], 3.689 / 2)
  })

  test('is undefined if the runs have no duration', () => {
    assert.equal(estimateRate([]), undefined)
    assert.equal(estimateRate([{ events: 0, hours: 0 }]), undefined)
  })

  test('has an interval for many thousands of events', () => {
    const rate = estimateRate([{ events: 20_000, hours: 1 }])
    near(rate?.interval[0], 19_724)
    near(rate?.interval[1], 20_279)
  })

  /** Runs with the same settings are overdispersed: in some, one slow member causes many false positives. */
  for (const crowding of [0, 1]) {
    test(`lies in its interval nineteen times in twenty, with crowding ${crowding}`, () => {
      const random = seededRandom(7, crowding)
      const poisson = (mean: number) => {
        let count = -1
        for (let left = 1; left > Math.exp(-mean); left *= random()) count++
        return Math.max(0, count)
      }
      const mean = 4
      const trials = 1000
      let held = 0
      for (let trial = 0; trial < trials; trial++) {
        const runs = Array.from({ length: 6 }, () => {
          // The mean is drawn from an exponential distribution, whose standard deviation equals its mean.
          const own = crowding === 0 ? mean : -mean * Math.log(1 - random())
          return { events: poisson(own), hours: 1 }
        })
        const interval = estimateRate(runs)?.interval ?? [0, 0]
        if (interval[0] <= mean && mean <= interval[1]) held++
      }
      assert.ok(held / trials > 0.92, `${held} of ${trials}`)
    })
  }
})
