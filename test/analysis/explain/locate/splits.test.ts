import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { splitsOf } from '../../../../analysis/explain/locate/splits.ts'
import {
  capture,
  cluster,
  investigated,
  log,
  node,
  type Observations,
} from '../../../support/investigated.ts'
import { ALIVE, DEAD, logged, REFUTE, SUSPECT } from '../../../support/planted-observations.ts'
import { probe, stream, threshold, times } from '../../../support/thresholds.ts'

/** The members of the smaller side, with a question mark if the split is uncertain. */
const sides = (...observations: Observations): string =>
  splitsOf(investigated(...observations))
    .map(
      ({ group, isCertain }) => group.map((one) => one.slice(5)).join('') + (isCertain ? '' : '?'),
    )
    .join(' ')

const links = (from: string, to: string) =>
  [...from].flatMap((one) => [...to].map((other) => `${one}>${other}`)).join(' ')
const across = (one: string, other: string) => `${links(one, other)} ${links(other, one)}`
const lost = (pairs: string, fromS = 100, backS = 200, back = ALIVE) => [
  ...log(SUSPECT, pairs, fromS, 0),
  ...log(DEAD, pairs, fromS + 5, 0),
  ...log(back, pairs, backS, 0),
]

describe('a split seen from both sides', () => {
  const CUT = across('45', '123')

  test('is certain if the sides differ in size and cover all members', () => {
    assert.equal(sides(cluster(5), lost(CUT)), '45')
    assert.equal(sides(cluster(5), lost(across('12', '345'))), '12')
    assert.equal(sides(cluster(6), lost(CUT)), '45?')
    assert.equal(sides(cluster(4), lost(across('12', '34'))), '34?')
  })

  test('lasts from five seconds before the first suspicion to five after the last return', () => {
    const [split] = splitsOf(
      investigated(cluster(5), lost(links('45', '123')), lost(links('123', '45'), 101, 220)),
    )
    assert.deepEqual(split?.span, { fromS: 95, toS: 225 })
  })

  test('is found again after it has healed', () => {
    assert.equal(sides(cluster(5), lost(CUT, 100, 110), lost(CUT, 300, 400)), '45 45')
  })

  test('needs two running members on each side, and no failed probe within a side', () => {
    assert.equal(sides(cluster(5), lost(across('5', '1234'))), '')
    assert.equal(sides(cluster(5), lost(across('1', '2345'))), '')
    assert.equal(sides(cluster(5), lost(`${links('123', '45')} ${links('4', '123')}`)), '')
    assert.equal(sides(cluster(5), lost(CUT), log(SUSPECT, '1>2', 102)), '')
  })

  test('is ruled out by a restart, a closed port or an ack across it', () => {
    assert.equal(sides(cluster(5), lost(CUT, 100, 200, { ...ALIVE, isRestart: true } as never)), '')
    const refused = (atS: number) =>
      sides(cluster(5), lost(CUT), log(stream('refused', 'ping'), '1>4', atS))
    assert.deepEqual([refused(198), refused(199)], ['', '45'])
    const acked = (link: string, atS: number, failed = '1>5') =>
      sides(
        cluster(5),
        lost(CUT),
        capture(probe('failed'), failed, 110),
        capture(probe('acked'), link, atS),
      )
    assert.deepEqual([acked('2>5', 101), acked('2>5', 100.5), acked('2>3', 101)], ['', '45', '45'])
    assert.equal(acked('2>5', 101, '1>4'), '')
  })

  threshold(
    'needs its suspicions to last three seconds if nobody is declared dead',
    (backS) => sides(cluster(5), log(SUSPECT, CUT, 100, 0), log(REFUTE, '1 2 3 4 5', backS, 0)),
    { 102.5: '', 103: '45' },
  )
  threshold(
    'needs its deaths to follow each other within 20 probe intervals',
    (fromS) => sides(cluster(5), lost(links('123', '45')), lost(links('45', '123'), fromS)),
    { 125: '45', 126: '' },
  )
})

