import assert from 'node:assert/strict'
import { test } from 'node:test'
import { slowdownOf } from '../../../../harness/compare/traced-trials/slowdown.ts'

const run = (cores, count) => ({
  cpu: { perAgent: cores },
  config: { nodes: 4 },
  rtt: { count },
  durationS: 10,
})
const blocksWith = (addedCores) =>
  [20, 20, 20, 10].map((count) => ({
    base: run(0.0003, 20),
    candidate: run(0.0003 + addedCores, count),
  }))

test('a delay that the added CPU time explains is work, although one run timed few probes', () => {
  assert.deepEqual(slowdownOf(0.0014, blocksWith(0.0008)), {
    delayS: 0.0014,
    probesPerS: 1.75,
    isWork: true,
  })
})

test('a delay without added CPU time, or with far more, may be a wait', () => {
  assert.equal(slowdownOf(0.0014, blocksWith(0.00002))?.isWork, false)
  assert.equal(slowdownOf(0.0014, blocksWith(0.005))?.isWork, false)
})

test('a gain is no slowdown', () => {
  assert.equal(slowdownOf(-0.0014, blocksWith(0)), undefined)
})
