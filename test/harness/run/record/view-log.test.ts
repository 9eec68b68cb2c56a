import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import type { AgentEvent } from '../../../../agent/contract.ts'
import { outagesOf } from '../../../../analysis/metrics/detection/outages.ts'
import { ViewLog } from '../../../../harness/run/record/view-log.ts'
import { faultOf } from '../../../support/fault-of.ts'
import { ns } from '../../../support/measured-agents.ts'

type MemberEvent = Extract<AgentEvent, { event: 'member' }>

const AGENTS = ['a', 'b', 'c', 'd']
const OTHERS = ['b', 'c', 'd']
const BEGAN_S = 10

/** Times are in seconds since the start of the measurement. */
function says(
  agent: string,
  peer: string,
  state: MemberEvent['state'],
  atS: number,
  incarnation = 0,
) {
  const timeNs = ns(BEGAN_S + atS)
  return { event: 'member', agent, peer, timeNs, state, incarnation, why: 'gossip' } as const
}

/** Two members suspect each other and refute it so often that the events overflow the buffer. */
function* restless(fromS: number, toS: number, changes: number): Generator<MemberEvent> {
  const stepS = (toS - fromS) / changes
  for (let change = 0; change < changes; change += 1) {
    const state = change % 2 === 0 ? 'suspect' : 'alive'
    yield says('c', 'd', state, fromS + change * stepS, Math.ceil(change / 2))
  }
}

function logOf(faults: Parameters<typeof outagesOf>[0] = []) {
  const truth = { outages: () => outagesOf(faults), agents: () => AGENTS, oldNewsS: 5 }
  const log = new ViewLog(truth)
  for (const agent of AGENTS) {
    for (const peer of AGENTS) if (agent !== peer) log.take(says(agent, peer, 'alive', -1))
  }
  log.begin(ns(BEGAN_S))
  return log
}

describe('membership state changes', () => {
  test('are evaluated in time order, whatever their order of arrival', () => {
    const log = logOf()
    log.take(says('b', 'a', 'alive', 4, 1))
    log.take(says('b', 'a', 'suspect', 3))
    const { accusations, falsePositives } = log.conclude(ns(BEGAN_S + 60))
    assert.deepEqual(
      accusations.map(({ startedAtS, outcome }) => [startedAtS, outcome]),
      [[3, 'refuted']],
    )
    assert.deepEqual(falsePositives, { suspicions: 1, deaths: 0 })
  })

  test('about addresses outside the run are not evaluated, and those addresses are listed', () => {
    const log = logOf()
    for (const stranger of ['x', 'y', 'x']) log.take(says('a', stranger, 'dead', 3))
    assert.deepEqual(log.conclude(ns(BEGAN_S + 60)).falsePositives, { suspicions: 0, deaths: 0 })
    assert.deepEqual(log.unknownMembers, ['x', 'y'])
  })

  test('count up to the end of the measurement', () => {
    const log = logOf()
    log.take(says('b', 'a', 'suspect', 60))
    log.take(says('b', 'a', 'dead', 61))
    assert.deepEqual(log.conclude(ns(BEGAN_S + 60)).accusations, [])
  })

  test('give the same result when they overflow the buffer', () => {
    const faults = [faultOf('crash', 'a', 100, 300)]
    const log = logOf(faults)
    const changes = 600_000
    const crash = [
      ...OTHERS.map((agent, index) => says(agent, 'a', 'suspect', 101 + index)),
      ...OTHERS.map((agent, index) => says(agent, 'a', 'dead', 110 + index)),
      ...OTHERS.map((agent, index) => says(agent, 'a', 'alive', 301 + index, 1)),
    ]
    for (const event of restless(0, 1000, changes)) {
      while ((crash[0]?.timeNs ?? Number.POSITIVE_INFINITY) < event.timeNs) {
        log.take(crash.shift() as MemberEvent)
      }
      log.take(event)
    }
    const { accusations, falsePositives, detection } = log.conclude(ns(BEGAN_S + 1000))
    assert.deepEqual(falsePositives, { suspicions: changes / 2, deaths: 0 })
    assert.equal(accusations.length, 10_000, 'so many are told one by one')
    assert.deepEqual(detection, [
      {
        member: 'a',
        goneAtS: 100,
        firstSuspectS: 1,
        firstDeadS: 10,
        allDeadS: 12,
        survivors: 3,
        detectedBy: 3,
        backAtS: 300,
        rejoinedAtS: 303,
      },
    ])
    assert.ok(log.table.rows.length <= 2 ** 17)
  })

  test('before the measurement give the state at its start', () => {
    const truth = { outages: () => [], agents: () => AGENTS, oldNewsS: 5 }
    const log = new ViewLog(truth)
    for (const event of restless(-9, -1, 200_000)) log.take(event)
    log.take(says('c', 'd', 'suspect', -0.5, 100_000))
    log.begin(ns(BEGAN_S))
    log.take(says('c', 'd', 'dead', 2, 100_000))
    const { accusations } = log.conclude(ns(BEGAN_S + 60))
    assert.deepEqual(
      accusations.map(({ startedAtS, outcome }) => [startedAtS, outcome]),
      [[2, 'confirmed']],
    )
    assert.ok(log.table.rows.length < 200_000)
  })
})
