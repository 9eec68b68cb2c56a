/** The evidence, findings and open questions of a cost measurement, from runs whose values are given. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { withCostSection } from '../../../../analysis/compare/sections/cost-section.ts'
import { judgeCost } from '../../../../analysis/cost/judgement/judge-cost.ts'

/** Each cell has the candidate's factor, and the standard deviation of the logarithms of three runs of each side. */
function runsOf(cells = {}, more = {}) {
  return ['base', 'candidate'].flatMap((side) =>
    [-1, 0, 1].map((sign) => {
      const phases = {}
      for (const [id, [factor, deviation = 0]] of Object.entries({
        'join.instructions': [1],
        'idle.instructions': [1],
        ...cells,
      })) {
        const [phase, measure] = id.split('.')
        const value = 1e4 * (side === 'base' ? 1 : factor) * Math.exp(sign * deviation)
        phases[phase] = { ...phases[phase], [measure]: value }
      }
      return { side, name: 'run', isCounted: true, phases, ...more }
    }),
  )
}
const measured = (cells, more) => ({
  members: 1000,
  among: 'peers',
  functions: [],
  runs: runsOf(cells),
  flags: ['--flag'],
  ...more,
})
const judge = (cells, more) => judgeCost(measured(cells, more), { margin: 0.05 })
const findingsOf = (...given) =>
  judge(...given).evidence.findings.map(({ code, message }) => `${code}: ${message}`)
const missingIn = ({ evidence }) =>
  evidence.required.filter(({ isPresent }) => !isPresent).map(({ name }) => name)
const sectionOf = (cells, more) =>
  withCostSection({ verdict: 'equivalent' }, measured(cells, more), 0.05).values.sections[0]

const CHEAPER = { 'join.instructions': [0.5] }
const DEARER = { 'join.instructions': [2.2] }
const STALLED = {
  name: 'convergence',
  signature: 'stalled',
  symptom: 'stalled',
  detail: 'at once',
  exits: [],
}
const UNDECIDED = {
  side: 'candidate',
  name: 'run',
  isCounted: true,
  phases: {},
  undecided: STALLED,
}
const FEATURES = { key: true }
const second = (runs) => ({ secondProfile: { features: FEATURES, runs } })

test('a suspicion keeps the verdict open, a hint only adds runs, and a regression ends them', () => {
  const bytes = (factor, deviation) => ({ 'idle.sentBytes': [factor, deviation] })
  for (const [cells, ...expected] of [
    [bytes(1.2, 0.045), 'inconclusive', true, 0],
    [bytes(1 / 1.2, 0.045), 'inconclusive', true, 0],
    [bytes(1.2, 0.06), 'equivalent', true, 0],
    [bytes(1 / 1.2, 0.06), 'equivalent', true, 0],
    [{ 'idle.instructions': [0.96, 0.02], 'idle.sentBytes': [1, 0.2] }, 'inconclusive', true, 0],
    [CHEAPER, 'improvement', false, 0],
    [{ ...CHEAPER, ...bytes(1 / 1.2, 0.06) }, 'improvement', false, 0],
    [{ ...CHEAPER, ...bytes(1.2, 0.06) }, 'improvement', true, 0],
    [{ ...CHEAPER, ...bytes(1.2, 0.045), 'join.sentBytes': [1.2, 0.045] }, 'improvement', true, 1],
    [{ ...DEARER, ...bytes(1.2, 0.045) }, 'regression', false, 0],
  ]) {
    const { verdict, isOpen, evidence } = judge(cells)
    assert.deepEqual([verdict, isOpen, evidence.findings.length], expected, JSON.stringify(cells))
  }
  assert.deepEqual(findingsOf({ ...CHEAPER, ...bytes(1.2, 0.045) }), [
    'cost-undecided: a regression of bytes in the idle phase is not ruled out',
  ])
})

