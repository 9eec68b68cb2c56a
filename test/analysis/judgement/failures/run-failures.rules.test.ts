import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  countFailures,
  describeFailure,
  describeFailures,
  failureName,
  neverStarts,
  preventsProfiling,
  quoteOf,
} from '../../../../analysis/judgement/failures/run-failures.ts'
import { outcomesOf } from '../../../../analysis/judgement/findings/assess-sides.ts'
import { useOfRun } from '../../../../analysis/judgement/findings/use-of-run.ts'

const EXITS = [{ members: ['a'], code: 2, signal: null, afterS: null, lastLines: ['panic'] }]
const run = (changes = {}) =>
  ({
    id: 'run',
    outcome: 'complete',
    implementation: {},
    measuredUnder: {},
    convergenceS: 1,
    config: { nodes: 4 },
    exits: [],
    faults: [],
    detection: [],
    accusations: [],
    warnings: [],
    falsePositives: { deaths: 0 },
    ...changes,
  }) as never
const warned = (...codes: string[]) => ({
  warnings: codes.map((code) => ({ code, message: code, advice: `fix ${code}` })),
})
const failureOf = (record: never) => useOfRun(record, 'compare').failure
const EXIT = failureOf(run({ exits: EXITS }))
const STALL = failureOf(run(warned('members-stalled')))

test('an exit takes precedence, and has advice only if the cluster did not form', () => {
  const withKinds = (failure) => ({ ...failure, shown: failure.shown.map(({ kind }) => kind) })
  const common = { name: 'exit', run: 'run', nodes: 4, exits: EXITS, signature: 'panic' }
  assert.deepEqual(withKinds(EXIT), { ...common, shown: ['exit'], isAtStart: false, advice: null })
  assert.deepEqual(withKinds(failureOf(run({ exits: EXITS, ...warned('cluster-not-formed') }))), {
    ...common,
    signature: 'panic at the start',
    shown: ['exit', 'not-formed'],
    isAtStart: true,
    advice: 'fix cluster-not-formed',
  })
})

test('a convergence failure has the earliest of its causes', () => {
  const cause = (convergenceS: number | null, ...codes: string[]) =>
    failureOf(run({ convergenceS, ...warned(...codes) }))?.advice
  assert.deepEqual(
    [
      cause(null, 'members-stalled', 'partial-views', 'cluster-not-formed'),
      cause(null, 'members-stalled', 'partial-views'),
      cause(null, 'members-stalled'),
      cause(1, 'members-stalled', 'partial-views'),
      cause(1, 'partial-views'),
    ],
    ['fix cluster-not-formed', 'fix partial-views', null, 'fix members-stalled', undefined],
  )
})

test('a cluster has fallen apart only with false deaths, no fault and an incomplete last view', () => {
  const sizes = (...leasts: number[]) => ({ sizes: leasts.map((least) => ({ least })) })
  const names = [
    {},
    { faults: [{ kind: 'crash' }] },
    { falsePositives: { deaths: 0 } },
    sizes(3, 3, 4),
    { sizes: undefined },
  ].map(
    (more) => failureOf(run({ falsePositives: { deaths: 1 }, ...sizes(4, 4, 3), ...more }))?.name,
  )
  assert.deepEqual(names, ['convergence', undefined, undefined, undefined, undefined])
})

test('an interrupted run is evidence only if a member exited', () => {
  const outcome = 'interrupted'
  const runs = [{}, { outcome, ...warned('members-stalled') }, { outcome, exits: EXITS }]
  const side = { attempts: [...runs, { outcome: 'failed' }].map(run), compared: [] }
  const question = { command: 'compare', primary: [], isPaired: true } as const
  assert.deepEqual(outcomesOf({ base: side, candidate: side }, question).base, [null, EXIT])
})

test('a count prefers an exit as its example, and as its name in a tie', () => {
  const count = countFailures([STALL, null, EXIT])
  const shown = [...EXIT.shown, ...STALL.shown].map((one) => ({ ...one, runs: 1 }))
  assert.deepEqual(count, { runs: 3, failed: 2, exited: 1, shown, example: EXIT })
  assert.deepEqual(countFailures([null]), { runs: 1, failed: 0, exited: 0 })
  assert.deepEqual([count, countFailures([STALL, STALL, EXIT])].map(failureName), [
    'exit',
    'convergence',
  ])
  assert.deepEqual(quoteOf([countFailures([null]), countFailures([STALL]), count]), ['panic'])
})

test('a description has the frequency of each kind of failure', () => {
  const exited = '1 of 4 members of X exited (code 2)'
  assert.deepEqual(
    [[null], [STALL], [EXIT, EXIT], [EXIT, STALL, STALL, null]].map((outcomes) =>
      describeFailures(countFailures(outcomes), 'X'),
    ),
    [
      '',
      'X hung in its only run (members-stalled)',
      `${exited}; all 2 runs had an exit`,
      `${exited}; 1 of 4 runs had an exit, and 2 more failed otherwise`,
    ],
  )
  assert.match(describeFailures(countFailures([STALL, null]), 'X', true), /in 1 of 2 runs$/)
  assert.equal(describeFailure(STALL as never, 'X'), 'X hung: members-stalled')
})

test('a subject never starts only if every run failed, and did so at the start', () => {
  const atStart = failureOf(run(warned('cluster-not-formed')))
  assert.deepEqual(
    [[atStart, atStart], [atStart, null], [STALL], []].map(countFailures).map(neverStarts),
    [true, false, false, false],
  )
})

test('a side that only falls behind its updates can still be profiled', () => {
  const failed = { runs: 8, failed: 6, exited: 0 }
  assert.deepEqual(
    [undefined, { ...failed, undelivered: 6 }, failed, { ...failed, exited: 6 }].map(
      preventsProfiling,
    ),
    [false, false, true, true],
  )
})
