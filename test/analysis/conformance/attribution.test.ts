import assert from 'node:assert/strict'
import { test } from 'node:test'
import { attribute } from '../../../analysis/conformance/attribution.ts'
import { seededRandom } from '../../../analysis/statistics/seeded-random.ts'

/** `.` passed, `?` was inconclusive, and a letter is the signature of a failure. */
const runsOf = (text) =>
  [...text].map((one) => ({
    result: { '.': 'passed', '?': 'inconclusive' }[one] ?? 'failed',
    signature: /\w/.test(one) ? one : undefined,
  }))

for (const [commit, base, status, runsWanted] of [
  ['.', '.', undefined, undefined],
  ['a', '.', 'inconclusive', 6],
  ['aaaaaa', '......', 'new', undefined],
  ['aaaaaa', 'bbbbbb', 'new', undefined],
  ['abcdef', '......', 'new', undefined],
  ['a', 'a', 'inconclusive', 6],
  ['aaaaaa', 'aaaaaa', 'known', undefined],
  ['aaaaaa', 'aaaaa.', 'inconclusive', 12],
  ['aaaaaa', 'a.....', 'inconclusive', 12],
  ['aaaaaaaaaaaa', 'a.......a...', 'new', undefined],
  ['aab', 'aaa', 'inconclusive', 6],
  ['.', 'a', undefined, 6],
  ['......', 'aaaaaa', 'fixed', undefined],
  ['......', 'a.....', undefined, undefined],
  ['a...........', '............', 'flaky', undefined],
  ['a???????????', '............', 'inconclusive', 24],
  ['aaaaaa', '??????', 'inconclusive', undefined],
  ['aa'.padEnd(24, '.'), ''.padEnd(24, '.'), 'inconclusive', undefined],
]) {
  test(`${commit} against ${base} is ${status ?? 'not reported'}`, () => {
    const found = attribute(runsOf(commit), runsOf(base))
    assert.deepEqual([found.attribution?.status, found.runsWanted], [status, runsWanted])
  })
}

/** The share of checks with each final status, if each side fails at its rate. */
function sharesOf(rate, baseRate, checks = 4000) {
  const random = seededRandom(1)
  const shares = { new: 0, inconclusive: 0 }
  for (let check = 0; check < checks; check++) {
    let [commit, base, found] = ['', '', { runsWanted: 1 }]
    while (found.runsWanted !== undefined) {
      while (commit.length < found.runsWanted) {
        commit += random() < rate ? 'a' : '.'
        base += random() < baseRate ? 'a' : '.'
      }
      found = attribute(runsOf(commit), runsOf(base))
    }
    shares[found.attribution?.status] += 1 / checks
  }
  return shares
}

test('a flaky case fails the gate of a no-op commit in under 1.5 % of checks, at any rate', () => {
  for (const rate of [0.02, 0.06, 0.1, 0.2, 0.35, 0.5, 0.7, 0.9, 1]) {
    const shares = sharesOf(rate, rate)
    assert.ok(shares.new < 0.006, `${rate}: blamed in ${shares.new}`)
    assert.ok(shares.new + shares.inconclusive < 0.015, `${rate}: ${JSON.stringify(shares)}`)
  }
})

test('a new failure is blamed whenever the first run shows it, even if the base is flaky', () => {
  assert.ok(sharesOf(1, 0.06).new > 0.99)
  assert.ok(sharesOf(1, 0.5).new > 0.97)
  assert.ok(sharesOf(0.5, 0).new > 0.45)
})

test('a known crash is not blamed when its function is renamed, and another crash there is new', () => {
  const crashes = (cause) =>
    Array(6).fill({ result: 'failed', signature: `exited: panic: ${cause}` })
  const statusOf = (cause) =>
    attribute(crashes(cause), crashes('nil map in swim.probe')).attribution.status
  assert.deepEqual(
    ['nil map in swim.probeNode', 'send on a channel that was closed in swim.probe'].map(statusOf),
    ['flaky', 'new'],
  )
})
