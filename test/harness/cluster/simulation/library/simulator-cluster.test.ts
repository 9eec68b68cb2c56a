import assert from 'node:assert/strict'
import { join } from 'node:path'
import { test } from 'node:test'
import {
  MemoryBudget,
  refuseOversized,
} from '../../../../../harness/cluster/simulation/library/memory.ts'
import {
  openSimulated,
  type SimulatedRequest,
} from '../../../../../harness/cluster/simulation/library/simulated-subject.ts'
import { stuckAfterS } from '../../../../../harness/cluster/simulation/library/stuck.ts'
import { simulate } from '../../../../../harness/library/api.ts'
import { readEnvironment } from '../../../../../harness/machine/environment.ts'
import { buildRecord } from '../../../../../harness/run/record/build-record.ts'
import type { RunOptions } from '../../../../../harness/run/run-options.ts'
import { registerScenario } from '../../../../../harness/run/scenarios/find-scenario.ts'
import type { DrivenStage, Scenario } from '../../../../../harness/run/scenarios/scenario.ts'
import { performSimulated } from '../../../../../harness/run/simulation/simulate-run.ts'
import { fromAdapter } from '../../../../../harness/subjects/from-adapter.ts'
import type { LibrarySimulator } from '../../../../../harness/subjects/simulator.ts'
import { variationsOf } from '../../../../../harness/sweep/options.ts'
import { simulateOptions } from '../../../../../harness/sweep/perform-simulate.ts'
import { untunedHeap, useMocks } from '../../../../support/mocks.ts'

useMocks(untunedHeap)

const [A, B, C] = ['10.77.0.1:9000', '10.77.0.2:9000', '10.77.0.3:9000']
const APPROXIMATE = { code: 'simulated-loss', message: 'loss is approximate', advice: null }

const simulator = {
  library: { name: 'toy' },
  settings: () => ({}),
  isRepeatable: true,
  notes: [],
  memoryBytes: (nodes) => 1000 * nodes ** 2,
  warnings: ({ faults }) => (faults.some(({ kind }) => kind === 'loss') ? [APPROXIMATE] : []),
} as Omit<LibrarySimulator, 'library'> as LibrarySimulator

const implementation = fromAdapter({
  name: 'toy',
  settings: ['probeIntervalMs'],
  command: () => [
    process.execPath,
    join(import.meta.dirname, '../../../../support/stand-in-simulator.ts'),
  ],
})

function open(request: Partial<SimulatedRequest> = {}) {
  return openSimulated(
    { ...implementation, simulated: { simulator, implementation } },
    { nodes: 3, ...request },
  )
}

const subject = await open({ own: { DeadAfter: '4s', Period: 500 } })

async function recordOf(run: Scenario['run'], more: Partial<RunOptions> = {}) {
  using scenario = registerScenario({ summary: 'Test.', needs: ['timeline'], run })
  const options = {
    name: 'test',
    nodes: 3,
    seed: 1,
    basePort: 0,
    agentsPerProcess: 1,
    spans: false,
    transport: 'auto' as const,
    bareRtt: false,
    resultsDir: '',
    tracesDir: '',
    scenario: scenario.key,
    scenarioOptions: {},
    durationMs: 10_000,
    warmupMs: 2000,
    signal: new AbortController().signal,
    ...subject.run,
    ...more,
  }
  const facts = await performSimulated(options, await readEnvironment())
  return { ...(await buildRecord(facts)), warnings: facts.warnings }
}

