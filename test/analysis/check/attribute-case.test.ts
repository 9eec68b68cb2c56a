import assert from 'node:assert/strict'
import { test } from 'node:test'
import { attributeRuns, isTested } from '../../../analysis/check/attribute-case.ts'
import { seededRandom } from '../../../analysis/statistics/seeded-random.ts'

const failedWith = (...shown) => ({ result: 'failed', reason: null, shown })
const missed = (signature) => ({ kind: 'missed-expectation', signature, hasStack: false })
const crash = (cause, hasStack = true) => ({
  kind: 'exit',
  signature: `exited: ${cause}`,
  hasStack,
})
const OTHERS = {
  '.': { result: 'passed' },
  '?': { result: 'inconclusive' },
  '!': { result: 'inconclusive', shown: [{ kind: 'cpu-overload', signature: 'cpu-overload' }] },
}
/** `.` passed, `?` was inconclusive, `!` overloaded the machine, and a letter is the signature of a failure. */
const runsOf = (text) => [...text].map((one) => OTHERS[one] ?? failedWith(missed(one)))

for (const [commit, base, status, runsWanted] of [
  ['.', '.', undefined, undefined],
  ['a', '.', 'inconclusive', 4],
  ['aaa', '...', 'inconclusive', 4],
  ['aaaa', '....', 'new', undefined],
  ['aaaaaa', 'bbbbbb', 'new', undefined],
  ['abcdef', '......', 'new', undefined],
  ['a', 'a', 'inconclusive', 6],
  ['aaaaaa', 'aaaaaa', 'known', undefined],
  ['aaaaaa', 'aaaaa.', 'inconclusive', 12],
  ['aaaaaa', 'a.....', 'inconclusive', 8],
  ['aaaaaaaaaaaa', 'a.......a...', 'new', undefined],
  ['a...........', 'aaaaaaaaaaaa', 'known', undefined],
  ['aab', 'aaa', 'inconclusive', 6],
  ['.', 'a', undefined, 4],
  ['....', 'aaaa', 'fixed', undefined],
  ['......', 'a.....', undefined, undefined],
  ['a...........', '............', 'flaky', undefined],
  ['a???????????', '............', 'inconclusive', 15],
  ['aaaaaa', '??????', 'inconclusive', undefined],
  ['aa'.padEnd(24, '.'), ''.padEnd(24, '.'), 'inconclusive', undefined],
  ['!', '.', undefined, 4],
  ['!!!!', '....', 'new', undefined],
  ['!!!!', '????', undefined, 8],
  ['!!!!', '!!!!', undefined, undefined],
]) {
  test(`${commit} against ${base} is ${status ?? 'not reported'}`, () => {
    const found = attributeRuns(runsOf(commit), runsOf(base))
    assert.deepEqual([found.attribution?.status, found.runsWanted], [status, runsWanted])
  })
}

test('one failure among the first runs of a simulation is repeated once', () => {
  const after = (runs) =>
    attributeRuns(runsOf('a'.padEnd(runs, '.')), runsOf(''.padEnd(runs, '.')), 20)
  assert.deepEqual([after(20).runsWanted, after(40).attribution.status], [40, 'flaky'])
})

test('a case that is tested later needs more runs, and one that always fails on both sides is no test', () => {
  assert.equal(attributeRuns(runsOf('aaaa'), runsOf('....'), 1, 2).runsWanted, 5)
  const tested = [
    ['a', '.'],
    ['a.', 'aa'],
    ['aa', 'aa'],
    ['.', 'a'],
  ]
  assert.deepEqual(
    tested.map((sides) => isTested(...sides.map(runsOf))),
    [true, true, false, false],
  )
})

const attributionOf = (commit, base) =>
  attributeRuns(Array(6).fill(failedWith(...commit)), Array(6).fill(failedWith(...base)))
    .attribution

test('a known crash is certain only with a stack, and only under its old name', () => {
  const outcomes = [
    [crash('nil map in swim.probe'), crash('nil map in swim.probe')],
    [crash('nil map in swim.probeNode'), crash('nil map in swim.probe')],
    [crash('SIGSEGV', false), crash('SIGSEGV', false)],
  ].map(([commit, base]) => attributionOf([commit], [base]))
  assert.deepEqual(
    outcomes.map(({ status, isProbable }) => [status, isProbable]),
    [
      ['known', undefined],
      ['flaky', true],
      ['flaky', true],
    ],
  )
})

test('a new failure does not hide behind a known one in the same runs', () => {
  const known = crash('nil map in swim.probe')
  const added = crash('send on a channel that was closed in swim.leave')
  const { status, signature } = attributionOf([known, added], [known])
  assert.deepEqual([status, signature], ['new', added.signature])
})

test('a similar crash is no rename while the commit still has the old one', () => {
  const [known, added] = ['publish', 'receive'].map((name) => crash(`buffer overflow in ${name}`))
  assert.equal(attributionOf([known, added], [known]).status, 'new')
})

test('a crash is only probably known if any of its runs lacks a stack', () => {
  const runs = (first) =>
    [first, true, true, true, true, true].map((one) => failedWith(crash('abort', one)))
  assert.deepEqual(
    [true, false].map((one) => attributeRuns(runs(one), runs(true)).attribution.status),
    ['known', 'flaky'],
  )
})

test('a commit that fixes a crash is neither blamed nor cleared for what that crash has hidden', () => {
  assert.equal(
    attributionOf([missed('a')], [crash('nil map in swim.probe')]).status,
    'inconclusive',
  )
})

/** The statuses of a check, if case `i` fails at `rates[i]` on the commit and at `baseRates[i]` on the base. */
function statusesOf(rates, baseRates, random) {
  let rank = 1
  return rates.map((rate, index) => {
    let [commit, base, found] = ['', '', { runsWanted: 1 }]
    const draw = (chance) => (random() < chance ? (random() < 0.7 ? 'a' : 'b') : '.')
    while (found.runsWanted !== undefined) {
      while (commit.length < found.runsWanted) {
        commit += draw(rate)
        base += draw(baseRates[index])
      }
      found = attributeRuns(runsOf(commit), runsOf(base), 1, rank)
    }
    rank += Number(isTested(runsOf(commit), runsOf(base)))
    return found.attribution?.status
  })
}

function shareOf(status, rates, baseRates, checks) {
  const random = seededRandom(1)
  const all = Array.from({ length: checks }, () => statusesOf(rates, baseRates, random))
  return all.filter((statuses) => statuses.includes(status)).length / checks
}

test('a no-op is blamed in under 1 of 20 checks, even if all 18 cases are flaky in two ways', () => {
  const rates = Array.from(
    { length: 18 },
    (_, index) => [0.05, 0.1, 0.2, 0.35, 0.5, 0.8][index % 6],
  )
  const share = shareOf('new', rates, rates, 300)
  assert.ok(share < 0.05, `${share}`)
})

test('a new failure is blamed whenever the first run shows it, even if the base is flaky', () => {
  assert.ok(shareOf('new', [1], [0.06], 300) > 0.99)
  assert.ok(shareOf('new', [1], [0.5], 300) > 0.9)
  assert.ok(shareOf('new', [0.5], [0], 300) > 0.4)
})
