import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Parser } from '@oclif/core'
import { networkFlags } from '../../../../harness/cli/flags/network-flags.ts'

test('a share is a percentage or a fraction, also as JavaScript prints small numbers', async () => {
  const loss = async (text) =>
    (await Parser.parse(['--loss', text], { flags: networkFlags })).flags.loss
  assert.deepEqual(await Promise.all(['5%', '0.05', String(1e-7)].map(loss)), [0.05, 0.05, 1e-7])
})
