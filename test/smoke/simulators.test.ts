/** Builds each library's simulator, and checks its records under faults, its advice and a simulated check. One whose toolchain is missing is skipped. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { RunRecord } from '../../analysis/records/run-record.ts'
import { openSimulated } from '../../harness/cluster/simulation/library/simulated-subject.ts'
import {
  check,
  run as runProcesses,
  type SimulateOptions,
  simulate,
} from '../../harness/library/api.ts'
import type { Conditions } from '../../harness/network/conditions/conditions.ts'
import type { Scenario } from '../../harness/run/scenarios/scenario.ts'
import { KNOWN } from '../../harness/subjects/registry.ts'
import { emptyCharts, useMocks } from '../support/mocks.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'
import { builtOrSkipped } from './subjects.ts'

useMocks(emptyCharts)

type Run = (options: Omit<SimulateOptions, 'sweep' | 'resume' | 'advise'>) => Promise<RunRecord>

const NODES = 8
/** By library: settings that double the probe interval, whether it can probe over TCP, and its size limit. */
const LIBRARIES: Record<string, { slower: string; hasTcp: boolean; largestUpdate: number }> = {
  memberlist: { slower: 'ProbeInterval=2s', hasTcp: true, largestUpdate: 1395 },
  foca: { slower: 'probe_period=2s', hasTcp: false, largestUpdate: 1364 },
}

/**
 * The usual result of the `short-pause` case, which is the same as with real processes (docs/evidence/bugs.md): foca tells a
 * suspect that it is down even after a refutation. memberlist fails about one run in a hundred, and a seed does not repeat its
 * runs, so the majority decides: four failures in seven runs have a probability below 1e-6.
 */
const SHORT_PAUSE: Record<string, { usual: string; runs: number }> = {
  memberlist: { usual: 'passed', runs: 7 },
  foca: { usual: 'failed', runs: 1 },
}

for (const { name, simulated } of KNOWN) {
  if (simulated === undefined) continue
  test(`the simulator of ${name}`, async (t) => {
    const opening = openSimulated(name, { nodes: NODES, note: console.log })
    if ((await builtOrSkipped(t, opening)) === undefined) return
    await t.test('records faults, traffic and updates', () => verify(name))
    await t.test('gives advice, and is checked', () => verifyAdvice(name))
    if (name === 'foca') await t.test('repeats its runs, and takes its own settings', verifyFoca)
  })
}

async function verifyAdvice(implementation: string): Promise<void> {
  await using out = await temporaryFolder()
  const common = { implementation, seed: 1, out: out.path }
  const { usual, runs } = SHORT_PAUSE[implementation]
  const { cases } = await check({ ...common, simulate: true, runs, case: 'short-pause' })
  const results = cases[0]?.runs.map(({ result }) => result) ?? []
  const { length } = results.filter((result) => result === usual)
  assert.ok(length > runs / 2, `short-pause gave ${results.join(', ')}`)

  // The defaults need over 5 s for every crash.
  const { advice } = await simulate({ ...common, nodes: 5, advise: '4s', duration: '40s' })
  assert.ok((advice?.metrics?.detectionP95S ?? Infinity) < 4)
  assert.equal(advice?.metrics?.falseDeaths, 0)
  assert.ok((advice?.defaults?.detectionMedianS ?? 0) > 4)
}

