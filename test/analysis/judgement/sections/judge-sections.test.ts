import assert from 'node:assert/strict'
import { test } from 'node:test'
import { countFailures } from '../../../../analysis/judgement/failures/run-failures.ts'
import { outcomesOf } from '../../../../analysis/judgement/findings/assess-sides.ts'
import { requiredMetrics } from '../../../../analysis/judgement/sections/checks.ts'
import { STAGE_LOOKS } from '../../../../analysis/judgement/sections/judge-metrics.ts'
import {
  errorShareOf,
  evidenceOf,
  isStageDecided,
  withSections,
} from '../../../../analysis/judgement/sections/judge-sections.ts'
import { evidenceOfRuns, rule, settle } from '../../../../analysis/judgement/verdicts/comparison.ts'
import { FLAWLESS } from '../../../support/flawed-runs.ts'
import { type Behaviour, stagedRuns } from '../../../support/staged-runs.ts'

/** Measures each stage until it is decided, as `compare --all` does, but for at most three looks. */
function judged(candidate: Behaviour, base: Behaviour = {}, seed = 1, noise = 0.01) {
  const runOf = stagedRuns(seed, noise)
  const measure = (stage: 'steady' | 'crash' | 'updates') => {
    const runs = { base: [] as never[], candidate: [] as never[] }
    const sideOf = (attempts: never[]) => ({ attempts, compared: attempts })
    const looks = STAGE_LOOKS[stage].slice(0, 3)
    for (;;) {
      runs.base.push(runOf(stage, base) as never)
      runs.candidate.push(runOf(stage, candidate) as never)
      if (!looks.includes(runs.base.length)) continue
      const question = {
        command: 'compare',
        primary: requiredMetrics(stage),
        isPaired: true,
      } as const
      const outcomes = outcomesOf(
        { base: sideOf(runs.base), candidate: sideOf(runs.candidate) },
        question,
      )
      const counts = {
        base: countFailures(outcomes.base),
        candidate: countFailures(outcomes.candidate),
      }
      const measured = {
        ...runs,
        failures: { ...counts, errorShare: errorShareOf(stage) },
        flags: [stage],
      }
      if (runs.base.length === looks.at(-1) || isStageDecided(stage, measured, 0.05))
        return measured
    }
  }
  const stages = {
    steady: measure('steady'),
    crash: measure('crash'),
    updates:
      base.cannotPublish || candidate.cannotPublish
        ? 'the subject cannot publish updates'
        : measure('updates'),
  }
  const sectioned = withSections({ metrics: [], options: {} } as never, stages, 0.05)
  const sides = { base: { runs: stages.steady.base }, candidate: { runs: stages.steady.candidate } }
  const result = settle(sectioned, {
    ...evidenceOf(stages),
    required: evidenceOfRuns(sides, sectioned),
  })
  const others = result.sections?.filter(({ verdict }) => verdict !== 'equivalent')
  return {
    ...result,
    ...rule(result),
    found: others?.map(({ name, verdict }) => `${name} ${verdict}`),
  }
}

