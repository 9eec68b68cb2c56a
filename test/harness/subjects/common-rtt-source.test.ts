import assert from 'node:assert/strict'
import { test } from 'node:test'
import { withCommonRttSource } from '../../../harness/subjects/common-rtt-source.ts'

const ours = { isOurs: true, decoder: () => {} }
const decoded = { isOurs: false, decoder: () => {} }
const unknown = { isOurs: false }
const logged = { isOurs: false, adapted: { adapter: { patterns: { rtt: /(?<rtt>.*)/ } } } }

test('both sides are limited to the best packet source that both have, if their own sources differ', () => {
  const limits = (...sides) => sides.map((side) => withCommonRttSource(side, sides).rttSource)
  assert.deepEqual(limits(ours, ours), [undefined, undefined])
  assert.deepEqual(limits(logged, logged), [undefined, undefined])
  assert.deepEqual(limits(ours, decoded), ['decoder', 'decoder'])
  assert.deepEqual(limits(decoded, unknown), ['inferred', 'inferred'])
  assert.deepEqual(limits(logged, ours), ['inferred', 'inferred'])
})
