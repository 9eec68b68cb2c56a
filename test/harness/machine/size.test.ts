import assert from 'node:assert/strict'
import { test } from 'node:test'
import { parseSize } from '../../../harness/machine/size.ts'

test('valid sizes are parsed, and other text is rejected', () => {
  assert.deepEqual(['2GB', '500 mb', '1.5GiB', '.5kB', '7B', '0'].map(parseSize), [
    2e9,
    5e8,
    1.5 * 1024 ** 3,
    500,
    7,
    0,
  ])
  for (const text of ['', '2', 'GB', '-1GB', '2G', '2GBs']) assert.equal(parseSize(text), undefined)
})
