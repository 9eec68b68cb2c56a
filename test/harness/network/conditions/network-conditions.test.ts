import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import * as fc from 'fast-check'
import type { Conditions } from '../../../../harness/network/conditions/conditions.ts'
import { NetworkConditions } from '../../../../harness/network/conditions/network-conditions.ts'
import type { Fate } from '../../../../harness/network/conditions/packet-fate.ts'

const MEMBERS = ['a', 'b', 'c', 'd']
const anyMember = fc.constantFrom(...MEMBERS)
const PAIRS = MEMBERS.flatMap((from) => MEMBERS.map((to) => [from, to] as const))

/** The pairs between which a packet gets through. */
function connected(network: NetworkConditions<string>): string[] {
  return PAIRS.filter(
    ([from, to]) => from !== to && network.link(from, to).fate(100, 0).arrives,
  ).map(([from, to]) => from + to)
}

describe('the conditions of a network', () => {
  test('give the n-th packet between two members the same fate, whatever others send', async () => {
    const fates = (noise: readonly (readonly [string, string])[]): Fate[] => {
      const network = new NetworkConditions(7)
      network.begin({ loss: 0.3, delayMs: 20, jitterMs: 10, duplicates: 0.1 }, 0)
      return Array.from({ length: 50 }, (_, n) => {
        for (const [from, to] of noise) if (from + to !== 'ab') network.link(from, to).fate(9, n)
        return network.link('a', 'b').fate(100, n * 100)
      })
    }
    const anyNoise = fc.array(fc.tuple(anyMember, anyMember), { maxLength: 5 })
    await fc.assert(fc.property(anyNoise, (noise) => assert.deepEqual(fates(noise), fates([]))))
  })

  test('use a different random sequence for each pair and each seed', () => {
    const losses = (seed: number, from: string, to: string) => {
      const network = new NetworkConditions(seed)
      network.begin({ loss: 0.5 }, 0)
      const link = network.link(from, to)
      return Array.from({ length: 64 }, () => Number(link.fate(100, 0).arrives)).join('')
    }
    const all = [losses(1, 'a', 'b'), losses(1, 'b', 'a'), losses(1, 'a', 'c'), losses(2, 'a', 'b')]
    assert.equal(new Set(all).size, all.length)
  })

  test('apply to the given senders and receivers, and end independently', () => {
    const network = new NetworkConditions<string>(1)
    const halves = network.begin({ from: ['a', 'b'], to: ['c', 'd'], cut: true }, 0)
    assert.deepEqual(connected(network), ['ab', 'ba', 'ca', 'cb', 'cd', 'da', 'db', 'dc'])
    const deaf = network.begin({ to: 'd', cut: true }, 0)
    assert.deepEqual(connected(network), ['ab', 'ba', 'ca', 'cb', 'da', 'db', 'dc'])
    network.end(halves, 0)
    assert.deepEqual(connected(network), ['ab', 'ac', 'ba', 'bc', 'ca', 'cb', 'da', 'db', 'dc'])
    network.end(deaf, 0)
    assert.equal(connected(network).length, 12)
  })

  test('leave nothing behind when all have ended', async () => {
    const anyConditions: fc.Arbitrary<Conditions> = fc.record(
      { from: anyMember, loss: fc.double({ min: 0, max: 1, noNaN: true }), delayMs: fc.nat() },
      { requiredKeys: [] },
    )
    await fc.assert(
      fc.property(fc.array(anyConditions), (several) => {
        const network = new NetworkConditions<string>(1)
        for (const id of several.map((one) => network.begin(one, 0))) network.end(id, 0)
        for (const [from, to] of PAIRS) {
          const fate = network.link(from, to).fate(100, 5)
          assert.deepEqual(fate, { arrives: true, atMs: 5, copies: 1, isHeldBack: false })
        }
      }),
    )
  })

  test('combine when several are active', () => {
    const network = new NetworkConditions<string>(1)
    network.begin({ delayMs: 20 }, 0)
    network.begin({ from: 'a', delayMs: 5, bytesPerSecond: 1000 }, 0)
    const arrivals = ['a', 'b'].map((from) => network.link(from, 'c').fate(10, 100))
    assert.deepEqual(
      arrivals.map((fate) => fate.arrives && fate.atMs),
      [100 + 10 + 25, 120],
    )
  })

  test('slow down the named receivers, or all of them including later ones', () => {
    const network = new NetworkConditions<string>(1)
    const starved = (members: string[]) => members.map((member) => network.inbox(member).starvedMs)
    assert.deepEqual(starved(['a', 'b']), [0, 0])
    const one = network.begin({ to: 'a', starvedMs: 200 }, 0)
    assert.deepEqual(starved(['a', 'b']), [200, 0])
    network.begin({ starvedMs: 100 }, 0)
    network.end(one, 0)
    assert.deepEqual(starved(['a', 'b', 'c']), [100, 100, 100])
  })
})

test('a filter selects packets by protocol and size together', () => {
  const network = new NetworkConditions(1)
  network.begin({ protocol: 'tcp', largerThanBytes: 576, cut: true }, 0)
  const link = network.link('a', 'b')
  const fates = [
    link.fate(577, 0, 'tcp'),
    link.fate(576, 0, 'tcp'),
    link.fate(577, 0, 'udp'),
    link.fate(577, 0),
  ]
  assert.deepEqual(
    fates.map(({ arrives }) => arrives),
    [false, true, true, true],
  )
})

test('delayed TCP does not hold up UDP on the same link', () => {
  const network = new NetworkConditions(1)
  network.begin({ protocol: 'tcp', delayMs: 500 }, 0)
  const link = network.link('a', 'b')
  const fates = [link.fate(60, 0, 'tcp'), link.fate(60, 1, 'udp')]
  assert.deepEqual(
    fates.map((fate) => fate.arrives && fate.atMs),
    [500, 1],
  )
})
