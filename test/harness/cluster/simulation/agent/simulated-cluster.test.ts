import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { configFrom } from '../../../../../agent/protocol/presets.ts'
import type { ReceivedEvent } from '../../../../../harness/cluster/members/member-rows.ts'
import { SimulatedCluster } from '../../../../../harness/cluster/simulation/agent/simulated-cluster.ts'
import { untunedHeap, useMocks } from '../../../../support/mocks.ts'

useMocks(untunedHeap)

const never = new AbortController().signal
const MINUTE_MS = 60_000

async function start(heard: (event: ReceivedEvent) => void = () => {}, nodes = 5) {
  const options = { nodes, protocol: configFrom('default'), seed: 3 }
  const cluster = new SimulatedCluster(options, (_, event) => heard(event))
  assert.ok(await cluster.until(() => cluster.views.agreedSinceNs !== undefined, MINUTE_MS, never))
  return cluster
}

describe('a simulated cluster', () => {
  test('notices a crash, takes the member back, and simulates an hour without waiting for it', {
    timeout: 2 * MINUTE_MS,
  }, async () => {
    const cluster = await start()
    const [victim = ''] = cluster.addresses
    await cluster.kill(victim)
    assert.equal(cluster.running.length, 4)
    assert.ok(await cluster.until(() => cluster.views.isGoneForAll(victim), MINUTE_MS, never))
    await cluster.restart(victim)
    assert.ok(
      await cluster.until(() => cluster.views.agreedSinceNs !== undefined, MINUTE_MS, never),
    )
    await cluster.wait(60 * MINUTE_MS, never)
    assert.ok(cluster.nowNs() > 3600e9)
  })

  test('gives the same run for the same seed', async () => {
    const story = async () => {
      const events: ReceivedEvent[] = []
      const cluster = await start((event) => events.push(event))
      const lossy = await cluster.disturb({ loss: 0.3 })
      await cluster.wait(MINUTE_MS, never)
      await lossy.end()
      await cluster.report(0, never)
      return events
    }
    const [one, other] = await Promise.all([story(), story()])
    assert.ok(one.length > 100)
    assert.deepEqual(one, other)
  })

  test('passes an error during the simulation to the waiting caller', async () => {
    let isBroken = false
    const cluster = await start(() => {
      if (isBroken) throw new Error('broken')
    })
    isBroken = true
    const [first = ''] = cluster.addresses
    const broken = cluster.until(() => false, MINUTE_MS, never)
    cluster.disturb({ cut: true, from: [first] })
    await assert.rejects(broken, /broken/)
  })

  test('keeps a paused member idle, and lets it catch up when it is resumed', async () => {
    const cluster = await start()
    const [, paused = ''] = cluster.addresses
    cluster.pause(paused)
    assert.deepEqual(await cluster.report(0, never), [paused])
    assert.ok(await cluster.until(() => cluster.views.isGoneForAll(paused), MINUTE_MS, never))
    cluster.resume(paused)
    assert.ok(
      await cluster.until(() => cluster.views.agreedSinceNs !== undefined, MINUTE_MS, never),
    )
  })

  test('reports a graceful leave as left', async () => {
    const cluster = await start()
    const [first = '', leaver = ''] = cluster.addresses
    await cluster.leave(leaver)
    assert.equal(cluster.running.includes(leaver), false)
    assert.equal(cluster.views.of(first, leaver)?.state, 'left')
  })

  test('an interruption ends all waiting at once', async () => {
    const cluster = await start()
    const controller = new AbortController()
    setTimeout(() => controller.abort(), 20)
    await cluster.wait(Number.POSITIVE_INFINITY, controller.signal)
  })

  for (const [weather, knobs] of [
    [{}, {}],
    [{ loss: 0.05 }, {}],
    // Acks arrive just as the probes time out.
    [{ delayMs: 4 }, { probeTimeoutMs: 8 }],
  ] as const) {
    const where = JSON.stringify({ ...weather, ...knobs })
    test(`shortcuts give the same events as delivering every packet: ${where}`, async () => {
      /** The members' events. With `isCarried`, every packet is queued for zero time, which disables the shortcuts. */
      const story = async (seed: number, isCarried: boolean) => {
        const events: ReceivedEvent[] = []
        const options = { nodes: 20, protocol: configFrom('default', knobs), seed }
        const cluster = new SimulatedCluster(options, (_, event) => events.push(event))
        if (isCarried) await cluster.disturb({ starvedMs: Number.MIN_VALUE })
        await cluster.disturb(weather)
        await cluster.wait(15_000, never)
        if (!('delayMs' in weather)) {
          const [, paused = '', , , , victim = ''] = cluster.addresses
          await cluster.kill(victim)
          // Long enough for some members to suspect it, and for it to refute that.
          cluster.pause(paused)
          await cluster.wait(3000, never)
          cluster.resume(paused)
        }
        await cluster.wait(22_000, never)
        await cluster.report(0, never)
        return events.map((event) => JSON.stringify(event)).toSorted()
      }
      for (let seed = 1; seed <= 10; seed++) {
        assert.deepEqual(await story(seed, false), await story(seed, true), `seed ${seed}`)
      }
    })
  }

  test('continues after all members are killed, and after a member is killed right after its start', async () => {
    const cluster = await start()
    for (const member of cluster.addresses) await cluster.kill(member)
    await cluster.wait(MINUTE_MS, never)
    for (const member of cluster.addresses) await cluster.restart(member)
    await cluster.kill(await cluster.join())
    assert.ok(await cluster.until(() => cluster.views.isAgreed, MINUTE_MS, never))
    assert.equal(cluster.running.length, 5)
  })

  test('has all members at the same virtual time after an interrupted wait', async () => {
    const cluster = await start(() => {}, 300)
    const controller = new AbortController()
    setImmediate(() => controller.abort())
    await cluster.wait(Number.POSITIVE_INFINITY, controller.signal)
    const [victim = ''] = cluster.addresses
    const killedAtNs = await cluster.kill(victim)
    assert.ok(await cluster.until(() => cluster.views.isGoneForAll(victim), MINUTE_MS, never))
    assert.ok(cluster.nowNs() - killedAtNs < 10e9)
  })
})
