import assert from 'node:assert/strict'
import { test } from 'node:test'
import { seededRandom } from '../../../../agent/runtime/random.ts'
import { unprobedMembers } from '../../../../analysis/metrics/detection/idle-members.ts'

const HEALTHY = {
  faults: [],
  falsePositives: { deaths: 0 },
  convergenceS: 1,
  durationS: 30,
  measuredUnder: {},
}

/** Each of `size` members sends `rounds` probes. `targetOf` returns the number of a target. */
function unprobed(size, rounds, targetOf, some = {}) {
  const members = Array.from({ length: size }, (_, number) => `m${number}`)
  const received = new Map()
  for (let round = 0; round < rounds; round++) {
    for (let prober = 0; prober < size; prober++) {
      const target = `m${targetOf(prober, round)}`
      received.set(target, (received.get(target) ?? 0) + 1)
    }
  }
  const perAgent = members.map((agent) => ({ agent, probed: received.get(agent) }))
  return unprobedMembers({ ...HEALTHY, perAgent, ...some }, size * rounds).map(
    ({ member }) => member,
  )
}

const neverLast = (prober) => (prober + 1) % 3

test('a member that gets no probe, or hardly any, is found once chance cannot explain it', () => {
  assert.deepEqual(unprobed(4, 30, neverLast), ['m3'])
  assert.deepEqual(
    unprobed(4, 100, (prober, round) => (round === 0 && prober < 3 ? 3 : neverLast(prober))),
    ['m3'],
  )
  assert.deepEqual(
    unprobed(5, 40, (prober) => (prober === 0 ? 1 : 0)),
    ['m2', 'm3', 'm4'],
  )
  assert.deepEqual(unprobed(4, 10, neverLast), [])
})

test('targets that are drawn at random are never a finding', () => {
  const random = seededRandom(1, 0)
  for (const size of [2, 3, 4, 16, 100]) {
    const anyOther = (prober) => (prober + 1 + Math.floor(random() * (size - 1))) % size
    for (const rounds of [0, 1, 3, 10, 20, 40])
      for (let run = 0; run < 2000 / size; run++)
        assert.deepEqual(unprobed(size, rounds, anyOther), [])
  }
})

test('fixed neighbours and a preferred seed are no finding', () => {
  assert.deepEqual(
    unprobed(8, 500, (prober) => (prober + 1) % 8),
    [],
  )
  const seedFirst = (prober, round) => (round % 4 > 0 && prober > 0 ? 0 : (prober + 1) % 8)
  assert.deepEqual(unprobed(8, 500, seedFirst), [])
})

test('a member is not expected to be probed if it may be unknown, removed or cut off', () => {
  const fault = (from, to) => ({
    faults: [{ kind: 'cut', startedAtS: 0, agreedAtS: null, from, to }],
  })
  const excuses = [
    { convergenceS: null },
    { falsePositives: { deaths: 1 } },
    fault(null, ['m3']),
    fault(['m3'], null),
    fault(null, null),
  ]
  for (const some of excuses) assert.deepEqual(unprobed(4, 30, neverLast, some), [])
  assert.deepEqual(unprobed(4, 30, neverLast, fault(null, ['m1'])), ['m3'])
  assert.deepEqual(unprobed(4, 30, neverLast, { convergenceS: null, world: 'simulated' }), ['m3'])
})

test('probes with an unknown target may have gone to any member', () => {
  assert.deepEqual(
    unprobed(4, 90, (prober, round) => (round % 3 === 0 ? 'unknown' : neverLast(prober))),
    [],
  )
})
