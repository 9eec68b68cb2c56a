import assert from 'node:assert/strict'
import { test } from 'node:test'
import { ruleOnStored } from '../../../../analysis/compare/judgement/former-comparison.ts'
import { exitCodeUnder } from '../../../../analysis/judgement/decide.ts'

const NONE = { runs: 4, failed: 0, exited: 0 }
const failing = (name: string, isAtStart = false) => ({
  runs: 4,
  failed: 4,
  exited: name === 'exit' ? 4 : 0,
  example: { name, isAtStart },
})

// The codes are those without --fail-on, with `regression`, and with `inconclusive`.
for (const [name, verdict, blamed, base, candidate, codes] of [
  ['a candidate that exits', 'regression', 'candidate', NONE, failing('exit'), [0, 99, 99]],
  [
    'a candidate that never starts',
    'regression',
    'candidate',
    NONE,
    failing('exit', true),
    [1, 99, 99],
  ],
  ['a base that exits', 'inconclusive', 'base', failing('exit'), NONE, [0, 0, 3]],
  ['a base that never starts', 'inconclusive', 'base', failing('exit', true), NONE, [1, 1, 1]],
  [
    'failures on both sides with an exit',
    'inconclusive',
    'both',
    failing('convergence'),
    failing('exit'),
    [1, 1, 1],
  ],
  [
    'two sides that do not converge',
    'inconclusive',
    'both',
    failing('convergence'),
    failing('convergence'),
    [0, 1, 1],
  ],
] as const) {
  test(`the exit codes for ${name} are ${codes.join(', ')}`, () => {
    const comparison = { verdict, failures: { base, candidate, blamed } }
    assert.deepEqual(
      [[], ['regression'], ['inconclusive']].map((failOn) =>
        exitCodeUnder(ruleOnStored(comparison), failOn),
      ),
      codes,
    )
  })
}
