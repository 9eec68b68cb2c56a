/** The phases and their lock step, with the real script around a model of a member, on virtual time. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { configFrom } from '../../../agent/protocol/presets.ts'
import { PeerPhases } from '../../../harness/cost/peer-phases.ts'
import { peerWork } from '../../../harness/cost/peer-work.ts'
import { NEVER } from '../../../harness/machine/wait.ts'
import { PacedScript } from '../../../harness/peers/script/paced-script.ts'
import { VirtualClock } from '../../support/virtual-machine/clock.ts'

const WORK = peerWork('memberlist', 40)
const MEMBER = 'member'
const protocol = configFrom('lan')

/**
 * Like memberlist, it acks at once and handles broadcasts later. `traits` has its faults, `sleepMs` its sleep for each
 * broadcast, `waitMs` its wait for a CPU, and `goroutineMs` the life of a goroutine that each probe starts.
 */
function clusterWith(traits = {}) {
  const running = Array.from({ length: WORK.initialPeers }, (_, index) => `p${index}`)
  const dialect = { sizeOf: () => 10, roomBytes: () => 50, publish: (_, key) => ({ key }) }
  const script = new PacedScript({
    peers: running,
    isPeer: (one) => one !== MEMBER,
    protocol,
    dialect,
  })
  const known = new Map(running.map((member) => [member, { status: 'alive', incarnation: 1 }]))
  const [inbox, queue, received] = [[], [], new Set()]
  const used = { usedS: 0, waitedS: 0, isRunnable: false, acks: 0, goroutines: 0 }
  let [joined, published, begun] = [running.length, 0, { ...used }]
  const feed = (input) => {
    for (const effect of script.handle(input)) setTimeout(() => receive(effect), 1)
  }
  const send = (to, message) =>
    feed({ kind: 'message', from: MEMBER, to, message: { broadcasts: [], ...message } })
  const apply = (update) => {
    const { member, status, incarnation, key } = update
    if (key !== undefined) return key === traits.drops || received.add(key)
    if (member === MEMBER) {
      const refute = () => {
        used.usedS += 1e-5
        queue.push({ member, status: 'alive', incarnation: incarnation + 1 })
      }
      return traits.neverRefutes || setTimeout(refute, traits.refuteMs ?? 0)
    }
    if (
      known.get(member)?.status === status ||
      (status === 'alive' ? traits.ignoresJoins : traits.keepsPeers)
    )
      return
    known.set(member, update)
    if (!traits.neverGossips) queue.push(update)
  }
  const handleNext = () => {
    used.usedS += 1e-5
    used.waitedS += (traits.waitMs ?? 0) / 1000
    apply(inbox.shift())
    used.isRunnable = inbox.length > 0 && traits.sleepMs === undefined
    if (inbox.length > 0) setTimeout(handleNext, traits.sleepMs ?? traits.waitMs)
  }
  const receive = ({ kind, from, message }) => {
    used.usedS += 1e-5
    if (kind === 'sync') return traits.ignoresSyncs || feed({ kind: 'state', updates: [] })
    if (message.kind === 'ping-req' || (message.kind === 'ping' && !traits.ignoresPings)) {
      used.acks++
      send(from, { kind: 'ack', sequence: message.sequence, broadcasts: queue.splice(0, 3) })
    }
    if (
      message.broadcasts.length > 0 &&
      inbox.push(...message.broadcasts) === message.broadcasts.length
    ) {
      used.isRunnable = traits.sleepMs === undefined
      setTimeout(handleNext, 1)
    }
    if (traits.syncsByItself) feed({ kind: 'state', updates: [] })
  }
  const isListed = (peer) => ['alive', 'suspect'].includes(known.get(peer)?.status)
  const peers = {
    running,
    probeIntervalMs: traits.probeIntervalMs ?? protocol.probeIntervalMs,
    get missing() {
      return peers.running.filter((peer) => !isListed(peer)).length
    },
    isGone: (peer) => !isListed(peer),
    join() {
      peers.running = [...peers.running, `p${joined}`]
      feed({ kind: 'change', change: 'join', peer: `p${joined++}` })
      return peers.running.at(-1)
    },
    stop(change, peer) {
      peers.running = peers.running.filter((one) => one !== peer)
      feed({ kind: 'change', change, peer })
    },
    sync: () => feed({ kind: 'sync' }),
    publish: (payload) => feed({ kind: 'publish', payload }),
    drain: (isOn) => feed({ kind: 'drain', isOn }),
    pace: feed,
    async status() {
      const { counts, isDraining, backlog, outstanding } = script
      const dropped = traits.dropped ?? 0
      return {
        counts: { ...counts },
        isDraining,
        backlog,
        outstanding,
        pid: 0,
        unreadable: null,
        dropped,
      }
    },
  }
  let lastCommand = ''
  const meter = {
    hasStoppedTimers: true,
    activity: () => ({ ...used }),
    holdings: async () => ({ goroutines: used.goroutines }),
    levels: async () => ({ liveBytes: 1 }),
    async begin() {
      begun = { ...used }
    },
    end: async () => ({
      totals: {
        instructions: used.acks - begun.acks,
        goroutines: used.goroutines - begun.goroutines,
      },
    }),
    tell(command) {
      const isSkipped = traits.skipsAfterExpiry && lastCommand === 'expire'
      lastCommand = command
      if (isSkipped) return true
      if ((command === 'cycle' || command === 'time-out') && !traits.neverProbes) {
        send(peers.running[0], { kind: 'ping', sequence: 0 })
        if (traits.goroutineMs !== undefined) {
          used.goroutines++
          setTimeout(() => used.goroutines--, traits.goroutineMs)
        }
      }
      return true
    },
  }
  const metered = {
    cluster: { peers },
    protocol,
    measured: MEMBER,
    signal: NEVER,
    canPublish: true,
    meterOf: () => meter,
    publish() {},
    nextPayload: () => `u${published++}`,
    receipts: () => received.size,
    profile: async () => async () => undefined,
  }
  feed({ kind: 'state', updates: [{ member: MEMBER, status: 'alive', incarnation: 1 }] })
  return new PeerPhases(metered, peers, WORK)
}

