/** Blocks that measure at the same time, and the deadline of a comparison, with made-up runs. */
import assert from 'node:assert/strict'
import { syncBuiltinESMExports } from 'node:module'
import os, { availableParallelism } from 'node:os'
import { test } from 'node:test'
import { storedPlan } from '../../../../harness/compare/blocks/block-set.ts'
import { performCompare } from '../../../../harness/compare/perform-compare.ts'
import { waitFor } from '../../../../harness/machine/wait.ts'
import { mockContext, STARVED, withExits } from '../../../support/mock-executor.ts'
import { sampleRun } from '../../../support/sample-run.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'

const { record: SAMPLE } = sampleRun({ agents: 2, durationS: 2 })
const SIDES = ['a', 'b'].map((name) => `true ${name} {address} {seeds} {probeIntervalMs}`)

/** Each cluster uses `cpuShare` of all cores. `clustersBeside` says how many measured at once, for each run. */
function subject(cpuShare: number, more = (_options, _formed: number) => ({})) {
  const formed = new Set<string>()
  const together = new Map<string, number>()
  const context = mockContext(async (options) => {
    const { name, partner, durationMs } = options
    formed.add(name)
    await partner?.meet('formed')
    together.set(name, formed.size)
    await partner?.meet('measured')
    formed.delete(name)
    const block = Number(/\d+/.exec(name)?.[0] ?? 0)
    const wobble = name.includes('candidate') ? 1 + (block % 2 ? 0.01 : -0.01) : 1
    return {
      durationS: durationMs / 1000,
      rtt: { ...SAMPLE.rtt, count: durationMs / 10, p50: wobble / 4000, p99: wobble / 1000 },
      cpu: { perAgent: (cpuShare * availableParallelism()) / SAMPLE.config.nodes },
      cpuDelay: { ...STARVED.cpuDelay, isShort: false, delays: [] },
      machineCpu: null,
      memory: { rssBytesPerAgent: 1024 },
      ...(await more(options, together.get(name))),
    }
  })
  const clustersBeside = () => context.measured().map(({ name }) => together.get(name))
  return { ...context, clustersBeside }
}

async function compare(context, options = {}) {
  await using out = await temporaryFolder()
  return await compareIn(out, context, options)
}

async function compareIn(out, context, options = {}) {
  const session = { signal: context.signal, experimentContext: async () => context }
  const outcome = await performCompare(SIDES, { out: out.path, ...options }, session)
  return { ...outcome, set: (await storedPlan('latest', `${out.path}/results`)).set }
}

for (const [cpuShare, clusters] of [
  [0.01, 16],
  [0.03, 8],
  [0.06, 4],
  [0.12, 2],
]) {
  test(`${clusters} clusters measure at once if each uses ${100 * cpuShare} % of the machine`, async () => {
    const context = subject(cpuShare)
    const { result, set } = await compare(context)
    assert.deepEqual([result.verdict, set.stopped], ['equivalent', 'decided'])
    assert.deepEqual(context.clustersBeside(), Array(16).fill(clusters))
  })
}

test('blocks do not overlap on a machine that was short of CPU in the warm-up', async () => {
  const context = subject(0.01, ({ name }) => (name.startsWith('warm-up') ? STARVED : {}))
  await compare(context, { blocks: 2 })
  assert.deepEqual(context.clustersBeside(), [2, 2, 2, 2])
})

test('blocks do not overlap for a high percentile that the user named', async () => {
  const context = subject(0.01)
  await compare(context, { blocks: 2, primary: 'rtt.p95' })
  assert.deepEqual(context.clustersBeside(), [2, 2, 2, 2])
})

test('only two blocks overlap if other work keeps every core busy', async () => {
  const machineCpu = { usedS: 2 * availableParallelism(), stolenS: 0 }
  const context = subject(0.01, () => ({ machineCpu }))
  await compare(context, { blocks: 4 })
  assert.deepEqual(context.clustersBeside(), Array(8).fill(4))
})

for (const [name, { options = {}, nice = 0, keeps = /./ }, shield, clusters] of [
  ['where it is permitted', {}, true, 8],
  ['with --no-realtime', { options: { realtime: false } }, undefined, 4],
  ['under nice', { nice: 5 }, undefined, 4],
  ['if one side loses it in the warm-up', { keeps: /base/ }, undefined, 4],
]) {
  test(`on a full machine, ${shield ? 'both sides get' : 'no side gets'} real-time priority ${name}`, async (t) => {
    t.mock.method(os, 'getPriority', () => nice)
    // A CPU quota of the machine that runs the test then leaves every core.
    t.mock.method(os, 'availableParallelism', () => 1)
    syncBuiltinESMExports()
    t.after(() => {
      t.mock.restoreAll()
      syncBuiltinESMExports()
    })
    const context = subject(0.01, (run) => ({
      machineCpu: { usedS: 2, stolenS: 0 },
      measuredUnder: { ...SAMPLE.measuredUnder, realtime: !!run.shield && keeps.test(run.name) },
    }))
    const { set } = await compare(context, { blocks: 4, ...options })
    assert.deepEqual(context.clustersBeside(), Array(8).fill(clusters))
    assert.deepEqual(
      new Set([set.options, ...context.measured()].map((one) => one.shield)),
      new Set([shield]),
    )
  })
}

