import assert from 'node:assert/strict'
import { test } from 'node:test'
import { evidenceOfRuns, settle } from '../../../../analysis/compare/judgement/comparison.ts'
import { decideComparison } from '../../../../analysis/compare/judgement/decide-comparison.ts'
import { ruleOnStored } from '../../../../analysis/compare/judgement/former-comparison.ts'
import { exitCodeUnder } from '../../../../analysis/judgement/decide.ts'
import { usableRun } from '../../../../analysis/records/evidence.ts'

const count = (failed, more = {}) => ({ runs: 8, failed, exited: 0, ...more })
const EXITS = count(8, { exited: 8 })
const NEVER_STARTS = count(8, { example: { isAtStart: true } })
const failing = (base, candidate, blamed = null) => ({ failures: { base, candidate, blamed } })
const UNUSABLE = { verdict: 'inconclusive', evidence: [usableRun(false)] }

// The codes are those without --fail-on, and with `regression`, `any-regression` and `inconclusive`.
for (const [name, changes, mark, codes] of [
  ['equivalence', {}, 'good', [0, 0, 0, 0]],
  ['an improvement', { verdict: 'improvement' }, 'good', [0, 0, 0, 0]],
  ['a regression', { verdict: 'regression' }, 'bad', [0, 99, 99, 99]],
  ['no verdict', { verdict: 'inconclusive' }, 'attention', [0, 0, 0, 3]],
  [
    'another regression',
    { changes: [{ verdict: 'improvement' }, { verdict: 'regression' }] },
    'bad',
    [0, 99, 99, 99],
  ],
  ['a flaw', { flaws: [{ kind: 'late-acks' }] }, 'attention', [0, 1, 1, 1]],
  [
    'missed deliveries',
    { metrics: [{ metric: 'updates.missed', change: null, baseLevel: 0, candidateLevel: 0.02 }] },
    'attention',
    [0, 1, 1, 1],
  ],
  [
    'misses of the base alone',
    { metrics: [{ metric: 'updates.missed', change: null, baseLevel: 0.1, candidateLevel: 0 }] },
    'good',
    [0, 0, 0, 0],
  ],
  ['one failed run of the base', failing(count(1), count(0)), 'good', [0, 0, 0, 0]],
  [
    'missing evidence',
    { evidence: [usableRun(true), { name: 'RTT', isPresent: false }] },
    'attention',
    [0, 1, 1, 1],
  ],
  ['no usable run', UNUSABLE, 'attention', [0, 1, 1, 1]],
  [
    'one program on both sides',
    { verdict: 'inconclusive', flaws: [{ kind: 'shared-file' }] },
    'attention',
    [0, 1, 1, 1],
  ],
  [
    'a blamed candidate',
    { ...UNUSABLE, verdict: 'regression', ...failing(count(0), EXITS, 'candidate') },
    'bad',
    [0, 99, 99, 99],
  ],
  ['a repair', { ...UNUSABLE, ...failing(EXITS, count(0), 'base') }, 'attention', [0, 0, 0, 3]],
  [
    'an incomplete repair',
    { ...UNUSABLE, ...failing(EXITS, count(1), 'base') },
    'attention',
    [0, 1, 1, 1],
  ],
  [
    'too few failures of the base',
    { ...UNUSABLE, ...failing(count(2), count(0)) },
    'attention',
    [0, 1, 1, 1],
  ],
  [
    'two sides that hang',
    { ...UNUSABLE, ...failing(count(8), count(8), 'both') },
    'attention',
    [0, 1, 1, 1],
  ],
  [
    'a base that exits and a candidate that hangs',
    { ...UNUSABLE, ...failing(EXITS, count(8), 'both') },
    'attention',
    [1, 1, 1, 1],
  ],
  [
    'a base that hangs and a candidate that exits',
    { ...UNUSABLE, ...failing(count(8), EXITS, 'both') },
    'attention',
    [1, 1, 1, 1],
  ],
  [
    'a base that never starts',
    { ...UNUSABLE, ...failing(NEVER_STARTS, count(0), 'base') },
    'attention',
    [1, 1, 1, 1],
  ],
  [
    'a candidate that never starts',
    { verdict: 'regression', ...failing(count(0), NEVER_STARTS, 'candidate') },
    'bad',
    [1, 99, 99, 99],
  ],
  [
    'the verdict of an earlier release',
    { evidence: undefined, metrics: [{ role: 'primary', change: 0, interval: null }] },
    'good',
    [0, 0, 0, 0],
  ],
  [
    'a verdict without any value',
    {
      evidence: undefined,
      metrics: [
        { role: 'primary', change: null },
        { role: 'secondary', change: 0, interval: null },
      ],
    },
    'attention',
    [0, 1, 1, 1],
  ],
  ['an empty list of evidence', { evidence: [] }, 'attention', [0, 1, 1, 1]],
]) {
  test(`a comparison with ${name} is ${mark}, with the codes ${codes}`, () => {
    const decision = ruleOnStored({
      options: { primary: [] },
      verdict: 'equivalent',
      evidence: [usableRun(true)],
      ...changes,
    })
    const gates = [[], ['regression'], ['any-regression'], ['inconclusive']]
    assert.deepEqual(
      [decision.mark, gates.map((one) => exitCodeUnder(decision, one))],
      [mark, codes],
    )
    assert.deepEqual(Object.values(decision.exitCodes), codes)
  })
}

