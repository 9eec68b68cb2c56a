/** Churn, faulty observers and more logs do not change the incidents. */
import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { allCharts } from '../../../analysis/documents/document.ts'
import { distinctNames, incidentBlocks } from '../../../analysis/explain/report/incident-blocks.ts'
import type { Observation } from '../../../analysis/records/observation.ts'
import {
  ALIVE,
  causesIn,
  diagnosed,
  logged,
  outage,
  REFUTE,
  SUSPECT,
} from '../../support/planted-observations.ts'
import { probe, stream, threshold, times } from '../../support/thresholds.ts'
import {
  byAll,
  causes,
  explain,
  GOSSIPED,
  kill,
  LEFT,
  lossTo,
  NAMES,
  node,
  OBSERVERS,
  type Parts,
  roster,
  TCP_ONLY,
  udpBlocked,
  VICTIM,
  zone,
} from '../../support/zoned-cluster.ts'

describe('churn', () => {
  const leave = (missedS: number): Observation[] => [
    ...byAll(100, LEFT),
    logged(100 + missedS, node(5), GOSSIPED, VICTIM),
  ]

  test('a leave that one peer missed is not a failure', () => {
    const ownLog = logged(99.5, VICTIM, { kind: 'stopping' })
    for (const missedS of [-1, 0, 20]) {
      for (const own of [[], [ownLog]])
        assert.equal(explain(roster(), leave(missedS), own).status, 'healthy')
    }
  })

  test('a forced leave is a failure', () => {
    assert.equal(causes(byAll(100, GOSSIPED), byAll(120, LEFT)), 'unreachable')
  })

  const lateIntent = (afterS: number, others: number): string =>
    causes(
      logged(100, node(0), GOSSIPED, VICTIM),
      logged(100 + afterS, node(0), LEFT, VICTIM),
      times(others, (index) => byAll(50, LEFT, node(10 + index))),
    )
  threshold(
    'other leaves that make a late leave intent routine',
    (count) => lateIntent(20, count),
    { 1: 'unreachable', 2: '' },
  )
  threshold('seconds until a late leave intent', (afterS) => lateIntent(afterS, 2), {
    60: '',
    61: 'unreachable',
  })

  test('a member that immediately refutes a gossiped death did not stall', () => {
    const rumour = [
      logged(200, node(0), GOSSIPED, node(8)),
      logged(201.5, node(8), REFUTE, node(0)),
      logged(202, node(0), ALIVE, node(8)),
    ]
    assert.equal(
      causes(udpBlocked(100, 400), logged(199, node(8), REFUTE, node(1)), rumour),
      'udp-blocked',
    )
  })

  test('a newcomer that learns of a leaving member does not bring it back', () => {
    assert.equal(
      explain(roster(), leave(20), logged(101, 'node-31', ALIVE, VICTIM)).status,
      'healthy',
    )
  })

  test('a death that only a faulty observer reports is not an incident, unless healthy ones agree', () => {
    const all = [...roster([VICTIM]), ...udpBlocked(100, 400), ...outage(node(8), [VICTIM], 200)]
    assert.equal(causes(all), 'udp-blocked')
    assert.equal(causes(all, byAll(205, GOSSIPED, node(8))), 'unreachable,udp-blocked')
  })

  threshold(
    'seconds of a rumoured death beside a fault',
    (deadS) =>
      causes(
        udpBlocked(100, 400),
        byAll(200, GOSSIPED, node(8)),
        byAll(200 + deadS, ALIVE, node(8)),
      ),
    { 10: 'udp-blocked', 11: 'udp-blocked,unreachable' },
  )
  threshold(
    'failed probes of another member beside a fault',
    (count) =>
      causes(
        udpBlocked(100, 400),
        times(count, (index) => logged(200 + index, node(0), SUSPECT, node(8))),
      ).includes('unreachable'),
    { 2: false, 3: true },
  )
})

describe('more evidence', () => {
  const throttled = (observers: readonly string[]): Observation[] =>
    observers.flatMap((one, index) => [
      ...[SUSPECT, stream('stalled', 'ping')].map((fact) =>
        logged(100 + 4 * index, one, fact, VICTIM),
      ),
      ...(index % 7 === 6 ? [logged(102 + 4 * index, one, TCP_ONLY, VICTIM)] : []),
      ...times(2, (turn) => logged(99 + 4 * index + turn, one, probe('no-direct-ack'), VICTIM)),
    ])

  test('a throttled member is stalled, from any number of logs', () => {
    for (const count of [3, 10, 29])
      assert.equal(causes(throttled(NAMES.slice(0, count))), 'stalled', `${count}`)
  })

  test('the advice asks for a log only if it is missing', () => {
    const asks = (writers: string[]): boolean =>
      /again with the log of/.test(
        `${explain(roster(writers), outage(VICTIM, OBSERVERS), byAll(140, ALIVE)).findings[0]?.advice.confirm}`,
      )
    assert.deepEqual([asks(OBSERVERS), asks([...OBSERVERS, VICTIM])], [true, false])
  })

  test('TCP is not said to work beside unanswered connections', () => {
    const says = (...parts: Parts): boolean =>
      /TCP works/.test(`${explain(roster(), udpBlocked(100, 190), ...parts).findings[0]?.text}`)
    assert.deepEqual(
      [says(), says(logged(150, node(0), stream('connect-timeout'), VICTIM))],
      [true, false],
    )
  })
})

