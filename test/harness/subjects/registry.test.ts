import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { UserError } from '../../../harness/machine/errors.ts'
import { findImplementation } from '../../../harness/subjects/registry.ts'

describe('what somebody asks to be measured', () => {
  test('is an implementation by its name, or a command', () => {
    assert.equal(findImplementation('serf').name, 'serf')
    assert.equal(findImplementation('swimbench').name, 'swimbench')
    assert.equal(findImplementation('./bin/mine {address} {seeds}').name, 'mine')
  })

  test('is refused with the name that was meant', () => {
    assert.throws(
      () => findImplementation('memberlsit'),
      (error) => error instanceof UserError && error.suggestion === 'Did you mean memberlist?',
    )
  })
})
