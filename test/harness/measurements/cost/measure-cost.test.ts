import assert from 'node:assert/strict'
import { test } from 'node:test'
import { configFrom } from '../../../../agent/protocol/presets.ts'
import { judgeCost } from '../../../../analysis/judgement/cost/judge-cost.ts'
import { settle } from '../../../../analysis/judgement/verdicts/comparison.ts'
import { parseNetworkCounters } from '../../../../harness/machine/network-counters.ts'
import { NEVER } from '../../../../harness/machine/wait.ts'
import { usesValgrind } from '../../../../harness/measurements/bisect/bisect-cost.ts'
import { measureCost } from '../../../../harness/measurements/cost/measure-cost.ts'
import { aboveRest } from '../../../../harness/measurements/cost/measured-phase.ts'
import { cliInProcess } from '../../../support/cli-in-process.ts'
import { costRuns, LAZY } from '../../../support/cost-runs.ts'
import { fakeMachine } from '../../../support/fake-machine.ts'

const WITH_VALGRIND = { 'valgrind --version': { text: 'valgrind-3.19.0' } }
const SPOILED = { phases: {}, spoiledBy: 'the member fell behind its copies' }

/** `script(side, isCounted)` gives the options of that side's runs. Returns the verdict and the rounds that were made. */
async function measure(
  script,
  { file = './member', programs = WITH_VALGRIND, isBuiltIn = true, ...plan } = {},
) {
  const build = { program: { isBuiltIn, start: () => ({ file, args: [] }) } }
  const setup = {
    builds: { base: build, candidate: build },
    protocol: configFrom('lan'),
    format: 'memberlist',
    members: 1000,
    signal: NEVER,
  }
  const rounds = []
  const perform = async (_setup, { isCounted, label }, seed, count) => {
    rounds.push(`${label} ${count}`)
    return ['base', 'candidate']
      .flatMap((side) => costRuns(side, { seed, count, isCounted, ...script(side, isCounted) }))
      .map((run) => ({ run, phases: [] }))
  }
  const criteria = { margin: 0.05 }
  const { measured, warnings } = await measureCost(
    setup,
    { criteria, budgetMs: Infinity, observer: { note() {} }, ...plan },
    { machine: fakeMachine({ programs }), perform },
  )
  const { verdict, evidence } = judgeCost(measured, criteria)
  return {
    verdict: settle({ verdict }, evidence).verdict,
    rounds,
    warnings: warnings.map(({ code }) => code),
  }
}

const slower = (side) => (side === 'candidate' ? { factors: { 'join.instructions': 2 } } : {})
const TIMED = { verdict: 'regression', warnings: ['cost-uncounted'] }

test('a clear result takes one round', async () => {
  assert.deepEqual(await measure(slower), {
    verdict: 'regression',
    rounds: ['counted 3'],
    warnings: [],
  })
})

test("a user's program also runs without Valgrind, for its memory", async () => {
  assert.deepEqual((await measure(slower, { isBuiltIn: false })).rounds, ['counted 3', 'plain 3'])
})

test('an open result gets more rounds, within the budget, and --blocks fixes them', async () => {
  const noisy = () => ({ noise: { 'idle.instructions': 0.1 } })
  const roundsOf = async (plan) => (await measure(noisy, plan)).rounds
  assert.deepEqual(await roundsOf({}), ['counted 3', 'counted 3', 'counted 3'])
  assert.deepEqual(await roundsOf({ budgetMs: 0 }), ['counted 3'])
  assert.deepEqual(await roundsOf({ runs: 4 }), ['counted 3', 'counted 1'])
})

test('CPU time stands in without Valgrind, and for a JIT compiler', async () => {
  for (const options of [{ programs: {} }, { file: '/usr/bin/java' }, { file: 'node' }])
    assert.deepEqual(await measure(slower, options), { ...TIMED, rounds: ['plain 3'] })
})

test('a bisection follows allocations without Valgrind, if that is missing', async () => {
  const build = { program: { start: () => ({ file: './member', args: [] }) } }
  const setup = { builds: { base: build, candidate: build }, protocol: configFrom('lan') }
  const uses = (programs) =>
    usesValgrind({ measure: 'allocations' }, setup, fakeMachine({ programs }))
  assert.deepEqual([await uses(WITH_VALGRIND), await uses({})], [true, false])
})

test('CPU time stands in if counts do not repeat', async () => {
  const { rounds, warnings } = await measure((_, isCounted) =>
    isCounted ? { noise: { all: 0.5 } } : {},
  )
  assert.deepEqual([rounds.slice(0, 2), warnings], [['counted 3', 'plain 3'], ['cost-uncounted']])
})

test('a candidate that only falls behind under Valgrind is not blamed', async () => {
  const { verdict } = await measure((side, isCounted) =>
    side === 'candidate' && isCounted ? SPOILED : {},
  )
  assert.equal(verdict, 'equivalent')
})

test('a spoiled run that does not stop the counting is a warning', async () => {
  const spoiled = (side, isCounted) => (side === 'candidate' && !isCounted ? SPOILED : {})
  assert.deepEqual((await measure(spoiled, { isBuiltIn: false })).warnings, ['cost-runs-spoiled'])
})

test('a candidate that leaves its work undone without Valgrind too is a regression, whatever the budget', async () => {
  const lazy = (side, isCounted) => (side === 'base' ? {} : isCounted ? SPOILED : LAZY)
  assert.deepEqual(await measure(lazy, { budgetMs: 0 }), {
    ...TIMED,
    rounds: ['counted 3', 'plain 3', 'plain 3'],
    warnings: [],
  })
})

test('the cost of resting is subtracted, unless it is most of a value', () => {
  const idle = {
    totals: { instructions: 1000, sentBytes: 1000, liveBytes: 50 },
    durationMs: 10_000,
  }
  const phase = { totals: { instructions: 1000, sentBytes: 300, liveBytes: 50 }, durationMs: 2000 }
  assert.deepEqual(aboveRest(phase, idle, 0.5).totals, { instructions: 800, liveBytes: 50 })
  assert.deepEqual(aboveRest({ ...phase, totals: { allocations: 9 } }, idle, 0.5).totals, {})
})

test("a member's traffic leaves out loopback", () => {
  const text =
    'Inter-| Receive\n face |bytes packets\n    lo: 9 9 0 0 0 0 0 0 9 9 0 0 0 0 0 0\n  eth0:700 7 0 0 0 0 0 0 500 5 0 0 0 0 0 0\n'
  assert.deepEqual(parseNetworkCounters(text), {
    sentBytes: 500,
    sentPackets: 5,
    receivedPackets: 7,
  })
})

test('flags that --cost cannot honour are refused before any build', async () => {
  for (const [flags, named] of [
    [['--scenario', 'crash'], '--scenario'],
    [['--updates', '10'], '--updates'],
    [['--peers', '5'], '--peers'],
    [['--peers', '100', '--nodes', '8'], '--nodes'],
    [['--blocks', '1'], '--blocks'],
    [['--sweep', 'peers=100,200'], '--cost'],
  ]) {
    const { code, stderr } = await cliInProcess(['compare', 'no-such-commit', '--cost', ...flags])
    assert.deepEqual([code, stderr.includes(named)], [2, true], stderr)
  }
})
