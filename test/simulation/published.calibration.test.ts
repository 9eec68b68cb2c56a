/** Seeded simulations reproduce published results for SWIM, memberlist and Lifeguard. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { assertPinned, IS_FULL } from '../support/calibration.ts'
import type { Result } from './published/experiment.ts'
import { EXPERIMENTS } from './published/experiments.ts'
import { lifeguardArms } from './published/lifeguard.ts'

const PINNED_SHARE = 0.02
/** In the order of the experiments that have a share. */
const PINS = ['fd36ca3b', '55c3d7f3', '0860b98b', '115933b4']

const claimed = EXPERIMENTS.filter(({ share }) => share !== undefined)
for (const [index, { name, share, perform }] of claimed.entries()) {
  test(name, async () => {
    if (IS_FULL) assertAgreement(await perform(share))
    const figures = (await perform(PINNED_SHARE)).map(({ simulated }) => simulated)
    assertPinned(figures, PINS[index])
  })
}

function assertAgreement(results: readonly Result[]): void {
  const claims = results.filter(({ within }) => within !== undefined)
  assert.ok(claims.length > 0)
  for (const { what, published, simulated, within } of claims) {
    const isNear = Math.abs(simulated - published) <= within * published
    assert.ok(isNear, `${what}: ${simulated}, not ${published}`)
  }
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
