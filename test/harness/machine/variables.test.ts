import assert from 'node:assert/strict'
import { test } from 'node:test'
import { variablesOf } from '../../../harness/machine/variables.ts'

for (const [name, command, matters] of [
  ['CFLAGS', undefined, true],
  ['WINDOW_US', undefined, true],
  ['TERM_DELAY', 'sh -c $TERM_DELAY', true],
  ['TMUX_PANE', undefined, false],
  ['MINE_PASSWORD', undefined, false],
] as const) {
  test(`${name} is ${matters ? 'among' : 'not among'} the variables that may change a build`, async (t) => {
    const before = process.env[name]
    t.after(() => {
      if (before === undefined) delete process.env[name]
      else process.env[name] = before
    })
    process.env[name] = 'some-value'
    const variables = await variablesOf(undefined, [command])
    assert.equal(variables.includes(`${name}=some-value`), matters)
  })
}
