import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { withStoredOptions } from '../../../harness/compare/resume.ts'
import { storedOptions } from '../../../harness/measurements/block-run-options.ts'
import { tinyRuns } from '../../support/tiny-repository.ts'

const RUN_OPTIONS = tinyRuns('.', { warmupMs: 1000 })
const revision = { name: 'main', commit: { sha: 'a' } }
const set = (changes = {}, options = {}) => ({
  id: 'stored',
  planned: 10,
  base: revision,
  candidate: revision,
  options: storedOptions({ ...RUN_OPTIONS, ...options }),
  ...changes,
})
const request = (changes = {}, options = {}) => ({
  limit: { kind: 'blocks', count: 10 },
  runOptions: { ...RUN_OPTIONS, ...options },
  ...changes,
})

describe('resuming', () => {
  const resumed = (asked: object, stored: object) =>
    withStoredOptions(asked as never, stored as never)

  test('keeps the options, and takes only a default warm-up from the stored plan', () => {
    const stored = set({ planned: 4 }, { nodes: 7, warmupMs: 5000 })
    const values = [true, false].map((isDefaultWarmup) => {
      const { runOptions } = resumed(request({}, { isDefaultWarmup }), stored)
      return [runOptions.nodes, runOptions.warmupMs, runOptions.isDefaultWarmup]
    })
    assert.deepEqual(values, [
      [2, 5000, false],
      [2, 1000, false],
    ])
  })
})
