import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { Parser } from '@oclif/core'
import { flagsOf, valuesOf } from '../../../../harness/cli/flags/option-flags.ts'
import {
  callFilterFrom,
  traceOptions,
  traceOptionsFrom,
} from '../../../../harness/cli/flags/trace-flags.ts'
import { UserError } from '../../../../harness/machine/errors.ts'
import { NETWORK_CALLS } from '../../../../harness/machine/tools/call-filter.ts'

const { signal } = new AbortController()

async function options(...argv: string[]) {
  const { flags } = await Parser.parse(argv, { flags: flagsOf(traceOptions) })
  const read = valuesOf(traceOptions, flags)
  return traceOptionsFrom(read, { address: ':9000' }, signal)
}

describe('the flags of trace-syscalls', () => {
  test('default to tracing network calls for ten seconds', async () => {
    assert.deepEqual(await options(), {
      request: { address: ':9000' },
      join: [],
      nodes: undefined,
      probeIntervalMs: undefined,
      keyFile: undefined,
      tool: 'auto',
      calls: NETWORK_CALLS,
      filterText: 'network',
      isFilterChosen: false,
      durationMs: 10_000,
      hasControl: true,
      resultsDir: 'results',
      tracesDir: 'traces',
      signal,
    })
  })

  test('filter by names, or not at all', () => {
    assert.deepEqual(callFilterFrom('sendto, recvmmsg'), new Set(['sendto', 'recvmmsg']))
    assert.equal(callFilterFrom('all'), undefined)
  })

  test('refuse an unknown system call', () => {
    assert.throws(
      () => callFilterFrom('sendto,recvmsgg'),
      (error) =>
        error instanceof UserError &&
        error.exitCode === 2 &&
        /unknown system call "recvmsgg"/.test(error.message) &&
        /Did you mean recvmsg\?/.test(error.suggestion ?? ''),
    )
    assert.throws(() => callFilterFrom(''), UserError)
  })

  test('refuse a duration that is zero or too long', async () => {
    const isMisuse = (error: unknown) => error instanceof UserError && error.exitCode === 2
    await assert.rejects(options('--duration', '0'), isMisuse)
    await assert.rejects(options('--duration', '2h'), isMisuse)
  })
})
