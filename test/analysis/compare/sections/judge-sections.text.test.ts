/** What each section says, and how its regressions can be bisected, from blocks without noise. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { isRequiredMetric } from '../../../../analysis/compare/sections/checks.ts'
import { countersUnderLoad } from '../../../../analysis/compare/sections/judge-metrics.ts'
import {
  evidenceOf,
  isStageDecided,
  withSections,
} from '../../../../analysis/compare/sections/judge-sections.ts'
import { countFailures } from '../../../../analysis/judgement/failures/run-failures.ts'
import { useOfRun } from '../../../../analysis/judgement/findings/use-of-run.ts'
import { FLAWS, flawed } from '../../../support/flawed-runs.ts'
import { stagedRuns } from '../../../support/staged-runs.ts'

const runOf = stagedRuns(1, 0)
const CLEAN = countFailures(Array(8).fill(null))
/** Eight blocks. `changeAt` returns the behaviour of the candidate's run in a block, and its `fields`. */
function stageOf(name, changeAt = () => ({}), ofBase = {}) {
  const run = ({ fields, ...behaviour }) => ({ ...runOf(name, behaviour), ...fields })
  return {
    base: Array(8).fill(run(ofBase)),
    candidate: Array.from({ length: 8 }, (_, at) => run(changeAt(at))),
    failures: { base: CLEAN, candidate: CLEAN },
    flags: [name],
  }
}
const sectioned = (stages, timings) =>
  withSections({ metrics: [], options: {}, ...timings }, stages, 0.05)
const sectionOf = (name, stages) => sectioned(stages).sections.find((one) => one.name === name)
const steady = (...given) => ({ steady: stageOf('steady', ...given) })
const failing = (kind, count = 8) =>
  countFailures(
    Array.from({ length: 8 }, (_, at) =>
      at < count ? useOfRun(flawed(kind), 'compare').failure : null,
    ),
  )
const withFailures = (stage, failures) => ({
  ...stage,
  failures: { ...stage.failures, ...failures },
})

test('a regression has both levels, and the flags and metric that find it again', () => {
  assert.deepEqual(
    sectionOf(
      'resources',
      steady(() => ({ cpu: 1.5 })),
    ),
    {
      name: 'resources',
      verdict: 'regression',
      summary: 'CPU use 1.00 % → 1.50 %',
      regressions: [
        { headline: 'CPU use is 50.0 % higher', bisect: ['steady', '--metric', 'cpu.perAgent'] },
      ],
    },
  )
  const { verdict, summary, regressions } = sectionOf(
    'round-trips',
    steady(() => ({ rtt: 0.5 })),
  )
  assert.deepEqual([verdict, regressions], ['improvement', undefined])
  assert.match(summary, / 100 µs → 50\.0 µs$/)
})

test('each metric regresses in its own section, under its own title', () => {
  const traffic = (factor) => ({
    traffic: { packetsPerMemberPerSecond: 5, bytesPerMemberPerSecond: 500 * factor },
  })
  const usual = runOf('updates', {})
  for (const [stage, name, title, fieldsOf] of [
    ['steady', 'round-trips', /p99/, (factor) => ({ rtt: { ...usual.rtt, p99: factor } })],
    ['steady', 'detection', /^joining/, (factor) => ({ convergenceS: factor })],
    ['steady', 'resources', /^traffic per second/, traffic],
    [
      'steady',
      'resources',
      /^payload per second/,
      (factor) => ({ messages: { ...usual.messages, bytesPerMemberPerSecond: factor } }),
    ],
    ['steady', 'resources', /^memory use/, (factor) => ({ memory: { rssBytesPerAgent: factor } })],
    [
      'updates',
      'updates',
      /CPU/,
      (factor) => ({ updates: { ...usual.updates, cpuPerUpdate: factor } }),
    ],
    [
      'updates',
      'updates',
      /^update loss/,
      (factor) => ({ updates: { ...usual.updates, missed: factor / 10 } }),
    ],
    [
      'crash',
      'resources',
      /leaks threads$/,
      (factor) => ({ resources: { ...usual.resources, threads: { max: 9, growthPerS: factor } } }),
    ],
    [
      'crash',
      'resources',
      /leaks memory$/,
      (factor) => ({
        resources: { ...usual.resources, rssBytes: { max: 9, growthPerS: 1e5 * factor } },
      }),
    ],
  ]) {
    const stages = {
      [stage]: stageOf(stage, () => ({ fields: fieldsOf(3) }), { fields: fieldsOf(1) }),
    }
    assert.match(sectionOf(name, stages).regressions[0].headline, title)
  }
})

