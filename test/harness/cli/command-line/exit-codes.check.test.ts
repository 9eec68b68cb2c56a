import assert from 'node:assert/strict'
import { test } from 'node:test'
import { checkExitCode } from '../../../../harness/cli/command-line/exit-codes.ts'

for (const [results, interrupted, code] of [
  [['passed', 'not-guaranteed', 'not-simulated'], false, 0],
  [['passed', 'inconclusive'], false, 3],
  [['not-simulated'], false, 3],
  [['inconclusive', 'failed'], false, 99],
  [['failed'], true, 130],
] as const) {
  test(`${interrupted ? 'an interrupted' : 'a'} check with ${results.join(', ')} exits with ${code}`, () => {
    const cases = results.map((result) => ({ result }))
    assert.equal(checkExitCode({ interrupted, cases } as never), code)
  })
}
