import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { AgentEvent } from '../../../../agent/contract.ts'
import { translateTimes } from '../../../../harness/cluster/hosts/translate-times.ts'

const later = (timeNs: number) => timeNs + 1000
const agent = '10.0.0.1:9000'

test('all timestamps of an event are converted, and no other field', () => {
  const events: [AgentEvent, AgentEvent][] = [
    [
      { event: 'member', agent, timeNs: 5, peer: 'b', state: 'dead', incarnation: 7 },
      { event: 'member', agent, timeNs: 1005, peer: 'b', state: 'dead', incarnation: 7 },
    ],
    [
      { event: 'members', agent, timeNs: 5, peers: ['b'], rows: [[3, 0, 'alive', 4, 'joined']] },
      {
        event: 'members',
        agent,
        timeNs: 1005,
        peers: ['b'],
        rows: [[1003, 0, 'alive', 4, 'joined']],
      },
    ] as never,
    [
      {
        event: 'probes',
        agent,
        timeNs: 90,
        targets: ['b'],
        rows: [
          [1, 0, 10, 20, 30, 'acked'],
          [2, 0, 40, 50, null, 'timed-out'],
        ],
        arrivals: [[1, 28, 29], null],
      },
      {
        event: 'probes',
        agent,
        timeNs: 1090,
        targets: ['b'],
        rows: [
          [1, 0, 1010, 1020, 1030, 'acked'],
          [2, 0, 1040, 1050, null, 'timed-out'],
        ],
      },
    ],
  ]
  for (const [event, translated] of events) {
    assert.deepEqual(translateTimes(event, later), translated)
  }
})

test('events that are useful only with the times of another host are dropped', () => {
  const answers: AgentEvent = { event: 'answers', agent, timeNs: 5, peers: [], rows: [] }
  assert.equal(translateTimes(answers, later), undefined)
})
