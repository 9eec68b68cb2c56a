import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { Parser } from '@oclif/core'
import { bareRttOptions, bareRttPlanFrom } from '../../../../harness/cli/commands/bare-rtt.ts'
import { flagsOf, valuesOf } from '../../../../harness/cli/flags/option-flags.ts'
import { UserError } from '../../../../harness/machine/errors.ts'

async function plan(...argv: string[]) {
  const { flags } = await Parser.parse(argv, { flags: flagsOf(bareRttOptions) })
  return bareRttPlanFrom(valuesOf(bareRttOptions, flags))
}

describe('the flags of bare-rtt', () => {
  test('default to a hundred round trips', async () => {
    assert.deepEqual(await plan(), { gapMs: 100, count: 100 })
  })

  test('make one round trip for every gap in the duration', async () => {
    assert.deepEqual(await plan('--gap', '1s', '-d', '1m'), { gapMs: 1000, count: 60 })
    assert.deepEqual(await plan('--gap', '300µs', '-d', '1ms'), { gapMs: 0.3, count: 3 })
  })

  for (const [argv, message] of [
    [['--gap', '0'], /--gap must be above zero/],
    [['--duration', '0'], /--duration 0s at --gap 100ms is too short/],
    [['--gap', '1ns'], / 10000000000 .* 1000000$/],
  ] as const) {
    test(`refuse ${argv.join(' ')} as misuse`, async () => {
      await assert.rejects(plan(...argv), (error) => {
        assert.ok(error instanceof UserError)
        assert.match(error.message, message)
        assert.equal(error.exitCode, 2)
        return true
      })
    })
  }
})