async function perform(name, traits) {
  using clock = new VirtualClock()
  const phases = clusterWith(traits)
  return await clock.run(phases.perform(name).then((phase) => phase && phases.confirmLeaks(phase)))
}

test('a healthy member does the work of each phase without blocking', async () => {
  const results = []
  for (const name of ['join', 'idle', 'sync', 'updates', 'suspicion', 'turnover', 'retained']) {
    const { work, done = 1, totals } = await perform(name)
    results.push([work, done, (totals.blockedS ?? 0) / work < 0.015])
  }
  assert.deepEqual(
    results,
    [10, 16, 3, 128, 32, 4, 1].map((work) => [work, 1, true]),
  )
})

test('a member gets the same pings whether it is fast, waits for a CPU or sleeps briefly', async () => {
  const pings = []
  for (const traits of [{}, { waitMs: 300 }, { sleepMs: 15 }])
    pings.push((await perform('join', traits)).totals.instructions)
  assert.deepEqual(pings, [5, 5, 5])
})

test('a soak hardly waits for a probe that the member skips when it forgets peers', async () => {
  const durationMs = async (traits) => {
    using clock = new VirtualClock()
    const startMs = performance.now()
    await clock.run(clusterWith(traits).repeat('turnover', 4, { work: {} }))
    return performance.now() - startMs
  }
  const extraMs = (await durationMs({ skipsAfterExpiry: true })) - (await durationMs({}))
  assert.ok(extraMs > 0 && extraMs < 200, `${extraMs}`)
})

test('sleeping is blocking, however long each sleep is, and waiting for a CPU is not', async () => {
  const blocked = []
  for (const traits of [{ waitMs: 300 }, { sleepMs: 15 }, { sleepMs: 100 }])
    blocked.push((await perform('join', traits)).totals.blockedS)
  assert.ok(
    blocked[0] < 0.01 &&
      blocked[1] > 0.25 &&
      blocked[1] < 0.3 &&
      blocked[2] > 0.8 &&
      blocked[2] < 2,
    `${blocked}`,
  )
})

test('a member that gossips nothing is waited for once, which is not blocking', async () => {
  assert.ok((await perform('turnover', { neverGossips: true })).totals.blockedS < 0.05)
})

test('a member that sleeps before it refutes has done all the work, whenever it wakes', async () => {
  const done = []
  for (const refuteMs of [25, 35, 45, 55, 65, 200])
    done.push((await perform('suspicion', { refuteMs })).done)
  assert.deepEqual(done, [1, 1, 1, 1, 1, 1])
})

test('a goroutine is a leak only if it outlasts the timeouts', async () => {
  const leaked = []
  for (const goroutineMs of [9000, 1e6])
    leaked.push((await perform('idle', { goroutineMs })).totals.goroutines)
  assert.ok(leaked[0] <= 3 && leaked[1] === 16, `${leaked}`)
})

test('a member that probes half as often, or never refutes, has done less of the work', async () => {
  const { work, done } = await perform('idle', { probeIntervalMs: 2 * protocol.probeIntervalMs })
  assert.deepEqual([work, done], [32, 0.5])
  assert.equal((await perform('suspicion', { neverRefutes: true })).done, 20 / 32)
})

for (const [traits, phase, signature] of [
  [{ ignoresJoins: true }, 'join', 'did not learn every peer'],
  [{ ignoresJoins: true }, 'turnover', 'did not learn every peer'],
  [{ keepsPeers: true }, 'turnover', 'did not remove every peer that had gone'],
  [{ keepsPeers: true }, 'retained', 'did not remove every peer that had gone'],
  [{ drops: 'u63' }, 'updates', 'did not receive every update'],
  [{ ignoresSyncs: true }, 'sync', 'did not answer a state sync'],
  [{ ignoresPings: true }, 'join', 'did not answer every probe'],
  [{ neverProbes: true }, 'idle', 'stopped probing'],
]) {
  test(`a member that ${Object.keys(traits)} has left the work of ${phase} undone`, async () => {
    const { failure } = await perform(phase, traits).catch((error) => error)
    assert.deepEqual([failure?.kind, failure?.signature], ['work-undone', signature])
  })
}

test("a phase with a member's own state sync has no value", async () => {
  assert.equal(await perform('join', { syncsByItself: true }), undefined)
})

test('a datagram that the peers drop is no failure of the member', async () => {
  await assert.rejects(perform('join', { dropped: 1 }), { name: 'UserError' })
})
