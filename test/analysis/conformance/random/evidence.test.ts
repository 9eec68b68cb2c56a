import assert from 'node:assert/strict'
import { test } from 'node:test'
import { seededRandom } from '../../../../agent/runtime/random.ts'
import { statusOf, wantsPairs } from '../../../../analysis/conformance/random/evidence.ts'

const SIGHTED = {
  isError: false,
  sightings: 1,
  isOnBase: false,
  pairs: 0,
  commitOnly: 0,
  baseOnly: 0,
  both: 0,
  hidden: 0,
}

function attribute(commitRate, baseRate, random, first = SIGHTED) {
  const evidence = { ...first }
  while (wantsPairs(evidence, 1, true)) {
    const [commit, base] = [random() < commitRate, random() < baseRate]
    evidence.pairs++
    evidence.isOnBase ||= base
    if (commit || base) evidence[commit && base ? 'both' : commit ? 'commitOnly' : 'baseOnly']++
  }
  return statusOf(evidence, 1)
}

const shareOf = (status, commitRate, baseRate, first) => {
  const random = seededRandom(1, 0)
  const statuses = Array.from({ length: 4000 }, () =>
    attribute(commitRate, baseRate, random, first),
  )
  return statuses.filter((one) => one === status).length / statuses.length
}

test('a failure that both sides have is blamed in about 1 % of checks at most, whatever its rate', () => {
  for (const rate of [0.02, 0.1, 0.3, 0.6, 1])
    assert.ok(shareOf('new', rate, rate) <= 0.012, `${rate}`)
})

test('a new failure is blamed, also if the base has it rarely', () => {
  assert.equal(shareOf('new', 1, 0), 1)
  assert.ok(shareOf('new', 0.2, 0) > 0.99)
  assert.ok(shareOf('new', 0.9, 0.02, { ...SIGHTED, isOnBase: true }) > 0.8)
})

test('the status follows the evidence, and later signatures need more of it', () => {
  const status = (changes, rank = 1) => statusOf({ ...SIGHTED, pairs: 12, ...changes }, rank)
  assert.deepEqual(
    [
      status({}),
      status({ commitOnly: 5 }),
      status({ commitOnly: 7 }),
      status({ commitOnly: 7 }, 2),
    ],
    ['flaky', 'inconclusive', 'new', 'inconclusive'],
  )
  assert.deepEqual(
    [7, 8].map((commitOnly) => status({ isError: true, commitOnly })),
    ['flaky', 'new'],
  )
  assert.equal(status({ isError: true, isOnBase: true, commitOnly: 12 }), 'known')
})
