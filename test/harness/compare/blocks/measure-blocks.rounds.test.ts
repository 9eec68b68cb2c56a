/** The rounds of a comparison and its deadline, with made-up runs. These have no processes to watch, so the first round has one block. */
import assert from 'node:assert/strict'
import { syncBuiltinESMExports } from 'node:module'
import os, { availableParallelism } from 'node:os'
import { test } from 'node:test'
import { updateKept } from '../../../../harness/cluster/recipe/kept-recipes.ts'
import { storedPlan } from '../../../../harness/compare/blocks/block-set.ts'
import { performCompare } from '../../../../harness/compare/perform-compare.ts'
import { waitFor } from '../../../../harness/machine/wait.ts'
import { emptyCache } from '../../../support/empty-cache.ts'
import { mockContext, STARVED, withExits } from '../../../support/mock-executor.ts'
import { sampleRun } from '../../../support/sample-run.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'

const { record: SAMPLE } = sampleRun({ agents: 2, durationS: 2 })
const PRECISE = { intervals: { ...SAMPLE.rtt.intervals, p50: [1, 1.01] } }
const SIDES = ['a', 'b'].map((name) => `true ${name} {address} {seeds} {probeIntervalMs}`)

/** Each cluster uses `cpuShare` of all cores. `clustersBeside` says how many measured at once, for each run. */
function subject(cpuShare: number, more = (_options, _formed: number) => ({})) {
  const formed = new Set<string>()
  const together = new Map<string, number>()
  const context = mockContext(async (options) => {
    const { name, partner, durationMs, nodes } = options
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
      cpu: { perAgent: (cpuShare * availableParallelism()) / nodes },
      cpuDelay: { ...STARVED.cpuDelay, isShort: false, delays: [] },
      machineCpu: null,
      traffic: undefined,
      memory: { rssBytesPerAgent: 1024 },
      config: { ...SAMPLE.config, nodes, requestedDurationS: durationMs / 1000 },
      ...(await more(options, together.get(name))),
    }
  })
  const clustersBeside = () => context.measured().map(({ name }) => together.get(name))
  return { ...context, clustersBeside }
}

const clustersOf = (rounds: number[]) =>
  rounds.flatMap((blocks) => Array(2 * blocks).fill(2 * blocks))

async function compare(context, options = {}) {
  await using out = await temporaryFolder()
  return await compareIn(out, context, options)
}

async function compareIn(out, context, options = {}) {
  const session = { signal: context.signal, experimentContext: async () => context }
  const outcome = await performCompare(SIDES, { out: out.path, margin: '5%', ...options }, session)
  return { ...outcome, set: (await storedPlan('latest', `${out.path}/results`)).set }
}

for (const [cpuShare, rounds] of [
  [0.03, [1, 4, 3]],
  [0.06, [1, 2, 2, 2, 1]],
  [0.12, Array(8).fill(1)],
]) {
  test(`rounds have ${rounds} blocks if each cluster uses ${100 * cpuShare} % of the machine, and the first is kept`, async () => {
    const context = subject(cpuShare)
    const { result, set } = await compare(context)
    assert.deepEqual([result.verdict, set.stopped, set.blocks.length], ['equivalent', 'decided', 8])
    assert.deepEqual(context.clustersBeside(), clustersOf(rounds))
    assert.deepEqual(
      result.warnings.filter(({ code }) => code.startsWith('different')),
      [],
    )
  })
}

test('what run has measured of the command says whether the sides take turns, and chooses its kind of request', async () => {
  await using _ = await emptyCache()
  const timed = { transport: 'udp', requestBytes: 40, replyBytes: 40 } as const
  const firstRunWith = async (cores: number) => {
    await using out = await temporaryFolder()
    const command = `true ${cores} {address} {seeds}`
    await updateKept({ typedCommand: command }, { footprint: { timed, perMember: { cores } } })
    const context = subject(0.01)
    const session = { signal: context.signal, experimentContext: async () => context }
    await performCompare([command, command], { out: out.path, blocks: 1 }, session)
    const [{ isDuet, timedChoice }] = context.measured()
    return [isDuet, timedChoice]
  }
  assert.deepEqual(await firstRunWith(0.0001), [true, timed])
  assert.deepEqual(await firstRunWith(availableParallelism() / 4), [undefined, timed])
})

test('blocks do not overlap for a high percentile that the user named', async () => {
  const context = subject(0.01)
  await compare(context, { blocks: 3, primary: 'rtt.p95' })
  assert.deepEqual(context.clustersBeside(), clustersOf([1, 1, 1]))
})

