import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { Errors, Flags, Parser } from '@oclif/core'
import { describeFailure, isOrderlyExit } from '../../../../harness/cli/command-line/failure.ts'
import { UserError } from '../../../../harness/machine/errors.ts'

const flags = {
  duration: Flags.string(),
  buddy: Flags.boolean({ allowNo: true }),
  secret: Flags.boolean({ hidden: true }),
  scenario: Flags.option({ options: ['steady', 'crash'] as const })(),
  nodes: Flags.integer({ min: 2, helpValue: '<n>' }),
}

async function parseFailure(...argv: string[]) {
  const error = await Parser.parse(argv, { flags }).then(
    () => assert.fail('was read'),
    (reason) => reason,
  )
  return describeFailure(error)
}

describe('a failure', () => {
  test('from a UserError is reported unchanged', () => {
    const error = new UserError('no', { suggestion: 'ask again', exitCode: 3 })
    assert.deepEqual(describeFailure(error), {
      message: 'no',
      suggestion: 'ask again',
      exitCode: 3,
    })
  })

  test('from an unknown flag suggests the closest flag', async () => {
    assert.deepEqual(await parseFailure('--duraton=3s'), {
      message: 'unknown flag --duraton',
      suggestion: 'Did you mean --duration?',
      exitCode: 2,
    })
    assert.equal((await parseFailure('--no-budy')).suggestion, 'Did you mean --no-buddy?')
  })

  test('from an unknown flag with no close match points to the help, and not to hidden flags', async () => {
    assert.equal((await parseFailure('--zzz')).suggestion, '--help lists the flags.')
    assert.equal((await parseFailure('--secre')).suggestion, '--help lists the flags.')
  })

  test('from an unknown choice lists the known choices', async () => {
    assert.deepEqual(await parseFailure('--scenario', 'crahs'), {
      message: '--scenario does not accept "crahs"',
      suggestion: 'Known: steady, crash. Did you mean crash?',
      exitCode: 2,
    })
  })

  test('from a bad value names the flag', async () => {
    const { message, exitCode } = await parseFailure('--nodes', '1')
    assert.equal(message, '--nodes: Expected an integer greater than or equal to 2 but received: 1')
    assert.equal(exitCode, 2)
  })

  test('from a surplus argument names the flag that takes such a value', async () => {
    assert.deepEqual(await parseFailure('everything'), {
      message: 'unexpected argument everything',
      suggestion: 'See --help for usage.',
      exitCode: 2,
    })
    assert.equal((await parseFailure('crash')).suggestion, 'Did you mean --scenario crash?')
    assert.equal((await parseFailure('8')).suggestion, 'Did you mean --nodes 8?')
  })

  test('from an unexpected error is reported as a bug', () => {
    const { message, exitCode } = describeFailure(new TypeError('x is not a function'))
    assert.equal(message, 'swimbench failed unexpectedly: x is not a function')
    assert.equal(exitCode, 1)
  })

  test('is not reported when oclif exits early', () => {
    const exit = new Errors.ExitError(0)
    assert.equal(isOrderlyExit(exit), true)
    assert.equal(describeFailure(exit).exitCode, 0)
    assert.equal(isOrderlyExit(new Error('x')), false)
  })
})
