import assert from 'node:assert/strict'
import { test } from 'node:test'
import { otherRequestRows } from '../../../../analysis/compare/judgement/other-requests.ts'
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

function runsOf(kinds, seed) {
  const random = seededRandom(seed)
  return Array.from({ length: 8 }, () => ({
    requestKinds: kinds.map((kind) => ({
      ...kind,
      count: Math.round(kind.count * (1 + 0.03 * random())),
      p50: kind.p50 * (1 + 0.05 * random()),
    })),
  }))
}

function judged(base, candidate, { options = OPTIONS } = {}) {
  const runs = { base: runsOf(base, 1), candidate: runsOf(candidate, 2) }
  return otherRequestRows(runs, options).map(({ verdict }) => verdict)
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

test('a comparison of another metric ignores the kinds', () => {
  const options = { ...OPTIONS, primary: ['cpu.perAgent'] }
  assert.deepEqual(judged([PING, SYNC, STATE], [PING, SYNC], { options }), [])
})
