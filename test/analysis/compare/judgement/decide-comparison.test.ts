import assert from 'node:assert/strict'
import { test } from 'node:test'
import { evidenceOfRuns } from '../../../../analysis/compare/judgement/comparison.ts'
import {
  countedStage,
  needsTracing,
  uncountedFindings,
} from '../../../../analysis/compare/judgement/counted-stage.ts'
import {
  decideComparison,
  findingsOfValues,
} from '../../../../analysis/compare/judgement/decide-comparison.ts'
import { rowsOf } from '../../../../analysis/compare/judgement/rows.ts'
import { compareSides } from '../../../../analysis/compare/metrics/compare-sides.ts'
import { storedComparisonDocument } from '../../../../analysis/compare/report/comparison-document.ts'
import { withDecision } from '../../../../analysis/compare/report/comparison-verdict.ts'
import { scopeOf } from '../../../../analysis/compare/report/scope.ts'
import { withCostSection } from '../../../../analysis/compare/sections/cost-section.ts'
import { plainRegressions } from '../../../../analysis/compare/sections/plain-regressions.ts'
import { blamesChangedFunction } from '../../../../analysis/cost/report/cost-text.ts'
import { renderMarkdown } from '../../../../analysis/documents/render/markdown.ts'
import { shortForm } from '../../../../analysis/documents/short-form.ts'
import { parseComparison } from '../../../../analysis/records/comparison.ts'
import { usableRun } from '../../../../analysis/records/evidence.ts'
import { plain } from '../../../../harness/cli/terminal/paint.ts'
import { renderDocument } from '../../../../harness/cli/terminal/render-document.ts'
import { LAZY, measuredCost } from '../../../support/cost-runs.ts'

/** Eight blocks, in which the candidate's RTT is `factor` times the base's, plus and minus `spread` in turn. */
function compared({ factor = 1, spread = 0.01, design = 'interleaved', ...more }, counted) {
  const sideOf = (label, valueAt) => ({
    label,
    runs: Array.from({ length: 8 }, (_, at) => ({
      id: `${label}-${at}`,
      block: at + 1,
      values: { 'rtt.p50': valueAt(at) },
      startedAt: null,
      bareRttP50S: null,
    })),
  })
  const sides = {
    base: sideOf('a', () => 1),
    candidate: sideOf('b', (at) => factor + (at % 2 ? spread : -spread)),
  }
  const options = { margin: 0.05, primary: ['rtt.p50'], normalizeBy: 'none', design, seed: 1 }
  const values = compareSides(sides.base, sides.candidate, options, {})
  const counts = counted && countedStage(counted, 0.05)
  const stages = [{ required: evidenceOfRuns(sides, values) }, counts ?? {}]
  return withDecision(decideComparison({ ...values, ...more, cost: counts?.cost }, stages))
}

const RAN = { name: 'encode', file: 'codec.go', line: 41, ran: true }
const costing = (factor, rest = {}) =>
  measuredCost({ factors: { 'join.instructions': factor } }, {}, { changed: [RAN], ...rest })
const NOISE = { noise: { 'idle.instructions': 0.1 } }
const NOISY = measuredCost(NOISE, NOISE)
const BROKEN = measuredCost({ ...LAZY, count: 8 }, { isCounted: false, count: 8 })
const NOT_SLOWER = { factor: 0.97, spread: 0.045 }
const OPEN = { spread: 0.2 }
const SLOW_PROBES = {
  ...{
    id: 'rtt.slow',
    name: 'Slow probes',
    note: 'over 500 µs',
    unit: 'share',
    better: 'lower',
    scale: 'difference',
  },
  ...{ base: 0.01, candidate: 0.02, change: 0.01, interval: [-0.01, 0.03], margin: 0.005 },
  ...{ verdict: 'inconclusive', clause: 'more probes are slow' },
}

const REGRESSION = 'regression bad 0,99,99,99 Regression'
const IMPROVEMENT = 'improvement good 0,0,0,0 Improvement'
const NO_REGRESSION = 'equivalent good 0,0,0,0 No regression'
const INCONCLUSIVE = 'inconclusive attention 0,0,0,3 Inconclusive'
const NOT_MEASURED = 'inconclusive attention 0,1,1,1 Not measured'
const slowProbes = (row) => ({ extraRows: [{ ...SLOW_PROBES, ...row }] })

