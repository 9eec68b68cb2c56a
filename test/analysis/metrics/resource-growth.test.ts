import assert from 'node:assert/strict'
import { test } from 'node:test'
import { trialChanges } from '../../../analysis/compare/changes/trial-changes.ts'
import { courseOfGrowth, sustainedGrowth } from '../../../analysis/metrics/resource-growth.ts'

const KIB = 1024
const cache = (fullS: number) => (atS: number) => 40 * KIB * Math.min(atS, fullS)
const SECONDS = Array.from({ length: 91 }, (_, atS) => atS)

/** Whether a run and a trial find a leak in the readings at these times. */
function leaksIn(times, bytesAt) {
  const sideOf = (levelAt) =>
    Array(2).fill(Array(4).fill({ memory: times.map((atS) => [atS, 1e6 + levelAt(atS)]) }))
  const sides = { base: sideOf(() => 0), candidate: sideOf(bytesAt) }
  const inTrial = trialChanges({ frames: [], stacks: [], ...sides } as never)
  const inRun = sustainedGrowth(times.map((atS) => ({ atS, value: bytesAt(atS) })))
  return [inRun !== 0, inTrial.length > 0]
}

test('growth leaks if it keeps its pace, and has levelled off below the least that counts', () => {
  assert.deepEqual(
    [0, 9, 10, 39, 40].map((later) => courseOfGrowth(100, later, 10)),
    ['levelled-off', 'levelled-off', 'slowing', 'slowing', 'leaking'],
  )
})

for (const [name, bytesAt, isLeak] of [
  ['a cache that is full after 10 s', cache(10), false],
  ['a cache that is full after 35 s', cache(35), false],
  ['a cache that is full after 55 s', cache(55), false],
  ['steady growth', cache(Infinity), true],
  ['slow growth beside a cache', (atS) => cache(50)(atS) + 2 * KIB * atS, true],
  ['growth in steps', (atS) => 800 * KIB * Math.floor(atS / 20), true],
  ['growth under the swings of a collector', (atS) => 10 * KIB * (atS + 20 * (atS % 11)), true],
  ['growth below a peak at start-up', (atS) => (atS === 1 ? 1e9 : 10 * KIB * atS), true],
] as [string, (atS: number) => number, boolean][]) {
  test(`a run and a trial of 90 s agree that ${name} is ${isLeak ? 'a' : 'no'} leak`, () => {
    assert.deepEqual(leaksIn(SECONDS, bytesAt), [isLeak, isLeak])
  })
}

for (const [name, bytesAt, isLeak] of [
  ['steady growth', cache(Infinity), true],
  ['a cache that is full after 40 s', cache(40), false],
]) {
  test(`${name} is ${isLeak ? 'a' : 'no'} leak, wherever the sampler stalls`, () => {
    for (const stallS of [5, 15, 25]) {
      for (let fromS = 0; fromS + stallS <= 90; fromS++) {
        const times = SECONDS.filter((atS) => atS <= fromS || atS >= fromS + stallS)
        assert.deepEqual(leaksIn(times, bytesAt), [isLeak, isLeak], `${stallS} s from ${fromS} s`)
      }
    }
  })
}
