import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { test } from 'node:test'
import { MemberlistDecoder } from '../../../../analysis/readers/decoders/memberlist.ts'
import { unsealWith } from '../../../../harness/cluster/packets/unseal.ts'
import { SerfCluster, serfMissing } from '../../../support/serf-cluster.ts'

test('encrypted Serf traffic is decoded only with its key', {
  skip: await serfMissing(),
}, async () => {
  const key = randomBytes(32)
  for (const known of [true, false]) {
    const decoder = new MemberlistDecoder(unsealWith([randomBytes(16), ...(known ? [key] : [])]))
    await using cluster = await SerfCluster.start(2, 'local', { decoder, key })
    const { packetObserver } = cluster
    const acked = () => packetObserver.statistics.cycles.acked
    const unread = () => Object.keys(packetObserver.statistics.unread)
    assert.ok(await cluster.until(() => acked() >= 2 || unread().length > 0))
    assert.deepEqual(unread(), known ? [] : ['unreadable, or encrypted'])
    assert.equal(acked() > 0, known)
  }
})
