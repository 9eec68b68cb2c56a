import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  hasSideThatNeverStarts,
  requireOneStart,
} from '../../../../harness/compare/blocks/failed-starts.ts'

const failure = { name: 'convergence', exits: [], isAtStart: true, advice: 'Check the command.' }
const FAILED = { warmUps: ['base', 'candidate'].map((side) => ({ side, failure })) }
const PASSED = { warmUps: [] }

const startedAlone = (base: boolean, candidate: boolean) => ({
  builds: {
    base: { source: { hasStarted: base } },
    candidate: { source: { hasStarted: candidate } },
  },
})

test('a comparison ends at its trials only if nothing has ever started', () => {
  const neither = startedAlone(false, false)
  assert.throws(() => requireOneStart(neither, [FAILED, FAILED]), { suggestion: failure.advice })
  assert.doesNotThrow(() => requireOneStart(neither, [FAILED, PASSED]))
  assert.doesNotThrow(() => requireOneStart(neither, [PASSED, FAILED]))
  assert.doesNotThrow(() => requireOneStart(startedAlone(true, false), [FAILED, FAILED]))
})

test('a lone member that failed counts only if that of the other side started', () => {
  assert.equal(hasSideThatNeverStarts(startedAlone(true, false), FAILED), true)
  assert.equal(hasSideThatNeverStarts(startedAlone(false, false), FAILED), false)
})