// The codes are those without --fail-on, and with `regression`, `any-regression` and `inconclusive`.
for (const [name, timing, counted, expected] of [
  ['the same cost', {}, costing(1), NO_REGRESSION],
  ['a higher cost', {}, costing(2), REGRESSION],
  ['a lower cost', {}, costing(0.5), IMPROVEMENT],
  ['a higher cost and open timings', OPEN, costing(2), REGRESSION],
  ['a lower cost and open timings', OPEN, costing(0.5), INCONCLUSIVE],
  ['a higher cost and faster acks', { factor: 0.5 }, costing(2), REGRESSION],
  ['a lower cost and slower acks', { factor: 2 }, costing(0.5), REGRESSION],
  ['undecided counts', {}, NOISY, INCONCLUSIVE],
  ['no counted run', {}, costing(1, { runs: [] }), NOT_MEASURED],
  ['unfinished counts', {}, costing(0.5, { isUnfinished: true }), NOT_MEASURED],
  ['a failure among peers', {}, BROKEN, REGRESSION],
  [
    'changed code that never ran',
    {},
    costing(1, { changed: [{ ...RAN, ran: false }] }),
    INCONCLUSIVE,
  ],
  ['the same cost and timings within 15 %', { spread: 0.1 }, costing(1), INCONCLUSIVE],
  ['a row that looks worse', slowProbes({ looksWorse: true }), costing(1), INCONCLUSIVE],
  ['a row that is worse', slowProbes({ verdict: 'regression' }), costing(1), REGRESSION],
  ['acks that may be faster', NOT_SLOWER, undefined, NO_REGRESSION],
  ['acks that may be slower', { ...NOT_SLOWER, factor: 1.03 }, undefined, INCONCLUSIVE],
  [
    'recorded acks that may be faster',
    { ...NOT_SLOWER, design: 'recorded' },
    undefined,
    INCONCLUSIVE,
  ],
]) {
  test(`a plain comparison with ${name} is ${expected}`, () => {
    const comparison = compared(timing, counted)
    const { mark, exitCodes, label = '' } = comparison.decision
    assert.equal(
      `${comparison.verdict} ${mark} ${Object.values(exitCodes)} ${label}`.trim(),
      expected,
    )
    assert.deepEqual(comparison.metrics, compared(timing).metrics)
    assert.ok(parseComparison(JSON.stringify(comparison)).ok)
  })
}

test('a regression between two runs of one program is a chance difference', () => {
  const codesOf = (isSelf) =>
    findingsOfValues({ isSelf, warnings: [], changes: [{ verdict: 'regression' }] }).map(
      ({ code }) => code,
    )
  assert.deepEqual([codesOf(true), codesOf(false)], [['chance-difference'], []])
})

const FUNCTIONS = [{ ...RAN, phase: 'join', base: 0, candidate: 500_000, isChanged: true }]

