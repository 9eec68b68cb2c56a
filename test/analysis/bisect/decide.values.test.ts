import assert from 'node:assert/strict'
import { test } from 'node:test'
import { decideCommit, decideEnds } from '../../../analysis/bisect/decide.ts'

// With two blocks, Student's t is the Cauchy distribution: a quarter of it lies above 1, and 1/2 − atan(t)/π above t.
const LOOK = { blocks: 2, level: 0.25, share: 0.5 }
const tail = (t: number) => 0.5 - Math.atan(t) / Math.PI
const around = (estimate: number) => [estimate - 1, estimate + 1]
const rounded = (...values: number[]) => values.map((value) => value.toFixed(4))

test('an interval leaves the level of its look beyond each end', () => {
  const { estimate, interval } = decideCommit(around(10), 4, LOOK)
  assert.deepEqual(rounded(estimate, ...interval), rounded(10, 9, 11))
})

test('confidence is corrected for the share of the look, and for two directions at the ends', () => {
  const confidences = [
    decideCommit(around(10), 4, LOOK),
    decideCommit(around(-1), 4, LOOK),
    decideEnds(around(-10), 2, LOOK),
    decideEnds(around(-3), 10, LOOK),
  ].map(({ confidence }) => confidence)
  assert.deepEqual(
    rounded(...confidences),
    rounded(1 - 2 * tail(8), 1 - 2 * tail(3), 1 - 4 * tail(5), 1 - 4 * tail(7)),
  )
})

test('the ends have moved at exactly the margin, but a commit at the midpoint is undecided', () => {
  for (const sign of [1, -1]) {
    const exactly = [2 * sign, 2 * sign]
    assert.equal(decideEnds(exactly, 2, LOOK).verdict, 'moved')
    assert.equal(decideEnds(exactly, 2.1, LOOK).verdict, 'not-moved')
    assert.equal(decideEnds(around(2 * sign), 2.9, LOOK).verdict, 'undecided')
    assert.equal(decideEnds(around(1.9 * sign), 1, LOOK).verdict, 'undecided')
    assert.equal(decideEnds(around(2.1 * sign), 1, LOOK).verdict, 'moved')
    const { verdict, confidence } = decideCommit(exactly, 4 * sign, LOOK)
    assert.deepEqual([verdict, confidence], ['undecided', 0])
  }
})

test('ends whose interval includes zero have not been shown to move', () => {
  assert.equal(decideEnds([-9, 11], 0.5, LOOK).verdict, 'undecided')
})
