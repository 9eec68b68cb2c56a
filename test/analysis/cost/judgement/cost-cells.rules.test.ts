/** The figures and limits of one cell, from runs whose values are given. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  cellsOf,
  findCell,
  isListed,
  judgeCell,
  leadingCell,
  valuesOf,
} from '../../../../analysis/cost/judgement/cost-cells.ts'

const runsOf = ({ phase, measure }, base, candidate, work = 100) =>
  Object.entries({ base, candidate }).flatMap(([side, values]) =>
    values.map((value) => ({
      side,
      isCounted: true,
      work: { [phase]: work },
      phases: { [phase]: { [measure]: value } },
    })),
  )
function cellOf(id, base, candidate, { margin = 0.05, work, ...more } = {}) {
  const [phase, measure] = id.split('.')
  const runs = runsOf({ phase, measure }, base, candidate, work)
  return judgeCell({ runs, among: 'peers', ...more }, { phase, measure }, { margin })
}
function assertClose(actual, expected) {
  for (const [at, value] of expected.entries())
    assert.ok(
      Math.abs(actual[at] - value) <= 1e-3 * Math.abs(value),
      `${actual} is not ${expected}`,
    )
}
/** Three values whose logarithms have this standard deviation. */
const around = (level, deviation = 0) =>
  [-1, 0, 1].map((sign) => level * Math.exp(sign * deviation))

test('a ratio has the intervals of a pooled t test of the logarithms', () => {
  const cell = cellOf('join.instructions', around(1000, 0.1), around(2000, 0.1))
  // From a table of Student's t with 4 degrees of freedom.
  const interval = (t) => [-1, 1].map((sign) => 2 * Math.exp(sign * t * 0.1 * Math.sqrt(2 / 3)) - 1)
  assertClose([cell.base, cell.candidate, cell.change, cell.deviation], [1000, 2000, 1, 0.1])
  assertClose(cell.equivalenceInterval, interval(2.1318))
  assertClose(cell.interval, interval(8.6103))
})

test('runs that agree exactly still have the least deviation, which is larger where real copies come and go', () => {
  for (const [phase, among, deviation] of [
    ['join', 'peers', 0.004],
    ['idle', 'copies', 0.004],
    ['join', 'copies', 0.05],
    ['turnover', 'copies', 0.05],
  ]) {
    const { equivalenceInterval, runs } = cellOf(`${phase}.instructions`, [1e3, 1e3], around(1e3), {
      among,
    })
    assertClose(
      [Math.log1p(equivalenceInterval[1]), runs],
      [1.6464 * deviation * Math.sqrt(1 / 2 + 1 / 3), 2],
    )
  }
})

test('a cell needs two runs of each side, and a measure that is judged in its phase', () => {
  assert.equal(cellOf('join.instructions', [1e3], around(1e3)), undefined)
  assert.equal(cellOf('idle.liveBytes', around(1e3), around(1e3)), undefined)
})

test('CPU time and resident memory have a margin of 25 %, unless CPU time is the main measure', () => {
  const marginOf = (id, more) => cellOf(id, around(1e6), around(1e6), more).margin
  assert.deepEqual(
    [
      marginOf('idle.cpuS'),
      marginOf('retained.residentBytes'),
      marginOf('idle.sentBytes'),
      marginOf('idle.cpuS', { uncountedBecause: 'x' }),
    ],
    [0.25, 0.25, 0.05, 0.05],
  )
})

test('only rough CPU time among copies needs four runs for a change', () => {
  const verdictOf = (id, runs, more, factor = 2) =>
    cellOf(id, Array(runs).fill(1e6), Array(runs).fill(factor * 1e6), { among: 'copies', ...more })
      .verdict
  assert.deepEqual(
    [
      verdictOf('idle.cpuS', 3),
      verdictOf('idle.cpuS', 3, {}, 1),
      verdictOf('idle.cpuS', 4),
      verdictOf('idle.cpuS', 3, { among: 'peers' }),
      verdictOf('idle.cpuS', 3, { uncountedBecause: 'x' }),
      verdictOf('retained.residentBytes', 3),
    ],
    ['inconclusive', 'equivalent', 'regression', 'regression', 'regression', 'regression'],
  )
})

test('a change must reach the margin, and be shown to exceed 2 % or half of a smaller margin', () => {
  // The 99.9 % interval reaches 7.03 deviations to each side.
  for (const [factor, deviation, margin, verdict] of [
    [1.051, 0, 0.05, 'regression'],
    [1.049, 0, 0.05, 'inconclusive'],
    [1.1, 0.0105, 0.05, 'regression'],
    [1.1, 0.011, 0.05, 'inconclusive'],
    [1.025, 0, 0.02, 'regression'],
    [1.0205, 0, 0.02, 'inconclusive'],
  ]) {
    const sides = [around(1e3, deviation), around(1e3 * factor, deviation)]
    assert.deepEqual(
      [sides, sides.toReversed()].map(
        (given) => cellOf('idle.instructions', ...given, { margin }).verdict,
      ),
      [verdict, verdict.replace('regression', 'improvement')],
    )
  }
})