for (const [name, candidate, found, mark, base] of [
  ['no change', {}, [], 'good'],
  ['changes within the margins', { rtt: 1.02, cpu: 1.1, detection: 1.1, latency: 1.1 }, [], 'good'],
  ['slower round trips', { rtt: 1.15 }, ['round-trips regression'], 'bad'],
  ['faster round trips', { rtt: 0.8 }, ['round-trips improvement'], 'good'],
  ['ignored pings', { unacked: 20 }, ['round-trips regression'], 'bad'],
  ['later detection', { detection: 1.5 }, ['detection regression'], 'bad'],
  ['false deaths', { flaw: 'false-deaths', often: 0.6 }, ['detection regression'], 'bad'],
  ['missed crashes', { flaw: 'crashes-missed', stage: 'crash' }, ['detection regression'], 'bad'],
  ['slower updates', { latency: 1.5 }, ['updates regression'], 'bad'],
  ['damaged updates', { flaw: 'updates-damaged', stage: 'updates' }, ['updates regression'], 'bad'],
  [
    'repeated updates',
    { flaw: 'updates-repeated', stage: 'updates' },
    ['updates regression'],
    'bad',
  ],
  ['lost support for updates', { cannotPublish: true }, ['updates regression'], 'bad'],
  [
    'a subject without updates',
    { cannotPublish: true },
    ['updates unmeasured'],
    'good',
    { cannotPublish: true },
  ],
  ['more CPU time', { cpu: 1.3 }, ['resources regression'], 'bad'],
  ['leaking sockets', { descriptors: 5 }, ['resources regression'], 'bad'],
  ['leaking memory', { memory: 17e3 }, ['resources regression'], 'bad'],
  ['a heap that fills a little faster', { memory: 9e5 }, [], 'good', { memory: 6e5 }],
  [
    'a crash after a restart',
    { flaw: 'exit-on-stop', stage: 'crash' },
    ['errors regression'],
    'bad',
  ],
  ['a new error', { logs: ['bad checksum'] }, ['errors regression'], 'bad'],
  [
    'a new error under load',
    { logs: ['queue full'], stage: 'updates' },
    ['errors regression'],
    'bad',
  ],
  [
    'a few false deaths',
    { flaw: 'false-deaths', stage: 'crash', often: 0.1 },
    ['detection inconclusive'],
    'attention',
  ],
  [
    'frequent false deaths',
    { flaw: 'false-deaths', stage: 'crash', often: 0.5 },
    ['detection regression'],
    'bad',
  ],
  [
    'a rare error that is now constant',
    { logs: ['timeout'] },
    ['errors regression'],
    'bad',
    { logs: ['timeout'], often: 0.1 },
  ],
  [
    'an error in place of a warning',
    { logs: ['bad checksum'] },
    ['errors regression'],
    'bad',
    { logs: ['warning: old option'] },
  ],
  ['a new banner', { logs: ['banner'] }, [], 'good'],
  ['an old error', { logs: ['timeout'] }, [], 'good', { logs: ['timeout'] }],
  ['a reworded error', { logs: ['ack timeout'] }, [], 'good', { logs: ['timeout'] }],
  [
    'a new error in place of an unrelated one',
    { logs: ['member table is corrupt, dropping every entry'] },
    ['errors regression'],
    'bad',
    { logs: ['no configuration file, using defaults'] },
  ],
  [
    'crashes that are missed in half of the runs',
    { flaw: 'crashes-missed', stage: 'crash', often: 0.5 },
    ['detection regression'],
    'bad',
  ],
  [
    'two errors that resemble one reworded error',
    { logs: ['ack timeout', 'lock timeout'] },
    ['errors regression'],
    'bad',
    { logs: ['timeout'] },
  ],
  [
    'an error that only crashes used to cause',
    { logs: ['timeout'] },
    ['errors regression'],
    'bad',
    { logs: ['timeout'], stage: 'crash' },
  ],
  ['a violation', { flaw: 'violation' }, ['errors regression'], 'bad'],
  ['a race', { flaw: 'race', stage: 'updates' }, ['errors regression'], 'bad'],
  ['a crashed thread', { flaw: 'thread-crash', stage: 'crash' }, ['errors regression'], 'bad'],
  [
    'a race in runs that have an old violation',
    { flaw: 'race' },
    ['errors regression'],
    'bad',
    { flaw: 'violation' },
  ],
  [
    'a reworded and a new error',
    { logs: ['ack timeout', 'bad checksum'] },
    ['errors regression'],
    'bad',
    { logs: ['timeout'] },
  ],
  [
    'RTT that cannot be inferred',
    { flaw: 'rtt-unmeasured' },
    ['round-trips unmeasured'],
    'attention',
  ],
  [
    'saturation on both sides',
    { flaw: 'saturated', stage: 'updates' },
    ['updates inconclusive'],
    'attention',
    { flaw: 'saturated', stage: 'updates' },
  ],
] as const) {
  test(`the sections for ${name} are [${found}]`, () => {
    const result = judged(candidate as never, base as never)
    assert.deepEqual([result.found, result.mark], [found, mark])
    assert.equal(result.exitCodes.regression, mark === 'bad' ? 99 : 0)
  })
}

test('errors are unmeasured if a log was cut, because the new one may be among the rest', () => {
  const runs = Array(9).fill({ ...FLAWLESS, errors: [] })
  const none = { runs: 9, failed: 0, exited: 0 }
  const errorsWith = (candidate) => {
    const steady = { base: runs, candidate, failures: { base: none, candidate: none }, flags: [] }
    return withSections({ metrics: [], options: {} }, { steady }, 0.05).sections.at(-1).verdict
  }
  const cut = runs.with(4, { ...runs[4], errorsCut: 1 })
  assert.deepEqual([errorsWith(runs), errorsWith(cut)], ['equivalent', 'unmeasured'])
})

test('a new error is a change, and the one that replaces another is not', () => {
  const { changes, sections } = judged(
    { logs: ['bad checksum', 'ack timeout'], stage: 'crash' },
    { logs: ['timeout'], stage: 'crash' },
  )
  assert.deepEqual(
    changes?.map(({ kind, name }) => [kind, name]),
    [['error', 'bad checksum']],
  )
  assert.deepEqual(sections?.at(-1)?.regressions?.[0]?.bisect, ['crash', '--error', 'bad checksum'])
})

test('a noisy subject with occasional errors and false positives fails at most 5 % of no-op gates', () => {
  const flaky = { flaw: 'false-deaths', logs: ['timeout'], often: 0.15 } as const
  const failed = Array.from({ length: 60 }, (_, seed) =>
    judged(flaky as never, flaky as never, seed, 0.15),
  ).filter(({ exitCodes }) => exitCodes.regression !== 0)
  assert.ok(failed.length <= 3, `${failed.length} of 60`)
})

test('round trips that are 8.5 % faster are an improvement despite noise, and a no-op is none', () => {
  const verdicts = (candidate: Behaviour) =>
    [1, 2, 3, 4, 5].map((seed) => judged(candidate, {}, seed, 0.03).verdict)
  assert.deepEqual(new Set(verdicts({ rtt: 0.915, cpu: 0.922 })), new Set(['improvement']))
  assert.equal(verdicts({}).includes('improvement'), false)
})
