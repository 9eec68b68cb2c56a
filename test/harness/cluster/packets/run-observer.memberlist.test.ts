import assert from 'node:assert/strict'
import { monitorEventLoopDelay } from 'node:perf_hooks'
import { describe, test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { MemberlistDecoder } from '../../../../analysis/readers/decoders/memberlist.ts'
import { RunObserver } from '../../../../harness/cluster/packets/run-observer.ts'
import { ipPacket } from '../../../support/ip-packet.ts'
import { compound, datagram } from '../../../support/memberlist-datagrams.ts'
import { SerfCluster, serfMissing } from '../../../support/serf-cluster.ts'

const REAL = '127.0.0.1:17946'
const FAKE = '127.0.0.2:17950'
const ACK_1 = Buffer.from('0281a55365714e6f01', 'hex')

type Said = readonly [from: string, to: string, payload: Uint8Array, protocol?: 'udp' | 'tcp']

/** Packets a millisecond apart. */
function watched(...packets: readonly Said[]) {
  const packetObserver = new RunObserver(new MemberlistDecoder())
  const told = packets.flatMap(([from, to, payload, protocol = 'udp'], index) => {
    const sentNs = (index + 1) * 1e6
    const bytes = ipPacket({ protocol, from, to, payload })
    return packetObserver.take({ sentNs, arrivesNs: sentNs + 1000, bytes })
  })
  return { packetObserver, told: [...told, ...packetObserver.report(1e9)] }
}

describe('memberlist members', () => {
  test('refer to each other by names, which are resolved to addresses', () => {
    const { told } = watched([REAL, FAKE, compound([datagram('ping'), datagram('suspect')])])
    assert.deepEqual(told, [
      {
        event: 'member',
        agent: REAL,
        timeNs: 1e6,
        peer: FAKE,
        state: 'suspect',
        incarnation: 1,
        why: 'probe-failed',
        by: REAL,
      },
    ])
  })

  test('whose address is unknown change no view', () => {
    const { told, packetObserver } = watched([REAL, FAKE, datagram('suspect')])
    assert.deepEqual(told, [])
    assert.deepEqual(packetObserver.statistics.unread, {})
  })

  test('may ack over TCP, which counts as an answer but not as an RTT sample', () => {
    const ephemeral = '127.0.0.1:40000'
    const { told, packetObserver } = watched(
      [REAL, FAKE, datagram('ping')],
      [FAKE, REAL, datagram('user')],
      [ephemeral, FAKE, datagram('ping'), 'tcp'],
      [FAKE, ephemeral, ACK_1, 'tcp'],
    )
    const [cycle] = told
    assert.ok(cycle?.event === 'probes')
    assert.deepEqual(cycle.rows, [[1, 0, 1e6, 1e6, 4e6 + 1000, 'acked-indirect']])
    const { cycles, answers } = packetObserver.statistics
    assert.deepEqual([cycles.byStream, cycles.acked, answers.count], [1, 0, 0])
    const { received } = packetObserver.statistics.trafficOf(REAL).totals()
    assert.deepEqual(received, { other: { count: 1, bytes: datagram('user').length } })
  })
})

test('the events derived from the packets of Serf members match their logs', {
  skip: await serfMissing(),
}, async () => {
  await using cluster = await SerfCluster.start(4, 'local')
  const { told, log, members, packetObserver } = cluster
  const opinions = (state: string) =>
    told.filter((event) => event.event === 'member').filter((event) => event.state === state)
  // An update that gossip has lost arrives with the next state sync, half a minute later.
  assert.ok(
    await cluster.until(() => opinions('alive').length >= 12),
    `only ${opinions('alive').length} joins were seen:\n${log.map(({ member, text }) => `${member.name} ${text}`).join('\n')}`,
  )
  const { acked } = packetObserver.statistics.cycles
  assert.ok(await cluster.until(() => packetObserver.statistics.cycles.acked >= acked + 16))
  const { timedOut } = packetObserver.statistics.cycles
  const suspected = opinions('suspect').length
  assert.deepEqual(opinions('dead'), [])

  const [victim] = members.splice(-1)
  assert.ok(victim !== undefined)
  const stalls = monitorEventLoopDelay({ resolution: 10 })
  stalls.enable()
  victim.command.signal('SIGKILL')
  const killedNs = Number(process.hrtime.bigint())
  const failed = () => log.filter(({ text }) => text.includes(`EventMemberFailed: ${victim.name} `))
  const isOver = () => opinions('dead').length === 3 && failed().length === 3
  assert.ok(await cluster.until(isOver), 'three survivors give it up')
  // A stall is recorded at the monitor's next tick.
  await sleep(20)
  stalls.disable()
  // A probe of a live member fails only if the machine stalls, and then Serf logs it too.
  const missed = log.filter(
    ({ text, atNs }) =>
      text.includes('no acks received') && (atNs < killedNs || !text.includes(victim.name)),
  ).length
  assert.ok(
    log.some(({ text }) => text.includes(`Suspect ${victim.name} has failed, no acks received`)),
  )
  assert.ok(
    timedOut <= missed && suspected <= 4 * missed,
    `${timedOut} timed out, ${suspected} suspected`,
  )
  for (const { agent, peer, timeNs } of opinions('dead')) {
    assert.equal(peer, victim.address)
    const logged = failed().find(({ member }) => member.address === agent)
    // A gossip interval is 0.1 s; the rest is for a busy machine. A line's time is when this process read it.
    assert.ok(Math.abs(timeNs - (logged?.atNs ?? 0)) < 1.5e9 + stalls.max)
  }
  const suspicions = told
    .filter((event) => event.event === 'suspicion')
    .filter(({ outcome }) => missed === 0 || outcome !== 'refuted')
  assert.equal(suspicions.length, 3)
  for (const { outcome, accusers } of suspicions) {
    assert.equal(outcome, 'confirmed')
    assert.ok(accusers.length > 0)
    assert.ok(accusers.every(({ by }) => members.some(({ address }) => address === by)))
  }
  assert.deepEqual(packetObserver.statistics.unread, {})
})
