import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import * as fc from 'fast-check'
import { seededRandom } from '../../../agent/runtime/random.ts'
import { diffProfiles } from '../../../analysis/stacks/diff-profiles.ts'
import { ProfileBuilder } from '../../../analysis/stacks/profile-builder.ts'
import {
  beyondChance,
  chanceOf,
  ERROR_RATE,
  type Exposure,
} from '../../../analysis/stacks/sampling-error.ts'

const SHARE: Exposure = { per: 'share', before: 1000, after: 2000 }

describe('a difference between counts of samples', () => {
  test('has the p-value of the two-proportion test', () => {
    // 50 of 1000 and 130 of 2000: pooled share 0.06, standard error 0.009198, z 1.6308.
    assert.ok(Math.abs(chanceOf({ before: 50, after: 130 }, SHARE) - 0.10294) < 1e-4)
    // 50 in 10 s and 130 in 20 s: pooled rate 6, standard error 0.94868, z 1.5811.
    const rate: Exposure = { per: 'second', before: 10, after: 20 }
    assert.ok(Math.abs(chanceOf({ before: 50, after: 130 }, rate) - 0.11385) < 1e-4)
  })

  test('is not significant if the shares are equal', async () => {
    await fc.assert(
      fc.property(fc.nat(1000), (count) => {
        const [real] = beyondChance([{ before: count, after: 2 * count }], SHARE)
        assert.equal(real, false)
      }),
    )
  })

  test('is never significant for a few samples', () => {
    assert.deepEqual(beyondChance([{ before: 9, after: 0 }], SHARE), [false])
  })

  test('is significant if it is large', () => {
    assert.deepEqual(
      beyondChance(
        [
          { before: 500, after: 400 },
          { before: 100, after: 201 },
          { before: 0, after: 900 },
        ],
        SHARE,
      ),
      [true, false, true],
    )
  })

  test('keeps its error rate when many functions are tested', () => {
    const random = seededRandom(1, 0)
    const draw = (count: number, share: number) => {
      let hits = 0
      for (let sample = 0; sample < count; sample += 1) if (random() < share) hits += 1
      return hits
    }
    let alarms = 0
    const rounds = 200
    for (let round = 0; round < rounds; round += 1) {
      const counts = Array.from({ length: 20 }, () => ({
        before: draw(1000, 0.05),
        after: draw(2000, 0.05),
      }))
      if (beyondChance(counts, SHARE).includes(true)) alarms += 1
    }
    // At most 10 of 200 are expected. More than 20 would occur by chance once in a thousand.
    assert.ok(alarms <= 2 * ERROR_RATE * rounds, `${alarms} of ${rounds}`)
  })
})

test('random halves of samples with unequal periods differ in at most 5 % of 200 tries', () => {
  const random = seededRandom(2, 0)
  // As with perf's adaptive period: each stack has many light samples and a few heavy ones.
  const samples = Array.from({ length: 600 }, () => ({
    name: `f${Math.floor(random() * 6)}`,
    period: random() < 0.1 ? 1e6 * (1 + 9 * random()) : 1e3,
  }))
  const profileOf = (part: typeof samples) => {
    const builder = new ProfileBuilder('on-cpu')
    const thread = builder.thread('')
    for (const { name, period } of part)
      thread.hit(thread.stack([builder.frame({ name, file: '', line: 0 })]), period, 1)
    return builder.build({ title: '', unit: 'cycles', counts: 'samples', durationS: 1 })
  }
  let alarms = 0
  for (let round = 0; round < 200; round += 1) {
    const { a = [], b = [] } = Object.groupBy(samples, () => (random() < 0.5 ? 'a' : 'b'))
    const result = diffProfiles(profileOf(a), profileOf(b), { title: '' })
    assert.ok(result.ok)
    if (result.diff.functions.some(({ self }) => self.isBeyondChance)) alarms += 1
  }
  assert.ok(alarms <= 10, `${alarms} of 200`)
})
