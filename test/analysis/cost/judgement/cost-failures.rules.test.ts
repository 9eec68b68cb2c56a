import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  describeUndecided,
  excusedFrom,
  failureCountsOf,
  hasOnlyLeftWork,
  judgeOutcome,
  keepsValues,
  onlyUnderValgrind,
  unachievedByBase,
  undecidedRuns,
} from '../../../../analysis/cost/judgement/cost-failures.ts'
import { failureOf } from '../../../../analysis/judgement/failures/failure.ts'

const failing = (signature, ...kinds) => ({
  name: 'convergence',
  signature,
  symptom: signature,
  detail: 'at once',
  exits: [],
  ...(kinds.length > 0 && { shown: kinds.map((kind) => ({ kind, signature: kind })) }),
})
const [STALLED, LOST] = [failing('stalled'), failing('lost a peer')]
const counted = (side, more) => ({ side, isCounted: true, ...more })
const plain = (side, more) => ({ side, isCounted: false, ...more })
const times = (count, run) => Array.from({ length: count }, () => ({ ...run }))

test('a member has only left work undone if it neither exited nor reported a fault', () => {
  for (const [ending, expected] of [
    [{ failure: STALLED }, true],
    [{ undecided: failing('a', 'work-undone') }, true],
    [{}, false],
    [{ failure: { ...STALLED, exits: [{}] } }, false],
    ...['thread-crash', 'thread-crash-on-stop', 'race', 'violation'].map((kind) => [
      { failure: failing('a', 'work-undone', kind) },
      false,
    ]),
  ])
    assert.equal(hasOnlyLeftWork(ending), expected, JSON.stringify(ending))
})

test('a run keeps its values unless it was spoiled, or has a failure that voids the timings of any comparison', () => {
  assert.deepEqual(
    [
      {},
      { failure: failing('a', 'race') },
      { spoiledBy: 'x' },
      { failure: failing('a', 'race', 'hung') },
      { undecided: failing('a', 'hung') },
    ].map(keepsValues),
    [true, true, false, false, false],
  )
})

test('a violation beside undone work makes a failure under Valgrind certain', () => {
  const violations = [{ kind: 'violation', signature: 'lost', member: 'a', lines: [] }]
  const ending = {
    conduct: { config: { nodes: 1 }, warnings: [], violations },
    undone: failureOf('work-undone', 'stalled', { observed: 'at once' }),
  }
  assert.deepEqual(Object.keys(judgeOutcome({ name: 'a', isCounted: true }, ending)), ['failure'])
})

test('the runs that explain a change count only if one of them failed', () => {
  const countsWith = (...explainingRuns) => {
    const { base, candidate } = failureCountsOf({
      runs: [plain('base'), plain('candidate')],
      explainingRuns,
    })
    return [base.runs, candidate.runs, candidate.failed]
  }
  assert.deepEqual(countsWith(plain('base'), plain('candidate')), [1, 1, 0])
  assert.deepEqual(countsWith(plain('base'), plain('candidate', { failure: LOST })), [2, 2, 1])
})

test('only the same failure without Valgrind confirms one under it', () => {
  const openWith = (failure) =>
    undecidedRuns([counted('candidate', { undecided: STALLED }), plain('candidate', { failure })])
      .length
  assert.deepEqual([STALLED, LOST].map(openWith), [0, 1])
})

test('one clean plain run clears the base, and a spoiled one does not', () => {
  const openWith = (...runs) =>
    undecidedRuns([counted('base', { undecided: STALLED }), ...runs]).length
  assert.deepEqual(
    [
      openWith(),
      openWith(plain('base')),
      openWith(plain('base', { spoiledBy: 'x' })),
      openWith(plain('candidate')),
    ],
    [1, 0, 1, 1],
  )
})

test('a failure that takes Valgrind is a finding if it is settled, and the base does not have it', () => {
  const failed = times(3, counted('candidate', { undecided: STALLED }))
  const proven = [...failed, ...times(6, plain('candidate'))]
  const message = 'under Valgrind, but not without it, the candidate stalled: at once'
  const finding = [{ code: 'cost-undecided', message, advice: null }]
  for (const [runs, expected] of [
    [proven, finding],
    [[...proven, counted('base'), counted('base', { undecided: LOST })], finding],
    [[...proven, counted('base', { undecided: STALLED })], []],
    [[...proven, plain('candidate', { failure: STALLED })], []],
    [[counted('base', { undecided: STALLED }), plain('base')], []],
    [failed, []],
  ]) {
    assert.deepEqual(onlyUnderValgrind({ runs }), expected)
    assert.deepEqual(onlyUnderValgrind({ runs: [], explainingRuns: runs }), expected)
  }
})

test("an undecided failure has its side, and Valgrind's words if there are any", () => {
  assert.deepEqual(
    [{}, { undecided: STALLED }, { undecided: STALLED, valgrindSaid: 'bad opcode' }].map((more) =>
      describeUndecided(counted('base', more)),
    ),
    [
      undefined,
      'the base stalled: at once',
      'the base stalled: at once (Valgrind said: bad opcode)',
    ],
  )
})

test("a phase is unachieved if most of the base's plain runs get no further, unless it is the first", () => {
  const undone = (undoneIn, failure) => plain('base', { undoneIn, failure })
  const ignored = [plain('candidate'), counted('base'), plain('base', { spoiledBy: 'x' })]
  for (const [runs, expected] of [
    [
      [undone('turnover', LOST), undone('sync', STALLED), plain('base')],
      { phase: 'sync', symptom: 'stalled' },
    ],
    [[undone('sync'), ...ignored], { phase: 'sync', symptom: 'failed' }],
    [[undone('sync'), plain('base')], undefined],
    [[undone('join')], undefined],
    [[plain('base')], undefined],
  ])
    assert.deepEqual(unachievedByBase(runs), expected)
})

test('a run is excused from the unachieved phase and from later ones', () => {
  for (const key of ['failure', 'undecided']) {
    for (const undoneIn of ['sync', 'turnover'])
      assert.deepEqual(excusedFrom('sync', { undoneIn, [key]: LOST }), { undoneIn, excused: LOST })
    for (const undoneIn of ['idle', undefined])
      assert.deepEqual(excusedFrom('sync', { undoneIn, [key]: LOST }), { undoneIn, [key]: LOST })
  }
})
