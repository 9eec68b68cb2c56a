import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { MemberTraffic } from '../../../../analysis/records/traffic.ts'
import type { MemberLife } from '../../../../harness/cluster/members/cluster.ts'
import { TrafficLog } from '../../../../harness/run/record/traffic-log.ts'

function sent(member: string, udp: number, tcp: number): MemberTraffic {
  return { member, udp: { packets: udp, bytes: 50 * udp }, tcp: { packets: tcp, bytes: 100 * tcp } }
}

function life(member: string, fromS: number, toS?: number): MemberLife {
  const exit = toS === undefined ? undefined : { code: 0, signal: undefined, atNs: toS * 1e9 }
  return {
    member,
    name: member,
    startedAtNs: fromS * 1e9,
    process: { condition: exit ? 'stopped' : 'running', exit },
  }
}

/** Measures from 10 s to 20 s, in which the members run for 10, 2 and 3 s. */
async function measure(first: MemberTraffic[], last: MemberTraffic[]) {
  let [nowS, counters] = [10, first]
  const lives = [life('a', 0), life('b', 0, 12), life('c', 17)]
  const cluster = { lives, nowNs: () => nowS * 1e9, traffic: async () => counters }
  const log = new TrafficLog(cluster, (atNs) => atNs / 1e9)
  await log.start(false)
  nowS = 20
  counters = last
  return await log.stop()
}

test('rates exclude earlier traffic and the time for which members were not running', async () => {
  const before = [sent('a', 100, 100), sent('b', 5, 0)]
  assert.deepEqual(await measure(before, [sent('a', 120, 110), sent('b', 9, 0), sent('c', 6, 5)]), {
    packetsPerMemberPerSecond: 3,
    bytesPerMemberPerSecond: 200,
    members: [sent('a', 20, 10), sent('b', 4, 0), sent('c', 6, 5)],
  })
})

test('traffic is unknown if the counters of a member are lost', async () => {
  assert.equal(await measure([], [sent('a', 1, 1)]), undefined)
})

test('a reply that waited for the harness does not distort the rate', async () => {
  for (const stallsS of [[2], [0, 2]]) {
    let nowS = 10
    const traffic = async () => {
      const counters = [sent('a', 180 * nowS, 0)]
      nowS += stallsS.shift() ?? 0
      return counters
    }
    const cluster = { lives: [life('a', 0)], nowNs: () => nowS * 1e9, traffic }
    const log = new TrafficLog(cluster, (atNs) => atNs / 1e9)
    await log.start(false)
    nowS = 20
    assert.equal((await log.stop()).packetsPerMemberPerSecond, 180)
  }
})
