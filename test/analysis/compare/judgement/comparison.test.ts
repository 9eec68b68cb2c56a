import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { evidenceOfRuns, settle } from '../../../../analysis/compare/judgement/comparison.ts'
import { decideComparison } from '../../../../analysis/compare/judgement/decide-comparison.ts'
import { ruleOnStored } from '../../../../analysis/compare/judgement/former-comparison.ts'
import { runValues } from '../../../../analysis/compare/judgement/run-values.ts'
import { compareSides } from '../../../../analysis/compare/metrics/compare-sides.ts'
import { storedComparisonDocument } from '../../../../analysis/compare/report/comparison-document.ts'
import { decisionOf, withDecision } from '../../../../analysis/compare/report/comparison-verdict.ts'
import { renderMarkdown } from '../../../../analysis/documents/render/markdown.ts'
import { shortForm } from '../../../../analysis/documents/short-form.ts'
import { exitCodeUnder } from '../../../../analysis/judgement/decide.ts'
import { countFailures } from '../../../../analysis/judgement/failures/run-failures.ts'
import {
  defaultPrimary,
  findingsOfPrograms,
  findingsOfSides,
  outcomesOf,
} from '../../../../analysis/judgement/findings/assess-sides.ts'
import { useOfRun } from '../../../../analysis/judgement/findings/use-of-run.ts'
import { parseComparison } from '../../../../analysis/records/comparison.ts'
import { declarationOf, effectOf } from '../../../../analysis/records/findings/finding.ts'
import { FLAWLESS, FLAWS, flawed, type Kind } from '../../../support/flawed-runs.ts'

type SidePlan = { kind: Kind | undefined; count: number; factor: number; cpu?: number }
const BLOCKS = 8
const GATES = ['regression', 'any-regression', 'inconclusive']
const PROGRAM_FLAWS = ['shared-file', 'identical-programs', 'adapters-differ']
const UNUSABLE = new Set(
  Object.keys(FLAWS).filter((kind) => useOfRun(flawed(kind), 'compare').problem),
)

/** Judges eight blocks as `compare` does. The first `count` runs of a side have its flaw. */
function judged(base: SidePlan, candidate: SidePlan, noise = 0, program?: string) {
  const [before, after] = [base, candidate].map(({ kind, count, factor, cpu = 1 }, side) =>
    Array.from({ length: BLOCKS }, (_, at) => {
      const record = kind && at < count ? flawed(kind) : FLAWLESS
      const jitter = 1 + (noise + 0.001) * side * Math.sin(2.4 * at)
      const rtt = record.rtt && { ...record.rtt, p50: 1e-4 * factor * jitter, p99: null }
      return { ...record, rtt, cpu: { perAgent: 0.01 * cpu * jitter } }
    }),
  ) as [never[], never[]]
  const isUsableIn =
    ({ kind, count }: SidePlan) =>
    (_: unknown, at: number) =>
      !(kind && at < count && UNUSABLE.has(kind))
  const isComplete = (_: unknown, at: number) =>
    [base, candidate].every((plan) => isUsableIn(plan)(_, at))
  const runs = { base: before.filter(isComplete), candidate: after.filter(isComplete) }
  const primary = defaultPrimary(runs).filter((id) => /^(rtt.p50|cpu)/.test(id))
  const question = { command: 'compare', primary, isPaired: true } as const
  const outcomes = outcomesOf(
    {
      base: { attempts: before, compared: runs.base },
      candidate: { attempts: after, compared: runs.candidate },
    },
    question,
  )
  const sideOf = (label: 'base' | 'candidate') => ({
    label,
    runs: runs[label].map((record, block) => {
      const run = runValues(record, { block, order: 'first' })
      return {
        ...run,
        values: Object.fromEntries(primary.map((id) => [id, run.values[id] ?? null])),
      }
    }),
  })
  const options = {
    margin: 0.05,
    primary,
    normalizeBy: 'none',
    design: 'interleaved',
    seed: 1,
  } as const
  const sides = { base: sideOf('base'), candidate: sideOf('candidate') }
  const timings = compareSides(sides.base, sides.candidate, options)
  const settled = settle(timings, {
    required: evidenceOfRuns(sides, timings),
    failures: { base: countFailures(outcomes.base), candidate: countFailures(outcomes.candidate) },
    findings: [
      ...(program ? [{ code: program, message: program, advice: null }] : []),
      ...findingsOfSides(
        { base: before.filter(isUsableIn(base)), candidate: after.filter(isUsableIn(candidate)) },
        question,
      ),
    ],
    shortfall: runs.base.length < 6 ? 'runs were lost' : undefined,
  })
  return withDecision({ comparison: settled, ruling: ruleOnStored(settled) })
}

