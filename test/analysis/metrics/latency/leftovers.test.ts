import assert from 'node:assert/strict'
import { test } from 'node:test'
import { leftoversOf } from '../../../../analysis/metrics/latency/leftovers.ts'

const message = ([from, to], atS, bytes = 50, connection = undefined) => ({
  from,
  to,
  sentNs: atS * 1e9,
  arrivesNs: atS * 1e9,
  bytes,
  connection,
})
const exchange = ([from, to], atS, replyBytes) => [
  message([from, to], atS, 300, `at ${atS}`),
  message([to, from], atS + 0.001, replyBytes, `at ${atS}`),
]
const TIMED = [{ request: message('ab', 0), reply: message('ba', 0.0002) }]
const doubtedAt = (...messages) =>
  leftoversOf(messages.flat(), TIMED, { fromNs: 2e9, toNs: 30e9 }).doubtful.map(
    ({ sentNs }) => sentNs / 1e9,
  )

test('a reply may be only a receipt if a request in the opposite direction follows', () => {
  assert.deepEqual(doubtedAt(exchange('ab', 5, 20), exchange('ba', 25, 20)), [5])
  assert.deepEqual(
    doubtedAt(exchange('ab', 5, 20), exchange('bc', 6, 20), exchange('ab', 7, 20)),
    [],
  )
})

test('a receipt may be as large as its request', () => {
  assert.deepEqual(doubtedAt(exchange('ab', 5, 305), exchange('ba', 25, 295)), [5])
})

test('a single message is in doubt, unless it is in the warm-up or may still get its reply', () => {
  assert.deepEqual(
    [1, 3, 29.5].map((atS) => doubtedAt(message('ab', atS))),
    [[], [3], []],
  )
  assert.deepEqual(doubtedAt(message('ab', 29.25), message('ba', 29.5)), [29.25, 29.5])
})