for (const [packetsPerS, blocks] of [
  [undefined, 2],
  [100, 2],
  [5, 4],
]) {
  test(`${blocks} of 4 blocks overlap if the RTT is withheld at ${packetsPerS ?? 'uncounted'} packets a second`, async () => {
    const traffic = packetsPerS && {
      packetsPerMemberPerSecond: packetsPerS,
      bytesPerMemberPerSecond: 100 * packetsPerS,
      members: [],
    }
    const withheld = { rtt: null, rttWithheld: 'too few requests', traffic }
    const context = subject(0.01, ({ name }) => (name.startsWith('warm-up') ? withheld : {}))
    await compare(context, { blocks: 4, nodes: 4 })
    assert.deepEqual(context.clustersBeside(), Array(8).fill(2 * blocks))
  })
}

test('only the block with an invalid run is repeated, and fewer overlap from then on', async () => {
  const context = subject(0.03, ({ name }) => (name === 'block-02-base' ? STARVED : {}))
  const { set } = await compare(context)
  assert.deepEqual(context.clustersBeside(), [...Array(8).fill(8), 2, 2, ...Array(8).fill(4)])
  assert.deepEqual(
    set.blocks.slice(0, 3).map(({ candidate }) => candidate),
    ['block-01-candidate', 'block-02-candidate-2', 'block-03-candidate'],
  )
})

test('members that cannot share their checkout do not overlap, and are not blamed', async () => {
  const context = subject(0.03, (_, clusters) => (clusters > 2 ? withExits(1) : {}))
  const { result } = await compare(context)
  assert.deepEqual([result.verdict, result.failures], ['equivalent', undefined])
  assert.deepEqual(context.clustersBeside(), Array(16).fill(2))
})

/** Members that probe once a second. Returns the size of each trial cluster, and the plan, of a second comparison. */
async function afterEdit(ofCandidate: object) {
  await using out = await temporaryFolder()
  const trials: number[] = []
  const slow = ({ nodes, durationMs }) => ({
    rtt: { ...SAMPLE.rtt, count: (nodes * durationMs) / 1000 },
  })
  await compareIn(out, subject(0.001, slow), { blocks: 2 })
  const edited = subject(0.001, (run) => {
    if (run.name.startsWith('warm-up')) trials.push(run.nodes)
    return { ...slow(run), ...(run.name.includes('candidate') && ofCandidate) }
  })
  await compareIn(out, edited, { blocks: 2, measure: true })
  return { trials, run: edited.measured()[0], together: edited.clustersBeside()[0] }
}

test('a second comparison with the same base confirms the earlier size in one trial', async (t) => {
  t.mock.method(performance, 'now', () => 0)
  const { trials, run, together } = await afterEdit({})
  assert.deepEqual([trials, run.nodes, run.ignoresJoins, together], [[8, 8, 8, 8], 8, undefined, 4])
})

test('a candidate that has become busy is sized afresh', async (t) => {
  t.mock.method(performance, 'now', () => 0)
  const { run } = await afterEdit({ cpu: { perAgent: availableParallelism() } })
  assert.deepEqual([run.nodes, run.isDuet], [4, undefined])
})

test('a trial that was slow to form does not limit the number of blocks', async (t) => {
  let nowMs = 0
  t.mock.method(performance, 'now', () => nowMs)
  const context = subject(0.01, ({ name }) => {
    if (name === 'warm-up-base') nowMs += 120_000
    return {}
  })
  const { set } = await compare(context)
  assert.ok(set.planned >= 64, String(set.planned))
})

/** From the block `stalledFrom` on, an hour passes, and the runs end only when they are stopped. */
function stalling(t, stalledFrom: string) {
  let nowMs = 0
  t.mock.method(performance, 'now', () => nowMs)
  return subject(0.03, async ({ name, signal }) => {
    if (!name.startsWith('block') || name < stalledFrom) return {}
    nowMs = 3_600_000
    await waitFor(3_600_000, signal)
    return { outcome: 'interrupted' }
  })
}

test('the deadline ends runs that are under way, and the finished blocks are judged', async (t) => {
  const { result, set, isInterrupted } = await compare(stalling(t, 'block-05'))
  assert.deepEqual(
    [result.verdict, result.failures, set.stopped, set.blocks.length, isInterrupted],
    ['inconclusive', undefined, 'budget', 4, false],
  )
})

test('a deadline before the first block is an error, and no interruption', async (t) => {
  await assert.rejects(compare(stalling(t, 'block-01')), { exitCode: 1, message: /no block/ })
})