test('an equivalent section gives a noticeable change its margin', () => {
  const summaryOf = (cpu) =>
    sectionOf(
      'resources',
      steady(() => ({ cpu })),
    ).summary
  assert.equal(summaryOf(1.04), 'CPU use +4.0 %; no fast leak')
  assert.equal(summaryOf(0.94), 'CPU use −6.0 %, within the margin of ±15 %; no fast leak')
  assert.match(
    sectionOf('updates', { updates: stageOf('updates') }).summary,
    /0\.0 %; no new misses$/,
  )
  assert.equal(
    sectionOf('detection', { crash: stageOf('crash') }).summary,
    'failure detection 0.0 %',
  )
})

test('an undecided metric gives its range and its margin', () => {
  const { sections, metrics } = sectioned(steady((at) => ({ rtt: at % 2 ? 1.3 : 1 / 1.3 })))
  assert.match(sections[0].summary, /is between .* faster and .* slower \(margin ±5 %\)$/)
  assert.match(metrics[0].reason, /neither shown nor ruled out/)
  assert.equal(metrics[1].reason, null)
})

test('a stage goes on while a required metric seems improved', () => {
  const stage = stageOf('steady', (at) => ({ rtt: at % 2 ? 0.86 : 1 }))
  assert.equal(sectionOf('round-trips', { steady: stage }).verdict, 'equivalent')
  assert.equal(isStageDecided('steady', stage, 0.05), false)
})

test('a leak that two stages find is one regression, and its metric is shown once with the worse result', () => {
  const leaking = (name) => stageOf(name, () => ({ descriptors: 5 }))
  const earlier = [{ metric: 'rtt.p50' }, { metric: 'other' }]
  const { sections, metrics, options } = sectioned(
    { ...steady(), crash: leaking('crash'), updates: leaking('updates') },
    { metrics: earlier, options: { seed: 7 } },
  )
  assert.deepEqual(sections.find(({ name }) => name === 'resources').regressions, [
    {
      headline: 'the candidate leaks open files',
      bisect: ['crash', '--metric', 'growth.descriptors'],
    },
  ])
  const verdictsOf = (id) =>
    metrics.filter(({ metric }) => metric === id).map(({ verdict }) => verdict)
  assert.deepEqual(['growth.descriptors', 'rtt.p50', 'other'].map(verdictsOf), [
    ['regression'],
    ['equivalent'],
    [undefined],
  ])
  assert.deepEqual(options, { seed: 7, primary: metrics.slice(0, -1).map(({ metric }) => metric) })
})

test('an unmeasured section says why', () => {
  const { sections } = sectioned({
    ...steady(() => ({ fields: { rtt: null, errors: undefined } })),
    crash: 'skipped',
  })
  assert.deepEqual(
    sections
      .filter(({ verdict }) => verdict === 'unmeasured')
      .map(({ name, summary, isInapplicable }) => [name, summary, isInapplicable]),
    [
      ['round-trips', 'no block has rtt.p50 on both sides', undefined],
      ['detection', 'skipped', undefined],
      ['updates', 'its runs were not made', undefined],
      ['errors', "the members' logs were not recorded in full", undefined],
    ],
  )
})

test('updates do not apply to a base that cannot publish, and are lost by a candidate that no longer can', () => {
  assert.equal(
    sectionOf('updates', steady(undefined, { cannotPublish: true })).isInapplicable,
    true,
  )
  const lost = () => ({ cannotPublish: true })
  const { isInapplicable, regressions } = sectionOf('updates', steady(lost))
  assert.deepEqual(
    [isInapplicable, regressions],
    [undefined, [{ headline: 'the candidate can no longer publish updates', bisect: [] }]],
  )
  assert.equal(sectionOf('updates', { crash: stageOf('crash', lost) }).verdict, 'unmeasured')
})