const clean = (factor = 1) => ({ kind: undefined, count: 0, factor })
const relevant = Object.keys(FLAWS).filter(
  // One run without packets may just have been short.
  (kind) => kind !== 'no-packets' && !['none', 'weigh'].includes(effectOf(kind, 'compare')),
)
const side = (factor: fc.Arbitrary<number>) =>
  fc.record({
    kind: fc.option(fc.constantFrom(...relevant), { nil: undefined, freq: 2 }),
    count: fc.constantFrom(1, 2, 5, BLOCKS),
    factor,
  })

test('a ✓ needs every flaw gone, mark, sentence and exit codes agree, and a stored decision stays', async () => {
  const marks = new Set<string>()
  const property = fc.property(
    side(fc.constant(1)),
    side(fc.constantFrom(1, 1, 0.5, 1.04, 3)),
    fc.constantFrom(0, 0, 0.2),
    fc.option(fc.constantFrom(...PROGRAM_FLAWS), { nil: undefined, freq: 2 }),
    (base, candidate, noise, program) => {
      const comparison = judged(base, candidate, noise, program)
      const { verdict, decision } = comparison
      const codes = GATES.map((gate) => exitCodeUnder(decision, [gate]))
      marks.add(decision.mark)
      if (decision.mark === 'good') {
        assert.deepEqual([program, ...codes], [undefined, 0, 0, 0])
        assert.ok(candidate.factor < 1.05)
        const { kind } = candidate
        assert.ok(kind === undefined || declarationOf(kind).fault !== 'subject', kind)
      }
      if (decision.mark === 'bad') assert.notEqual(codes[1], 0)
      if (!program) assert.equal(decision.answer === 'regression', codes[1] === 99)
      if (codes[0] === 99) assert.equal(decision.mark, 'bad')
      assert.equal(verdict === 'regression', codes[0] === 99)
      if (verdict === 'inconclusive') assert.notEqual(codes[2], 0)
      const isInnocent =
        candidate.factor === 1 &&
        (!candidate.kind || declarationOf(candidate.kind).fault !== 'subject')
      if (isInnocent && noise === 0) assert.notEqual(verdict, 'regression')

      const stored = parseComparison(JSON.stringify(comparison))
      assert.ok(stored.ok)
      const summary = shortForm(storedComparisonDocument(stored.comparison))
      if (program)
        assert.ok(renderMarkdown(summary).replaceAll('\\', '').toLowerCase().includes(program))
      const { tone, text, word } = summary.verdict ?? {}
      assert.deepEqual(
        [tone, text, word?.toLowerCase()],
        [decision.mark, decision.sentence, decision.answer.replace('-', ' ')],
      )
      const anew = decisionOf({ ...stored.comparison, decision: undefined })
      assert.deepEqual([anew.answer, anew.exitCodes], [decision.answer, decision.exitCodes])
    },
  )
  await fc.assert(property, { seed: Number(process.env['SEED'] ?? 1), numRuns: 250 })
  assert.equal(marks.size, 3)
})

test('a failure to measure RTT is no regression, but more CPU time is', () => {
  const verdict = (cpu: number) =>
    judged(clean(), { kind: 'rtt-unmeasured', count: BLOCKS, factor: 1, cpu })
  assert.deepEqual(
    [1, 2, 0.5].map((cpu) => verdict(cpu).verdict),
    ['inconclusive', 'regression', 'inconclusive'],
  )
  assert.equal(verdict(2).failures, undefined)
})

for (const [program, factor, verdict, mark, codes] of [
  [undefined, 1, 'equivalent', 'good', [0, 0, 0, 0]],
  [undefined, 3, 'regression', 'bad', [0, 99, 99, 99]],
  ['identical-programs', 1, 'inconclusive', 'attention', [0, 0, 0, 3]],
  ['adapters-differ', 0.5, 'inconclusive', 'attention', [0, 1, 1, 1]],
  ['shared-file', 1, 'inconclusive', 'attention', [0, 1, 1, 1]],
  ['shared-file', 3, 'inconclusive', 'attention', [0, 1, 1, 1]],
] as const) {
  test(`${program ?? 'no flaw'} and ${factor} times the RTT give ${verdict} and the codes ${codes}`, () => {
    const { decision, ...comparison } = judged(clean(), clean(factor), 0, program)
    assert.deepEqual(
      [comparison.verdict, decision.mark, Object.values(decision.exitCodes)],
      [verdict, mark, codes],
    )
  })
}

