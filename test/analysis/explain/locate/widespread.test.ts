import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { divergence, widespreadIn } from '../../../../analysis/explain/locate/widespread.ts'
import {
  capture,
  cluster,
  investigated,
  log,
  node,
  type Observations,
} from '../../../support/investigated.ts'
import { logged } from '../../../support/planted-observations.ts'
import { probe, stream, threshold, times } from '../../../support/thresholds.ts'

const LOST = probe('tcp-only')

function faults(...observations: Observations) {
  const investigation = investigated(...observations)
  return widespreadIn(investigation.unexplained(), investigation.history)
}

/** The place of each fault, and its number of symptoms. */
const found = (...observations: Observations): string =>
  faults(...observations)
    .map(({ place, symptoms }) => `${place?.name ?? 'all'}:${symptoms.length}`)
    .join(' ')

/** `count` links that go round the members from `first` to `last`. */
const ring = (count: number, last: number, first = 1): string => {
  const member = (at: number) => first + (at % (last - first + 1))
  return times(count, (at) => `${member(at)}>${member(at + 1)}`).join(' ')
}

describe('loss in the whole cluster', () => {
  const loss = log(LOST, ring(12, 12), 100, 10)

  threshold(
    'needs six members',
    (size) => found(cluster(size), log(LOST, ring(12, size), 100, 10)),
    { 5: '', 6: 'all:12' },
  )
  threshold('needs ten failed probes', (count) => found(cluster(12), loss.slice(0, count)), {
    9: '',
    10: 'all:10',
  })
  threshold(
    'must last 15 s',
    (lastS) => found(cluster(12), log(LOST, ring(11, 12), 100, lastS / 10)),
    { 14: '', 15: 'all:11' },
  )
  threshold(
    'must affect three of four observers',
    (last) => found(cluster(12), log(LOST, ring(12, last), 100, 10)),
    {
      8: '',
      9: 'all:12',
    },
  )
  threshold(
    'ends after three quiet minutes',
    (atS) => found(cluster(12), loss, log(LOST, '1>5', atS)),
    {
      390: 'all:13',
      391: 'all:12',
    },
  )
  threshold(
    'counts reports of one link within five seconds as one probe',
    (atS) => found(cluster(12), loss.slice(0, 9), log(LOST, '1>2', atS)),
    { 105: '', 106: 'all:10' },
  )
  threshold(
    'includes stalled connections of unknown origin within 15 s',
    (atS) => found(cluster(12), loss, log(stream('stalled'), '1>99', atS)),
    { 225: 'all:13', 226: 'all:12' },
  )

  test('excludes refusals, joins and other failures with non-members', () => {
    const others = [
      log(stream('refused', 'ping'), '1>5', 150),
      log(stream('connect-timeout', 'join'), '1>5', 150),
      log(stream('connect-timeout'), '1>99', 150),
      capture(stream('connect-timeout'), '99>1', 150),
      log(LOST, '1>1', 150),
    ]
    assert.equal(found(cluster(12), loss, ...others), 'all:12')
    assert.equal(faults(cluster(12), loss)[0]?.linkShare, 1)
  })

  threshold(
    'leaves out a member that takes part in over three times its share',
    (count) => {
      const own = times(count, (at) => `${(at % 11) + 1}>12`).join(' ')
      return found(cluster(12), log(LOST, ring(22, 11), 100, 10), log(LOST, own, 103, 10))
    },
    { 22: 'all:44', 23: 'all:22' },
  )
  threshold(
    'is not claimed if two members take part in nine of ten failures',
    (others) => {
      const own = times(18, (at) => `${(at % 8) + 3}>${at < 9 ? 1 : 2}`).join(' ')
      return found(cluster(10), log(LOST, own, 100, 10), log(LOST, ring(others, 10, 3), 105, 10))
    },
    { 2: '', 3: 'all:21' },
  )

  test('is not claimed from the log of one member', () => {
    const own = times(11, (at) => `1>${at + 2}`).join(' ')
    assert.equal(found(cluster(12, 1), log(LOST, own, 100, 10)), '')
  })

  threshold(
    'in a capture at one member needs ten failures between other members',
    (count) => {
      const own = times(11, (at) => `1>${at + 2}`).join(' ')
      const failed = probe('failed')
      return found(
        capture(probe('acked'), own, 0),
        capture(failed, '1>2 1>3'),
        capture(failed, ring(count, 12, 2), 110, 10),
      )
    },
    { 9: '', 10: 'all:12' },
  )
})

