import assert from 'node:assert/strict'
import { test } from 'node:test'
import { parseRunRecord, type RunRecord } from '../../../../analysis/records/run-record.ts'
import { recordRun } from '../../../../harness/run/run.ts'
import type { RunOptions } from '../../../../harness/run/run-options.ts'
import { registerScenario } from '../../../../harness/run/scenarios/find-scenario.ts'
import type { Stage } from '../../../../harness/run/scenarios/scenario.ts'
import { untunedAgents, untunedHeap, useMocks } from '../../../support/mocks.ts'
import { networkMissing } from '../../../support/network-missing.ts'
import { shortRun } from '../../../support/short-run.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'

useMocks(untunedAgents, untunedHeap)

type Script = (stage: Stage) => Promise<unknown>

const [A, B, C, D] = ['10.0.0.1:9000', '10.0.0.2:9000', '10.0.0.3:9000', '10.0.0.4:9000']
const NONE = { suspicions: 0, deaths: 0 }
const skip = await networkMissing()

async function attempt(run: Script, some: Partial<RunOptions> = {}): Promise<RunRecord> {
  await using base = await temporaryFolder()
  using scenario = registerScenario({ summary: '', needs: ['network', 'timeline'], run })
  const options = { scenario: scenario.key, isSimulated: true, nodes: 4, durationMs: 1, ...some }
  return await recordRun(shortRun(base.path, options), { progress() {}, note() {} })
}

async function complete(run: Script, some?: Partial<RunOptions>): Promise<RunRecord> {
  const record = await attempt(run, some)
  assert.equal(record.outcome, 'complete', JSON.stringify(record.warnings))
  assert.ok(parseRunRecord(JSON.stringify(record)).ok)
  return record
}

function statusOf(stage: Stage, observer: string, peer: string) {
  return stage.view(observer).find(({ member }) => member === peer)?.status
}

test('a late joiner has to detect later crashes only', async () => {
  const { detection, falsePositives } = await complete(async (stage) => {
    await stage.crash(A)
    await stage.declaredDead(A)
    await stage.join({ seeds: [C] })
    await stage.agreed()
    await stage.crash(B)
    await stage.declaredDead(B)
  })
  assert.deepEqual(
    detection.map(({ survivors, detectedBy }) => [survivors, detectedBy]),
    [
      [3, 3],
      [3, 3],
    ],
  )
  assert.deepEqual(falsePositives, NONE)
})

test('a newcomer that never listed a crashed member is not waited for', async () => {
  const { detection } = await complete(async (stage) => {
    await stage.join({ seeds: [] })
    await stage.crash(A)
    assert.equal(await stage.declaredDead(A), true)
  })
  assert.deepEqual([detection[0]?.survivors, detection[0]?.detectedBy], [3, 3])
})

test('until notices a condition that no event announces', async () => {
  await complete(async ({ members, pause, until, nowMs }) => {
    for (const member of members) await pause(member)
    assert.equal(await until(() => nowMs() > 600, 5000), true)
    assert.equal(nowMs(), 750)
  })
})

test('a member joins only through the seeds it is given', async () => {
  await complete(async (stage) => {
    const founder = await stage.join({ seeds: [] })
    const second = await stage.join({ seeds: [founder] })
    assert.equal(await stage.until(() => statusOf(stage, A, second) !== undefined, 5000), false)
    assert.deepEqual(stage.view(second), [{ member: founder, identity: null, status: 'alive' }])
  })
})

test('neither a future joiner nor a vacated address bridges a partition', async () => {
  const { falsePositives, interruptions } = await complete(async (stage) => {
    await stage.leave(D)
    const rest = [B, C, await stage.move(D)]
    await stage.wait(5000)
    const ends = [
      await stage.disturb({ from: A, to: rest, cut: true }),
      await stage.disturb({ from: rest, to: A, cut: true }),
    ]
    await stage.wait(10_000)
    for (const end of ends) await end()
    await stage.join()
  })
  assert.deepEqual(falsePositives, NONE)
  assert.deepEqual(
    interruptions.map(({ member, detectedBy }) => [member, detectedBy]),
    [[A, 3]],
  )
})

test('a join does not split an isolation in two', async () => {
  const { interruptions } = await complete(async (stage) => {
    await stage.disturb({ to: A, interfaceDown: true })
    await stage.wait(100)
    await stage.join()
    await stage.wait(10_000)
  })
  assert.deepEqual(
    interruptions.map(({ member, backAtS }) => [member, backAtS]),
    [[A, null]],
  )
})

