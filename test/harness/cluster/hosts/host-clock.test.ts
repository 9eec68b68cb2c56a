import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import * as fc from 'fast-check'
import { HostClock } from '../../../../harness/cluster/hosts/host-clock.ts'

const EVERY_NS = 500e6

/** A clock that starts `aheadNs` ahead of ours and runs faster by `drift`, read over a link that is sometimes slow. */
const hosts = fc.record({
  aheadNs: fc.integer({ min: -1e15, max: 1e15 }),
  drift: fc.double({ min: -40e-6, max: 40e-6, noNaN: true }),
  waysNs: fc.array(
    fc.tuple(fc.integer({ min: 2e4, max: 5e6 }), fc.integer({ min: 2e4, max: 5e6 })),
    {
      minLength: 20,
      maxLength: 200,
    },
  ),
})

describe('the clock of a host', () => {
  test('stays within its error bound, and preserves the order of events', async () => {
    await fc.assert(
      fc.property(hosts, ({ aheadNs, drift, waysNs }) => {
        const clock = new HostClock()
        const theirs = (oursNs: number) => Math.round(oursNs * (1 + drift) + aheadNs)
        let nowNs = 1e12
        const exchange = ([thereNs, backNs]: readonly [number, number]) => {
          clock.take(nowNs, theirs(nowNs + thereNs), nowNs + thereNs + backNs)
          nowNs += thereNs + backNs
        }
        for (const way of waysNs.slice(0, 10)) exchange(way)
        clock.adjust(EVERY_NS)
        let lastNs = Number.NEGATIVE_INFINITY
        for (const way of waysNs.slice(10)) {
          for (const atNs of [nowNs + 1000, nowNs + EVERY_NS / 2, nowNs + EVERY_NS]) {
            const translated = clock.toHarnessClock(theirs(atNs))
            assert.ok(translated > lastNs, 'time went backwards')
            assert.ok(Math.abs(translated - atNs) <= clock.boundNs + 1, 'it is further off')
            lastNs = translated
          }
          nowNs += EVERY_NS
          exchange(way)
          clock.adjust(EVERY_NS)
        }
      }),
    )
  })

  test('always converts a timestamp to the same value', () => {
    const clock = new HostClock()
    clock.take(0, 1000, 100)
    clock.adjust(EVERY_NS)
    const before = clock.toHarnessClock(900)
    clock.take(EVERY_NS, EVERY_NS + 2000, EVERY_NS + 10)
    clock.adjust(EVERY_NS)
    assert.equal(clock.toHarnessClock(900), before)
  })
})
