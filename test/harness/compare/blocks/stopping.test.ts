/** Comparisons that must rule out their margin, with made-up runs: how they are sized, and when they stop. */

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { setImmediate } from 'node:timers/promises'
import { storedPlan } from '../../../../harness/compare/blocks/block-set.ts'
import { planWithin, reasonToStop } from '../../../../harness/compare/blocks/stopping.ts'
import { performCompare } from '../../../../harness/compare/perform-compare.ts'
import { UserError } from '../../../../harness/machine/errors.ts'
import { mockContext, NOT_CONVERGED, STARVED } from '../../../support/mock-executor.ts'
import { sampleRun } from '../../../support/sample-run.ts'
import { stagedRuns } from '../../../support/staged-runs.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'

const { record: SAMPLE } = sampleRun({ agents: 2, durationS: 2 })
const SETTABLE = [
  'true a {address} {seeds} {probeIntervalMs}',
  'true b {address} {seeds} {probeIntervalMs}',
]
const FIXED = ['true a {address} {seeds}', 'true b {address} {seeds}']

/** `factors` gives the candidate's p50 and p99 in a block, relative to the base. */
function subject(factors, more = () => ({})) {
  return mockContext(async (options) => {
    const { name, nodes, protocol, durationMs } = options
    await options.partner?.meet('formed')
    const block = Number(/\d+/.exec(name)?.[0] ?? 0)
    const [p50, p99] = name.includes('candidate') ? factors(block) : [1, 1]
    const count = Math.round((nodes * durationMs) / protocol.probeIntervalMs)
    const rtt = { ...SAMPLE.rtt, count, p50: p50 / 4000, p99: p99 / 1000 }
    return { rtt, durationS: durationMs / 1000, ...(await more(options)) }
  })
}

const wobble = (block: number, size: number) => 1 + size * (block % 2 ? 1 : -1) * (1 + block / 50)
const same = (block: number) => [wobble(block, 0.01), wobble(block, 0.4)]

async function compare(out: string, context, options = {}, sides = SETTABLE) {
  const session = { signal: context.signal, experimentContext: async () => context }
  const { result } = await performCompare(sides, { out, margin: '5%', ...options }, session)
  const { set } = await storedPlan('latest', `${out}/results`)
  return { result, set, runs: context.measured() }
}

test('stops at the first look when p50 is settled, although p99 is only bounded', async () => {
  await using out = await temporaryFolder()
  const { result, set, runs } = await compare(out.path, subject(same))
  assert.equal(result.verdict, 'equivalent')
  assert.deepEqual(
    result.metrics.slice(0, 2).map(({ verdict }) => verdict),
    ['equivalent', 'inconclusive'],
  )
  assert.deepEqual([set.stopped, set.blocks.length, runs.length], ['decided', 8, 16])
  assert.ok(result.options.alpha < 0.025)
  assert.ok(!result.warnings.some(({ code }) => code === 'before-the-end'))
  const [{ durationMs, protocol, bareRtt, partner, phasePosition }, other] = runs
  assert.deepEqual([durationMs, protocol.probeIntervalMs, bareRtt], [5000, 50, false])
  assert.deepEqual([partner !== undefined, phasePosition, other.phasePosition], [true, 0, 1])
  const again = await compare(out.path, subject(same), { resume: 'latest' }, [])
  assert.deepEqual([again.runs.length, again.result.verdict], [0, 'equivalent'])
})

test('a p99 that the user named must be settled, and one that regressed always counts', async () => {
  await using out = await temporaryFolder()
  const named = await compare(out.path, subject(same), {
    primary: 'rtt.p50,rtt.p99',
    budget: '90s',
  })
  assert.deepEqual([named.result.verdict, named.set.stopped], ['inconclusive', 'budget'])
  assert.equal(named.set.blocks.length, named.set.planned)
  await using other = await temporaryFolder()
  const tail = await compare(
    other.path,
    subject((block) => [wobble(block, 0.1), 2 * wobble(block, 0.1)]),
  )
  assert.equal(tail.result.verdict, 'regression')
})

