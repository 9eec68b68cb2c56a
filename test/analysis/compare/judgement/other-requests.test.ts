import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  otherRequestFindings,
  otherRequestRows,
} from '../../../../analysis/compare/judgement/other-requests.ts'
import { seededRandom } from '../../../../analysis/statistics/seeded-random.ts'

const OPTIONS = {
  primary: ['rtt.p50'],
  margin: 0.05,
  normalizeBy: 'none',
  design: 'interleaved',
  seed: 1,
}
const PING = { transport: 'udp', requestBytes: 32, replyBytes: 32, count: 400, p50: 0.0002 }
const SYNC = { ...PING, count: 40, p50: 0.0003 }
const STATE = { transport: 'tcp', requestBytes: 900, replyBytes: 900, count: 12, p50: 0.005 }

function runsOf(kinds, seed, unpairedShare = 0) {
  const random = seededRandom(seed)
  return Array.from({ length: 8 }, () => ({
    unpairedShare,
    requestKinds: kinds.map((kind) => ({
      ...kind,
      count: Math.round(kind.count * (1 + 0.03 * random())),
      p50: kind.p50 * (1 + 0.05 * random()),
    })),
  }))
}

function judged(base, candidate, { shares = [0, 0], options = OPTIONS } = {}) {
  const runs = { base: runsOf(base, 1, shares[0]), candidate: runsOf(candidate, 2, shares[1]) }
  return [
    ...otherRequestRows(runs, options).map(({ verdict }) => verdict),
    ...otherRequestFindings({ options }, runs).map(({ code }) => code),
  ]
}

test('a delay is found in a rare kind that is not the slowest, wherever the runs list it', () => {
  const candidate = [PING, STATE, { ...SYNC, p50: 0.0013 }]
  assert.deepEqual(judged([PING, SYNC, STATE], candidate), ['regression', 'equivalent'])
})

test('kinds of one size and rate are told apart by their order', () => {
  const kinds = [PING, { ...PING, p50: 0.003 }, { ...PING, p50: 0.009 }]
  assert.deepEqual(judged(kinds, kinds), ['equivalent', 'equivalent'])
})

test('a kind is still judged if a commit changes its size or its rate', () => {
  for (const changed of [{ requestBytes: 90, replyBytes: 70 }, { count: 20 }])
    assert.deepEqual(judged([PING, SYNC], [PING, { ...SYNC, ...changed }]), ['equivalent'])
})

test('a vanished kind is a warning, unlike a new or a rare one', () => {
  assert.deepEqual(judged([PING, SYNC], [PING]), ['requests-unjudged'])
  assert.deepEqual(judged([PING], [PING, SYNC]), [])
  assert.deepEqual(judged([PING, { ...STATE, count: 2 }], [PING]), [])
})

test('RTTs of different kinds are a warning', () => {
  assert.deepEqual(judged([PING, SYNC], [SYNC, PING]), ['equivalent', 'requests-unjudged'])
})

test('unpaired messages are a warning only if their share rises', () => {
  assert.deepEqual(judged([PING], [PING], { shares: [0.8, 0.85] }), [])
  assert.deepEqual(judged([PING], [PING], { shares: [0.04, 0.3] }), ['requests-unjudged'])
})

test('a comparison of another metric ignores the kinds', () => {
  const options = { ...OPTIONS, primary: ['cpu.perAgent'] }
  assert.deepEqual(judged([PING, SYNC, STATE], [PING, SYNC], { options }), [])
})
