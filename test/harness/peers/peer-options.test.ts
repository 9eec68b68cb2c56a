import assert from 'node:assert/strict'
import { mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { test } from 'node:test'
import { bisectRequestFrom } from '../../../harness/bisect/perform-bisect.ts'
import { startCluster } from '../../../harness/cluster/start-cluster.ts'
import { performRunSweep } from '../../../harness/compare/run-sweep.ts'
import { peerFormatOf } from '../../../harness/peers/peer-options.ts'
import { peersPlan } from '../../../harness/peers/peers-plan.ts'
import { refuseUndecidable } from '../../../harness/run/refuse-undecidable.ts'
import { plannedScenario } from '../../../harness/run/scenarios/planned-scenario.ts'
import { dskit } from '../../../harness/subjects/dskit/dskit.ts'
import { hasFramedApi } from '../../../harness/subjects/foca/foca.ts'
import { plannedRun } from '../../support/planned-run.ts'
import { temporaryFolder } from '../../support/temporary-folder.ts'

async function plan(...argv) {
  const options = await plannedRun(...argv)
  const scenario = await plannedScenario(options)
  refuseUndecidable(options, scenario)
  return { options, scenario }
}

test('--peers means one real member in the virtual network, unless --nodes says more', async () => {
  const { options, scenario } = await plan('--peers', '20000', '--scenario', 'crash')
  assert.deepEqual([options.nodes, options.bareRtt, scenario.world], [1, false, 'virtual-network'])
  assert.equal((await plan('--peers', '5', '--nodes', '4')).options.nodes, 4)
})

test('the default pace of a rollout grows with the cluster', async () => {
  const everyOf = async (...argv) =>
    (await plan('--scenario', 'churn', '--peers', ...argv)).scenario.options.every
  assert.deepEqual(
    [await everyOf('63'), await everyOf('10000'), await everyOf('10000', '--every', '1s')],
    [3000, 20, 1000],
  )
})

test('whatever peers cannot do is refused before anything starts', async () => {
  for (const [argv, message] of [
    [['20001'], /20000/],
    [['0'], /--peers/],
    [['9', '--network', 'loopback'], /--network loopback/],
    [['9', '--hosts', 'a,b'], /--hosts/],
    [['9', '--scenario', 'wrong-key'], /wrong-key/],
    [['9', '--threshold', 'rtt.p50<1ms'], /rtt\.p50/],
  ]) {
    await assert.rejects(plan('--peers', ...argv), { exitCode: 2, message })
  }
  const { options } = await plan('--peers', '9')
  for (const spec of [{ hosts: {} }, { lastAddress: {} }, { program: { name: 'other' } }]) {
    await assert.rejects(startCluster({ ...options, ...spec, peers: peersPlan(9) }), {
      exitCode: 2,
      message: /--peers/,
    })
  }
})

test('a bisection among peers follows CPU use, with the usual timers and one member', async () => {
  const { metric, runOptions, sizing } = await bisectRequestFrom({ peers: 100 })
  const { peers, nodes, protocol } = runOptions
  assert.deepEqual(
    [metric.id, peers, nodes, protocol.probeIntervalMs, sizing.includes('nodes')],
    ['cpu.perAgent', 100, 1, 1000, false],
  )
  for (const more of [{ metric: 'rtt.p50' }, { jobs: 2, scenario: 'crash' }, { hosts: 'a,b' }]) {
    await assert.rejects(bisectRequestFrom({ peers: 100, ...more }), {
      exitCode: 2,
      message: /--peers/,
    })
  }
})

test('a sweep of run refuses a threshold instead of ignoring it', async () => {
  const input = { sweep: ['peers=10,20'], threshold: ['cpu.perAgent<1%'] }
  await assert.rejects(performRunSweep('swimbench', input, {}), {
    exitCode: 2,
    message: /--threshold/,
  })
})

test("foca's framing follows a release's version, and a checkout's source", async () => {
  assert.deepEqual(
    ['0.11.0', '0.16.0', '0.17.0', '2.0.0'].map((version) => hasFramedApi({ version })),
    [false, false, true, true],
  )
  await using folder = await temporaryFolder()
  await mkdir(join(folder.path, 'src'))
  for (const [type, isFramed] of [
    ['Broadcast', false],
    ['Key', true],
  ]) {
    await writeFile(join(folder.path, 'src/broadcast.rs'), `type ${type}: Invalidates;`)
    assert.equal(hasFramedApi({ version: 'v0.16.0-9-g193ca36', checkout: folder.path }), isFramed)
  }
})

test("only the built-in dskit member gets dskit's transport and ring", () => {
  const program = { name: 'dskit', adapted: { adapter: { decoder: 'memberlist' } } }
  assert.deepEqual(
    [peerFormatOf({ ...program, facts: dskit.facts }), peerFormatOf(program)],
    ['dskit', 'memberlist'],
  )
})

test('a scenario among peers runs from rest to rest, unless the user sets its times', async () => {
  const timesOf = async (...argv) => {
    const { warmupMs, untilRest } = (await plan('--peers', '100', ...argv)).options
    return [warmupMs, untilRest]
  }
  assert.deepEqual(await timesOf('--scenario', 'churn'), [10_000, true])
  assert.deepEqual(await timesOf('--scenario', 'churn', '-d', '5s', '--warmup', '1s'), [
    1000,
    undefined,
  ])
  assert.deepEqual(await timesOf(), [2000, undefined])
})

test('a bisection waits for the backlog unless that would dilute its metric', async () => {
  const timesOf = async (metric) => {
    const { runOptions } = await bisectRequestFrom({ peers: 100, scenario: 'churn', metric })
    return [runOptions.warmupMs, runOptions.untilRest]
  }
  assert.deepEqual(await timesOf('peers.cpuPerReplaced'), [10_000, true])
  assert.deepEqual(await timesOf(undefined), [10_000, undefined])
})
