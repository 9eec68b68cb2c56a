/** From made-up runs and traces to the answer: time decides, and counts explain. */
import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { median } from 'simple-statistics'
import { decideComparison } from '../../../analysis/compare/judgement/decide-comparison.ts'
import { gapFactors } from '../../../analysis/compare/metrics/probe-gaps.ts'
import { storedComparisonDocument } from '../../../analysis/compare/report/comparison-document.ts'
import { withDecision } from '../../../analysis/compare/report/comparison-verdict.ts'
import { renderMarkdown } from '../../../analysis/documents/render/markdown.ts'
import { countFailures } from '../../../analysis/judgement/failures/run-failures.ts'
import { parseComparison } from '../../../analysis/records/comparison.ts'
import { seededRandom } from '../../../analysis/statistics/seeded-random.ts'
import { judgeComparison } from '../../../harness/compare/judge-sides.ts'
import { measuredSides } from '../../../harness/compare/measured-sides.ts'
import { sampleRun } from '../../support/sample-run.ts'
import { reasonAfter } from '../../support/stopping.ts'
import { times } from '../../support/thresholds.ts'

const { record: SAMPLE } = sampleRun({ agents: 2, durationS: 2 })
const BLOCKS = 8
const CRITERIA = { margin: 0.05, normalizeBy: 'none' }
const NONE = countFailures(times(BLOCKS, () => null))
const SET = {
  id: 'xId',
  seed: 1,
  planned: 24,
  sequential: { looks: [BLOCKS, 16, 24] },
  folder: '/nonexistent/xId',
  base: { name: 'a', checkout: 'a', commit: null },
  candidate: { name: 'b', checkout: 'b', commit: null },
  options: { isSized: true, scenario: 'steady' },
  criteria: CRITERIA,
  failures: { base: NONE, candidate: NONE },
}

const run = (rtt: number, cpu: number, more = {}) => ({
  ...SAMPLE,
  warnings: [],
  rtt: { ...SAMPLE.rtt, count: 800, tail: undefined, p50: 3e-4 * rtt, p99: 1e-3 },
  cpu: { ...SAMPLE.cpu, perAgent: 0.004 * cpu },
  ...more,
})

/** `rtt` and `cpu` are the candidate's, relative to the base. Its CPU use alternates by `spread`. */
function blocksOf({ rtt = 1, cpu = 1, spread = 0.01 }, more = {}) {
  return times(BLOCKS, (at) => ({
    block: at + 1,
    first: at % 2 ? 'base' : 'candidate',
    problems: [],
    base: run(1, 1, more),
    candidate: run(rtt * (at % 2 ? 1.01 : 0.99), cpu * (1 + (at % 2 ? spread : -spread)), more),
  }))
}

/** Each side has its calls per probe cycle, and may leak bytes per second. */
function trialsOf(base: object, candidate: object) {
  const sideOf = ({ leak = 0, ...calls }) => {
    const counts = Object.entries({ sendto: 2, ...calls }).map(([name, each]) => [name, 100 * each])
    const syscalls = { durationS: 5, cycles: 100, counts: Object.fromEntries(counts) }
    const memory = Array.from({ length: 17 }, (_, atS) => [atS, 1e6 + leak * atS])
    return Array(2).fill(Array(4).fill({ syscalls, memory }))
  }
  return { base: sideOf(base), candidate: sideOf(candidate), frames: [], stacks: [], warnings: [] }
}

async function judged(blocks, explanation = undefined, { primary, stopped = 'decided' } = {}) {
  const sides = measuredSides({ ...SET, criteria: { ...CRITERIA, primary }, blocks, stopped })
  const options = { ...CRITERIA, primary, seed: 1, resultsDir: 'results' }
  return withDecision(await judgeComparison({ ...sides, explanation }, options))
}

/** The exit codes are those without --fail-on, and with `regression`, `any-regression` and `inconclusive`. */
const outcomeOf = ({ decision: { answer, mark, exitCodes } }) =>
  `${answer} ${mark} ${Object.values(exitCodes)}`
const summaryOf = (comparison) =>
  renderMarkdown(storedComparisonDocument(comparison)).split('<details>')[0]

const [BETTER, SAME] = ['improvement good 0,0,0,0', 'no-regression good 0,0,0,0']
const [SLOWER, COSTLIER] = ['regression bad 0,99,99,99', 'regression bad 0,99,99,99']