test('the typical deviation is the median of the cells that must be precise', () => {
  const cells = {
    'join.instructions': [1, 0.03],
    'idle.instructions': [1, 0.01],
    'sync.instructions': [1, 0.02],
    'idle.sentBytes': [1, 0.5],
  }
  assert.equal(judge(cells).deviation.toFixed(6), '0.020000')
  assert.equal(judge({}, { runs: [] }).deviation, 0)
})

test('the result keeps what the measurement knows, and has no field for the rest', () => {
  const known = {
    uncountedBecause: 'x',
    growth: { phase: 'join' },
    changed: [],
    unachieved: { phase: 'retained' },
  }
  const usual = { members: 1000, among: 'peers', functions: [], phases: [] }
  assert.deepEqual(judge({}, { runs: [] }).cost, usual)
  assert.deepEqual(judge({}, { runs: [], ...known, ...second([]) }).cost, {
    ...usual,
    ...known,
    secondProfile: { features: FEATURES, phases: [] },
  })
  assert.deepEqual(Object.keys(judge().cost.phases[0].instructions), [
    'base',
    'candidate',
    'change',
    'interval',
    'equivalenceInterval',
    'margin',
    'verdict',
    'runs',
  ])
})

test('the evidence counts the phases that have each measure, and names those that lack it', () => {
  const required = [
    'join.instructions',
    'idle.instructions',
    'join.sentBytes',
    'idle.sentBytes',
  ].map((id) => `cost.${id}`)
  const { evidence } = judge({ 'idle.sentBytes': [1] }, { required })
  assert.deepEqual(
    evidence.required.map(({ name, seen, needed }) => [name, seen, needed]),
    [
      ['a usable run of the base', 1, 1],
      ['a usable run of the candidate', 1, 1],
      ['instructions (join, idle)', 2, 2],
      ['sent (join)', 1, 2],
      ['the last round of runs', 1, 1],
      ['the cause of every failure', 1, 1],
    ],
  )
})

test('what is missing is named, with the reason why runs fell short', () => {
  const ofBase = runsOf().slice(0, 3)
  const spoiled = (spoiledBy) => ({ side: 'candidate', isCounted: true, phases: {}, spoiledBy })
  const lacking = ['a usable run of the candidate', 'instructions (join, idle)']
  const undecided = [
    ['the cause of every failure'],
    /^under Valgrind, the candidate stalled: at once\. /,
  ]
  for (const [more, missing, reason] of [
    [{}, [], /^undefined$/],
    [{ isUnfinished: true }, ['the last round of runs'], /interrupted/],
    [{ runs: ofBase }, lacking, /^too few runs .* needs$/],
    [{ runs: [spoiled('first'), spoiled('last'), ...ofBase] }, lacking, /needs \(last\)$/],
    [
      second([spoiled('second'), ...ofBase]),
      lacking.map((name) => `${name} with optional features`),
      /\(second\)$/,
    ],
    [{ runs: [...runsOf(), UNDECIDED] }, ...undecided],
    [second([...runsOf(), UNDECIDED]), ...undecided],
  ]) {
    const judgement = judge({}, more)
    assert.deepEqual(missingIn(judgement), missing)
    assert.match(String(judgement.evidence.shortfall), reason)
  }
})

test('failures under Valgrind are findings in explaining runs, and in either profile once Valgrind is their cause', () => {
  const proven = [
    ...runsOf({}, { isCounted: false }),
    ...runsOf({}, { isCounted: false }),
    ...[1, 2, 3].map(() => ({ ...UNDECIDED })),
  ]
  assert.match(
    findingsOf({}, { explainingRuns: [UNDECIDED] }).join(),
    /^cost-undecided: under Valgrind, the candidate stalled/,
  )
  for (const more of [{ runs: proven }, second(proven)])
    assert.match(findingsOf({}, more).join(), /^cost-undecided: under Valgrind, but not without it/)
})