test('the second look confirms a p99 that is far worse, beside an unchanged p50', async () => {
  await using out = await temporaryFolder()
  const { result, set } = await compare(
    out.path,
    subject((block) => [wobble(block, 0.01), 3 * wobble(block, 0.1)]),
  )
  assert.deepEqual([result.verdict, set.blocks.length], ['regression', set.sequential.looks[1]])
})

test('a noisy p99 that is mostly worse earns further blocks, and one that is mostly better does not', async () => {
  const blocksFor = async (tail: number) => {
    await using out = await temporaryFolder()
    // In every fourth block, a stall hits the side whose tail is shorter.
    const factors = (block: number) => [wobble(block, 0.01), block % 4 === 0 ? tail ** -0.4 : tail]
    const { result, set } = await compare(out.path, subject(factors))
    return [result.verdict, set.blocks.length > 8]
  }
  assert.deepEqual(await blocksFor(1.6), ['regression', true])
  assert.deepEqual(await blocksFor(1 / 1.6), ['equivalent', false])
})

test('--blocks measures exactly that many, and --serial one run at a time', async () => {
  await using out = await temporaryFolder()
  const { result, runs } = await compare(out.path, subject(same), { blocks: 12, serial: true })
  assert.deepEqual([runs.length, result.options.alpha, runs[0].partner], [24, undefined, undefined])
  await assert.rejects(compare(out.path, subject(same), { blocks: 6, budget: '1m' }), {
    exitCode: 2,
  })
  await assert.rejects(compare(out.path, subject(same), { budget: '0' }), { exitCode: 2 })
})

test('stops after one block if no primary metric is measured', async () => {
  await using out = await temporaryFolder()
  const { result, set } = await compare(
    out.path,
    subject(same, () => ({ rtt: null })),
    {},
    FIXED,
  )
  assert.deepEqual(
    [result.verdict, set.stopped, set.blocks.length],
    ['inconclusive', 'unmeasurable', 1],
  )
  assert.match(result.reason, /^the first block .*--primary/)
  const other = { rtt: null, implementation: { ...SAMPLE.implementation, name: 'other' } }
  const silent = subject(same, ({ name }) => (name.includes('candidate') ? other : {}))
  assert.match((await compare(out.path, silent, {}, FIXED)).result.reason, /only the candidate/)
})

test('one run without the primary metrics does not end the measurement', async () => {
  await using out = await temporaryFolder()
  const gap = subject(same, ({ name }) => (name === 'block-01-base' ? { rtt: null } : {}))
  assert.equal((await compare(out.path, gap)).result.verdict, 'equivalent')
})

test('a side that cannot probe fast keeps both slow', async () => {
  await using out = await temporaryFolder()
  const { runs } = await compare(out.path, subject(same), { blocks: 1 }, [SETTABLE[0], FIXED[1]])
  assert.deepEqual(
    runs.map(({ nodes, durationMs, protocol }) => [nodes, durationMs, protocol.probeIntervalMs]),
    [
      [4, 10_000, 1000],
      [4, 10_000, 1000],
    ],
  )
})

test('the sides take turns if they are busy, or cannot run at once', async () => {
  const busy = () => ({ cpu: { ...SAMPLE.cpu, perAgent: 1000 } })
  const exclusive = ({ partner }) => {
    if (partner) throw new UserError('the lock file is in use')
  }
  for (const more of [busy, exclusive]) {
    await using out = await temporaryFolder()
    const { runs } = await compare(out.path, subject(same, more), { blocks: 1 })
    assert.deepEqual(
      runs.slice(-2).map(({ partner }) => partner),
      [undefined, undefined],
    )
  }
})

test('a candidate that fails alone too is not blamed on running at once', async () => {
  await using out = await temporaryFolder()
  const context = subject(same, ({ name }) => {
    if (name.includes('candidate')) throw new UserError('a member exited')
  })
  const notes: unknown[] = []
  const observer = { ...context.observer, note: (text) => void notes.push(text) }
  await assert.rejects(compare(out.path, { ...context, observer }), /a member exited/)
  assert.ok(!notes.some((text) => /take turns/.test(text)))
})

