import assert from 'node:assert/strict'
import { test } from 'node:test'
import { PacketStatistics } from '../../../../harness/cluster/packets/packet-statistics.ts'
import { witnessedBy } from '../../../../harness/run/record/witnessed.ts'

const MEMBER = '10.77.0.1:7946'

test('packet statistics are recorded by member and in total', () => {
  const packetStatistics = new PacketStatistics()
  packetStatistics.answers.take(0.002)
  packetStatistics.updateAges.dead.take(0.1)
  packetStatistics.trafficOf(MEMBER).sent('ping', 20)
  packetStatistics.trafficOf(MEMBER).malformed('type 99')
  packetStatistics.refutations.set(MEMBER, 1)
  const { figures, byMember } = witnessedBy(packetStatistics, [MEMBER])
  assert.equal(figures?.answerTime.max, 0.002)
  assert.equal(figures.newsAge.dead.count, 1)
  assert.deepEqual(figures.unread, { 'type 99': 1 })
  assert.deepEqual(byMember.get(MEMBER), {
    messages: {
      sent: { ping: { count: 1, bytes: 20 } },
      received: {},
      malformed: { 'type 99': 1 },
    },
    selfRefutations: 1,
  })
  packetStatistics.clear()
  assert.equal(witnessedBy(packetStatistics, [MEMBER]).figures, null)
})
