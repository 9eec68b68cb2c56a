import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Parser } from '@oclif/core'
import {
  clinicArgs,
  clinicOptions,
  clinicOptionsFrom,
} from '../../../../harness/cli/commands/clinic.ts'
import { flagsOf, valuesOf } from '../../../../harness/cli/flags/option-flags.ts'

const { signal } = new AbortController()

async function options(...argv: string[]) {
  const { args, flags } = await Parser.parse(argv, {
    args: clinicArgs,
    flags: flagsOf(clinicOptions),
  })
  return clinicOptionsFrom(args, valuesOf(clinicOptions, flags), signal)
}

test('without --bind, clinic starts a cluster of built-in agents', async () => {
  const { tool, request, nodes, durationMs } = await options('doctor')
  assert.deepEqual(
    [tool, request.address, nodes, durationMs],
    ['doctor', undefined, undefined, 10_000],
  )
})

test('the default tool is doctor', async () => {
  assert.equal((await options('-d', '5s')).tool, 'doctor')
})

test('with --bind, clinic starts one agent, alone or joined to a running cluster', async () => {
  const { request, join } = await options('flame', '--bind', ':9010', '--join', '127.0.0.1:9000')
  assert.deepEqual([request, join], [{ address: ':9010', pid: undefined }, ['127.0.0.1:9000']])
})

test('invalid arguments and flags are refused', async () => {
  await assert.rejects(options('surgeon'), /doctor.*flame.*bubbleprof.*heapprofiler/s)
  await assert.rejects(options('doctor', '-d', '0'), { exitCode: 2 })
  await assert.rejects(options('doctor', '-d', '1h'), { exitCode: 2 })
  await assert.rejects(options('doctor', '--join', ':9000'), {
    message: '--join needs an address for the new agent',
    exitCode: 2,
  })
})
