import assert from 'node:assert/strict'
import { test } from 'node:test'
import { circumstanceText } from '../../../analysis/metrics/circumstances.ts'

test('switches read as words, and only a setting of zero seconds reads as off', () => {
  const texts = (key: string, ...values: (boolean | number)[]) =>
    values.map((value) => circumstanceText(key, value)).join()
  assert.equal(texts('spans', true, false), 'on,off')
  assert.equal(texts('realtime', true, false), 'yes,no')
  assert.equal(texts('settings.syncIntervalS', 0, 1), 'off,1 s')
  assert.equal(texts('settings.relayCount', 0), '0')
  assert.match(texts('warmupS', 0), /^0 /)
})
