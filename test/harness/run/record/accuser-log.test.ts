import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { AccuserLog } from '../../../../harness/run/record/accuser-log.ts'
import {
  A,
  B,
  measuredProcess,
  newMeasurement,
  ns,
  ready,
  stats,
} from '../../../support/measured-agents.ts'

const CPU = { usedS: 0.1, waitedS: 1.2, withinS: 4 }
const one = measuredProcess()

function suspects(agent: string, atS: number, by: string) {
  const about = { peer: 'c', state: 'suspect', incarnation: 0, why: 'gossip' } as const
  return { event: 'member', agent, timeNs: ns(atS), by, ...about } as const
}

function report(atS: number, localHealth: number, garbageS: number) {
  const none = { count: 0, totalNs: 0, maxNs: 0 }
  const protocol = { count: 1, totalNs: ns(garbageS), maxNs: ns(garbageS) }
  const runtime = { telemetryDelay: none, gc: { protocol, telemetry: none } }
  return stats(A, atS, {}, { localHealth, runtime })
}

function measured() {
  const measurement = newMeasurement()
  measurement.begin(ns(10))
  return measurement
}

describe('the health of a reporter', () => {
  test('comes from its statistics before and after the suspicion, and from its CPU waits', () => {
    const log = new AccuserLog((pid) => (pid === one.pid ? CPU : undefined))
    for (const event of [report(11, 1, 0.5), suspects(A, 12, A), report(16, 3, 0.75)]) {
      log.take(one, event)
    }
    log.take(one, report(21, 7, 3))
    assert.deepEqual(log.states(measured()), [
      { agent: A, atS: 2, cpu: CPU, localHealth: 3, garbage: { tookS: 0.25, withinS: 5 } },
    ])
  })

  test('is unknown without statistics, also after a restart', () => {
    const log = new AccuserLog()
    log.take(one, report(11, 4, 0.5))
    log.take(one, ready(A, 12))
    log.take(one, suspects(A, 13, A))
    const unknown = { cpu: null, localHealth: null, garbage: null }
    assert.deepEqual(log.states(measured()), [{ agent: A, atS: 3, ...unknown }])
  })

  test('is recorded once a second within the measurement, and not for gossiped suspicions', () => {
    const log = new AccuserLog()
    for (const atS of [9, 12, 12.5, 13.5]) log.take(one, suspects(A, atS, A))
    log.take(one, suspects(B, 12, A))
    assert.deepEqual(
      log.states(measured()).map(({ agent, atS }) => [agent, atS]),
      [
        [A, 2],
        [A, 3.5],
      ],
    )
  })

  test('is kept for the most recent suspicions if there are many', () => {
    const log = new AccuserLog()
    for (let atS = 10; atS < 30_010; atS++) log.take(one, suspects(A, atS, A))
    const states = log.states(measured())
    assert.ok(states.length >= 5000 && states.length <= 10_000, `${states.length}`)
    assert.equal(states.at(-1)?.atS, 29_999)
  })
})