test('a candidate whose runs fail for another reason than its members is an error, with the cause', async () => {
  await using out = await temporaryFolder()
  const warnings = [{ code: 'scenario-failed', message: 'the scenario failed: x', advice: null }]
  const context = subject(same, ({ name }) =>
    /^block.*candidate/.test(name) ? { outcome: 'failed', warnings } : {},
  )
  await assert.rejects(compare(out.path, context), /block 2, candidate: the scenario failed: x/)
})

test('members that never see each other get advice in the first round', async () => {
  await using out = await temporaryFolder()
  const warnings = [
    { code: 'partial-views', message: 'a star', advice: '{peers} instead of {seeds}' },
  ]
  const context = subject(same, () => ({ ...NOT_CONVERGED, warnings }))
  await compare(out.path, context, { blocks: 1 })
  assert.ok(context.notes.some((text) => text.includes('{peers} instead of {seeds}')))
})

test('an invalid run is repeated together with its partner, which waits for it to form', async () => {
  await using out = await temporaryFolder()
  const events: string[] = []
  const context = mockContext(async ({ name, partner }) => {
    if (name.includes('base')) await setImmediate()
    events.push(`formed ${name}`)
    await partner.meet('formed')
    events.push(`measures ${name}`)
    return name === 'block-01-base' ? STARVED : {}
  })
  const { set } = await compare(out.path, context, { blocks: 1, nodes: 2 })
  assert.deepEqual(
    [set.blocks[0].base, set.blocks[0].candidate],
    ['block-01-base-2', 'block-01-candidate-2'],
  )
  assert.ok(events.indexOf('formed block-01-base') < events.indexOf('measures block-01-candidate'))
})

test('an interrupted comparison resumes with its sizes and its looks', async () => {
  await using out = await temporaryFolder()
  const first = subject(
    same,
    ({ name }) => void (name.startsWith('block-04') && first.stop.abort()),
  )
  const before = await compare(out.path, first, { nodes: 3 })
  const { set, runs } = await compare(out.path, subject(same), { resume: 'latest' }, [])
  assert.deepEqual([set.sequential, set.options], [before.set.sequential, before.set.options])
  assert.deepEqual([set.blocks.length, runs.length], [8, 2 * (8 - before.set.blocks.length)])
  await assert.rejects(compare(out.path, subject(same), { resume: 'latest', budget: '1h' }, []), {
    exitCode: 2,
  })
  const fixed = await compare(
    out.path,
    subject(same),
    { resume: 'latest', blocks: set.planned },
    [],
  )
  assert.equal(fixed.result.options.alpha, set.sequential.alpha)
})

test('a budget that the user set is kept; the default one allows at least ten blocks', () => {
  const planned = (...args: Parameters<typeof planWithin>) => planWithin(...args).planned
  assert.deepEqual(
    [planned(undefined, 11_000, 'growing'), planned(undefined, 60_000, 'growing')],
    [20, 10],
  )
  assert.equal(planned(250_000, 60_000, 'growing'), 4)
  assert.deepEqual(planWithin(undefined, 11_000, 'atTheEnd').sequential.looks, [20])
})

test('only a stage that looks worse gets time beyond its budget, and not without a limit', () => {
  const runOf = stagedRuns(1, 0)
  const set = {
    planned: 40,
    criteria: { stage: 'steady' },
    sequential: { looks: [6, 9, 40], budgetMs: 60_000 },
  }
  const none = { runs: 7, failed: 0, exited: 0 }
  const stopOf = (rtt: number, elapsedMs: number) => {
    const blocks = Array.from({ length: 7 }, (_, at) => ({
      base: runOf('steady', {}),
      candidate: runOf('steady', { rtt: rtt + (at % 2 ? 0.1 : -0.1) }),
    }))
    return reasonToStop(set, {
      blocks,
      failures: { base: none, candidate: none },
      elapsedMs,
      blockMs: 0,
    })
  }
  assert.deepEqual(
    [stopOf(1.15, 70_000), stopOf(1.02, 70_000), stopOf(1.15, 190_000)],
    [undefined, 'budget', 'budget'],
  )
})