for (const [name, timing, base, candidate, expected, notes] of [
  ['a faster RTT and a new call', { rtt: 0.85 }, {}, { write: 4 }, BETTER, ['write']],
  ['less CPU use and a new call', { cpu: 0.7 }, {}, { write: 4 }, BETTER, ['write']],
  ['a slower RTT and fewer calls', { rtt: 1.5 }, { read: 2 }, {}, SLOWER, ['read']],
  ['a faster RTT and more CPU use', { rtt: 0.8, cpu: 1.5 }, {}, { write: 4 }, COSTLIER, []],
  ['a slower RTT and less CPU use', { rtt: 1.5, cpu: 0.7 }, {}, { write: 4 }, SLOWER, []],
  ['the same time and a new call', {}, {}, { write: 1 }, COSTLIER, []],
  ['the same time and a more frequent call', {}, { write: 1 }, { write: 3 }, COSTLIER, []],
  ['the same time and exchanged calls', {}, { stat: 2 }, { statx: 2.1 }, SAME, ['statx', 'stat']],
  ['more new calls than went', {}, { stat: 2 }, { statx: 3 }, COSTLIER, ['stat']],
  ['the same time and fewer calls', {}, { getsockname: 2 }, {}, SAME, ['getsockname']],
  ['a faster RTT and a leak', { rtt: 0.85, cpu: 0.7 }, {}, { leak: 50_000 }, COSTLIER, []],
]) {
  test(`${name}: ${expected}`, async () => {
    const comparison = await judged(blocksOf(timing), trialsOf(base, candidate))
    assert.equal(outcomeOf(comparison), expected)
    const noted = comparison.changes.filter(({ isNote }) => isNote)
    assert.deepEqual(
      noted.map(({ name }) => name),
      notes,
    )
    if (comparison.decision.mark === 'good')
      for (const call of notes) assert.equal(summaryOf(comparison).split(`of ${call} `).length, 2)
    assert.deepEqual(
      parseComparison(JSON.stringify(comparison)).comparison.changes,
      comparison.changes,
    )
  })
}

test('beside a gain, a costlier function is a note, and a cheaper one gets no time of its own', async () => {
  const timed = { kind: 'function', unit: 'seconds', per: 'cycle' }
  const changes = [
    { ...timed, name: 'xGone', base: 9e-3, candidate: 0, verdict: 'improvement' },
    { ...timed, name: 'xNew', base: 0, candidate: 1e-3, verdict: 'regression' },
  ]
  const { evidence, ...gain } = await judged(blocksOf({ rtt: 0.85 }))
  const comparison = withDecision(decideComparison({ ...gain, changes }, [{ required: evidence }]))
  assert.equal(outcomeOf(comparison), BETTER)
  assert.deepEqual(summaryOf(comparison).match(/xGone|xNew|9\.00 ms/g), ['xGone'])
})

test('a regression names the new call as its cause', async () => {
  const { decision } = await judged(blocksOf({ rtt: 1.5 }), trialsOf({}, { fsync: 1 }))
  assert.match(decision.sentence, /^RTT p50 .*fsync/)
})

test('a regression says that it has no cause only if one was looked for', async () => {
  const saysSo = async (trials) =>
    /flamegraph/.test((await judged(blocksOf({ rtt: 1.5 }), trials)).decision.sentence)
  assert.deepEqual([await saysSo(trialsOf({}, {})), await saysSo(undefined)], [true, false])
})

test('a CPU use that only looks worse does not let a faster RTT excuse a new call', async () => {
  const blocks = blocksOf({ rtt: 0.85, cpu: 1.08, spread: 0.06 })
  const comparison = await judged(blocks, trialsOf({}, { write: 4 }))
  assert.equal(
    comparison.metrics.find(({ metric }) => metric === 'cpu.perAgent').verdict,
    'inconclusive',
  )
  assert.equal(outcomeOf(comparison), COSTLIER)
})

