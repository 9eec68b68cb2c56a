import assert from 'node:assert/strict'
import { test } from 'node:test'
import { explainResult } from '../../../analysis/explain/report/explain-result.ts'
import type { Observation } from '../../../analysis/records/observation.ts'
import {
  ALIVE,
  causesIn,
  DEAD,
  diagnosed,
  formed,
  logged,
  namesOf,
  outage,
  PLANTERS,
  REFUTE,
  SUSPECT,
} from '../../support/planted-observations.ts'

const NAMES = namesOf(5)
const PEERS = NAMES.slice(1)
const FORMED = formed(NAMES)
const OWN_LOG = FORMED.filter(({ observer }) => observer === 'node-1')

test('healthy needs positive evidence and fully understood input', () => {
  const example = { source: 'a.log', text: 'odd' }
  const unread = [{ shape: 'odd', writer: 'a', count: 1, example, isGossip: true }]
  const warnings = [{ message: '', advice: null, isBlindSpot: true }]
  assert.equal(diagnosed(FORMED).status, 'healthy')
  for (const diagnosis of [
    diagnosed([]),
    diagnosed(FORMED, { unread }),
    diagnosed(FORMED, { warnings }),
  ]) {
    assert.equal(diagnosis.status, 'inconclusive')
    assert.equal(explainResult(diagnosis).reasons.length, 1)
  }
})

test('a failed join at start-up and a rolling restart are healthy', () => {
  const early = logged(
    -5,
    'node-1',
    { kind: 'stream', purpose: 'join', outcome: 'refused' },
    '192.0.2.2:7946',
  )
  const restarts = PEERS.flatMap((name, index) => {
    const atS = 100 + 30 * index
    return [
      logged(atS, name, { kind: 'stopping' }),
      ...outage(name, ['node-1'], atS + 1),
      logged(atS + 10, name, { kind: 'started' }),
      logged(atS + 11, 'node-1', ALIVE, name),
    ]
  })
  assert.equal(diagnosed([early, ...FORMED, ...restarts]).status, 'healthy')
})

test('a departure of unknown kind is inconclusive', () => {
  const gone = logged(50, 'node-1', { kind: 'membership', state: 'gone' }, 'node-2')
  assert.deepEqual(
    diagnosed([...OWN_LOG, gone]).gaps.map(({ kind }) => kind),
    ['unclear-departures'],
  )
})

test('a member that loses all peers at once is at fault, but not if they fail hours apart', () => {
  const lost = (gapS: number): Observation[] =>
    PEERS.flatMap((peer, index) => outage(peer, ['node-1'], 100 + index * gapS))
  assert.deepEqual(causesIn(diagnosed([...OWN_LOG, ...lost(1)])), ['node-1 unreachable'])
  assert.deepEqual(
    causesIn(diagnosed([...OWN_LOG, ...lost(3600)])),
    PEERS.map((peer) => `${peer} unreachable`),
  )
})

test('a partition names the smaller side', () => {
  const [small, large] = [NAMES.slice(0, 2), NAMES.slice(2)]
  const cut = NAMES.flatMap((name) => outage(name, small.includes(name) ? large : small))
  assert.deepEqual(causesIn(diagnosed([...FORMED, ...cut])), [
    'node-1 partition',
    'node-2 partition',
  ])
})

test('a crash loop shows in the log of the member itself', () => {
  const starts = [0, 20, 40, 60].map((atS) => logged(atS, 'node-1', { kind: 'started' }))
  assert.deepEqual(causesIn(diagnosed([...OWN_LOG, ...starts])), ['node-1 flapping'])
})

test('deaths count once per rejoin, whatever the number of logs and pools', () => {
  const deaths = [10, 30, 50, 70].flatMap((atS) =>
    ['ash', 'fir'].flatMap((name) => [
      logged(atS, name, DEAD, 'elm'),
      logged(atS + 2, name, { ...DEAD, isWan: true }, 'elm.dc1'),
      logged(atS + 8, name, ALIVE, 'elm'),
    ]),
  )
  const { suspicions, members } = diagnosed(deaths)
  assert.deepEqual([suspicions.length, members], [4, ['ash', 'elm', 'fir']])
})

test('a refutation and an end are reported only if they were seen', () => {
  const suspicion = logged(10, 'ash', SUSPECT, 'elm')
  const outcome = (...observations: Observation[]): unknown => {
    const { suspicions, findings } = diagnosed(observations, { toS: 9000 })
    return [suspicions.map((one) => one.outcome), findings[0]?.endedAtS]
  }
  assert.deepEqual(outcome(suspicion), [['open'], undefined])
  const refuted = [suspicion, logged(11, 'elm', REFUTE, 'ash')]
  assert.deepEqual(outcome(...refuted), [['refuted'], undefined])
  const later = logged(80, 'ash', { kind: 'membership', state: 'alive' }, 'fir')
  assert.deepEqual(outcome(...refuted, later), [['refuted'], 11])
})

test('a log in another time zone is aligned with the others', () => {
  const all = [...FORMED, ...PLANTERS.flapping('node-1', PEERS)]
  const { history, episodes } = diagnosed(
    all.map((one) => (one.observer === 'node-4' ? { ...one, atS: one.atS + 3600 } : one)),
  )
  assert.deepEqual([[...history.clockOffsets], episodes.length], [[['node-4', 3600]], 3])
})

test('logs without their own id are matched to members by a refutation', () => {
  const [one, other] = ['0a1b2c3d4e5f', 'f5e4d3c2b1a0']
  const { members, suspicions } = diagnosed([
    logged(10, 'ash', SUSPECT, other),
    logged(11, 'elm', REFUTE, one),
  ])
  assert.deepEqual([members, suspicions.length], [[one, other], 1])
})

test('advice for dskit never involves UDP', () => {
  for (const plant of Object.values(PLANTERS)) {
    const { findings } = explainResult(
      diagnosed([...FORMED, ...plant('node-1', PEERS)], { products: ['dskit'] }),
    )
    assert.equal(findings.length, 1)
    assert.doesNotMatch(JSON.stringify(findings[0]?.advice), /udp/i)
  }
})