test('a gap in the evidence leaves only a regression standing, and one program leaves nothing', () => {
  const verdictsWith = (evidence) =>
    ['equivalent', 'improvement', 'regression'].map(
      (verdict) => settle({ verdict }, evidence).verdict,
    )
  const ONLY_REGRESSION = ['inconclusive', 'inconclusive', 'regression']
  assert.deepEqual(verdictsWith({ findings: [{ code: 'a' }] }), [
    'equivalent',
    'improvement',
    'regression',
  ])
  assert.deepEqual(
    verdictsWith({ findings: [{ code: 'a' }, { isUnmeasured: true }] }),
    ONLY_REGRESSION,
  )
  assert.deepEqual(verdictsWith({ required: [usableRun(true), usableRun(false)] }), ONLY_REGRESSION)
  const same = {
    findings: [{ code: 'shared-file' }],
    failures: { base: count(0), candidate: count(8) },
  }
  assert.deepEqual(verdictsWith(same), Array(3).fill('inconclusive'))
  assert.deepEqual(settle({ changes: [{ verdict: 'regression' }] }, same).changes, [])
})

test('a settled comparison keeps what denies its ✓', () => {
  const markWith = (evidence) =>
    decideComparison({ verdict: 'equivalent' }, [{ required: [usableRun(true)], ...evidence }])
      .ruling.mark
  const failures = (failed) => ({ failures: { base: count(0), candidate: count(failed) } })
  assert.deepEqual([failures(0), failures(1), { findings: [{ code: 'a' }] }].map(markWith), [
    'good',
    'attention',
    'attention',
  ])
})

test('a side that fails in every run leaves no verdict', () => {
  const verdictWith = ([base, candidate]) =>
    settle(
      { verdict: 'equivalent' },
      { failures: { base: count(base), candidate: count(candidate) } },
    ).verdict
  assert.deepEqual(
    [
      [7, 7],
      [8, 7],
      [7, 8],
    ].map(verdictWith),
    ['equivalent', 'inconclusive', 'inconclusive'],
  )
})

const missingIn = (base, candidate, comparison) =>
  evidenceOfRuns(
    { base: { runs: Array(base) }, candidate: { runs: Array(candidate) } },
    { metrics: [], options: {}, ...comparison },
  )
    .filter(({ isPresent }) => !isPresent)
    .map(({ name, isEssential }) => (isEssential ? `${name}!` : name))

test('each side needs a usable run, also with sections', () => {
  assert.deepEqual(
    [missingIn(1, 1), missingIn(0, 1), missingIn(1, 0, { sections: [] })],
    [[], ['a usable run of the base!'], ['a usable run of the candidate!']],
  )
})

test('the metrics and sections that decide the verdict need values', () => {
  const metrics = [
    ['primary', 'p50'],
    ['primary', 'p99'],
    ['exploratory', 'CPU'],
  ].map(([role, metric]) => ({
    role,
    metric,
    title: metric,
    verdict: 'inconclusive',
    change: null,
  }))
  assert.deepEqual(missingIn(1, 1, { metrics, options: { bounded: ['p99'] } }), [
    'p50 on both sides',
  ])
  const sections = [
    { name: 'errors', verdict: 'unmeasured' },
    { name: 'detection', verdict: 'inconclusive' },
    { name: 'updates', verdict: 'unmeasured', isInapplicable: true },
    { name: 'cost', verdict: 'unmeasured' },
  ]
  assert.deepEqual(missingIn(1, 1, { sections }), ['the errors section'])
})
