/** Seeded simulations reproduce published results for SWIM, memberlist and Lifeguard. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { EXPERIMENTS } from '../simulation/published/experiments.ts'
import { lifeguardArms } from '../simulation/published/lifeguard.ts'

for (const { name, share, perform } of EXPERIMENTS) {
  if (share === undefined) continue
  test(name, async () => {
    const claims = (await perform(share)).filter(({ within }) => within !== undefined)
    assert.ok(claims.length > 0)
    for (const { what, published, simulated, within } of claims) {
      const isNear = Math.abs(simulated - published) <= within * published
      assert.ok(isNear, `${what}: ${simulated}, not ${published}`)
    }
  })
}

test("Lifeguard's components reduce false positives in the published order", async () => {
  const arms = (await lifeguardArms(0.1)).toSorted((a, b) => a.published - b.published)
  const simulated = arms.map((arm) => arm.simulated)
  assert.equal(simulated.length, 4)
  assert.deepEqual(
    simulated,
    simulated.toSorted((a, b) => a - b),
  )
  assert.ok(simulated[0] < 0.1 && simulated[3] > 0.5, String(simulated))
})