test('the larger regression leads, with the counted function as the next step', () => {
  const [ofCost, ofRtt] = [1.2, 5].map((factor) =>
    compared({ factor }, costing(3, { functions: FUNCTIONS })),
  )
  assert.match(ofCost.decision.sentence, /^a peer's join takes 3 times.*encode \(codec.go:41\)$/)
  assert.match(ofRtt.decision.sentence, /^RTT p50 is 5.0 times.*encode \(codec.go:41\)$/)
  assert.deepEqual(
    ofCost.changes.map(({ name }) => name),
    ['rtt.p50', 'cost.join.instructions'],
  )
  assert.deepEqual(
    ofCost.flaws.map(({ kind }) => kind),
    ['cost-regression'],
  )
})

test('a counted function whose name only contains that of a changed one is not a changed function', () => {
  const blames = (one) =>
    blamesChangedFunction(countedStage(costing(3, { functions: [one] }), 0.05).cost)
  assert.equal(blames(FUNCTIONS[0]), true)
  assert.equal(blames({ ...FUNCTIONS[0], name: 'encodeAll', isChanged: undefined }), false)
})

test('the sides are traced for what the counts neither cover nor explain', () => {
  const traces = (counted, timed = []) => needsTracing(countedStage(counted, 0.05), timed)
  const slower = [{ verdict: 'regression' }]
  assert.equal(traces(costing(1)), false)
  assert.equal(traces(costing(3, { functions: FUNCTIONS }), slower), false)
  assert.equal(traces(costing(1), slower), true)
  assert.equal(traces(NOISY), true)
  assert.equal(traces(costing(1, { unjudged: ['go.mod'] })), false)
  for (const because of ['unloaded', 'start-up', undefined])
    assert.equal(
      traces(costing(1, { changed: [RAN, { ...RAN, ran: false, because }] })),
      because === 'unloaded',
    )
})

test('a profile that lacks names leaves the ✓, and a stage that was cut short does not', () => {
  const markWith = (code) =>
    decideComparison({ verdict: 'equivalent', warnings: [{ code }] }, [
      { required: [usableRun(1)] },
    ]).ruling.mark
  assert.deepEqual(['python-unnamed', 'out-of-time', 'before-the-end'].map(markWith), [
    'good',
    'attention',
    'attention',
  ])
})

test('a changed file that the replay does not load is named, and denies the ✓ unless idle members use it', () => {
  const decisionWith = (file, factor = 1) => {
    const changed = [RAN, { ...RAN, ran: false }, { ...RAN, file, ran: false, because: 'unloaded' }]
    const comparison = compared({}, costing(factor, { changed }))
    return { ...comparison.decision, scope: scopeOf(comparison) }
  }
  for (const factor of [1, 0.5]) {
    const { mark, scope } = decisionWith('agent/transport/datagram-socket.ts', factor)
    assert.equal(mark, 'good')
    assert.match(scope.join(), /datagram-socket\.ts:41.*codec\.go:41/)
  }
  for (const name of ['sealed-stream', 'stream-exchange']) {
    const { mark, exitCodes, sentence } = decisionWith(`agent/transport/${name}.ts`)
    assert.deepEqual([mark, ...Object.values(exitCodes)], ['attention', 0, 0, 0, 3])
    assert.ok(sentence.includes(name))
  }
})

test('counting that was begun and failed fails the gate', () => {
  const findings = uncountedFindings('the agent would take too long')
  const stage = { required: [usableRun(1)], findings }
  const { verdict, decision } = withDecision(decideComparison(compared({}), [stage]))
  assert.deepEqual(
    [verdict, decision.mark, ...Object.values(decision.exitCodes)],
    ['inconclusive', 'attention', 0, 1, 1, 1],
  )
  assert.match(decision.sentence, /would take too long/)
})

test('growth is no leak if the counts ended before its soak', () => {
  const outcomeWith = (factor, isUnfinished) => {
    const counted = costing(factor, { isUnfinished })
    for (const { side, phases } of counted.runs)
      phases.turnover.goroutines = side === 'base' ? 0 : 1
    const { mark, exitCodes } = compared({}, counted).decision
    return [mark, exitCodes['any-regression']]
  }
  assert.deepEqual(outcomeWith(1, true), ['attention', 1])
  assert.deepEqual(outcomeWith(2, true), ['bad', 99])
  assert.deepEqual(outcomeWith(1, undefined), ['bad', 99])
})

test('interrupted counts keep their first answer, without a tick', () => {
  const decisionWith = (counted) => compared({}, { ...counted, isUnfinished: true }).decision
  const [cheaper, noisy] = [costing(0.8), NOISY].map(decisionWith)
  assert.deepEqual([cheaper.mark, noisy.mark], ['attention', 'attention'])
  assert.match(cheaper.details.join(), /So far, .*20\.\d % fewer/)
  assert.doesNotMatch(noisy.details.join(), /fewer/)
})

test('--all fails the gate for a count that is within the margin of its section', () => {
  const [counted, timed] = [{ ...costing(1.1), flags: [] }, compared({})]
  const all = withCostSection(timed, counted, 0.05).values
  const added = plainRegressions(all, timed, countedStage(counted, 0.05))
  const { verdict, decision } = withDecision(
    decideComparison(all, [{ required: [usableRun(1)] }, added]),
  )
  assert.equal(`${verdict} ${Object.values(decision.exitCodes)}`, 'regression 0,99,99,99')
  assert.equal(decision.sentence, compared({}, counted).decision.sentence)
})

test('slow probes are described once, also when a count leads', () => {
  const extraRows = [{ ...SLOW_PROBES, verdict: 'regression', clause: '3 % wait in fdatasync' }]
  const mentions = (factor) => {
    const { sentence, details = [] } = compared({ extraRows }, costing(factor)).decision
    return [sentence, details.join()].map((text) => text.includes('fdatasync'))
  }
  assert.deepEqual(mentions(1), [true, false])
  assert.deepEqual(mentions(2), [false, true])
})

test('a harmless commit on a busy machine has a short summary without a warning', () => {
  const codes = [
    'shared-cpu-shortage',
    'short-of-cpu',
    'noisy-blocks',
    'drift',
    'outliers',
    'missing-values',
    'change-drifts',
  ]
  const warnings = codes.map((code) => ({ code, message: 'xBusy', advice: 'Wait.' }))
  const unrun = {
    name: '(*Memberlist).readStream',
    file: 'net.go',
    line: 1290,
    ran: false,
    lacksOnlyErrors: true,
  }
  const extraRows = [{ ...SLOW_PROBES, id: 'p99', name: 'RTT p99' }, SLOW_PROBES]
  const comparison = compared(
    { warnings, extraRows, unjudged: ['failure detection'], isAckedEarly: true },
    costing(1, { changed: [RAN, unrun, unrun], unjudged: ['go.mod'] }),
  )
  const document = storedComparisonDocument(comparison)
  const link = { label: 'report', path: 'report.html' }
  const text = renderDocument(shortForm(document, [link]), { columns: 80, paint: plain })
  // The command adds one line about --full.
  assert.ok(text.trimEnd().split('\n').length <= 13, text)
  assert.doesNotMatch(text, /!|xBusy/)
  assert.match(text, /net\.go:1290/)
  const [unfolded, ...folded] = renderMarkdown(document).split('<details>')
  assert.ok(unfolded.split(/[\s|]+/).length <= 120, unfolded)
  assert.equal(folded.join().match(/xBusy/g).length, codes.length)
})

test('a slower kind of request has one row', () => {
  const slower = compared({ factor: 2 })
  const metrics = [{ ...slower.metrics[0], metric: 'otherRequests.p50', role: 'exploratory' }]
  const regressedBeside = (verdict) => {
    const extraRows = [{ ...SLOW_PROBES, id: 'requestKinds.1.p50', verdict }]
    const rows = rowsOf({ ...slower, changes: [], metrics, extraRows })
    return rows.filter((row) => row.verdict === 'regression').map(({ id }) => id)
  }
  assert.deepEqual(regressedBeside('regression'), ['requestKinds.1.p50'])
  assert.deepEqual(regressedBeside('equivalent'), ['otherRequests.p50'])
})