describe('a split seen from one side', () => {
  const refutation = (atS = 200) => log(REFUTE, '1', atS)
  const vanished = lost(links('12', '45'))

  threshold(
    'needs the observer to refute its own death as the others return',
    (atS) => sides(cluster(5, 2), vanished, refutation(atS)),
    {
      194: '',
      195: '45?',
      205: '45?',
      206: '',
    },
  )

  test('needs two lost members, all of which return', () => {
    assert.equal(sides(cluster(5, 2), lost(links('12', '5')), refutation()), '')
    assert.equal(sides(cluster(5, 2), vanished, log(DEAD, '1>3', 105), refutation()), '')
    assert.equal(sides(cluster(5, 2), vanished, log(REFUTE, '2>1', 200)), '')
  })

  test('needs another member that agrees with the observer', () => {
    const alone = lost(links('1', '45'))
    assert.equal(sides(cluster(5, 1), alone, refutation()), '')
    assert.equal(
      sides(cluster(5, 1), alone, log({ ...DEAD, confirmations: 1 }, '1>4', 106), refutation()),
      '45?',
    )
  })
})

describe('a split along a zone', () => {
  /** Nine members, of which those in `inside` share a zone. */
  const zoned = (inside: string) => [
    ...cluster(9, 1),
    ...times(9, (at) => {
      const zone = inside.includes(`${at + 1}`) ? 'a' : `other-${at}`
      return logged(
        0,
        node(1),
        { kind: 'identity', address: `192.0.2.${at + 1}`, zone },
        node(at + 1),
      )
    }),
  ]
  const deaths = (pairs: string) => log(DEAD, pairs, 100, 0)

  test('seen from inside needs more lost members than the zone has, and at least three', () => {
    assert.equal(sides(zoned('123'), deaths(links('1', '4567'))), '123?')
    assert.equal(sides(zoned('123'), deaths(links('1', '456'))), '')
    assert.equal(sides(zoned('12'), deaths(links('1', '456'))), '12?')
  })

  test('seen from both sides needs two lost members inside and three outside', () => {
    assert.equal(sides(zoned('123'), deaths('1>4 1>5 1>6 9>2 9>3')), '123?')
    assert.equal(sides(zoned('123'), deaths('1>4 1>5 9>2 9>3')), '')
    assert.equal(sides(zoned('123'), deaths('1>4 1>5 1>6 1>7 9>1')), '')
  })

  test('places a log without a known writer inside if it lost only members outside, and another lost the zone', () => {
    const labelsWith = (pairs: string) => {
      const investigation = investigated(zoned('123'), deaths(pairs))
      for (const label of [20, 21, 22, 23, 24]) investigation.history.members.delete(node(label))
      return splitsOf(investigation).map(({ labels }) => labels?.join(' '))
    }
    const inside = (count: number) =>
      times(count, (at) => `${20 + at}>4 ${20 + at}>5 ${20 + at}>6`).join(' ')
    assert.deepEqual(labelsWith(`${inside(1)} 24>1 24>2`), ['node-20'])
    assert.deepEqual(labelsWith(`${inside(3)} 24>1 24>2`), ['node-20 node-21 node-22'])
    assert.deepEqual(labelsWith(`${inside(4)} 24>1 24>2`), [])
    assert.deepEqual(labelsWith(`${inside(1)} 9>1 9>2`), [])
  })

  test('needs nine of ten deaths to cross it, and the zone to be the minority', () => {
    assert.equal(
      sides(
        zoned('123'),
        deaths(`${links('123', '456')} 7>8`)
          .concat(deaths('1>7'))
          .slice(1),
      ),
      '123?',
    )
    assert.equal(sides(zoned('123'), deaths(`${links('12', '4567')} 7>8`)), '')
    assert.equal(sides(zoned('12345'), deaths('1>6 1>7 1>8 9>2 9>3')), '')
  })
})

test('captured probes show a split, but gossiped suspicions alone do not', () => {
  const cut = across('45', '123')
  const deaths = [capture(SUSPECT, cut, 100, 0), log(DEAD, cut, 120, 0), log(ALIVE, cut, 200, 0)]
  assert.equal(sides(cluster(5), ...deaths), '')
  assert.equal(sides(cluster(5), ...deaths, capture(probe('failed'), cut, 101, 0)), '45')
})
