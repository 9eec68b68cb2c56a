/** Wrong clocks are corrected or reported, and do not change the incidents. */
import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import type { Observation } from '../../../analysis/records/observation.ts'
import {
  ALIVE,
  diagnosed,
  type Fact,
  logged,
  REFUTE,
  SUSPECT,
} from '../../support/planted-observations.ts'
import { threshold, times } from '../../support/thresholds.ts'
import {
  byAll,
  explain,
  GOSSIPED,
  LEFT,
  NAMES,
  node,
  OBSERVERS,
  type Parts,
  pause,
  roster,
  VICTIM,
} from '../../support/zoned-cluster.ts'

describe('clocks', () => {
  const shifted = (aheadS: readonly number[], ...parts: Parts): Observation[] =>
    parts
      .flat()
      .map((one) => ({ ...one, atS: one.atS + (aheadS[OBSERVERS.indexOf(one.observer)] ?? 0) }))
  const offsetOf = (aheadS: number, ...parts: Parts): number | undefined =>
    diagnosed(shifted([0, 0, aheadS], ...parts)).history.clockOffsets.get(node(3))

  test('one pause stays one pause of 40 s, in any time zones and with any skew', () => {
    const later = byAll(400, ALIVE, 'node-31')
    for (const aheadS of [
      [0, 19_800, -18_000],
      [0, 47, -83],
      [3600, 3655, 0],
      [0, 0, 9],
    ]) {
      const { incidents } = explain(shifted(aheadS, roster(), pause(100), later))
      assert.deepEqual(
        incidents.map((one) => [
          one.cause,
          Math.round((one.endedAtS ?? 0) - (one.startedAtS ?? 0)),
        ]),
        [['stalled', 40]],
        `${aheadS}`,
      )
    }
  })

  test('members that started together are aligned by that alone, even if one learned of another late', () => {
    const writers = NAMES.slice(0, 12)
    const aheadS = (writer: string): number => ((writers.indexOf(writer) * 53) % 170) - 85
    const start = writers.flatMap((writer) =>
      writers.map((name) => {
        const lateS = writer === node(0) && name === node(1) ? 53 : 0
        return logged(aheadS(writer) + lateS + (name === writer ? 0 : 0.5), writer, ALIVE, name)
      }),
    )
    const { clockOffsets } = diagnosed(start).history
    const errorsS = writers.map((writer) => aheadS(writer) - (clockOffsets.get(writer) ?? 0))
    assert.equal(new Set(errorsS).size, 1, `${errorsS}`)
  })

  threshold(
    'peers that saw a member join 20 s after it did',
    (peers) => {
      const early = NAMES.slice(0, peers)
      const joins = early.flatMap((peer) => [
        ...early.map((name) => logged(name === peer ? 0 : 0.5, peer, ALIVE, name)),
        logged(120, peer, ALIVE, VICTIM),
        logged(100.5, VICTIM, ALIVE, peer),
      ])
      const { clockOffsets } = diagnosed([...joins, logged(100, VICTIM, ALIVE, VICTIM)]).history
      return clockOffsets.size
    },
    { 1: 0, 2: 1 },
  )

  test('the start of a member is not matched with its return, which more peers saw at once', () => {
    const peers = NAMES.slice(0, 6)
    const ofPeers = peers.flatMap((peer, index) => [
      ...peers.map((name) => logged(name === peer ? 0 : 0.5, peer, ALIVE, name)),
      logged(index < 4 ? 10.5 : 25, peer, ALIVE, VICTIM),
      logged(50, peer, GOSSIPED, VICTIM),
      logged(100, peer, ALIVE, VICTIM),
    ])
    const own = [VICTIM, ...peers].map((name, at) => logged(at ? 30.5 : 30, VICTIM, ALIVE, name))
    const offsetS = diagnosed([...ofPeers, ...own]).history.clockOffsets.get(VICTIM) ?? 0
    assert.ok(offsetS >= 0, `${offsetS}`)
  })

  threshold('seconds of skew', (aheadS) => offsetOf(aheadS, pause(100)), { 3: undefined, 4: 4 })
  threshold(
    'the offset of a log with one shared event',
    (aheadS) => offsetOf(aheadS, byAll(100, LEFT)),
    {
      100: undefined,
      450: undefined,
      900: 900,
      3603: 3600,
      3604: undefined,
      93600: 93_600,
      97200: undefined,
    },
  )
  const joins = [
    logged(90, node(3), ALIVE, node(3)),
    logged(100, node(3), ALIVE, node(0)),
    ...[0, 1].flatMap((index) => [
      logged(100, node(index), ALIVE, node(3)),
      logged(400, node(index), LEFT, VICTIM),
    ]),
  ]
  threshold(
    'the offset of a log that shares only its own join',
    (aheadS) => offsetOf(aheadS, joins),
    { 300: 300, 301: undefined },
  )

  threshold(
    'seconds by which its own join precedes the reports of it',
    (earlyS) => offsetOf(-earlyS, joins),
    { 60: undefined, 61: -61 },
  )

  test('members that joined together are aligned by that alone', () => {
    const together = OBSERVERS.flatMap((one) => [
      logged(0, one, ALIVE, one),
      ...OBSERVERS.map((other) => logged(5, one, ALIVE, other)),
    ])
    assert.equal(
      offsetOf(
        90,
        together.filter(({ atS, observer, subject }) => atS === 0 || observer !== subject),
      ),
      90,
    )
  })

  test('a pause between a suspicion and its refutation is not taken for skew', () => {
    const pauses = times(3, (index) => [
      logged(100 * index, node(0), SUSPECT, node(3)),
      logged(100 * index + 20, node(3), REFUTE, node(0)),
    ])
    const offsets = (aheadS: number): number[] =>
      [...diagnosed(shifted([0, 0, aheadS], pauses)).history.clockOffsets.values()].map(Math.abs)
    assert.deepEqual([offsets(0), offsets(3580)], [[], [3600]])
  })

  test('the return of members in one log is not matched with their first join in another', () => {
    const firstJoins = [5, 15].map((atS, index) => logged(atS, node(3), ALIVE, node(10 + index)))
    const returns = [0, 1].flatMap((observer) =>
      [105, 115].flatMap((atS, index) => [
        logged(50, node(observer), GOSSIPED, node(10 + index)),
        logged(atS, node(observer), ALIVE, node(10 + index)),
      ]),
    )
    assert.equal(offsetOf(0, firstJoins, returns), undefined)
  })

  /** Members join in the order of a stride, each with its own skew. Then a zone is cut off for half a minute. */
  const skewedPartition = (stride: number, gapS: number, skewStepS: number, lateS = 0) => {
    const aheadS = (index: number): number => ((index * skewStepS) % 170) - 85
    const joinS = (index: number): number => ((index * stride) % 30) * gapS
    const logs = NAMES.flatMap((writer, own) => {
      const log = (atS: number, fact: Fact, name: string): Observation =>
        logged(aheadS(own) + atS, writer, fact, name)
      return NAMES.flatMap((name, index) => {
        if (index === own) return log(joinS(own) - 0.1, ALIVE, name)
        const isLate = joinS(index) > joinS(own) && (own + index) % 2 === 1
        const join = log(Math.max(joinS(own), joinS(index)) + (isLate ? lateS : 0), ALIVE, name)
        const isAcross = (own % 3 === 0) !== (index % 3 === 0)
        return isAcross ? [join, log(45 + index / 3, GOSSIPED, name), log(80, ALIVE, name)] : join
      })
    })
    const { clockOffsets, unalignedClocks } = diagnosed(logs).history
    const errorsS = NAMES.map((name, index) => aheadS(index) - (clockOffsets.get(name) ?? 0))
    return { errorS: Math.max(...errorsS) - Math.min(...errorsS), unalignedClocks }
  }

  test('clocks are aligned across a partition, after which members meet a second time', () => {
    const { errorS, unalignedClocks } = skewedPartition(11, 0.5, 37)
    assert.ok(errorS <= 3, `${errorS}`)
    assert.deepEqual(unalignedClocks, [])
  })

  test('if the sides of a partition stay apart, their clocks are said to be unaligned', () => {
    const { errorS, unalignedClocks } = skewedPartition(1, 0.5, 71, 4)
    assert.ok(errorS <= 3 || unalignedClocks.length > 0, `${errorS}`)
  })

  test('the members that a new leader lists, itself included, are not its own start', () => {
    const peers = NAMES.slice(0, 8)
    const joins = peers.flatMap((peer, index) => [
      logged(10, peer, { ...ALIVE, address: '10.0.2.30' }, VICTIM),
      logged(15.1 + index / 100, VICTIM, ALIVE, peer),
      ...peers
        .filter((name) => name !== peer)
        .map((name) => logged(10, peer, { ...ALIVE, address: `${name}:7946` }, name)),
    ])
    const { clockOffsets } = diagnosed([...joins, logged(15, VICTIM, ALIVE, VICTIM)]).history
    assert.deepEqual([...clockOffsets], [])
  })

  test('no problem that rests on timing is certain beside a log that cannot be aligned', () => {
    const certain = (aheadS: number): boolean[] =>
      explain(
        roster(),
        pause(100),
        byAll(300, LEFT, node(8)),
        logged(300 + aheadS, node(5), LEFT, node(8)),
      ).findings.map(({ isCertain }) => isCertain)
    assert.deepEqual([certain(0), certain(500)], [[true], [false]])
  })

  test('a log that cannot be aligned is named in a warning', () => {
    const warned = (aheadS: number): boolean[] =>
      explain(shifted([0, 0, aheadS], byAll(100, LEFT)))
        .warnings.filter(({ message }) => message.includes('aligned'))
        .map(({ message }) => message.includes(node(3)))
    assert.deepEqual([warned(0), warned(500)], [[], [true]])
  })
})
