/** Every command reaches `failuresOf` and `attribute` by its own path. These properties follow each path. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { decideRateEnds, startsFailing } from '../../../../analysis/bisect/failure-search.ts'
import { attributeRuns } from '../../../../analysis/check/attribute-case.ts'
import { judgeCase } from '../../../../analysis/check/judge.ts'
import { failuresBySignature, judgeRun } from '../../../../analysis/check/random/judge-run.ts'
import { settle } from '../../../../analysis/compare/judgement/comparison.ts'
import { withSections } from '../../../../analysis/compare/sections/judge-sections.ts'
import { attribute } from '../../../../analysis/judgement/failures/attribute.ts'
import { failuresOf } from '../../../../analysis/judgement/failures/failures-of.ts'
import { countFailures } from '../../../../analysis/judgement/failures/run-failures.ts'
import { useOfRun } from '../../../../analysis/judgement/findings/use-of-run.ts'
import { runVerdict } from '../../../../analysis/run/report/run-verdict.ts'
import { weigh } from '../../../../harness/check/random/suspect.ts'
import { CaseScript, LIMITS } from '../../../support/case-script.ts'
import { FLAWLESS, FLAWS, MEMORY_STOP, THREAD_CRASH } from '../../../support/flawed-runs.ts'
import { scheduleOf } from '../../../support/random-schedules.ts'

const SEED = Number(process.env['SEED'] ?? 1)
const CLEAN = { ...FLAWLESS, ...new CaseScript().expect(0, 5, 'formed').record(), errors: [] }
const exit = (member, lastLines, more = {}) => ({
  exits: [{ members: [member], code: 2, signal: null, afterS: 5, lastLines, ...more }],
})

/** By kind, what gives a record one such failure. */
const FAILURES = [
  ['exit', exit('a', ['panic: boom'])],
  ['exit', exit('b', [], { code: null, signal: 'SIGSEGV' })],
  [
    'exit',
    exit('d', [], { code: null, signal: 'SIGKILL', memory: { ...MEMORY_STOP, isCulprit: true } }),
  ],
  ['exit-on-stop', exit('c', ['panic: closed twice'], { isOnStop: true })],
  ['thread-crash', FLAWS['thread-crash']],
  ['thread-crash-on-stop', { crashes: [{ ...THREAD_CRASH, signature: 'late', isOnStop: true }] }],
  ['race', FLAWS.race],
  ['violation', FLAWS.violation],
]
const TROUBLES = [
  'short-of-cpu',
  'cpu-overload',
  'instrument-failed',
  'adapter-failed',
  'peers-behind',
]

function recordWith(changes) {
  const joined = (field) => changes.flatMap((one) => one[field] ?? [])
  const lists = ['exits', 'crashes', 'violations', 'warnings'].map((field) => [
    field,
    joined(field),
  ])
  return Object.assign({}, CLEAN, ...changes, Object.fromEntries(lists))
}

const randomRunOf = (record) => judgeRun(record, scheduleOf(), LIMITS)

test('all commands see the same failures in one record, whatever else went wrong', async () => {
  const property = fc.property(
    fc.subarray(FAILURES),
    fc.subarray(TROUBLES),
    (failures, troubles) => {
      const record = recordWith([
        ...failures.map(([, one]) => one),
        ...troubles.map((one) => FLAWS[one]),
      ])
      const fixed = judgeCase(record, LIMITS)
      const seen = {
        run: failuresOf(record, 'run'),
        compare: useOfRun(record, 'compare').failure?.shown,
        bisect: useOfRun(record, 'bisect').failure?.shown,
        sweep: useOfRun(record, 'sweep').failure?.shown,
        fixed: fixed.shown?.filter(({ kind }) => kind !== 'cpu-overload'),
        random: randomRunOf(record).failures,
      }
      const signatures = seen.run.map(({ signature }) => signature)
      for (const [command, shown = []] of Object.entries(seen)) {
        assert.deepEqual(
          shown.map(({ kind }) => kind).sort(),
          failures.map(([kind]) => kind).sort(),
          command,
        )
        assert.deepEqual(
          shown.map(({ signature }) => signature),
          signatures,
          command,
        )
      }
      assert.equal(fixed.result === 'failed', failures.length > 0)
      assert.equal(fixed.signature, signatures[0])
      if (failures.length > 0) assert.equal(runVerdict(record).tone, 'bad')
    },
  )
  await fc.assert(property, { seed: SEED, numRuns: 150 })
})

