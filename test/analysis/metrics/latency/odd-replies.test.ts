import assert from 'node:assert/strict'
import { test } from 'node:test'
import { withoutOddReplies } from '../../../../analysis/metrics/latency/odd-replies.ts'

const sent = (from, to, atMs) => ({ from, to, sentNs: atMs * 1e6, arrivesNs: atMs * 1e6, bytes: 9 })
const cycles = Array.from({ length: 30 }, (_, at) => ({
  request: { ...sent('a', 'b', 1000 * at), bytes: at === 5 ? 80 : 20 },
  reply: sent('b', 'a', 1000 * at + (at === 5 ? 3 : 50)),
}))

function undecidedBeside(others, areRepliesAssumed) {
  const transfers = [...cycles.flatMap(Object.values), ...others]
  return withoutOddReplies({ cycles, undecided: [], areRepliesAssumed }, transfers).undecided
}

test('an unusually quick pair is undecided if one of its members was gossiping', () => {
  assert.deepEqual(undecidedBeside([sent('b', 'c', 5003)], true), [cycles[5].request])
})

test('an unusually quick pair counts if it stands alone, or if an echo proves it', () => {
  assert.deepEqual(undecidedBeside([sent('b', 'c', 5500)], true), [])
  assert.deepEqual(undecidedBeside([sent('b', 'c', 5003)], undefined), [])
})
