import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  METRIC_CHECKS,
  requiredMetrics,
  STAGES,
} from '../../../../analysis/compare/sections/checks.ts'
import { isOpen, judgeMetrics } from '../../../../analysis/compare/sections/judge-metrics.ts'
import { SECTION_MARGINS } from '../../../../analysis/judgement/margins.ts'
import { DELIVERED, FLAWLESS } from '../../../support/flawed-runs.ts'

/** A run in which every checked metric has a value, multiplied by `factor`. */
const runOf = (factor, growthPerS = 0) => {
  const growth = { max: 10, growthPerS }
  return {
    ...FLAWLESS,
    rtt: { ...FLAWLESS.rtt, p50: 1e-4 * factor, p99: 3e-4 * factor },
    cpu: { perAgent: 0.01 * factor },
    memory: { rssBytesPerAgent: 1e7 * factor },
    traffic: { packetsPerMemberPerSecond: 5, bytesPerMemberPerSecond: 500 * factor },
    messages: { ...FLAWLESS.messages, bytesPerMemberPerSecond: 400 * factor },
    detection: [{ member: 'a', firstDeadS: 1, allDeadS: 3 * factor, backAtS: null }],
    updates: {
      ...DELIVERED,
      latency: { ...DELIVERED.latency, p50: 0.2 * factor },
      cpuPerUpdate: 0.001 * factor,
    },
    resources: { descriptors: growth, threads: growth, rssBytes: growth },
  }
}

/** The candidate's blocks lie `spread` above and below its factor in turn. */
function judged(
  stage,
  factor,
  { spread = 0.001, blocks = 6, margin = 0.05, growth = [0, 0] } = {},
) {
  const candidate = Array.from({ length: blocks }, (_, at) =>
    runOf(factor * Math.exp(at % 2 ? spread : -spread), growth[1]),
  )
  const checked = judgeMetrics(
    stage,
    { base: Array(blocks).fill(runOf(1, growth[0])), candidate },
    margin,
  )
  return Object.fromEntries(checked.map(({ metric, result }) => [metric, result]))
}

test('each metric has its own least margin, which --margin can raise', () => {
  const marginsWith = (margin) =>
    Object.fromEntries(
      STAGES.flatMap((stage) => Object.values(judged(stage, 1, { margin, blocks: 2 })))
        .filter(({ metric, scale }) => scale === 'ratio' && !metric.startsWith('growth.'))
        .map((result) => [result.metric, result.margin]),
    )
  assert.deepEqual(marginsWith(0.05), {
    'rtt.p50': 0.05,
    'rtt.p99': 0.25,
    'cpu.perAgent': 0.15,
    'traffic.bytesPerMember': 0.1,
    'messages.bytesPerAgent': 0.1,
    'memory.perAgent': 0.25,
    'detection.all': 0.2,
    convergence: 1,
    'updates.latency.p50': 0.2,
    'updates.cpuPerUpdate': 0.15,
  })
  assert.deepEqual(new Set(Object.values(marginsWith(0.3))), new Set([0.3, 1]))
})

test('growth that a long run does not keep up is a size, and any other stays a leak', () => {
  const judgedWith = (longPerS) => {
    const blocks = { base: Array(6).fill(runOf(1, 0)), candidate: Array(6).fill(runOf(1, 80_000)) }
    const grown = {
      ...runOf(1).resources,
      rssBytes: { max: 10 + 400 * 1024, growthPerS: longPerS },
    }
    const long = { base: runOf(1, 0), candidate: { ...runOf(1), resources: grown } }
    const { result, fine } = judgeMetrics('steady', { ...blocks, long }, 0.05).find(
      ({ metric }) => metric === 'growth.memory',
    )
    return [result.verdict, fine.includes('400 KiB')]
  }
  // 400 KiB over a minute are 6,800 B a second. A run that has no value decides nothing.
  assert.deepEqual([0, 6800, 12_000, null].map(judgedWith), [
    ['equivalent', true],
    ['equivalent', true],
    ['regression', false],
    ['regression', false],
  ])
})

test('the required metrics, and those of rare events and leaks, by stage', () => {
  assert.deepEqual(STAGES.map(requiredMetrics), [
    ['rtt.p50', 'cpu.perAgent'],
    ['detection.all'],
    ['updates.latency.p50'],
  ])
  const leaks = ['descriptors', 'threads', 'goroutines', 'memory'].map((name) => `growth.${name}`)
  const othersOf = (name) =>
    METRIC_CHECKS.filter(
      ({ stage, metric, isRequired }) => stage === name && !SECTION_MARGINS[metric] && !isRequired,
    ).map(({ metric }) => metric)
  assert.deepEqual(STAGES.map(othersOf), [
    ['probes.unacked', ...leaks],
    leaks,
    ['updates.missed', ...leaks],
  ])
})

// The margin of failure detection is 20 %.
for (const [factor, options, verdict] of [
  [1.19, {}, 'equivalent'],
  [1.21, {}, 'regression'],
  [1 / 1.19, {}, 'equivalent'],
  [1 / 1.21, {}, 'improvement'],
  [1, { blocks: 5 }, 'inconclusive'],
  [2, { blocks: 5 }, 'inconclusive'],
  [1, { spread: 0.19 }, 'equivalent'],
  [1, { spread: 0.21 }, 'inconclusive'],
  [1.5, { spread: 0.09 }, 'regression'],
  [1.5, { spread: 0.17 }, 'regression'],
  [1.5, { spread: 0.2 }, 'inconclusive'],
  [1 / 1.5, { spread: 0.19 }, 'improvement'],
  [1 / 1.5, { spread: 0.22 }, 'equivalent'],
]) {
  test(`${factor.toFixed(2)} times the detection time with ${JSON.stringify(options)} is ${verdict}`, () => {
    assert.equal(judged('crash', factor, options)['detection.all'].verdict, verdict)
  })
}

test("a leak of memory is 8 KiB a second, and at least doubles the base's growth", () => {
  const verdictOf = (growth) => judged('crash', 1, { growth })['growth.memory'].verdict
  assert.deepEqual(
    [
      [0, 8000],
      [0, 8400],
      [1e5, 1.9e5],
      [1e5, 2.1e5],
    ].map(verdictOf),
    ['equivalent', 'regression', 'equivalent', 'regression'],
  )
})

test('an undecided metric keeps its section open if it is required, or seems worse by its margin', () => {
  const isOpenWith = (isRequired, change, low, verdict = 'inconclusive') =>
    isOpen({ isRequired, result: { verdict, change, interval: [low, 1], margin: 0.1 } })
  assert.deepEqual(
    [
      isOpenWith(true, 0, -1),
      isOpenWith(true, 0, -1, 'equivalent'),
      isOpenWith(false, 0.1, 0.01),
      isOpenWith(false, 0.09, 0.01),
      isOpenWith(false, 0.5, 0),
    ],
    [true, false, true, false, false],
  )
})
