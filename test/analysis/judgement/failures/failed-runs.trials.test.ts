import assert from 'node:assert/strict'
import { test } from 'node:test'
import { withTrialFailures } from '../../../../analysis/judgement/failures/failed-runs.ts'

const exits = [{ members: ['a'], code: 2, signal: null, lastLines: [] }]
const TRIALS = [{ side: 'candidate', name: 'trial', nodes: 4, exits }] as never

test('an exit in an untimed trial is a failure after the start, even without other runs', () => {
  const { base, candidate } = withTrialFailures(undefined, TRIALS)
  assert.deepEqual(base, { runs: 0, failed: 0, exited: 0 })
  const { runs, failed, exited, shown, example } = candidate
  assert.deepEqual([runs, failed, exited, shown[0].signature], [1, 1, 1, 'exited: code 2'])
  assert.deepEqual([example.run, example.exits, example.isAtStart], ['trial', exits, false])
})

test("a trial's failure counts without an exit, beside those of the timed runs", () => {
  const violation = { kind: 'violation', signature: 'violation: corrupt', hasStack: false }
  const failure = { name: 'convergence', run: 'trial', exits: [], shown: [violation] }
  const count = { runs: 6, failed: 2, exited: 0, shown: [{ ...violation, runs: 2 }] }
  const trials = [{ side: 'candidate', name: 'trial', nodes: 4, exits: [], failure }]
  const { candidate } = withTrialFailures({ base: count, candidate: count }, trials)
  assert.deepEqual([candidate.runs, candidate.failed, candidate.shown[0].runs], [7, 3, 3])
})

test('a trial replaces the example only if no timed run had an exit', () => {
  const examples = [0, 1].map((exited) => {
    const count = { runs: 2, failed: 1, exited, example: { run: 'timed' } }
    const counts = withTrialFailures({ base: count, candidate: count } as never, TRIALS)
    return [counts?.base.example?.run, counts?.candidate.example?.run]
  })
  assert.deepEqual(examples, [
    ['timed', 'trial'],
    ['timed', 'timed'],
  ])
})
