import assert from 'node:assert/strict'
import { test } from 'node:test'
import { withTrialExits } from '../../../../analysis/judgement/failures/failed-runs.ts'

const exits = [{ members: ['a'], code: 2, signal: null, lastLines: [] }]
const TRIALS = [{ side: 'candidate', name: 'trial', nodes: 4, exits }] as never

test('an exit in an untimed trial is a failure after the start, even without other runs', () => {
  const example = { name: 'exit', run: 'trial', nodes: 4, exits, isAtStart: false, advice: null }
  const shown = [
    {
      kind: 'exit',
      signature: 'exited: code 2',
      hasStack: false,
      formerSignatures: ['error: code 2'],
      runs: 1,
    },
  ]
  assert.deepEqual(withTrialExits(undefined, TRIALS), {
    base: { runs: 0, failed: 0, exited: 0 },
    candidate: { runs: 1, failed: 1, exited: 1, shown, example },
  })
})

test('a trial replaces the example only if no timed run had an exit', () => {
  const examples = [0, 1].map((exited) => {
    const count = { runs: 2, failed: 1, exited, example: { run: 'timed' } }
    const counts = withTrialExits({ base: count, candidate: count } as never, TRIALS)
    return [counts?.base.example?.run, counts?.candidate.example?.run]
  })
  assert.deepEqual(examples, [
    ['timed', 'trial'],
    ['timed', 'timed'],
  ])
})
