import assert from 'node:assert/strict'
import { test } from 'node:test'
import { blameAddedLoad, mayReplay } from '../../../harness/profiles/profile-load.ts'
import {
  chooseNodesForRoundTrips,
  chooseReplayRate,
  isEnough,
  plannedWallHz,
  yieldOf,
} from '../../../harness/profiles/sampling-plan.ts'

const expected = (cores: number, roundTripsPerS: number | undefined, durationS = 10) =>
  yieldOf({ cores, roundTripsPerS }, { members: 4, durationS, frequencyHz: 1000 })

test('a profile needs both samples and round trips, unless its packets show none', () => {
  const yields = [expected(0.1, 10), expected(0.1, 1), expected(0.01, 10), expected(0.1, undefined)]
  assert.deepEqual(yields.map(isEnough), [true, false, false, true])
  assert.ok(isEnough(expected(0.1, 10, 1)), 'a short capture gets no heavier load')
})

test('members are added for round trips only while they leave the CPUs mostly idle', () => {
  const nodes = (cores: number, roundTripsPerS: number): number =>
    chooseNodesForRoundTrips({ cores, roundTripsPerS }, expected(cores, roundTripsPerS), 4, 2)
  assert.deepEqual(
    [nodes(0.001, 1), nodes(0.05, 1), nodes(0.5, 1), nodes(0.001, 10)],
    [50, 10, 4, 4],
  )
})

test('a replay adds only what is missing', () => {
  assert.equal(chooseReplayRate(expected(0.1, 1), 0.001), 46)
  assert.equal(chooseReplayRate(expected(0.01, 1), 0.001), 260)
})

test('members share the samples of a wall-clock profiler', () => {
  assert.deepEqual(
    [1, 4, 8].map((members) => plannedWallHz(members, 10)),
    [9973, 9973, 4999],
  )
})

test('no ping is replayed if the user chose the load', () => {
  const may = (chosen: object): boolean =>
    mayReplay({
      durationMs: 10_000,
      frequencyHz: undefined,
      probeIntervalMs: undefined,
      nodesMax: 64,
      ...chosen,
    })
  assert.deepEqual([{}, { faults: { scenario: 'steady', network: 'loopback' } }].map(may), [
    true,
    true,
  ])
  const chosen = [
    { nodesMax: undefined },
    { probeIntervalMs: 1000 },
    { faults: { scenario: 'churn' } },
    { faults: { scenario: 'steady', weather: { loss: 0.1 } } },
  ]
  assert.deepEqual(chosen.filter(may), [])
})

test('a member that is given up under added load does not count against the program', () => {
  const findings = ['members-dropped', 'few-samples'].map((code) => ({ code, message: '' }))
  const under = (added: number, hasReplay: boolean) =>
    blameAddedLoad(findings, { nodes: 4, added, hasReplay })
  const [grown, released, other] = under(25, true)
  assert.deepEqual([grown.code, other], ['added-load', findings[1]])
  assert.deepEqual(released, { ...grown, code: 'members-dropped' })
  assert.match(`${grown.message} ${grown.advice}`, /swimbench had grown .* to 29 .* --nodes 4\./)
  assert.match(under(0, true)[0].message, /swimbench had begun to replay/)
  assert.deepEqual(under(0, false), findings)
})