test('the failures of the second profile count only if the candidate has more of them there', () => {
  const failing = (count) => [
    ...runsOf(),
    ...Array(count).fill({ side: 'candidate', phases: {}, failure: STALLED }),
  ]
  const runsWith = (first, other) =>
    judge({}, { runs: failing(first), ...second([...failing(other), ...runsOf()]) }).evidence
      .failures.candidate.runs
  assert.deepEqual([runsWith(1, 0), runsWith(1, 1), runsWith(1, 2)], [4, 4, 8])
})

test('phases that the base does not achieve are not compared, and are a finding', () => {
  const given = [
    { 'turnover.instructions': [2] },
    { unachieved: { phase: 'sync', symptom: 'stalled' } },
  ]
  assert.deepEqual(
    judge(...given).cost.phases.map(({ name }) => name),
    ['join', 'idle'],
  )
  assert.match(findingsOf(...given).join(), /^cost-unachieved: the base stalled in the sync phase/)
})

test('a candidate does less work below 90 %, and with updates also from a steady 1 %', () => {
  const lossOf = (phase, base, candidate) => {
    const runs = runsOf().map((run, at) => ({
      ...run,
      done: { [phase]: [...base, ...candidate][at] },
    }))
    return findingsOf({}, { runs }).join()
  }
  const steady = (value) => [value, value, value]
  assert.match(
    lossOf('idle', steady(100), steady(89)),
    /^less-work: the candidate probes less often.* 89\.0 %/,
  )
  assert.match(lossOf('suspicion', steady(100), steady(50)), /refutes fewer suspicions.* 50\.0 %/)
  assert.match(lossOf('updates', steady(200), steady(197)), /receives fewer updates.* 98\.5 %/)
  for (const given of [
    ['idle', steady(100), steady(90)],
    ['idle', steady(100), []],
    ['updates', steady(200), steady(198)],
    ['updates', [200, 200, 205], steady(195)],
    ['updates', steady(200), [195, 195, 190]],
  ])
    assert.equal(lossOf(...given), '', JSON.stringify(given))
})

test("an improvement depends on the size if the smaller cluster is dearer by the headline's own margin", () => {
  const cells = { ...CHEAPER, 'idle.cpuS': [1], 'join.cpuS': [1] }
  const growth = (measure, change, more) => ({
    growth: { phase: 'join', measure, members: 100, change, ...more },
  })
  assert.deepEqual(findingsOf(cells, growth('instructions', 0.05)), [
    "cost-opposite: the change depends on the size: at 100 members, a peer's join takes 5.0 % more instructions",
  ])
  assert.equal(findingsOf(cells, growth('cpuS', 0.25)).length, 1)
  for (const [given, more] of [
    [cells, growth('cpuS', 0.24)],
    [cells, growth('instructions', 1, { phase: 'sync' })],
    [cells, growth('instructions', 1, { hasFeatures: true })],
    [cells, { ...growth('instructions', 0), explainingRuns: runsOf(DEARER) }],
    [{}, growth('instructions', 1)],
    [{ ...CHEAPER, 'idle.instructions': [2] }, growth('instructions', 1)],
  ])
    assert.deepEqual(findingsOf(given, more), [])
})

const TIMED = { 'join.cpuS': [1, 0.3], 'idle.cpuS': [1, 0.3] }
const uncounted = (...runs) => ({
  uncountedBecause: 'Valgrind is missing',
  runs: [...runsOf(TIMED, { isCounted: false }), ...runs],
})

test('counting has failed only if a run was counted', () => {
  const [failed, impossible] = [uncounted(runsOf()[0]), uncounted()].map((more) =>
    measured({}, more),
  )
  assert.deepEqual(
    [failed, impossible, measured(), 'skipped', undefined].map((stage) =>
      withCostSection({}, stage, 0.05).findings.map(({ code }) => code),
    ),
    [['counting-failed'], [], [], [], []],
  )
  assert.match(withCostSection({}, failed, 0.05).findings[0].message, /by CPU time alone/)
})