for (const isSimulated of [true, false]) {
  const backend = isSimulated ? 'simulated members' : 'processes'
  test(`a move keeps the name and a replacement gets a new one: ${backend}`, {
    skip: !isSimulated && skip,
  }, async () => {
    const script: Script = async (stage) => {
      const [seed = '', victim = ''] = stage.members
      await stage.crash(victim)
      const moved = await stage.move(victim)
      assert.ok(await stage.until(() => statusOf(stage, seed, moved) === 'alive', 60_000))
      stage.mark('moved', [moved])
      await stage.replace(victim)
    }
    const { timeline, marks, perAgent, traffic } = await complete(script, { isSimulated, nodes: 2 })
    const [seed, victim, moved] = perAgent.map(({ agent }) => agent)
    const lives = timeline?.lives.filter(({ member }) => member !== seed)
    assert.deepEqual(
      lives?.map(({ member, name, exit }) => [member, name, exit?.outcome]),
      [
        [victim, victim, 'killed'],
        [moved, victim, undefined],
        [victim, 'replacement-1', undefined],
      ],
    )
    assert.ok(
      lives?.every(({ startedAtS, readyAtS }) => readyAtS !== null && readyAtS >= startedAtS),
    )
    const report = timeline?.reports.find(({ agent, member }) => agent === seed && member === moved)
    assert.deepEqual(
      marks?.map(({ name, members }) => [name, members]),
      [['moved', [moved]]],
    )
    assert.ok(report !== undefined && marks?.every(({ atS }) => atS >= report.atS))
    assert.equal(traffic?.members.length, isSimulated ? undefined : 3)
  })
}

test('held packets arrive when the fault ends, and replayed ones arrive twice', async () => {
  for (const kind of ['hold', 'replay']) {
    const { faults, perAgent } = await complete(
      async (stage) => {
        const release = await stage.disturb({ from: A, protocol: 'udp', [kind]: true })
        const isSuspected = await stage.until(() => statusOf(stage, B, A) !== 'alive', 3000)
        assert.equal(isSuspected, kind === 'hold')
        await stage.crash(A)
        await release()
        await stage.wait(10)
      },
      { nodes: 2 },
    )
    const kept = faults[0]?.packets ?? 0
    const received = Object.values(perAgent[1]?.messages?.received ?? {})
    assert.ok(kept > 0)
    assert.equal(
      received.reduce((sum, { count }) => sum + count, 0),
      kind === 'hold' ? kept : 2 * kept,
    )
  }
})

test('a fault that matches no packet has a count of zero', async () => {
  const { faults } = await complete(async (stage) => {
    await stage.crash(A)
    await stage.disturb({ from: A, protocol: 'udp', cut: true })
    await stage.disturb({ from: B, loss: 0.5, delayMs: 1 })
    await stage.wait(3000)
  })
  assert.deepEqual(
    faults.map(({ kind, packets }) => [kind, packets && Math.sign(packets)]),
    [
      ['crash', undefined],
      ['cut', 0],
      ['loss', 1],
      ['delay', undefined],
    ],
  )
})

test('misuse fails the scenario and starts no extra member', async () => {
  const misuses: Record<string, Script> = {
    'move while running': (stage) => stage.move(A),
    'replace while running': (stage) => stage.replace(A),
    'unknown seed': (stage) => stage.join({ seeds: ['10.0.0.99:9000'] }),
    'seeds without their key': (stage) => Reflect.apply(stage.join, stage, [[A]]),
    'no timeout': (stage) => stage.until(() => false, Number.NaN),
    'hold and replay': (stage) => stage.disturb({ hold: true, replay: true }),
    'condition that throws later': async (stage) => {
      await stage.crash(A)
      await stage.until(() => statusOf(stage, B, A) === 'dead' && assert.fail(), 10_000)
    },
  }
  for (const [name, script] of Object.entries(misuses)) {
    const { outcome, timeline } = await attempt(script)
    assert.deepEqual([outcome, timeline?.lives.length], ['failed', 4], name)
  }
})

test('a member that has moved cannot restart at its old address', async () => {
  const { outcome, faults } = await attempt(async (stage) => {
    const restart = await stage.crash(A)
    await stage.move(A)
    await restart()
  })
  assert.deepEqual([outcome, faults[0]?.endedAtS], ['failed', null])
})

test('a wait for agreement that the scenario cuts short is reported, but not as a failure', async () => {
  const { warnings } = await complete(async (stage) => {
    await stage.join({ seeds: [] })
    const beganMs = stage.nowMs()
    assert.equal(await stage.agreed(3000), false)
    assert.equal(Math.round(stage.nowMs() - beganMs), 3000)
  })
  const codes = warnings.map(({ code }) => code)
  assert.deepEqual([codes.includes('stopped-waiting'), codes.includes('not-agreed')], [true, false])
})
