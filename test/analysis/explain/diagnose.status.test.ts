import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { ObservationStore } from '../../../analysis/explain/observation-store.ts'
import { capture, cluster, log, node, type Observations } from '../../support/investigated.ts'
import {
  ALIVE,
  DEAD,
  diagnosed,
  logged,
  PLANTERS,
  SUSPECT,
} from '../../support/planted-observations.ts'
import { probe, stream, threshold } from '../../support/thresholds.ts'

/** The status, or for an inconclusive diagnosis its reasons. */
function status(observations: Observations, coverage = {}): string {
  const { status, gaps, isSingle } = diagnosed(observations.flat(), coverage)
  if (status === 'inconclusive') return gaps.map(({ kind }) => kind).join(' ')
  return isSingle ? `${status} alone` : status
}

const own = (fact, atS = 0) => logged(atS, node(1), fact)
const size = (size: number, more = {}) => own({ kind: 'cluster-size', size, ...more }, 10)
const STARTED = own({ kind: 'started' })
const ITSELF = log(ALIVE, '1>1', 0)
const listed = (state: string, hasPeers: boolean) =>
  logged(0, '', { kind: 'listed', state, hasPeers } as never, node(2))
const joined = (more = {}) => log({ ...stream('ok', 'join'), ...more }, '1>2')

describe('the status', () => {
  for (const [name, observations, expected] of [
    ['no event', [], 'no-gossip'],
    ['only a start', [STARTED], 'no-contact'],
    ['an acked probe', [capture(probe('acked'), '1>2')], 'healthy'],
    ['the join of a peer', [log(ALIVE, '1>2')], 'healthy'],
    ['two members that list only themselves', [log(ALIVE, '1>1 2>2')], 'no-contact'],
    ['a cluster size of two', [size(2)], 'healthy'],
    ['a listed member with peers', [listed('alive', true)], 'healthy'],
    ['a listed member without peers', [listed('alive', false)], 'no-contact'],
    ['a listed member that has left', [listed('left', true)], 'no-contact'],
    ['a logged join', [joined()], 'healthy'],
    ['a captured connection', [capture(stream('ok'), '1>2')], 'no-contact'],
    ['a member that lists only itself', [ITSELF], 'healthy alone'],
    ['a cluster size of one', [size(1)], 'healthy alone'],
    [
      'a member that became ready without seeds',
      [STARTED, own({ kind: 'self', isReady: true }, 1)],
      'healthy alone',
    ],
    ['a member that is not ready yet', [STARTED, own({ kind: 'self' }, 1)], 'no-contact'],
    ['a ready member without its start', [own({ kind: 'self', isReady: true })], 'no-contact'],
    [
      'a ready member with seeds',
      [STARTED, own({ kind: 'self', seeds: ['peers'] }), own({ kind: 'self', isReady: true }, 1)],
      'no-contact',
    ],
    [
      'a single member that ends without a leader',
      [ITSELF, own({ kind: 'leaderless' }, 5)],
      'leaderless no-contact',
    ],
    [
      'a single member that logs on after an election',
      [ITSELF, own({ kind: 'leaderless' }, 5), size(1)],
      'healthy alone',
    ],
  ] as [string, Observations, string][]) {
    test(`of ${name} is ${expected}`, () => assert.equal(status(observations), expected))
  }

  test('of a join that may have reached only the member itself needs other evidence of contact', () => {
    const after = (outcome, more = { mayBeSelf: true }) =>
      status([log(stream(outcome, 'join'), '1>3', 100), joined(more)])
    assert.deepEqual(
      [after('refused'), after('ok'), after('unresolved'), after('refused', {} as never)],
      ['no-contact', 'healthy', 'no-contact', 'healthy'],
    )
  })

  test('of a single member with seeds is inconclusive only for Alloy', () => {
    const seeded = [size(1), own({ kind: 'self', seeds: ['peers:12345'] })]
    assert.equal(status(seeded, { products: ['alloy'] }), 'own-seed')
    assert.equal(status([size(1)], { products: ['alloy'] }), 'healthy alone')
    assert.equal(status(seeded), 'healthy alone')
  })

  threshold(
    'is healthy after three state syncs without an error',
    (count) =>
      status([
        log({ kind: 'identity', address: '192.0.2.2:7946', isSync: true }, '1>2 '.repeat(count)),
      ]),
    { 2: 'no-contact', 3: 'healthy' },
  )
  threshold(
    'counts syncs with seeds as one if they are within ten seconds',
    (gapS) => status([log({ kind: 'self', isSync: true }, '1 1 1', 100, gapS)]),
    { 10: 'no-contact', 11: 'healthy' },
  )

  test('is inconclusive for a blind spot among other warnings, or unread lines', () => {
    const warnings = [{ message: '', advice: null }]
    assert.equal(status([cluster(3)], { warnings }), 'healthy')
    assert.equal(
      status([cluster(3)], { warnings: [...warnings, { ...warnings[0], isBlindSpot: true }] }),
      'blind-spot',
    )
  })

  test('reports a problem despite a blind spot', () => {
    const warnings = [{ message: '', advice: null, isBlindSpot: true }]
    assert.equal(
      status([cluster(3), PLANTERS.down(node(3), [node(1), node(2)])], { warnings }),
      'problems',
    )
  })

  test('is never healthy with a logged suspicion or TCP-only ack', () => {
    for (const fact of [SUSPECT, probe('tcp-only')]) {
      assert.match(status([cluster(5), log(fact, '1>2')]), /^(?:problems|unexplained)$/)
    }
  })
})

test('recent ring errors, an unexplained failure and dropped observations each prevent a healthy status', () => {
  const ring = own({ kind: 'ring', reason: 'unhealthy', graceS: 60 }, 2000)
  assert.equal(status([cluster(3), ring]), 'unsettled')
  assert.equal(status([cluster(5), log(stream('failed'), '1>2')]), 'unexplained')
  const store = new ObservationStore({ capacity: 8 })
  assert.ok(diagnosed(cluster(5), {}, store).gaps.some(({ kind }) => kind === 'dropped'))
})

test('a single member is not healthy after its own death, a warning, or a failure to find intended peers', () => {
  for (const event of [
    log(DEAD, '1>2'),
    size(1, { isUnintended: true }),
    own({ kind: 'degraded' }, 10),
  ]) {
    assert.doesNotMatch(status([ITSELF, event]), /healthy/)
  }
})
