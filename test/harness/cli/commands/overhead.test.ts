import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { Parser } from '@oclif/core'
import { configFrom } from '../../../../agent/protocol/presets.ts'
import Overhead from '../../../../harness/cli/commands/overhead.ts'
import { inputOf } from '../../../../harness/cli/flags/option-flags.ts'
import { UserError } from '../../../../harness/machine/errors.ts'
import {
  overheadOptions,
  overheadOptionsFrom,
} from '../../../../harness/overhead/perform-overhead.ts'

async function options(...argv: string[]) {
  const { flags } = await Parser.parse(argv, { flags: Overhead.flags })
  return overheadOptionsFrom(inputOf(overheadOptions, flags))
}

describe('the flags of overhead', () => {
  test('default to six rounds of all arms, at ten probes a second', async () => {
    const { seed, ...others } = await options()
    assert.ok(Number.isInteger(seed))
    assert.deepEqual(others, {
      arms: undefined,
      rounds: 6,
      nodes: 4,
      durationMs: 10_000,
      warmupMs: 1000,
      preset: 'default',
      protocol: configFrom('default', { probeIntervalMs: 100 }),
      transport: 'auto',
      keepDir: undefined,
    })
  })

  test('accept protocol settings', async () => {
    const { protocol } = await options('--probe-interval', '20ms', '--relays', '1')
    assert.deepEqual(protocol, configFrom('default', { probeIntervalMs: 20, relayCount: 1 }))
  })

  test('refuse invalid values', async () => {
    const isMisuse = (error: unknown) => error instanceof UserError && error.exitCode === 2
    await assert.rejects(options('--duration', '0'), isMisuse)
    await assert.rejects(options('--probe-timeout', '2s'), isMisuse)
    await assert.rejects(options('--arm', 'gdb'), /--arm does not accept "gdb"/)
    await assert.rejects(options('--context-on-wire'), /Nonexistent flag/)
  })
})