describe('loss at the boundary of a zone', () => {
  /** Members 1 to 4 of twelve share a zone, so 4 of 11 links cross its boundary. */
  const zoned = (logs = 12) => [
    ...cluster(12, logs),
    ...times(12, (at) => {
      const zone = at < 4 ? 'a' : `other-${at}`
      return logged(
        0,
        node(1),
        { kind: 'identity', address: `192.0.2.${at + 1}`, zone },
        node(at + 1),
      )
    }),
  ]
  const crossing = (count: number, inside = 4, outside = 8, gapS = 10) =>
    log(
      LOST,
      times(count, (at) => `${(at % outside) + 5}>${(at % inside) + 1}`).join(' '),
      100,
      gapS,
    )

  // 16 of 33 links cross, so each crossing failure adds ln(33/16) = 0.72 to a required surprise of 4.
  threshold(
    'needs enough failures to rule out chance',
    (count) => found(zoned(), crossing(count)),
    { 5: '', 6: 'a:6' },
  )
  threshold('must last 15 s', (gapS) => found(zoned(), crossing(6, 4, 8, gapS)), {
    2.9: '',
    3: 'a:6',
  })
  threshold(
    'needs four of five failures to cross it',
    (others) => found(zoned(), crossing(24), log(LOST, ring(others, 12, 5), 105, 10)),
    { 6: 'a:30', 7: 'all:31' },
  )
  threshold('needs three members inside', (inside) => found(zoned(), crossing(8, inside)), {
    2: '',
    3: 'a:8',
  })
  threshold('needs most members outside', (outside) => found(zoned(), crossing(12, 4, outside)), {
    3: '',
    4: 'a:12',
  })

  test('names the smaller of two zones with that boundary, or else the one with fewer logs', () => {
    const twoZones = (size: number, logs: number, isFirst: (at: number) => boolean) => [
      ...cluster(size, logs),
      ...times(size, (at) => {
        const zone = isFirst(at) ? 'a' : 'b'
        return logged(
          0,
          node(1),
          { kind: 'identity', address: `192.0.2.${at + 1}`, zone },
          node(at + 1),
        )
      }),
    ]
    assert.equal(
      found(
        twoZones(12, 12, (at) => at < 4),
        crossing(8),
      ),
      'a:8',
    )
    const mirrored = log(LOST, times(8, (at) => `${at + 1}>${9 + (at % 4)}`).join(' '), 100, 10)
    assert.equal(
      found(
        twoZones(12, 12, (at) => at < 8),
        mirrored,
      ),
      'b:8',
    )
    const fromFirst = log(
      LOST,
      times(12, (at) => `${1 + (at % 2)}>${5 + ((at >> 1) % 4)}`).join(' '),
      100,
      10,
    )
    assert.equal(
      found(
        twoZones(8, 2, (at) => at < 4),
        fromFirst,
      ),
      'b:12',
    )
  })

  test('reports the share of the observed links that cross it', () => {
    assert.equal(faults(zoned(), crossing(8))[0]?.linkShare.toFixed(4), (16 / 33).toFixed(4))
  })

  test('is found beside a member with a fault of its own', () => {
    const own = log(LOST, times(28, (at) => `${(at % 7) + 5}>12`).join(' '), 101, 3)
    assert.equal(found(zoned(), crossing(12, 4, 7), own), 'a:12')
  })

  test('is not claimed if one of several observers reports nearly all of it', () => {
    const own = log(LOST, times(16, (at) => `1>${(at % 8) + 5}`).join(' '), 100, 10)
    assert.equal(found(zoned(1), own), 'a:16')
    assert.equal(found(zoned(2), own), '')
  })
})

test('the divergence of two shares is that of Kullback and Leibler', () => {
  assert.deepEqual(
    [divergence(0.3, 0.3), divergence(1, 0.25), divergence(0, 0.5)],
    [0, Math.log(4), Math.log(2)],
  )
})
