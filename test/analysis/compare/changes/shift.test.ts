import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { Rates, readingsOf, shiftOf } from '../../../../analysis/compare/changes/shift.ts'

/** One cluster of 16 members at each level, whose values differ from it by `spread`. */
const clusters = (levels: number[], spread = 0) =>
  levels.map((level) => Array.from({ length: 16 }, (_, at) => level + (at % 2 ? spread : -spread)))

const CRITERION = { alpha: 0.002, threshold: () => 10 }
const shift = (base: number[], candidate: number[], criterion = {}) =>
  shiftOf({ base: clusters(base), candidate: clusters(candidate) }, { ...CRITERION, ...criterion })

describe('a shift', () => {
  test('must reach the threshold in every pair of clusters, in either direction', () => {
    for (const [low, high, isShift] of [
      [[100, 100], [110, 130], true],
      [[100, 100], [109, 130], false],
      [[80, 100], [110, 110], true],
      [[80, 101], [110, 110], false],
    ] as [number[], number[], boolean][]) {
      const found = [shift(low, high), shift(high, low)].map((levels) => levels !== undefined)
      assert.deepEqual(found, [isShift, isShift], `${low} and ${high}`)
    }
  })

  test('has the mean of each side as its levels', () => {
    assert.deepEqual(shift([90, 100], [120, 130]), { base: 95, candidate: 125 })
  })

  test('is held against the threshold of the lower level', () => {
    const threshold = (lower: number) => lower / 2
    assert.deepEqual(shift([150, 150], [100, 100], { threshold }), { base: 150, candidate: 100 })
    assert.equal(shift([149, 149], [100, 100], { threshold }), undefined)
  })

  test('is not claimed between equal sides, even with a threshold of zero', () => {
    assert.equal(shift([5, 5], [5, 5], { threshold: () => 0, alpha: 6 }), undefined)
  })

  // The shift exceeds half the threshold by 15. Eight tests share alpha, so t must reach about 4.1 with 31 degrees of freedom.
  test('must be significant at the variance that counting alone causes', () => {
    const found = (varianceMin: number) =>
      shift([1e6, 1e6], [1e6 + 20, 1e6 + 20], { varianceMin: () => varianceMin }) !== undefined
    assert.deepEqual([found(200), found(235)], [true, false])
  })

  test('must be significant at the variance between members of one role', () => {
    const noisy = (level: number, spread: number) => [
      ...clusters([level - 1], spread),
      ...clusters([level + 1], -spread),
    ]
    const found = (spread: number) =>
      shiftOf({ base: noisy(1e6, spread), candidate: noisy(1e6 + 20, spread) }, CRITERION) !==
      undefined
    assert.deepEqual([found(12), found(18)], [true, false])
  })

  // These counts of `openat` are from a real comparison.
  test('is found if the seed has nine times the share of another member', () => {
    const candidate = [
      [437, 47, 49, 48],
      [426, 47, 47, 47],
    ]
    const base = candidate.map((members) => members.map(() => 0))
    assert.ok(shiftOf({ base, candidate }, { ...CRITERION, alpha: 0.002 / 20 }))
  })

  test('is found if another member of each cluster has most of it', () => {
    const candidate = [437, 426, 431, 440].map((most, at) => [47, 47, 47].toSpliced(at, 0, most))
    const base = candidate.map((members) => members.map(() => 0))
    assert.ok(shiftOf({ base, candidate }, { ...CRITERION, alpha: 0.002 / 20 }))
  })

  test('is found despite differences of role that both sides share', () => {
    const sides = { base: clusters([1000, 1000], 500), candidate: clusters([1020, 1020], 500) }
    assert.deepEqual(shiftOf(sides, CRITERION), { base: 1000, candidate: 1020 })
  })
})

test('readings need two clusters per side, and a reading from every member', () => {
  const full = [{ instructions: 1 }, { instructions: 2 }]
  const readings = (candidate) =>
    readingsOf({ base: [full, full], candidate } as never, 'instructions')
  assert.deepEqual(readings([full, full])?.candidate.flat(), [1, 2, 1, 2])
  for (const candidate of [[full], [full, []], [full, [...full, {}]]]) {
    assert.equal(readings(candidate), undefined)
  }
})

describe('rates', () => {
  const side = (count: number, cycles: number | null) =>
    clusters([count, count]).map((counts) =>
      counts.map((count) => ({ count, cycles, durationS: 4 })),
    )
  const shiftFrom100 = (count: number, cycles: number | null) =>
    new Rates({ base: side(2000, 20), candidate: side(count, cycles) }).shift(
      ({ count }) => count,
      CRITERION,
    )

  test('are per cycle only if every cluster has cycles', () => {
    const units = [40, 0, null].map((cycles) => {
      const { per, exposure } = new Rates({ base: side(1, 20), candidate: side(1, cycles) })
      return [per, exposure]
    })
    assert.deepEqual(units, [
      ['cycle', 30],
      ['second', 4],
      ['second', 4],
    ])
  })

  test('must shift in the same direction per cycle and per second', () => {
    assert.deepEqual(shiftFrom100(2200, 20), { base: 100, candidate: 110 })
    assert.deepEqual(shiftFrom100(4000, null), { base: 500, candidate: 1000 })
    assert.equal(shiftFrom100(2000, 10), undefined)
    assert.equal(shiftFrom100(4000, 40), undefined)
    assert.equal(shiftFrom100(1500, 10), undefined)
  })
})

test('a shift is found despite one outlier on each end, within the spread of the rest', () => {
  const found = (spread: number) => {
    const candidate = [...clusters([1e6 + 19], spread), ...clusters([1e6 + 21], -spread)]
    candidate[0].splice(0, 2, 1e6 - 980, 1e6 + 1020)
    return shiftOf({ base: clusters([1e6, 1e6]), candidate }, CRITERION) !== undefined
  }
  assert.deepEqual([found(18), found(20)], [true, false])
})
