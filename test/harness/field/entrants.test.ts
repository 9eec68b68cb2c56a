import assert from 'node:assert/strict'
import { test } from 'node:test'
import { type Changes, tune } from '../../../harness/field/entrants.ts'
import { UserError } from '../../../harness/machine/errors.ts'

function predictS({ suspicionMs = 10_000 }: Changes): [number, number] {
  if (suspicionMs % 1000 !== 0) throw new UserError('whole seconds only')
  return [suspicionMs / 1000 + 1, suspicionMs / 1000 + 3]
}

test('tuning picks the nearest value that the adapter accepts', () => {
  assert.deepEqual(tune(['suspicionMs'], predictS, 6.3), { suspicionMs: 4000 })
  assert.equal(tune(['suspicionMs'], predictS, 12.5), 'on-target')
})

test('without a setting, a prediction or a reachable target, nothing is tuned', () => {
  assert.equal(tune(['probeIntervalMs'], predictS, 6), 'untunable')
  assert.equal(
    tune(['suspicionMs'], () => null, 6),
    'untunable',
  )
  assert.equal(tune(['suspicionMs'], predictS, 2), 'untunable')
})