test('a crash is recorded with its detection times, traffic, settings and approximations', async () => {
  const seen: unknown[] = []
  const record = await recordOf(
    async (stage) => {
      await stage.wait(1000)
      const restart = await stage.crash(B)
      seen.push(await stage.declaredDead(B), stage.nowMs())
      await restart()
      seen.push(await stage.agreed(), stage.view(A), stage.view(B).length)
    },
    { weather: { loss: 0.1 } },
  )
  assert.deepEqual(seen, [
    true,
    5000,
    true,
    [
      { member: C, identity: `${C}/0`, status: 'alive' },
      { member: B, identity: `${B}/0`, status: 'dead' },
      { member: B, identity: `${B}/7010000000`, status: 'alive' },
    ],
    2,
  ])
  const [{ firstSuspectS, allDeadS, detectedBy } = {}] = record.detection
  assert.deepEqual([firstSuspectS, allDeadS, detectedBy], [1, 4, 2])
  assert.deepEqual(record.falsePositives, { suspicions: 0, deaths: 0 })
  assert.deepEqual(
    record.traffic?.members.map(({ udp }) => udp.bytes),
    [1000, 600, 1000],
  )
  assert.equal(record.timeline?.traffic?.filter(({ member }) => member === A).length, 10)
  assert.equal(record.timeline?.reports[0]?.identity, `${B}/0`)
  assert.equal(record.faults.find(({ kind }) => kind === 'loss')?.packets, 7)
  assert.deepEqual(
    [record.world, record.simulation, record.warnings, record.durationS],
    ['simulated', { isRepeatable: true }, [APPROXIMATE], 10],
  )
  assert.deepEqual(record.implementation.settings, {
    probeIntervalS: 0.5,
    DeadAfter: '4s',
    Period: '500ms',
  })
})

test("time waits for every branch of a scenario, and an old identity's death does not affect its successor", async () => {
  const times: number[] = []
  const record = await recordOf(async (stage) => {
    const other = stage.wait(8000)
    await (await stage.crash(A))()
    times.push(stage.nowMs())
    await stage.leave(C)
    times.push(stage.nowMs())
    await other
    times.push(stage.nowMs())
  })
  assert.deepEqual(times, [10, 10, 8000])
  assert.equal(record.falsePositives.deaths, 0)
  assert.equal(record.detection[0]?.firstDeadS, null)
  assert.deepEqual(
    record.timeline?.lives.map(({ member, exit }) => [member, exit?.outcome]),
    [
      [A, 'killed'],
      [B, undefined],
      [C, 'stopped'],
      [A, undefined],
    ],
  )
})

test('an interrupted run keeps what was measured', async () => {
  const stop = new AbortController()
  const { outcome, durationS } = await recordOf(
    async (stage) => {
      await stage.wait(3000)
      stop.abort()
      await stage.wait(3000)
    },
    { signal: stop.signal },
  )
  assert.deepEqual([outcome, durationS], ['interrupted', 3])
})

test("a library's panic is an exit of its members, and not a failure of the scenario", async () => {
  const own = { Panic: { kind: 'switch', value: true } } as const
  for (const warmupMs of [0, 2000]) {
    const simulator = { ...subject.run.simulator, own }
    const record = await recordOf((stage) => stage.wait(1000), { simulator, warmupMs })
    const lastLines = ['panic: planted']
    const report = { runtime: 'go', isFatal: true, message: 'panic: planted', frames: [] }
    assert.deepEqual(record.exits, [
      { members: [A, B, C], code: 2, signal: null, afterS: 0, lastLines, report },
    ])
    assert.deepEqual([record.outcome, record.warnings], ['failed', []])
  }
})

test('an invalid event is a failure of our instrument, and not of the library', async () => {
  const waitTwice = async (stage) => {
    await stage.wait(1000)
    await stage.wait(1000)
  }
  await assert.rejects(recordOf(waitTwice, { features: { misprints: true }, warmupMs: 0 }), {
    name: 'SimulatorDefect',
    message: /printed an invalid event/,
  })
})

test("the library's own settings are checked, and determine the protocol", async () => {
  assert.equal(subject.protocol.probeIntervalMs, 500)
  assert.deepEqual(subject.own['Relays'], { kind: 'count', value: 3 })
  const refused: [Partial<SimulatedRequest>, object][] = [
    [
      { own: { dead_after: '1s' } },
      { message: 'toy has no setting dead_after', suggestion: 'Did you mean DeadAfter?' },
    ],
    [{ own: { DeadAfter: '5' } }, { message: /^DeadAfter must be 0 or a duration/ }],
    [{ own: { Relays: '-1' } }, { message: /^Relays must be an integer/ }],
    [
      { own: { Period: '2s' }, changed: { probeIntervalMs: 3000 } },
      { message: /^--probe-interval conflicts/ },
    ],
  ]
  await Promise.all(
    refused.map(([request, error]) => assert.rejects(open(request), { ...error, exitCode: 2 })),
  )
})

