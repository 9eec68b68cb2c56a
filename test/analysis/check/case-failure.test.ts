import assert from 'node:assert/strict'
import { test } from 'node:test'
import { judgementOfFailure } from '../../../analysis/check/case-failure.ts'
import { inconclusive } from '../../../analysis/check/judge.ts'
import { failureOf } from '../../../analysis/judgement/failures/failure.ts'

const caseOf = (kind, details) =>
  judgementOfFailure(
    failureOf(kind, 'boom', { observed: '' }, { hasStack: true }),
    { faults: [], durationS: 1 },
    details,
  )

test('each kind fails its case with its own reason', () => {
  const reasons = {
    exit: 'exited',
    'exit-on-stop': 'exited',
    'thread-crash': 'crashed',
    'thread-crash-on-stop': 'crashed',
    race: 'race',
    violation: 'violation',
    'cpu-overload': 'cpu-shortage',
    'logged-error': 'new-error',
  }
  for (const [kind, reason] of Object.entries(reasons))
    assert.partialDeepStrictEqual(caseOf(kind), {
      result: 'failed',
      reason,
      exemption: null,
    })
})

test('details replace the reason, but neither the result nor the signature', () => {
  const { result, reason, signature } = caseOf('incomplete', inconclusive('not-formed', ''))
  assert.deepEqual([result, reason, signature], ['failed', 'not-formed', 'error: boom'])
})