test('connections to bare addresses are part of the loss around them', () => {
  const stalls = times(3, (index) =>
    logged(101 + 40 * index, node(index), stream('stalled', 'ping'), '10.0.0.9:7946'),
  )
  const loss = lossTo(NAMES, 90, 2, NAMES.slice(1))
  const { incidents } = explain(loss, stalls)
  assert.deepEqual(
    incidents.map(({ cause }) => cause),
    ['packet-loss'],
  )
})

describe('a log excerpt', () => {
  threshold(
    'seconds between a stalled fallback ping and the suspicion that names its address',
    (gapS) =>
      explain(
        times(3, (round) =>
          OBSERVERS.flatMap((one, index) => [
            logged(100 + 30 * round + 5 * index, one, stream('stalled', 'ping'), '10.0.0.9:7946'),
            logged(100 + 30 * round + 5 * index + gapS, one, SUSPECT, VICTIM),
          ]),
        ),
      ).findings.some(({ member, cause }) => member === VICTIM && cause === 'stalled'),
    { 0.5: true, 1: false },
  )

  test('with ids for labels shows which zone was cut off, and no partition if it was terminated', () => {
    const isInZone = (name: string): boolean => zone(0).includes(name)
    const logsOf = (writers: readonly string[]): Observation[] =>
      writers.flatMap((writer) => {
        const id = `abcdef${100_000 + NAMES.indexOf(writer)}`
        return NAMES.flatMap((name, index) => {
          if (isInZone(name) === isInZone(writer)) return []
          const address = `10.0.${index % 3}.${index + 1}`
          const death = logged(110, id, { ...GOSSIPED, address }, name)
          return [logged(100 + index / 10, id, SUSPECT, name), death]
        })
      })
    const found = (writers: readonly string[]): string[] => causesIn(diagnosed(logsOf(writers)))
    const expected = (cause: string): string[] =>
      zone(0)
        .map((name) => `${name} ${cause}`)
        .sort()
    assert.deepEqual(found(NAMES), expected('partition'))
    assert.deepEqual(found(NAMES.filter((name) => !isInZone(name))), expected('unreachable'))
  })

  test('with ids for labels still shows loss on every link', () => {
    const ids = NAMES.map((_, index) => `abcdef${100_000 + index}`)
    const names = [...NAMES, 'node-31']
    const { incidents } = explain(lossTo(names, 120, 1, ids))
    assert.deepEqual(
      incidents.map(({ scope }) => scope.kind),
      ['cluster'],
    )
  })
})

threshold(
  'seconds between the TCP-only acks in the log of one member',
  (gapS) =>
    explain(
      roster([VICTIM]),
      times(5, (index) => logged(100 + gapS * index, VICTIM, TCP_ONLY, node(index))),
    ).incidents[0]?.cause,
  { 8: 'udp-blocked', 9: 'packet-loss' },
)

describe('a member that keeps returning, in the logs of its peers', () => {
  const cause = (returns: number, aliveS: number, ...errors: ('no-route' | 'refused')[]): string =>
    causes(
      times(returns + 1, (index) => [
        ...(index > 0 ? byAll(105 + 40 * index - aliveS, ALIVE) : []),
        ...outage(VICTIM, OBSERVERS, 100 + 40 * index),
      ]),
      errors.map((error) => logged(110, node(0), stream(error, 'join'), VICTIM)),
    )
  threshold('returns that fail at once', (count) => cause(count, 8, 'no-route'), {
    2: 'flapping',
    3: 'wrong-address',
  })
  threshold('seconds until it is dead again', (aliveS) => cause(3, aliveS, 'no-route'), {
    15: 'wrong-address',
    16: 'flapping',
  })
  test('has no wrong address without a routing error, or if its host answers', () => {
    assert.deepEqual([cause(3, 8), cause(3, 8, 'no-route', 'refused')], ['flapping', 'flapping'])
  })
})

test('a member that is cut off does not take its subnet with it', () => {
  const lost = [0, 1, 3, 4].flatMap((index) => outage(node(index), [VICTIM], 101 + index))
  const { findings } = explain(
    roster([VICTIM, node(0)]),
    outage(VICTIM, [node(0)]),
    lost,
    logged(200, node(0), ALIVE, VICTIM),
  )
  assert.deepEqual(
    findings.map(({ member, group }) => [member, group]),
    [[VICTIM, undefined]],
  )
})

describe('the page', () => {
  test('has a lane for each incident, and one for all healthy members, on the clock of the problems', () => {
    const all = [
      ...roster(),
      ...udpBlocked(100, 400),
      ...zone(0)
        .slice(2)
        .flatMap((one) => kill(200, one)),
    ]
    const diagnosis = diagnosed(all.map((one) => ({ ...one, atS: one.atS + 1.8e9 })))
    const [chart] = allCharts(incidentBlocks(diagnosis))
    const { xAxis, yAxis } = (chart?.option ?? {}) as {
      xAxis: { min: number }
      yAxis: { data: string[] }
    }
    assert.deepEqual(yAxis.data, [
      ...zone(0).slice(2, 7),
      '3 similar members',
      VICTIM,
      '21 other members',
    ])
    assert.equal(xAxis.min, 1.8e9)
  })

  test('keeps the part of a pod name that differs', () => {
    const pods = [
      'loki-querier-6d8f7c9b54-x7k2p-91ac03fe',
      'loki-querier-6d8f7c9b54-b4n9q',
      'a-very-long-release-name-ingester-zone-a-0',
      'web-1',
    ]
    assert.deepEqual(pods.map(distinctNames(pods)), [
      'loki-querier-x7k2p',
      'loki-querier-b4n9q',
      '…-name-ingester-zone-a-0',
      'web-1',
    ])
  })
})
