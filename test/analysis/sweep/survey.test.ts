import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { measuredPoints, soonest } from '../../../analysis/sweep/survey.ts'
import { type SamplePoint, samplePoint } from '../../support/sample-survey.ts'

const told = (...points: SamplePoint[]) => soonest(measuredPoints(points.map(samplePoint)))
const quick = [4, 4.1, 4.2, 3.9]
const slow = [9, 9.2, 8.8, 9.1]

describe('the configuration with the fastest detection', () => {
  test('is better if it has no more false deaths', () => {
    const found = told(
      { side: 'a', knownAfterS: slow, wrong: 1 },
      { side: 'b', knownAfterS: quick },
    )
    assert.equal(found?.isBetter, true)
    assert.match(found.text, /^b has the shortest full detection time/)
  })

  test('is not better if it has more false deaths', () => {
    const found = told(
      { side: 'a', knownAfterS: slow },
      { side: 'b', knownAfterS: quick, wrong: 2 },
    )
    assert.equal(found?.isBetter, false)
    assert.match(found.text, /more false positives than all others$/)
  })

  test('is not better if it missed a crash', () => {
    const found = told(
      { side: 'a', knownAfterS: slow },
      { side: 'b', knownAfterS: [...quick, null] },
    )
    assert.equal(found?.isBetter, false)
    assert.match(found.text, /missed 1$/)
  })

  test('is not named if runs vary as much as configurations do', () => {
    const found = told(
      { side: 'a', knownAfterS: [4, 9, 5] },
      { side: 'b', knownAfterS: [5, 8, 4.5] },
    )
    assert.match(found?.text ?? '', /^No configuration/)
  })

  test('is undefined for a single configuration or for runs without crashes', () => {
    assert.equal(told({ side: 'a', knownAfterS: quick }), undefined)
    assert.equal(
      told({ side: 'a', knownAfterS: [null] }, { side: 'b', knownAfterS: [null] }),
      undefined,
    )
  })
})

test('points are named by what sets them apart', () => {
  const named = (...points: SamplePoint[]) =>
    measuredPoints(points.map(samplePoint)).map(({ name }) => name)
  const one = { side: 'a', knownAfterS: quick }
  assert.deepEqual(
    named({ ...one, settings: { loss: 'default' } }, { ...one, settings: { loss: '5%' } }),
    ['a', 'loss 5%'],
  )
  assert.deepEqual(named(one, { ...one, side: 'b', settings: { loss: '5%' } }), ['a', 'b, loss 5%'])
})