test('the section says what changed, by how much and where', () => {
  const culprit = (candidate) => ({ functions: [{ name: 'f', phase: 'join', base: 0, candidate }] })
  const changed = (ran) => ({ changed: [{ name: 'f', file: 'a.go', line: 1, ran }] })
  const dearer = "a peer's join takes 2.2 times the instructions at 1,000 members"
  const same = 'the same instructions at 1,000 members'
  for (const [cells, more, verdict, summary] of [
    [DEARER, {}, 'regression', dearer],
    [DEARER, culprit(9000), 'regression', `${dearer}, mostly in f`],
    [DEARER, culprit(3000), 'regression', `${dearer}, partly in f`],
    [CHEAPER, {}, 'improvement', "a peer's join takes 50.0 % fewer instructions at 1,000 members"],
    [{ 'join.instructions': [1.01] }, {}, 'equivalent', same],
    [{}, changed(true), 'equivalent', same],
    [{}, changed(false), 'equivalent', `${same}; no changed statement ran in f (a.go:1)`],
    [
      { 'join.instructions': [1.04], 'idle.instructions': [0.92], 'idle.sentBytes': [1.099] },
      {},
      'equivalent',
      'an idle probe cycle takes 8.0 % fewer instructions at 1,000 members, which is within the margin',
    ],
    [
      { 'idle.instructions': [1, 0.3] },
      {},
      'inconclusive',
      'the runs differ too much at 1,000 members',
    ],
    [{}, uncounted(), 'unmeasured', 'CPU time varies too much, and Valgrind is missing'],
    [
      {},
      uncounted(runsOf()[0]),
      'inconclusive',
      'CPU time varies too much, and Valgrind is missing',
    ],
    [
      {},
      { isUnfinished: true },
      'inconclusive',
      'the measurement was interrupted, or its time was up',
    ],
  ]) {
    const section = sectionOf(cells, more)
    assert.deepEqual([section.name, section.verdict, section.summary], ['cost', verdict, summary])
    assert.equal('regressions' in section, verdict === 'regression')
  }
})

test("a candidate's failures outrank its values, and are bisected without a metric", () => {
  const runs = [
    ...runsOf(DEARER),
    ...runsOf(),
    ...Array(30).fill({ side: 'candidate', phases: {}, failure: STALLED }),
  ]
  const { summary, regressions } = sectionOf({}, { runs })
  assert.match(summary, /^the candidate stalled in 30 of 36 runs/)
  assert.deepEqual(regressions, [{ headline: summary, bisect: ['--flag', '--cost'] }])
})

test('the whole gets the worse verdict, and keeps its own beside an unmeasured section', () => {
  const five = { verdict: 'improvement', sections: [{ name: 'errors' }] }
  const withSection = (stage) => withCostSection(five, stage, 0.05).values
  assert.deepEqual(
    [measured(), measured(DEARER)].map((stage) => withSection(stage).verdict),
    ['improvement', 'regression'],
  )
  assert.equal(withSection(measured()).cost.members, 1000)
  assert.deepEqual(withSection('skipped'), {
    ...five,
    sections: [...five.sections, { name: 'cost', verdict: 'unmeasured', summary: 'skipped' }],
  })
})

test("the section's evidence names what it lacks, and only a usable run if that is missing", () => {
  const evidenceOf = (stage) =>
    withCostSection({}, stage, 0.05).required.map(({ name, isPresent, reason }) => [
      name,
      isPresent,
      reason,
    ])
  assert.deepEqual(evidenceOf(undefined), [])
  for (const [stage, reason] of [
    [measured(), undefined],
    ['skipped', 'skipped'],
    [measured({}, { runs: runsOf().slice(3) }), 'it lacks a usable run of the base'],
    [
      measured({}, { required: ['cost.sync.cpuS'], isUnfinished: true }),
      'it lacks CPU time (sync), the last round of runs',
    ],
  ])
    assert.deepEqual(evidenceOf(stage), [['the cost section', reason === undefined, reason]])
})