const LOST_PRIORITY = { warnings: [{ code: 'realtime-lost', message: 'too busy', advice: null }] }

for (const [name, { options = {}, nice = 0, loses = false }, shield, rounds] of [
  ['where it is permitted', {}, true, [1, 4]],
  ['with --no-realtime', { options: { realtime: false } }, undefined, [1, 4]],
  ['under nice', { nice: 5 }, undefined, [1, 4]],
  ['if one side loses it in the first round', { loses: true }, undefined, [1, 1, 4]],
]) {
  test(`${shield ? 'both sides get' : 'no side gets'} real-time priority ${name}`, async (t) => {
    t.mock.method(os, 'getPriority', () => nice)
    // A CPU quota of the machine that runs the test then leaves every core.
    t.mock.method(os, 'availableParallelism', () => 1)
    syncBuiltinESMExports()
    t.after(() => {
      t.mock.restoreAll()
      syncBuiltinESMExports()
    })
    const context = subject(0.01, (run) => ({
      ...(loses && run.shield && run.name.includes('base') && LOST_PRIORITY),
    }))
    const { set } = await compare(context, { blocks: 5, ...options })
    assert.deepEqual(context.clustersBeside(), clustersOf(rounds))
    assert.deepEqual([set.options.shield, context.measured().at(-1).shield], [shield, shield])
  })
}

test('only the block with an invalid run is repeated, and fewer overlap from then on', async () => {
  const context = subject(0.03, ({ name }) => (name === 'block-02-base' ? STARVED : {}))
  const { set } = await compare(context)
  assert.deepEqual(context.clustersBeside(), clustersOf([1, 4, 1, 2, 1]))
  assert.deepEqual(
    set.blocks.slice(0, 3).map(({ candidate }) => candidate),
    ['block-01-candidate', 'block-02-candidate-2', 'block-03-candidate'],
  )
})

const sourced = (base, candidate) => (run) => {
  const rttSource = run.program.rttSource ?? (run.name.includes('base') ? base : candidate)
  return { measuredUnder: { ...SAMPLE.measuredUnder, rttSource } }
}

for (const [name, cpuShare, more, options, expected, setAside] of [
  ['two light clusters stay together', 0.25, undefined, {}, { isDuet: true }, 0],
  ['two busy clusters take turns', 0.251, undefined, {}, { isDuet: undefined }, 1],
  [
    'both sides are timed from packets if only one logs its RTT',
    0.01,
    sourced('log', 'inferred'),
    {},
    { isRttFromPackets: true },
    1,
  ],
  [
    'both keep their logs if both have them',
    0.01,
    sourced('log', 'log'),
    {},
    { isRttFromPackets: undefined },
    0,
  ],
]) {
  test(`after the first round, ${name}`, async () => {
    const context = subject(cpuShare, more)
    const { set, result } = await compare(context, { blocks: 2, ...options })
    const chosen = Object.keys(expected).map((key) => [key, set.options[key]])
    assert.deepEqual(Object.fromEntries(chosen), expected)
    assert.equal(context.measured().length / 2 - 2, setAside)
    assert.deepEqual([set.blocks.length, result.failures], [2, undefined])
  })
}

test('a round that was slow to form does not limit the number of blocks', async (t) => {
  let nowMs = 0
  t.mock.method(performance, 'now', () => nowMs)
  const context = subject(0.01, ({ name }) => {
    if (name === 'block-01-base') nowMs += 120_000
    return { rtt: { ...SAMPLE.rtt, count: 1000, ...PRECISE } }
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
  const { result, set, isInterrupted } = await compare(stalling(t, 'block-06'))
  assert.deepEqual(
    [result.verdict, result.failures, set.stopped, set.blocks.length, isInterrupted],
    ['inconclusive', undefined, 'budget', 5, false],
  )
})

test('an interrupted first round stores no choice and no failure, and begins again when it is resumed', async () => {
  await using out = await temporaryFolder()
  const first = subject(0.03, ({ partner, name }) => {
    if (partner === undefined) first.stop.abort()
    return partner && name.includes('candidate') ? withExits(1) : {}
  })
  await assert.rejects(compareIn(out, first, { blocks: 2, nodes: 4 }), { exitCode: 130 })
  const { set, result } = await compareIn(out, subject(0.03), { resume: 'latest' })
  assert.deepEqual([set.options.isDuet, set.blocks.length, result.failures], [true, 2, undefined])
})