async function verify(implementation: string): Promise<void> {
  await using out = await temporaryFolder()
  const { slower = '', hasTcp, largestUpdate = 0 } = LIBRARIES[implementation] ?? {}
  const run: Run = (options) =>
    simulate({ implementation, nodes: NODES, seed: 1, out: out.path, ...options, runs: 1 })

  const crashes = await run({ scenario: 'crash', scenarioOptions: { crashes: 5 } })
  assert.deepEqual(
    crashes.detection.map(({ detectedBy }) => detectedBy),
    Array(5).fill(NODES - 1),
  )
  assert.equal(crashes.falsePositives.deaths, 0)
  for (const { firstSuspectS, firstDeadS } of crashes.detection) {
    const suspectedS = (firstDeadS ?? 0) - (firstSuspectS ?? Number.NaN)
    assert.ok(suspectedS > 3.5, `declared dead ${suspectedS} s after the first suspicion`)
  }

  // A ping and an ack per member and probe interval, and no gossip left from the start.
  for (const [set, expected] of [
    [[], 2],
    [[slower], 1],
  ] as const) {
    const { traffic } = await run({ set, duration: '10s', antiEntropy: '24h' })
    const rate = traffic?.packetsPerMemberPerSecond ?? 0
    assert.ok(Math.abs(rate - expected) < 0.3, `${rate} packets per second with [${set}]`)
  }

  // A run shorter than the sync interval has its share of the syncs, which are a third of the bytes or more.
  const [short = 0, long = 0] = await Promise.all(
    (['20s', '2m'] as const).map(
      async (duration) => (await run({ nodes: 128, duration })).traffic?.bytesPerMemberPerSecond,
    ),
  )
  assert.ok(Math.abs(short / long - 1) < 0.25, `${short} B/s in 20 s, and ${long} B/s in 2 min`)

  // The largest update that the subject declares still arrives, within a few gossip intervals. memberlist
  // misses up to 2 % of the deliveries by chance, so there are 1,680 of them.
  for (const updateBytes of [64, largestUpdate]) {
    const { updates } = await run({ updates: 2, updateBytes, duration: '120s' })
    const { missed, latency, unknown, repeated, damaged, unchecked } = updates ?? {}
    assert.deepEqual([unknown, repeated, damaged, unchecked], [0, 0, 0, 0])
    assert.ok((missed ?? 1) < 0.05 && (latency?.p50 ?? 1) < 0.5, `${missed}, ${latency?.p50} s`)
  }
  await assert.rejects(run({ updates: 2, updateBytes: largestUpdate + 1 }), /cannot carry/)

  const isDeclaredDead = async (conditions: Conditions): Promise<boolean> => {
    const scenario: Scenario = {
      summary: 'Disturbs the packets to one member.',
      needs: ['network', 'timeline'],
      run: async (stage) => void (await stage.disturb({ ...conditions, to: stage.members[0] })),
    }
    const { outcome, timeline } = await run({ scenario, duration: '60s' })
    assert.equal(outcome, 'complete')
    return timeline?.reports.some(({ status }) => status === 'dead') === true
  }
  assert.equal(await isDeclaredDead({ cut: true }), true, 'cut')
  assert.equal(await isDeclaredDead({ hold: true }), true, 'hold')
  assert.equal(await isDeclaredDead({ interfaceDown: true }), true, 'interface down')
  assert.equal(await isDeclaredDead({ delayMs: 50, jitterMs: 20 }), false, 'delay')
  assert.equal(await isDeclaredDead({ protocol: 'udp', cut: true }), !hasTcp, 'UDP blocked')

  const pause: Scenario = {
    summary: 'Pauses one member until it is declared dead.',
    async run(stage) {
      const [member = ''] = stage.members
      const resume = await stage.pause(member)
      assert.ok(await stage.declaredDead(member))
      await resume()
      assert.ok(await stage.agreed())
    },
  }
  const paused = await run({ scenario: pause })
  assert.equal(paused.outcome, 'complete', paused.warnings.map(({ message }) => message).join('; '))
}

async function verifyFoca(): Promise<void> {
  await using out = await temporaryFolder()
  const common = { implementation: 'foca', out: out.path }
  const lossy = async (seed: number) => {
    const options = {
      ...common,
      nodes: NODES,
      loss: '20%',
      delay: '5ms±2ms',
      duration: '10s',
    } as const
    const { accusations, traffic } = await simulate({ ...options, seed, runs: 1 })
    return { accusations, traffic }
  }
  const first = await lossy(1)
  assert.ok(first.accusations.length > 0)
  assert.deepEqual(await lossy(1), first)
  assert.notDeepEqual(await lossy(2), first)

  // Set by its own name, the suspicion timeout does not grow with the cluster.
  const fixed = { ...common, nodes: 16, duration: '1s', set: ['suspect_to_down_after=3s'] } as const
  for (const record of [await simulate({ ...fixed, runs: 1 }), await runProcesses(fixed)])
    assert.deepEqual(record.implementation.suspicion, { leastS: 3, mostS: 3 })

  const invalid = { probe_period: '400ms', max_transmissions: 256, num_indirect_probes: 0 }
  for (const [name, value] of Object.entries(invalid)) {
    await assert.rejects(
      openSimulated('foca', { nodes: NODES, own: { [name]: value } }),
      new RegExp(name),
    )
  }
}
