import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { mergeLogs } from '../../../../analysis/compat/member-log/merge-logs.ts'
import { MemberLogParser } from '../../../../analysis/compat/member-log/parse-member-log.ts'

/** `aheadS` is the offset of the log's clock. */
function logOf(name: string, aheadS: number, events: readonly (readonly [number, string])[]) {
  const parser = new MemberLogParser()
  for (const [atS, said] of events) {
    const time = new Date(1.7e12 + (atS + aheadS) * 1000).toISOString()
    parser.take(`${time} [INFO] ${said}`)
  }
  return { name, log: parser.end() }
}

const failed = (member: string) => `serf: EventMemberFailed: ${member} 10.0.0.1`
const joined = (member: string) => `serf: EventMemberJoin: ${member} 10.0.0.1`
const shared = [
  [10, failed('c')],
  [20, joined('c')],
  [57, failed('c')],
] as const

describe('logs of several members', () => {
  test('are aligned to one clock', () => {
    const more = [[60, failed('d')]] as const
    const logs = [logOf('a', 0, [...shared, ...more]), logOf('b', 3600, shared)]
    const { changes, aheadS } = mergeLogs(logs)
    assert.deepEqual([...aheadS], [['b', 3600]])
    const ofB = changes
      .filter(({ agent }) => agent === 'b')
      .map(({ atS }) => Math.round(atS - 1.7e9))
    assert.deepEqual(ofB, [10, 20, 57])
  })

  test('use one name for a Docker member across its changing ids', () => {
    const met = (id: string) => `Node ${id}/10.0.0.2, joined gossip cluster`
    const suspect = (id: string) => `memberlist: Suspect ${id} has failed, no acks received`
    const accuser = logOf('web1', 0, [
      [0, met('aaaaaaaaaaaa')],
      [1, suspect('aaaaaaaaaaaa')],
      [200, met('bbbbbbbbbbbb')],
      [201, suspect('bbbbbbbbbbbb')],
    ])
    const accused = logOf('web2', 0, [
      [
        200,
        'New memberlist node - Node:web2 will use memberlist nodeID:bbbbbbbbbbbb with config:&{',
      ],
    ])
    const namesIn = (logs: Parameters<typeof mergeLogs>[0]) =>
      new Set(mergeLogs(logs).changes.map(({ member }) => member))
    assert.deepEqual(namesIn([accuser, accused]), new Set(['web2']))
    assert.deepEqual(namesIn([accuser]), new Set(['10.0.0.2']))
  })

  test('keep their times where the clocks agree', () => {
    assert.equal(mergeLogs([logOf('a', 0, shared), logOf('b', 0.4, shared)]).aheadS.size, 0)
    const every = Array.from({ length: 12 }, (_, index) => [600 * index, failed('x')] as const)
    // One member joined later, and the log of another ended earlier.
    for (const part of [every.slice(6), every.slice(0, 6)]) {
      assert.equal(mergeLogs([logOf('a', 0, every), logOf('b', 0, part)]).aheadS.size, 0)
    }
  })

  test('count a suspicion once even if both sides log it', () => {
    const accused = logOf('b', 0, [[2, 'memberlist: Refuting a suspect message (from: a)']])
    const accuser = logOf('a', 0, [[1, 'memberlist: Suspect b has failed, no acks received']])
    const suspicions = (logs: Parameters<typeof mergeLogs>[0]) =>
      mergeLogs(logs).changes.filter(({ status }) => status === 'suspect').length
    assert.equal(suspicions([accused, accuser]), 1)
    assert.equal(suspicions([accused]), 1)
  })

  test('apply a refutation, with its time, to every member that held the suspicion', () => {
    const suspect = 'memberlist: Suspect x has failed, no acks received'
    const accusers = ['a', 'b'].map((name) =>
      logOf(name, 0, [
        [1, suspect],
        [8, suspect],
      ]),
    )
    // Its clock is slightly behind, and it names only one of the reporters.
    const objection = 'memberlist: Refuting a suspect message (from: a)'
    const accused = logOf('x', -0.5, [
      [1.2, objection],
      [8.2, objection],
    ])
    for (const logs of [
      [...accusers, accused],
      [accused, ...accusers],
    ]) {
      const { changes } = mergeLogs(logs)
      for (const accuser of ['a', 'b']) {
        assert.deepEqual(
          changes.filter(({ agent }) => agent === accuser).map(({ status }) => status),
          ['suspect', 'alive', 'suspect', 'alive'],
        )
      }
    }
  })

  test('from one datacenter use one name for each Consul server', () => {
    const log = (datacenter: string) =>
      logOf('a', 0, [
        [0, `        Datacenter: '${datacenter}' (Segment: '')`],
        [1, joined('b.dc1')],
        [1, joined('b')],
      ])
    const membersIn = (...logs: Parameters<typeof mergeLogs>[0]) =>
      new Set(mergeLogs(logs).changes.map(({ member }) => member)).size
    assert.equal(membersIn(log('dc1')), 1)
    assert.equal(membersIn(log('dc1'), log('dc2')), 2)
  })

  test('from Alertmanager identify members by address, because names change at each start', () => {
    const joined = (node: string, address: string) =>
      `component=cluster received=NotifyJoin node=${node} addr=${address}`
    const [one, other] = ['01MAK2DM5R536G5T3HWKMS8421', '01MAK2DM5C79BNE6FT23403VWT']
    const first = logOf('', 0, [
      [0, 'msg="Starting Alertmanager" version="(version=0.25.0)"'],
      [0, joined(one, '10.0.0.1:9094')],
      [0, joined(other, '10.0.0.4:9094')],
      [1, `memberlist: Failed ping: ${other} (timeout reached)`],
    ])
    assert.equal(first.log.name, '10.0.0.1:9094')
    // This log begins later, and does not state the addresses of the members.
    const second = logOf('10.0.0.2:9094', 0, [
      [2, `memberlist: Suspect ${other} has failed, no acks received`],
      [3, `component=cluster received=NotifyLeave node=${other} addr=10.0.0.4:9094`],
    ])
    const { changes, unreached } = mergeLogs([{ ...first, name: '10.0.0.1:9094' }, second])
    assert.deepEqual(
      changes.slice(-2).map(({ member, status }) => [member, status]),
      [
        ['10.0.0.4:9094', 'suspect'],
        ['10.0.0.4:9094', 'dead'],
      ],
    )
    assert.equal(unreached[0]?.member, '10.0.0.4:9094')
  })

  test('are joined if they have the same name, as after a restart or log rotation', () => {
    const parts = [logOf('a', 0, [[1, failed('c')]]), logOf('a', 0, [[9, failed('d')]])]
    const { changes } = mergeLogs([...parts, logOf('b', 0, [[5, failed('c')]])])
    assert.deepEqual(
      changes.map(({ agent, member }) => `${agent} ${member}`),
      ['a c', 'b c', 'a d'],
    )
  })
})
