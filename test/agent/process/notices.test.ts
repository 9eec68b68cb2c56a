import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Notices } from '../../../agent/process/notices.ts'

test('each reason for rejecting traffic is reported only once', () => {
  const notices = new Notices()
  assert.deepEqual(notices.take({ 'too-short': 3 }), [])
  assert.match(notices.take({ 'too-short': 3, 'wrong-key': 1 }).join(), /authentication/)
  assert.deepEqual(notices.take({ 'wrong-key': 500 }), [])
  assert.match(
    notices.take({ 'wrong-key': 500, 'stream-too-many-strangers': 1 }).join(),
    /unauthenticated/,
  )
})