/** Whether each command blames the commit, if so many of `runs` runs per side have this failure. */
function blames(change, runs, commitFailed, baseFailed) {
  const failed = recordWith([change])
  const sideOf = (judge, count) => {
    const [bad, good] = [judge(failed), judge(CLEAN)]
    return Array.from({ length: runs }, (_, index) => (index < count ? bad : good))
  }
  const sidesOf = (judge) => [sideOf(judge, commitFailed), sideOf(judge, baseFailed)]

  const [candidate, base] = sidesOf((record) => useOfRun(record, 'compare').failure).map(
    countFailures,
  )
  const failures = { base, candidate }
  const steady = { base: [], candidate: [], failures, flags: [] }

  const [ofCommit, ofBase] = sidesOf((record) => {
    const run = randomRunOf(record)
    return { ...run, bySignature: failuresBySignature(run) }
  })
  const [failure] = randomRunOf(failed).failures
  const tallyOf = (total, count) => ({
    runs: total,
    shown: new Map(count > 0 ? [[failure.signature, count]] : []),
  })
  const pairs = ofCommit.map((commit, index) => ({ commit, base: ofBase[index] }))
  // The commit also made the run that found the failure.
  const tallies = { commit: tallyOf(runs + 1, commitFailed + 1), base: tallyOf(runs, baseFailed) }

  const ends = { good: base, bad: candidate }
  const fixed = attributeRuns(...sidesOf((record) => judgeCase(record, LIMITS)))
  return {
    compare: settle({ verdict: 'equivalent' }, { failures }).verdict === 'regression',
    all: withSections({ options: {}, metrics: [] }, { steady }, 0.05).verdict === 'regression',
    fixed: fixed.attribution?.status === 'new',
    random: weigh({ failure, test: { pairs, rank: 1 } }, tallies, 1).status === 'new',
    bisect: decideRateEnds(ends, true).verdict === 'bad' && startsFailing(ends),
  }
}

test('all commands reach the same blame from the same counts', async () => {
  const counts = fc
    .integer({ min: 1, max: 30 })
    .chain((runs) =>
      fc.tuple(fc.constant(runs), fc.nat(runs), fc.oneof(fc.constant(0), fc.nat(runs))),
    )
  const answers = new Set()
  const property = fc.property(
    fc.constantFrom(...FAILURES),
    counts,
    ([, change], [runs, commit, base]) => {
      const { status } = attribute({
        candidate: { runs, failed: commit },
        base: { runs, failed: base },
      })
      answers.add(status)
      for (const [command, isBlamed] of Object.entries(blames(change, runs, commit, base)))
        assert.equal(isBlamed, status === 'new', command)
    },
  )
  await fc.assert(property, { seed: SEED, numRuns: 150 })
  assert.equal(answers.size, 5)
})

test('every command blames a commit that always fails after four runs per side', () => {
  const answersAfter = (runs) => new Set(Object.values(blames(FAILURES[0][1], runs, runs, 0)))
  assert.deepEqual([answersAfter(3), answersAfter(4)], [new Set([false]), new Set([true])])
})

test('an exit without a crash report is not counted if our own instruments failed', () => {
  const record = recordWith([exit('a', ['network is down']), FLAWS['instrument-failed']])
  assert.deepEqual(
    [
      useOfRun(record, 'compare').failure,
      judgeCase(record, LIMITS).result,
      [...failuresBySignature(randomRunOf(record)).keys()],
    ],
    [undefined, 'inconclusive', []],
  )
})

test('a shortage of CPU is evidence only if the members caused it', () => {
  const kindsWith = (flaw) => {
    const record = recordWith([FLAWS[flaw]])
    const shown = [
      judgeCase(record, LIMITS).shown ?? [],
      [...failuresBySignature(randomRunOf(record)).values()],
    ]
    return shown.map((failures) => failures.map(({ kind }) => kind))
  }
  assert.deepEqual(kindsWith('short-of-cpu'), [[], []])
  assert.deepEqual(kindsWith('cpu-overload'), [['cpu-overload'], ['cpu-overload']])
})
