import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { clusterKeys } from '../../../agent/wire/cluster-keys.ts'
import { encodeMessage } from '../../../agent/wire/codec.ts'
import { messageSizeBytes } from '../../../agent/wire/message-size.ts'
import { address, message } from '../../support/arbitrary-messages.ts'

const { datagrams } = clusterKeys('sizes', undefined)

test('the computed size of a message equals its encoded size', async () => {
  const buffer = new Uint8Array(65_536)
  await fc.assert(
    fc.property(message, address, (one, self) => {
      assert.equal(messageSizeBytes(one, self), encodeMessage(one, datagrams, buffer, self))
    }),
  )
})