describe('runs without an RTT', () => {
  const ofProgram = { rtt: null, rttWithheld: 'xEncrypted' }
  const ofMachine = {
    ...ofProgram,
    measuredUnder: { ...SAMPLE.measuredUnder, loopback: 'uncaptured' },
  }

  for (const [name, more, cpu, primary, expected] of [
    ['a program with the same CPU use', ofProgram, 1, undefined, 'inconclusive attention 0,0,0,3'],
    ['a program with less', ofProgram, 0.7, undefined, 'inconclusive attention 0,0,0,3'],
    ['a program with more', ofProgram, 1.5, undefined, SLOWER],
    [
      'a program whose RTT was asked for',
      ofProgram,
      1,
      ['rtt.p50'],
      'not-measured attention 0,1,1,1',
    ],
    ['a machine, with the same CPU use', ofMachine, 1, undefined, 'not-measured attention 0,1,1,1'],
    ['a machine, with less', ofMachine, 0.7, undefined, 'not-measured attention 0,1,1,1'],
    ['a machine, with more', ofMachine, 1.5, undefined, 'regression bad 0,99,99,99'],
    [
      'a machine whose RTT was asked for',
      ofMachine,
      1,
      ['rtt.p50'],
      'not-measured attention 0,1,1,1',
    ],
    ['a machine, with a gate on the same CPU use', ofMachine, 1, ['cpu.perAgent'], SAME],
    ['a machine, with a gate on more CPU use', ofMachine, 1.5, ['cpu.perAgent'], SLOWER],
  ]) {
    test(`of ${name}: ${expected}`, async () => {
      const isUnmeasurable = primary?.[0] === 'rtt.p50'
      const stopped = isUnmeasurable ? 'unmeasurable' : 'decided'
      const comparison = await judged(blocksOf({ cpu }, more), undefined, { primary, stopped })
      assert.equal(outcomeOf(comparison), expected)
      assert.equal(/^(?:a member's )?CPU/.test(comparison.decision.sentence), !isUnmeasurable)
      assert.doesNotMatch(JSON.stringify(comparison), /--duration/)
    })
  }

  test('are not told to be more, unless that could give an answer', async () => {
    const advisesMore = async (more) =>
      /--blocks/.test(JSON.stringify(await judged(blocksOf({}, more).slice(0, 2))))
    assert.deepEqual([await advisesMore(ofMachine), await advisesMore(ofProgram)], [false, true])
  })

  test('give their reason once', async () => {
    const summary = summaryOf(await judged(blocksOf({}, ofProgram)))
    assert.equal(summary.split('xEncrypted').length, 2)
  })

  test('end as soon as their CPU use is shown to be worse, or not to be', async () => {
    const reasonFor = (timing) =>
      reasonAfter(SET, { ...SET, blocks: blocksOf(timing, ofProgram), elapsedMs: 0, blockMs: 1 })
    assert.deepEqual(
      await Promise.all(
        [{ cpu: 1.5 }, {}, { cpu: 0.98, spread: 0.06 }, { spread: 0.2 }].map(reasonFor),
      ),
      ['decided', 'decided', 'decided', undefined],
    )
  })
})

/**
 * One round, in which an RTT depends on the gap to the probe before it. The first member of every run of `favoured` probes just
 * after one of another cluster, so that side seems to be 20 % faster than it is.
 */
function roundOfProbes(slowdown: number, favoured: string) {
  const random = seededRandom(1)
  const runs = times(BLOCKS, (at) =>
    ['base', 'candidate'].map((side) => ({ side, block: at + 1, probes: [] })),
  ).flat()
  let sentS = 0
  for (let cycle = 0; cycle < 100; cycle++) {
    for (const { side, probes } of runs) {
      const isClose = random() < (side === favoured ? 0.7 : 0.3)
      sentS += isClose ? 1e-4 : 1e-2
      const own = side === 'candidate' ? slowdown : 1
      probes.push({ sentS, rttS: own * (isClose ? 0.8 : 1) * Math.exp(0.4 * (random() - 0.5)) })
    }
  }
  const factors = gapFactors(runs)
  return times(BLOCKS, (at) => {
    const [base, candidate] = runs.slice(2 * at)
    const recordOf = ({ probes }) => run(median(probes.map(({ rttS }) => rttS)), 1)
    return {
      ...blocksOf({})[at],
      base: recordOf(base),
      candidate: recordOf(candidate),
      gapFactors: { base: factors.get(base), candidate: factors.get(candidate) },
    }
  })
}

test('from probes to the verdict, the gaps neither make a change nor hide one', async () => {
  const verdictsOf = async (blocks) => {
    const measured = blocks.map(({ gapFactors: _, ...block }) => block)
    return [(await judged(measured)).verdict, (await judged(blocks)).verdict]
  }
  assert.deepEqual(await verdictsOf(roundOfProbes(1, 'base')), ['regression', 'equivalent'])
  assert.deepEqual(await verdictsOf(roundOfProbes(1.1, 'candidate')), ['equivalent', 'regression'])
})
