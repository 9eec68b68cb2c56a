/** How the flags of `flamegraph` combine. */
import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { Parser } from '@oclif/core'
import type { TargetRequest } from '../../../../harness/capture/target/target.ts'
import { flagsOf, valuesOf } from '../../../../harness/cli/flags/option-flags.ts'
import { profileOptions, profileOptionsFrom } from '../../../../harness/cli/flags/profile-flags.ts'
import { UserError } from '../../../../harness/machine/errors.ts'

async function options(argv: readonly string[], request: TargetRequest = {}) {
  const { flags } = await Parser.parse([...argv], { flags: flagsOf(profileOptions) })
  const { signal } = new AbortController()
  return profileOptionsFrom(valuesOf(profileOptions, flags), request, signal)
}

describe('the flags of flamegraph', () => {
  test('profile one of four agents with the inspector for ten seconds when none is given', async () => {
    const { signal: _, ...rest } = await options([])
    assert.deepEqual(rest, {
      request: {},
      join: [],
      keyFile: undefined,
      nodes: undefined,
      nodesMax: 64,
      durationMsMax: 13_000,
      probeIntervalMs: undefined,
      backend: undefined,
      durationMs: 10_000,
      frequencyHz: undefined,
      isMemory: false,
      isOffCpu: false,
      hasControl: true,
      resultsDir: 'results',
      tracesDir: 'traces',
    })
  })

  test('keep explicit values, and accept the highest frequency that swimbench chooses itself', async () => {
    const chosen = await options(['--nodes', '4', '--duration', '10s', '--frequency', '49999'])
    const { nodes, nodesMax, durationMs, durationMsMax, frequencyHz } = chosen
    assert.deepEqual(
      [nodes, nodesMax, durationMs, durationMsMax, frequencyHz],
      [4, undefined, 10_000, undefined, 49_999],
    )
  })

  test('accept --join with an address', async () => {
    const argv = ['--join', '127.0.0.1:9000', '--join', '127.0.0.1:9001']
    const { join } = await options(argv, { address: ':9010' })
    assert.deepEqual(join, ['127.0.0.1:9000', '127.0.0.1:9001'])
  })

  for (const [argv, message] of [
    [['--join', '127.0.0.1:9000'], /--join needs an address/],
    [['--duration', '0'], /--duration must be above zero/],
    [['--duration', '1h'], /at most 10m/],
  ] as const) {
    test(`refuse ${argv.join(' ')} as misuse`, async () => {
      await assert.rejects(options(argv), (error) => {
        assert.ok(error instanceof UserError)
        assert.match(error.message, message)
        assert.equal(error.exitCode, 2)
        return true
      })
    })
  }
})
