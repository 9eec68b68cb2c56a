import assert from 'node:assert/strict'
import { test } from 'node:test'
import { contentFields, typeFields } from '../../../../analysis/metrics/inference/message-fields.ts'
import type { Message } from '../../../../analysis/metrics/inference/pair-messages.ts'
import { seededRandom } from '../../../../analysis/statistics/seeded-random.ts'

test('chance words in ciphertext do not hide that a ping and a pong differ by who opened their connection', () => {
  const random = seededRandom(1)
  const messages = Array.from({ length: 300 }, (_, at) => {
    const transfer = {
      from: `m${at % 4}`,
      to: `m${(at + 1) % 4}`,
      sentNs: at * 1e7,
      bytes: 27,
      isFromServer: random() < 0.5,
      content: String.fromCharCode(...Array.from({ length: 27 }, () => 256 * random())),
    }
    return { ...transfer, transfer } as Message
  })
  const fields = typeFields(messages, contentFields(messages))
  assert.ok(
    fields.some((field) => messages.every((one) => field(one) === Number(one.isFromServer))),
  )
})
