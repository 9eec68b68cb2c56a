import assert from 'node:assert/strict'
import { test } from 'node:test'
import { viewOf } from '../../../../analysis/profiles/metrics/report-profiles.ts'
import { parseCpuProfile } from '../../../../analysis/profiles/readers/cpu-profile.ts'
import { evenlyWeighted } from '../../../../harness/profiles/inspector/inspector.ts'

/** `rare` has one sample, after which the sampler stalls for 50 ms. */
function stalledProfile() {
  const node = (id, functionName) => ({ id, callFrame: { functionName, url: 'file:///a.js' } })
  const samples = [2, ...Array(11).fill(3), ...Array(88).fill(4)]
  const nodes = [
    { ...node(1, '(root)'), children: [2, 3, 4] },
    ...[node(2, 'rare'), node(3, 'often'), node(4, 'most')],
  ]
  const timeDeltas = samples.map((_, index) => (index === 1 ? 51_000 : 1000))
  const text = JSON.stringify({ nodes, samples, timeDeltas, startTime: 0, endTime: 151_000 })
  return parseCpuProfile(text, { thread: 'main' })
}

test('a sample before a stall weighs as much as any other, and the total time stays', () => {
  const { functions, busy } = viewOf(evenlyWeighted(stalledProfile()))
  assert.deepEqual(
    functions.map(({ name, self }) => [name, self.toFixed(2)]),
    [
      ['most', '0.88'],
      ['often', '0.11'],
      ['rare', '0.01'],
    ],
  )
  assert.equal(busy.toFixed(3), '0.150')
})

test("with a file's own weights, one long sample counts in full, and widens the margin", () => {
  const { functions, effectiveSamples } = viewOf(stalledProfile())
  assert.deepEqual(
    functions.map(({ name }) => name),
    ['most', 'rare', 'often'],
  )
  // 150 ms in all, and squares of 99 × 1 ms and 51 ms.
  assert.equal(effectiveSamples?.toFixed(2), (150 ** 2 / (99 + 51 ** 2)).toFixed(2))
})
