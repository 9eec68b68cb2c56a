import assert from 'node:assert/strict'
import { test } from 'node:test'
import { diagnoseStory } from '../../../../analysis/explain/stored-runs/diagnose-story.ts'
import { MemberOutput } from '../../../../analysis/explain/stored-runs/member-output.ts'
import type { ViewChange } from '../../../../analysis/records/view-change.ts'
import { sampleRun } from '../../../support/sample-run.ts'

test('a member that cannot rejoin is inconclusive from the tables, and its logs name the cause', () => {
  const { record } = sampleRun({ agents: 2, durationS: 30 })
  const [peer, member] = [record.perAgent[0]?.agent ?? '', '192.0.2.9:9000']
  const change = (atS: number, agent: string, status: ViewChange['status']): ViewChange => ({
    atS,
    agent,
    member,
    status,
    incarnation: null,
    why: null,
    by: null,
  })
  const changes = [change(-2, peer, 'alive'), change(2, peer, 'left'), change(4, member, 'alive')]
  const output = new MemberOutput(record)
  for (const text of [
    '06 [INFO] agent: joined: 1 nodes',
    `10 [INFO] serf: EventMemberJoin: ${member} 192.0.2.9`,
    '17 [ERR] memberlist: failed to receive: No installed keys could decrypt the message from=192.0.2.9:41001',
  ])
    output.push(JSON.stringify({ process: 0, line: `2026/03/09 10:00:${text}` }))
  const story = { label: 'run', changes, doubts: [] }
  assert.equal(diagnoseStory(story).status, 'inconclusive')
  const { findings } = diagnoseStory(story, output.end(changes))
  assert.deepEqual(
    findings.map((one) => [one.member, one.cause, one.fromS]),
    [[member, 'key-mismatch', 5]],
  )
})

test('peers that have no route to one member are not blamed for its address', () => {
  const { record } = sampleRun({ agents: 3, durationS: 30 })
  const [first = '', second = ''] = record.perAgent.map(({ agent }) => agent)
  const member = '192.0.2.1:9000'
  const changes = [first, second].map(
    (agent): ViewChange => ({
      atS: 0,
      agent,
      member,
      status: 'alive',
      incarnation: null,
      why: null,
      by: null,
    }),
  )
  /** By sender: the addresses that it fails to send to. */
  const verdicts = (targets: string[][], error = 'network is unreachable') => {
    const output = new MemberOutput(record)
    for (const [process, addresses] of targets.entries()) {
      const failures = addresses.map(
        (to) => `12 [ERR] memberlist: Failed to send gossip to ${to}: sendto: ${error}`,
      )
      for (const text of [`10 [INFO] serf: EventMemberJoin: ${member} 192.0.2.1`, ...failures])
        output.push(JSON.stringify({ process, line: `2026/03/09 10:00:${text}` }))
    }
    const { findings } = diagnoseStory({ label: 'run', changes, doubts: [] }, output.end(changes))
    return findings.map((one) => `${one.member} ${one.cause}`).sort()
  }
  const senders = [`${first} send-failure`, `${second} send-failure`]
  assert.deepEqual(verdicts([[member], [member]]), [`${member} wrong-address`])
  assert.deepEqual(verdicts([[member, second], []]), senders.slice(0, 1))
  assert.deepEqual(
    verdicts([
      [member, second],
      [member, first],
    ]),
    senders,
  )
  assert.deepEqual(verdicts([[member], [member]], 'operation not permitted'), senders)
})