test('false positives are counted by run, and bisected by their metric', () => {
  for (const [flaw, event, metric] of [
    ['false-deaths', 'declared dead', 'healthyDeaths'],
    ['false-suspicions', 'suspected', 'healthySuspicions'],
  ]) {
    const stages = steady((at) => ({ fields: at > 0 && FLAWS[flaw] }))
    const { summary, regressions } = sectionOf('detection', stages)
    const headline = `healthy members are ${event}`
    assert.equal(summary, `${headline} in 7 of 8 runs, against 0`)
    assert.deepEqual(regressions, [
      { headline, bisect: ['steady', '--metric', `falsePositives.${metric}`] },
    ])
    assert.deepEqual(evidenceOf(stages).findings, [])
  }
})

test('a new error is a change with its share of the runs, and an undecided one is not', () => {
  const changesWith = (count) =>
    sectioned(steady((at) => ({ logs: at < count ? ['bad sum'] : [] }))).changes
  assert.deepEqual(changesWith(7), [
    {
      kind: 'error',
      name: 'bad sum',
      base: 0,
      candidate: 7 / 8,
      unit: 'share',
      verdict: 'regression',
    },
  ])
  assert.deepEqual(changesWith(5), [])
})

test('the three most significant errors are shown, and a reworded one is explained', () => {
  const { regressions } = sectionOf(
    'errors',
    steady((at) => ({ logs: at > 0 ? [...'abcd'] : [...'bcd'] })),
  )
  assert.deepEqual(
    regressions.map(({ bisect }) => bisect.at(-1)),
    [...'bcd'],
  )
  assert.equal(
    sectionOf(
      'errors',
      steady(() => ({ logs: ['ack timeout', 'old'] }), { logs: ['timeout', 'old'] }),
    ).summary,
    'none new; “ack timeout” seems to be “timeout” reworded',
  )
})

test('failed runs belong to the section of their kind, and the first sentence is the headline', () => {
  for (const [kind, name] of [
    ['hung', 'detection'],
    ['saturated', 'updates'],
    ['thread-crash-on-stop', 'errors'],
  ]) {
    const { summary, regressions } = sectionOf(name, {
      crash: withFailures(stageOf('crash'), { candidate: failing(kind) }),
    })
    const [{ headline, bisect }] = regressions
    assert.deepEqual(
      [summary, bisect],
      [`${headline}. None of the base's 8 runs failed`, ['crash']],
    )
  }
  const repaired = { crash: withFailures(stageOf('crash'), { base: failing('thread-crash') }) }
  assert.match(sectionOf('errors', repaired).summary, /^only the base failed/)
})

test('failed runs of a stage that does not decide are a finding with its name', () => {
  const { findings } = evidenceOf({
    ...steady(),
    crash: withFailures(stageOf('crash'), {
      base: failing('hung', 1),
      candidate: failing('hung', 1),
    }),
  })
  assert.match(
    findings[0].message,
    /^in the crash runs, the candidate hung in 1 of 8 runs\. Also, the base/,
  )
  assert.deepEqual(evidenceOf({}), { failures: undefined, findings: [] })
})

test('a metric is required only if a section cannot do without it', () => {
  assert.deepEqual(['rtt.p50', 'rtt.p99', 'other'].map(isRequiredMetric), [true, false, false])
})

test('a counter that changes under load is marked with its stage', () => {
  const counting = (total) => ({
    fields: {
      counters: {
        values: [{ name: 'n', total, perSecond: total, perCycle: total, perUpdate: total }],
        gauges: [],
      },
    },
  })
  const changes = countersUnderLoad(
    stageOf('updates', () => counting(200), counting(100)),
    0.05,
  )
  assert.deepEqual(
    changes.map(({ name, base, candidate, stage }) => [name, base, candidate, stage]),
    [['n', 100, 200, 'updates']],
  )
})