test('a regression of one executable is chance only if its data files are the same too', () => {
  const files = [{ path: 'member', digest: 'a', origin: 'built', isCode: true }] as const
  const changes = [
    {
      kind: 'metric',
      name: 'cpu.perAgent',
      base: 0.01,
      candidate: 0.1,
      unit: 'cores',
      verdict: 'regression',
    },
  ] as const
  const answerWith = (data: string) => {
    const findings = findingsOfPrograms({ files, code: 'a', data: 'a' }, { files, code: 'a', data })
    return withDecision(decideComparison(judged(clean(), clean()), [{ findings, changes }]))
      .decision?.answer
  }
  assert.deepEqual(['a', 'b'].map(answerWith), ['inconclusive', 'regression'])
})

test('several gates give the highest of their codes', () => {
  const exitCodes = { none: 0, regression: 1, 'any-regression': 99, inconclusive: 3 }
  const gates = [[], ['regression', 'inconclusive'], GATES]
  assert.deepEqual(
    gates.map((failOn) => exitCodeUnder({ exitCodes }, failOn)),
    [0, 3, 99],
  )
})

test('missed deliveries and regressions of other measurements deny a ✓', () => {
  const mark = (more: object) =>
    ruleOnStored({ verdict: 'equivalent', evidence: [{ isPresent: true }], ...more } as never).mark
  const missed = (candidateLevel: number) => ({
    metrics: [{ metric: 'updates.missed', change: null, baseLevel: 0.1, candidateLevel }],
  })
  assert.deepEqual(
    [
      missed(0.01),
      missed(0.011),
      { changes: [{ verdict: 'improvement' }] },
      { changes: [{ verdict: 'regression' }] },
    ].map(mark),
    ['good', 'attention', 'good', 'bad'],
  )
})

test('the warnings of an earlier release still deny a ✓', () => {
  const decided = (code: string) => {
    const { decision: _, evidence: __, ...stored } = judged(clean(), clean())
    const parsed = parseComparison(
      JSON.stringify({ ...stored, warnings: [{ code, message: 'why', advice: null }] }),
    )
    const { mark, exitCodes } = decisionOf(
      parsed.ok ? parsed.comparison : assert.fail(parsed.problem),
    )
    return [mark, exitCodes.regression]
  }
  assert.deepEqual(['shared-file', 'members-not-probing', 'drift'].map(decided), [
    ['attention', 1],
    ['attention', 1],
    ['good', 0],
  ])
})

test('a comparison that lists no evidence gets no ✓', () => {
  assert.equal(decideComparison({ verdict: 'equivalent' }, [{}]).ruling.mark, 'attention')
})

test('without a usable run of a side, every gate exits with 1', () => {
  const { decision } = judged(clean(), { kind: 'instrument-failed', count: BLOCKS, factor: 1 })
  assert.deepEqual([decision.mark, ...Object.values(decision.exitCodes)], ['attention', 0, 1, 1, 1])
})

test('a primary metric without values is missing evidence', () => {
  const sides = { base: { runs: [{}] }, candidate: { runs: [{}] } }
  const metrics = [0.01, null].map((change) => ({ role: 'primary', title: 'RTT', change }))
  assert.deepEqual(
    evidenceOfRuns(sides, { metrics, options: {} }).map(({ isPresent }) => isPresent),
    [true, true, true, false],
  )
})

test('a commit that repairs a base that always exits passes the regression gate, without a ✓', () => {
  const { decision } = judged({ kind: 'exit', count: BLOCKS, factor: 1 }, clean())
  assert.deepEqual([decision.mark, decision.exitCodes.regression], ['attention', 0])
})

test('without a usable run of the base, only a candidate that never failed passes as a repair', () => {
  const gateWith = (count: number) => {
    const { failures, decision } = judged(
      { kind: 'exit', count: BLOCKS, factor: 1 },
      { kind: 'exit', count, factor: 1 },
    )
    return [failures?.blamed, exitCodeUnder(decision, ['regression'])]
  }
  assert.deepEqual(
    [gateWith(0), gateWith(1)],
    [
      ['base', 0],
      ['base', 1],
    ],
  )
})
