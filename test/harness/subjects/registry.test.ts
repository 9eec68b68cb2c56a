import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { UserError } from '../../../harness/machine/errors.ts'
import { findImplementation } from '../../../harness/subjects/registry.ts'

describe('a subject', () => {
  test('is the name of an implementation, or a command', () => {
    assert.equal(findImplementation('serf').name, 'serf')
    assert.equal(findImplementation('swimbench').name, 'swimbench')
    assert.equal(findImplementation('./bin/mine {address} {seeds}').name, 'mine')
  })

  test('with a misspelt name is refused with a suggestion', () => {
    assert.throws(
      () => findImplementation('memberlsit'),
      (error) => error instanceof UserError && error.suggestion === 'Did you mean memberlist?',
    )
  })
})
