import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { rejectedMembers } from '../../../../analysis/explain/rules/rejections.ts'
import {
  capture,
  cluster,
  investigated,
  log,
  type Observations,
  tally,
} from '../../../support/investigated.ts'
import { ALIVE, DEAD, REFUTE, SUSPECT } from '../../../support/planted-observations.ts'
import { probe, stream, threshold, times } from '../../../support/thresholds.ts'

/** The hubs of the failures up to 120 s, with their number of failures. */
function hubs(...observations: Observations): string {
  const investigation = investigated(...observations)
  const failures = investigation
    .unexplained()
    .filter(({ atS, traits }) => atS <= 120 && !['membership', 'refutation'].includes(traits.kind))
  return tally(investigation.hubs.find(failures).map(({ member, events }) => [member, events]))
}

test('a tie on one link goes to the member that did not answer', () => {
  assert.equal(hubs(cluster(5), log(SUSPECT, '2>1')), '1:1')
  assert.equal(hubs(cluster(5), log(SUSPECT, '1>2')), '2:1')
})

test('a member whose failures are confined to one of its peers is not the hub', () => {
  const links = `${'1>2 '.repeat(19)} 1>3`
  assert.equal(hubs(cluster(5, 1), log(probe('tcp-only'), links, 100, 0.5)), '2:19 3:1')
})

test('at most 32 hubs are found', () => {
  const links = times(40, (at) => `${2 * at + 1}>${2 * at + 2}`).join(' ')
  assert.equal(hubs(log(SUSPECT, links, 100, 0)).split(' ').length, 32)
})

describe('a member that suspects exactly two peers', () => {
  const two = log(SUSPECT, '1>2 1>3')
  const [PEERS, ITSELF] = ['2:1 3:1', '1:2']

  test('is the hub only if it has no other peer, or if they failed in another way', () => {
    assert.equal(hubs(cluster(4, 1), two), PEERS)
    assert.equal(hubs(cluster(3, 1), two), ITSELF)
    assert.equal(hubs(cluster(4, 1), two.slice(1), log(probe('tcp-only'), '1>2')), ITSELF)
    assert.equal(hubs(cluster(4), log(SUSPECT, '1>2 3>1')), ITSELF)
  })

  threshold(
    'is the hub of a single log if it was suspected within a minute',
    (atS) => hubs(cluster(4, 1), two, log(REFUTE, '1', atS)),
    {
      161: ITSELF,
      162: PEERS,
    },
  )

  test('is not the hub for a refutation in one of several logs, or for one of a stale alive message', () => {
    assert.equal(hubs(cluster(4), two, log(REFUTE, '1', 130)), PEERS)
    assert.equal(hubs(cluster(4, 1), two, log({ ...REFUTE, of: 'alive' }, '1', 130)), PEERS)
  })

  test('is the hub of a single log if it declares a third peer dead without confirmation', () => {
    const after = (link: string, confirmations: number, atS = 116) =>
      hubs(cluster(4, 1), two, log({ ...DEAD, confirmations }, link, atS))
    assert.deepEqual(
      [after('1>4', 0), after('1>4', 0, 117), after('1>4', 1), after('1>3', 0)],
      [ITSELF, PEERS, PEERS, PEERS],
    )
  })
})

describe('a failed connection on one link', () => {
  const failed = log(stream('connect-timeout', 'ping'), '1>2')
  const sync = log(stream('connect-timeout'), '1>2')

  threshold(
    'goes to the client if the target connects to another member within a minute',
    (atS) => hubs(cluster(5), failed, log(stream('ok'), '2>3', atS)),
    { 99: '2:1', 160: '1:1', 161: '2:1' },
  )

  test('goes to the client of a state sync if the log of the target has no failure', () => {
    assert.equal(hubs(cluster(5), sync), '1:1')
    assert.equal(hubs(cluster(5, 1), sync), '2:1')
  })

  threshold(
    'stays with a target that another client also fails to reach within a minute',
    (atS) => hubs(cluster(5), sync, log(stream('connect-timeout'), '3>2', atS)),
    { 160: '2:1', 161: '1:1' },
  )
})

describe('rejected traffic', () => {
  const REJECTED = { kind: 'rejection', reason: 'key' } as const
  function rejected(...observations: Observations): string[] {
    const investigation = investigated(...observations)
    return rejectedMembers(investigation.unexplained(), investigation).map(
      ({ member, isCertain }) => `${member}${isCertain ? '' : '?'}`,
    )
  }

  test('is the fault of the member without a cluster, whichever side logs it', () => {
    assert.deepEqual(rejected(cluster(3), log(REJECTED, '1>9')), ['node-9?'])
    assert.deepEqual(rejected(cluster(3), log(REJECTED, '9>1 8>1')), ['node-9?', 'node-8?'])
    assert.deepEqual(rejected(capture(probe('acked'), '1>2'), log(REJECTED, '9>1')), ['node-9?'])
  })

  test('is certain once two peers reject that member', () => {
    assert.deepEqual(rejected(cluster(3), log(REJECTED, '1>9 2>9')), ['node-9'])
    assert.deepEqual(rejected(cluster(3), log(REJECTED, '9>1 9>2')), ['node-9?'])
  })

  test('between members without a cluster is the fault of each that tried to join', () => {
    const joins = log({ ...REJECTED, isOutbound: true } as never, '1>3 2>3')
    const alone = log(ALIVE, '1>1 2>2', 0)
    assert.deepEqual(rejected(alone, joins), ['node-1?', 'node-2?'])
    assert.deepEqual(rejected(joins), ['node-3'])
    assert.deepEqual(rejected(alone, log(REJECTED, '1>3 2>3')), ['node-3'])
    assert.deepEqual(rejected(cluster(3), joins), ['node-3'])
    assert.deepEqual(rejected(cluster(3), joins.slice(1)), ['node-2?'])
  })
})

test('working connections do not clear a member that also failed a probe', () => {
  const failures = [log(stream('connect-timeout', 'ping'), '1>2'), log(SUSPECT, '1>2', 101)]
  assert.equal(hubs(cluster(5), ...failures, log(stream('ok'), '2>3', 110)), '2:2')
})
