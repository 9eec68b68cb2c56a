import assert from 'node:assert/strict'
import { existsSync, readFileSync } from 'node:fs'
import { describe, test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { isDeepStrictEqual } from 'node:util'
import { configFrom } from '../../../../agent/protocol/presets.ts'
import { statusOf } from '../../../../harness/cluster/processes/agent-status.ts'
import type { ClusterOptions } from '../../../../harness/cluster/processes/cluster-options.ts'
import { ProcessCluster } from '../../../../harness/cluster/processes/process-cluster.ts'
import { UserError } from '../../../../harness/machine/errors.ts'
import { ownAgent } from '../../../../harness/subjects/own-agent.ts'

const NOBODY = { line() {}, event() {}, ended() {} }
const PATIENCE_MS = 120_000
const FAST = { probeIntervalMs: 50, gossipIntervalMs: 50, leaveMs: 200 }
const never = new AbortController().signal

function options(some: Partial<ClusterOptions> = {}): ClusterOptions {
  return {
    name: 'cluster test',
    nodes: 3,
    agentsPerProcess: 1,
    basePort: 0,
    protocol: configFrom('default', { ...FAST, suspicionMs: 60_000 }),
    seed: 1,
    spans: false,
    transport: 'auto',
    environment: {},
    program: ownAgent(),
    startsWithSeed: true,
    signal: never,
    ...some,
  }
}

function isGone(pid: number): boolean {
  return !existsSync(`/proc/${pid}`) || /\) [ZX] /.test(readFileSync(`/proc/${pid}/stat`, 'utf8'))
}

function converge(cluster: ProcessCluster): Promise<boolean> {
  return cluster.until(() => cluster.views.agreedSinceNs !== undefined, PATIENCE_MS, never)
}

/** A member that waits for a CPU is suspected for a moment, so the views are read until they have settled. */
async function assertSettlesAt(read: () => unknown, expected: unknown): Promise<void> {
  const endMs = performance.now() + PATIENCE_MS
  let actual = await read()
  while (!isDeepStrictEqual(actual, expected) && performance.now() < endMs) {
    await sleep(20)
    actual = await read()
  }
  assert.deepEqual(actual, expected)
}