test('own settings are swept beside flags', () => {
  const sweep = ['SuspicionMult=3,default', 'loss=5%', 'periodic_gossip.frequency=1s']
  const variations = variationsOf(simulateOptions, { set: ['GossipNodes=4'], sweep })
  assert.deepEqual(
    variations.map(({ given }) => given.set),
    [
      ['GossipNodes=4', 'SuspicionMult=3', 'periodic_gossip.frequency=1s'],
      ['GossipNodes=4', 'periodic_gossip.frequency=1s'],
    ],
  )
})

test('simulate refuses before it builds anything', async () => {
  const refused: [Parameters<typeof simulate>[0], RegExp][] = [
    [{ implementation: 'serf' }, /^serf has no simulator/],
    [
      { implementation: 'memberlist@v0.7.0', nodes: 100_000 },
      /^100,000 simulated members of memberlist need/,
    ],
    [{ implementation: 'memberlist', set: 'SuspicionMult' }, /^invalid --set/],
    [
      { implementation: 'memberlist', set: 'GossipNodes=1', sweep: { GossipNodes: [2] } },
      /given twice/,
    ],
    [{ set: 'SuspicionMult=3' }, /not a setting of the built-in agent/],
  ]
  for (const [options, message] of refused)
    await assert.rejects(simulate(options), { message, exitCode: 2 })
})

test('an oversized cluster is refused with the largest that fits', () => {
  refuseOversized(simulator, 1234, 1000 * 1234 ** 2)
  assert.throws(() => refuseOversized(simulator, 1235, 1000 * 1234 ** 2), {
    suggestion: 'The largest cluster that fits is --nodes 1200.',
  })
})

test('simulators that do not fit together run one after the other', async () => {
  const budget = new MemoryBudget(() => 100)
  const first = await budget.reserve(60)
  const admitted: number[] = []
  const large = budget.reserve(50).then(() => admitted.push(50))
  await budget.reserve(40).then(() => admitted.push(40))
  first[Symbol.dispose]()
  await large
  assert.deepEqual(admitted, [40, 50])
})

test('exercise reaches only running members, and violations are grouped by signature', async () => {
  const sent: boolean[] = []
  const record = await recordOf(
    async (given) => {
      const stage = given as DrivenStage
      await stage.wait(1000)
      await stage.pause(B)
      await stage.crash(C)
      sent.push(...[A, A, B, C, 'nobody'].map((member, seed) => stage.exercise(member, seed)))
      sent.push(stage.publish(A, 'not announced'))
      await stage.sampleLevels()
    },
    { features: { zones: 2 } },
  )
  assert.deepEqual(sent, [true, true, false, false, false, false])
  assert.deepEqual(record.violations, [
    {
      kind: 'violation',
      signature: 'lost key #',
      member: A,
      atS: 1,
      count: 2,
      lines: ['lost key 0'],
    },
  ])
  assert.deepEqual(record.timeline?.levels, [{ atS: 1, member: A, values: { calls: 2 } }])
  assert.deepEqual([record.config.features, record.errors], [{ zones: 2 }, []])
})

test('a leave that does not end is overdue in the timeline', async () => {
  const exitOf = async (stays: boolean) =>
    (await recordOf(async (stage) => void (await stage.leave(A)), { features: { stays } })).timeline
      ?.lives[0]?.exit?.isOverdue
  assert.deepEqual([await exitOf(true), await exitOf(false)], [true, undefined])
})

test('an interruption ends a simulator that does not answer', async () => {
  const interruption = new AbortController()
  const record = await recordOf(() => void setTimeout(() => interruption.abort(), 100), {
    features: { hangs: true },
    signal: interruption.signal,
  })
  assert.deepEqual([record.outcome, record.exits], ['interrupted', undefined])
})

test('the CPU time after which a simulator is stuck grows with its legitimate work', () => {
  const usual = { probeIntervalMs: 200, gossipIntervalMs: 0 }
  assert.deepEqual(
    [
      stuckAfterS(7, usual, 0),
      stuckAfterS(1000, usual, 0),
      stuckAfterS(7, { probeIntervalMs: 5 }, 0),
      stuckAfterS(7, usual, 5000),
    ],
    [5, 500, 50, 10],
  )
})
