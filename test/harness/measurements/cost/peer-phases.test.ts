import assert from 'node:assert/strict'
import { test } from 'node:test'
import { NEVER } from '../../../../harness/machine/wait.ts'
import { PeerPhases } from '../../../../harness/measurements/cost/peer-phases.ts'
import { peerWork } from '../../../../harness/measurements/cost/peer-work.ts'

const WORK = { ...peerWork('memberlist', 20), idleMs: 0 }
const READING = { totals: { instructions: 900 }, durationMs: 1, endedEpochMs: 0 }

/** A member that does all its work at once, unless it has one of these `faults`. */
function memberWith(...faults) {
  const has = (fault) => faults.includes(fault)
  const counts = { pings: 0, pingsAnswered: 0, syncs: 0 }
  const listed = new Set(Array.from({ length: WORK.initialPeers }, (_, index) => `peer-${index}`))
  let [joined, received] = [listed.size, 0]
  const peers = {
    running: [...listed],
    get missing() {
      return peers.running.filter((peer) => !listed.has(peer)).length
    },
    join() {
      peers.running.push(`peer-${joined++}`)
      if (!has('ignores joins')) listed.add(peers.running.at(-1))
      if (has('syncs by itself')) counts.syncs++
    },
    stop(_how, peer) {
      peers.running = peers.running.filter((one) => one !== peer)
      if (!has('keeps peers')) listed.delete(peer)
    },
    isGone: (peer) => !listed.has(peer),
    sync: () => void (has('ignores syncs') || counts.syncs++),
    publish: () => void ((has('drops an update') && received === 63) || received++),
    drain() {},
    status: async () => ({
      counts: { ...counts },
      isDraining: has('ignores pings'),
      unreadable: null,
      dropped: Number(has('loses our datagram')),
    }),
  }
  const meter = {
    begin: async () => 0,
    end: async () => READING,
    untilAsleep: async () => {},
    setCounting: async () => {},
    tell: () => false,
    levels: async () => ({ liveBytes: 1 }),
  }
  const metered = {
    protocol: { probeIntervalMs: 1 },
    signal: NEVER,
    canPublish: true,
    meterOf: () => meter,
    publish() {},
    nextPayload: () => '',
    receipts: () => received,
    profile: async () => async () => undefined,
  }
  const perform = (phase, patienceMs = 0) =>
    new PeerPhases(metered, peers, WORK, patienceMs).perform(phase)
  return { perform, peers, meter, counts }
}

test('a healthy member has a value for the work of each phase', async () => {
  const { perform } = memberWith()
  const works = []
  for (const phase of ['join', 'sync', 'updates', 'turnover', 'retained'])
    works.push((await perform(phase)).work)
  assert.deepEqual(works, [8, 3, 128, 4, 1])
})

for (const [fault, phase, signature] of [
  ['ignores joins', 'join', 'did not learn every peer'],
  ['ignores joins', 'turnover', 'did not learn every peer'],
  ['keeps peers', 'turnover', 'did not remove every peer that had gone'],
  ['keeps peers', 'retained', 'did not remove every peer that had gone'],
  ['drops an update', 'updates', 'did not receive every update'],
  ['ignores syncs', 'sync', 'did not answer a state sync'],
  ['ignores pings', 'join', 'did not answer every probe'],
  ['never probes', 'idle', 'stopped probing'],
]) {
  test(`a member that ${fault} has left the work of ${phase} undone`, async () => {
    const { failure } = await memberWith(fault)
      .perform(phase)
      .catch((error) => error)
    assert.deepEqual([failure?.kind, failure?.signature], ['work-undone', signature])
  })
}

test("a phase with a member's own state sync has no value", async () => {
  assert.equal(await memberWith('syncs by itself').perform('join'), undefined)
})

test('a datagram that the peers drop is no failure of the member', async () => {
  await assert.rejects(memberWith('loses our datagram').perform('join'), { name: 'UserError' })
})

test('counters that stop a cycle later than Valgrind are scaled to its cycles', async () => {
  const { perform, peers, meter, counts } = memberWith()
  const { status } = peers
  // The member probes when the phase has asked five times in a row, which it does only while it waits for a probe.
  let [asked, onAsked] = [0, () => {}]
  peers.status = async () => {
    if (++asked === 5) counts.pingsAnswered++
    const now = await status()
    onAsked()
    return now
  }
  meter.untilAsleep = async () => {
    asked = 0
  }
  meter.end = async (stopped) => {
    await new Promise((resolve) => {
      onAsked = resolve
    })
    counts.pingsAnswered++
    await stopped()
    return { ...READING, totals: { instructions: 900, allocations: 200 } }
  }
  const { totals } = await perform('idle', Number.POSITIVE_INFINITY)
  assert.deepEqual([totals.instructions, totals.allocations], [900, 100])
})