test('an undecided change beyond the margin is a suspicion at 99 %, and a hint at 95 %', () => {
  // Those intervals reach 3.76 and 2.27 deviations to each side, and the change is 0.182 on the scale.
  for (const [factor, deviation, lead] of [
    [1.2, 0.045, 'suspicion'],
    [1.2, 0.05, 'hint'],
    [1.2, 0.085, undefined],
    [1.04, 0, undefined],
  ]) {
    const sides = [around(1e3, deviation), around(1e3 * factor, deviation)]
    const [up, down] = [sides, sides.toReversed()].map((given) =>
      cellOf('idle.sentBytes', ...given),
    )
    assert.deepEqual(
      [up.worse, up.better, down.worse, down.better],
      [lead, undefined, undefined, lead],
    )
  }
})

test('the main measure must be precise, and is suspected while its interval reaches the margin', () => {
  for (const [id, among, deviation, ...expected] of [
    ['join.instructions', 'peers', 0.03, true, 'suspicion'],
    ['join.instructions', 'peers', 0.025, true, undefined],
    ['idle.instructions', 'copies', 0.03, true, 'suspicion'],
    ['join.instructions', 'copies', 0.03, false, undefined],
  ]) {
    const { mustBePrecise, worse } = cellOf(id, around(1e3, deviation), around(1e3, deviation), {
      among,
    })
    assert.deepEqual([mustBePrecise, worse], expected)
  }
})

test('up to 2.5 allocations in a whole phase are stray, and no other measure has that allowance', () => {
  const verdictOf = (id, base, candidate) =>
    cellOf(id, [base, base], [candidate, candidate], { work: 2 }).verdict
  assert.deepEqual(
    [
      verdictOf('join.allocations', 2, 3.25),
      verdictOf('join.allocations', 2, 3.5),
      verdictOf('join.syscalls', 2, 3),
    ],
    ['equivalent', 'regression', 'regression'],
  )
})

test('a negligible value counts as the least that means something', () => {
  const target = { phase: 'idle', measure: 'instructions' }
  assert.deepEqual(valuesOf(runsOf(target, [-5, 3, 150], [9]), 'base', target), [100, 100, 150])
})

test("a leak has each side's least value, and the interval of the extremes", () => {
  assert.deepEqual(cellOf('join.threads', [2, 1, 4], [16, 8, 32, 10]), {
    phase: 'join',
    measure: 'threads',
    base: 1,
    candidate: 8,
    change: 7,
    interval: [1, 31],
    margin: 0,
    verdict: 'regression',
    runs: 3,
    mustBePrecise: false,
    deviation: 0,
    worse: 'suspicion',
    better: undefined,
  })
  const { change, worse, better } = cellOf('join.threads', [0.4, 0.4], [0, 0])
  assert.deepEqual([change, worse, better], [-0.5, undefined, 'hint'])
})

test('waiting must triple, and less waiting is undecided while the median of the candidate is as long', () => {
  const { margin, verdict } = cellOf('join.blockedS', [1, 1], [0, 1])
  assert.deepEqual([margin, verdict], [2, 'inconclusive'])
})

test('a change is listed if it decides, or is certain and at least 2 %', () => {
  for (const [cell, expected] of [
    [{}, true],
    [{ change: -0.02, interval: [-0.03, -0.01] }, true],
    [{ change: 0.019 }, false],
    [{ interval: [0, 0.04] }, false],
    [{ change: -0.02, interval: [-0.04, 0] }, false],
    [{ measure: 'threads' }, false],
    [{ measure: 'threads', verdict: 'regression' }, true],
    [{ measure: 'threads', verdict: 'improvement' }, true],
  ]) {
    const usual = {
      measure: 'sentBytes',
      change: 0.02,
      interval: [0.01, 0.03],
      verdict: 'equivalent',
    }
    assert.equal(isListed({ ...usual, ...cell }), expected, JSON.stringify(cell))
  }
})

test('a cell is found by its phase, measure and profile', () => {
  const phases = (from) =>
    ['join', 'idle'].map((name, at) => ({
      name,
      instructions: { change: from + 2 * at },
      cpuS: { change: from + 2 * at + 1 },
    }))
  const cost = { phases: phases(0), secondProfile: { phases: phases(4) } }
  assert.deepEqual(
    cellsOf(cost).map((cell) => findCell(cost, cell).change),
    [0, 1, 2, 3, 4, 5, 6, 7],
  )
  assert.equal(findCell(cost, { phase: 'sync', measure: 'cpuS' }), undefined)
})

test('a leak always leads, and instructions unless another measure has changed by the cube of their factor', () => {
  for (const measure of ['instructions', 'threads']) {
    const leading = (factor) => {
      const changes = { [measure]: 1, sentBytes: factor - 1 }
      const cells = Object.entries(changes).map(([name, change]) => [
        name,
        { change, verdict: 'regression' },
      ])
      const phase = {
        name: 'join',
        ...Object.fromEntries(cells),
        cpuS: { change: 99, verdict: 'inconclusive' },
      }
      return leadingCell({ phases: [phase] }, 'regression').measure
    }
    assert.deepEqual([7.9, 8.1].map(leading), [
      measure,
      measure === 'threads' ? measure : 'sentBytes',
    ])
  }
})
