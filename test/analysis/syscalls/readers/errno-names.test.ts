import assert from 'node:assert/strict'
import { constants } from 'node:os'
import { test } from 'node:test'
import { errnoName } from '../../../../analysis/syscalls/readers/errno-names.ts'

test('error names match those of the operating system', {
  skip: process.platform !== 'linux' && 'the numbers are those of Linux',
}, () => {
  const byNumber = Map.groupBy(Object.entries(constants.errno), ([, number]) => number)
  for (const [number, names] of byNumber) {
    const known = names.map(([name]) => name)
    assert.ok(known.includes(errnoName(number)), `${number}: ${known.join()}`)
  }
})

test('an unknown error keeps its number, and kernel-internal restart codes have names', () => {
  assert.equal(errnoName(999), 'ERRNO_999')
  assert.equal(errnoName(41), 'ERRNO_41')
  assert.equal(errnoName(512), 'ERESTARTSYS')
  assert.equal(errnoName(133), 'EHWPOISON')
})
