import assert from 'node:assert/strict'
import { test } from 'node:test'
import { describeFate, transitMs } from '../../../../harness/network/conditions/describe-fate.ts'

test('a packet’s comment describes its fate, and is empty if no fault affected it', () => {
  const arrives = { arrives: true, atMs: 120.5, copies: 1, isHeldBack: false } as const
  assert.equal(describeFate({ ...arrives, atMs: 100 }, 100, 0), '')
  assert.equal(describeFate(arrives, 100, 0), 'delayed by 20.500 ms')
  assert.equal(
    describeFate({ ...arrives, copies: 2, isHeldBack: true }, 100, 200),
    'delayed by 20.500 ms, held back for others to pass, arrives twice, waits 200 ms for its starved receiver',
  )
  assert.equal(describeFate({ arrives: false, because: 'cut' }, 100, 0), 'cut')
})

test('a packet’s transit time is parsed from its comment', () => {
  const fate = { arrives: true, atMs: 120.5, copies: 2, isHeldBack: true } as const
  assert.equal(transitMs(describeFate(fate, 100, 200)), 220.5)
  assert.equal(transitMs(describeFate({ ...fate, atMs: 100 }, 100, 0)), 0)
  assert.equal(transitMs(''), 0)
  for (const because of ['cut', 'lost', 'queue full'] as const) {
    assert.equal(transitMs(describeFate({ arrives: false, because }, 100, 0)), null)
  }
})