describe('a cluster', () => {
  test('converges, loses a member, gets it back, and grows', async () => {
    const protocol = configFrom('default', { ...FAST, suspicionMs: 1000 })
    await using cluster = await ProcessCluster.start(options({ protocol }), NOBODY)
    assert.equal(await converge(cluster), true)
    await assertSettlesAt(() => (cluster.views.agreedSinceNs ?? 0) > cluster.startedAtNs, true)
    await assertSettlesAt(() => cluster.views.membersAlive, 3)
    const [first = '', victim = '', third = ''] = cluster.addresses

    await cluster.kill(victim)
    assert.deepEqual(cluster.running, [first, third])
    const isDead = () =>
      [first, third].every((agent) => cluster.views.of(agent, victim)?.state === 'dead')
    assert.equal(await cluster.until(isDead, PATIENCE_MS, never), true)
    await assertSettlesAt(
      async () =>
        (await statusOf(cluster)).map(({ condition, seenAliveBy }) => [condition, seenAliveBy]),
      [
        ['running', 1],
        ['killed', 0],
        ['running', 1],
      ],
    )

    const incarnation = cluster.views.of(first, victim)?.incarnation ?? 0
    await cluster.restart(victim)
    assert.equal(await converge(cluster), true)
    assert.ok((cluster.views.of(first, victim)?.incarnation ?? 0) > incarnation)

    assert.equal(await cluster.join(), cluster.addresses[3])
    assert.equal(await converge(cluster), true)
    await assertSettlesAt(() => cluster.views.membersAlive, 4)
    await assertSettlesAt(async () => (await statusOf(cluster))[3]?.sees, {
      alive: 3,
      suspect: 0,
      dead: 0,
      left: 0,
    })
  })

  test('sees a member that leaves gracefully as left', async () => {
    await using cluster = await ProcessCluster.start(options(), NOBODY)
    await converge(cluster)
    const [first = '', second = '', leaver = ''] = cluster.addresses
    await cluster.leave(leaver)
    assert.deepEqual(cluster.running, [first, second])
    const hasLeft = () =>
      [first, second].every((agent) => cluster.views.of(agent, leaver)?.state === 'left')
    assert.equal(await cluster.until(hasLeft, PATIENCE_MS, never), true)
    assert.equal((await statusOf(cluster))[2]?.condition, 'left')
  })

  test('suspects a member that is paused, and takes it back when it is resumed', async () => {
    await using cluster = await ProcessCluster.start(options(), NOBODY)
    await converge(cluster)
    const [first = '', , paused = ''] = cluster.addresses
    cluster.pause(paused)
    assert.equal((await statusOf(cluster))[2]?.condition, 'paused')
    const isSuspect = () => cluster.views.of(first, paused)?.state === 'suspect'
    assert.equal(await cluster.until(isSuspect, PATIENCE_MS, never), true)
    cluster.resume(paused)
    assert.equal(await converge(cluster), true)
  })

  test('hosts several agents in a process, and refuses to kill one of them alone', async () => {
    await using cluster = await ProcessCluster.start(
      options({ nodes: 7, agentsPerProcess: 3 }),
      NOBODY,
    )
    assert.equal(await converge(cluster), true)
    assert.deepEqual(cluster.processes.map(({ addresses }) => addresses.length).sort(), [1, 3, 3])
    // Processes that started at the same time need distinct numbers too, because their seeds derive from them.
    assert.deepEqual(cluster.processes.map(({ number }) => number).sort(), [0, 1, 2])
    const [, one = ''] = cluster.addresses
    await assert.rejects(cluster.kill(one), /its process hosts 3 agents/)
    assert.throws(() => cluster.pause(one), UserError)
    await assert.rejects(cluster.leave('127.0.0.1:1'), /there is no member 127/)
    await cluster.leave(one)
    assert.equal(await converge(cluster), true)
    assert.equal(cluster.running.length, 6)
  })

  test('starts a multi-agent process only after the agents of the previous one have joined', async () => {
    const order: string[] = []
    await using cluster = await ProcessCluster.start(options({ nodes: 6, agentsPerProcess: 2 }), {
      ...NOBODY,
      event: ({ number }, { event }) => {
        if (event === 'ready' || event === 'joined') order.push(`${event} ${number}`)
      },
    })
    assert.equal(await converge(cluster), true)
    assert.deepEqual(
      order,
      [0, 1, 2].flatMap((number) =>
        ['ready', 'ready', 'joined', 'joined'].map((event) => `${event} ${number}`),
      ),
    )
  })

  test('reports when it is asked to', async () => {
    const reported = new Set<string>()
    await using cluster = await ProcessCluster.start(options(), {
      ...NOBODY,
      event: (_, event) => {
        if (event.event === 'stats') reported.add(event.agent)
      },
    })
    assert.deepEqual(await cluster.report(PATIENCE_MS, never), [])
    assert.deepEqual([...reported].sort(), [...cluster.addresses].sort())
  })

  test('leaves no process behind', async () => {
    let pids: number[] = []
    {
      await using cluster = await ProcessCluster.start(options(), NOBODY)
      cluster.pause(cluster.addresses[1] ?? '')
      pids = cluster.processes.map(({ pid }) => pid)
      assert.equal(pids.filter(isGone).length, 0)
    }
    assert.equal(pids.filter(isGone).length, 3)
  })

  test('notifies an observer until it is removed', async () => {
    const cluster = await ProcessCluster.start(options({ nodes: 2 }), NOBODY)
    let told = 0
    const stop = cluster.observe({
      ...NOBODY,
      event() {
        told += 1
      },
    })
    await cluster.report(PATIENCE_MS, never)
    assert.ok(told >= 2)
    stop()
    const before = told
    await cluster.stop()
    assert.equal(told, before)
  })
})

test('a cluster that cannot start leaves no process behind', async () => {
  const pids: number[] = []
  const oddAgent = fileURLToPath(new URL('../../../support/odd-agent.ts', import.meta.url))
  const program = ownAgent({ file: process.execPath, args: [oddAgent, 'dies'] })
  const cluster = await ProcessCluster.start(options({ program, startsWithSeed: false }), {
    ended: ({ pid }) => pids.push(pid),
  })
  assert.match(cluster.brokenBy ?? '', /during startup \(exit code 3: the reason why\)/)
  assert.deepEqual(pids.filter(isGone), pids)
  assert.equal(pids.length, 1)
})

test('an aborted start does not wait for the deadline of a silent agent', async () => {
  const oddAgent = fileURLToPath(new URL('../../../support/odd-agent.ts', import.meta.url))
  const program = ownAgent({ file: process.execPath, args: [oddAgent, 'silent'] })
  const controller = new AbortController()
  const protocol = configFrom('default', { leaveMs: 0 })
  const starting = ProcessCluster.start(
    options({ program, protocol, signal: controller.signal }),
    NOBODY,
  )
  setTimeout(() => controller.abort(), 200)
  await assert.rejects(starting, ({ message }: Error) => !/was not ready within/.test(message))
})
