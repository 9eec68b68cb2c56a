import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { withStoredOptions } from '../../../../harness/compare/resume.ts'
import { isAsRequested } from '../../../../harness/compare/stored-answer.ts'
import { storedOptions } from '../../../../harness/measurements/block-run-options.ts'
import { tinyRuns } from '../../../support/tiny-repository.ts'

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

describe('a stored measurement', () => {
  const SEQUENTIAL = { sequential: { looks: [8, 10], alpha: 0.03, budgetMs: 60_000 } }
  for (const [name, asked, stored, fits] of [
    ['as many blocks', request(), set(), true],
    ['more blocks', request({ limit: { kind: 'blocks', count: 11 } }), set(), false],
    ['fixed blocks, if it could stop early', request(), set(SEQUENTIAL), false],
    ['the default budget', request({ limit: { kind: 'time' } }), set(SEQUENTIAL), true],
    ['the same budget', request({ limit: { kind: 'time', ms: 60_000 } }), set(SEQUENTIAL), true],
    ['a larger budget', request({ limit: { kind: 'time', ms: 60_001 } }), set(SEQUENTIAL), false],
    ['a budget, if it had none', request({ limit: { kind: 'time', ms: 1 } }), set(), false],
    ['another number of jobs', request({}, { jobs: 4 }), set({}, { jobs: 2 }), true],
    ['serial runs, if it was parallel', request(), set({}, { jobs: 2 }), false],
    [
      'a shorter default warm-up',
      request({}, { isDefaultWarmup: true }),
      set({}, { warmupMs: 2000 }),
      true,
    ],
    [
      'a longer default warm-up',
      request({}, { isDefaultWarmup: true }),
      set({}, { warmupMs: 500 }),
      false,
    ],
    ['a shorter explicit warm-up', request(), set({}, { warmupMs: 2000 }), false],
    [
      'an open size, if it was not sized',
      request({ sizing: ['nodes'] }),
      set({}, { nodes: 16 }),
      false,
    ],
    ['an open size, if it was not sized but matches', request({ sizing: ['nodes'] }), set(), true],
  ] as const) {
    test(`${fits ? 'answers' : 'does not answer'} a request for ${name}`, () => {
      assert.equal(isAsRequested(asked as never, stored as never), fits)
    })
  }
})

describe('resuming', () => {
  const resumed = (asked: object, stored: object) =>
    withStoredOptions(asked as never, stored as never)

  test('keeps the options, and takes only a default warm-up from the stored plan', () => {
    const stored = set({ planned: 4 }, { nodes: 7, warmupMs: 5000 })
    const values = [true, false].map((isDefaultWarmup) => {
      const { runOptions } = resumed(request({ isParticular: true }, { isDefaultWarmup }), stored)
      return [runOptions.nodes, runOptions.warmupMs, runOptions.isDefaultWarmup]
    })
    assert.deepEqual(values, [
      [2, 5000, false],
      [2, 1000, false],
    ])
  })
})
