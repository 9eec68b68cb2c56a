import assert from 'node:assert/strict'
import { test } from 'node:test'
import { NEVER } from '../../../harness/machine/wait.ts'
import { planRun } from '../../../harness/run/perform-run.ts'
import { hasQuietWarmUp } from '../../../harness/run/quiet-warm-up.ts'

const SESSION = { signal: NEVER, isLive: false, note() {} }

const CASES = [
  ['a short run waits only for the gossip about the joins', { duration: '5s' }, 500, true],
  ['ten members gossip for longer', { duration: '5s', nodes: 10 }, 900, true],
  ['a longer run has room for its baseline', { duration: '15s' }, 1000, true],
  ['the default run keeps the default', {}, 2000, true],
  ['slow gossip never extends the default', { duration: '5s', gossipInterval: '3s' }, 2000, true],
  ['without gossip rounds, it keeps the default', { duration: '5s', preset: 'swim' }, 2000, true],
  ['a scenario keeps the default', { duration: '5s', scenario: 'crash' }, 2000, true],
  ['fast probes keep the default', { duration: '5s', probeInterval: '100ms' }, 2000, false],
  ["the user's choice stays", { duration: '5s', warmup: '2s' }, 2000, true],
  ['a cold start has no time for a baseline', { duration: '5s', warmup: '0' }, 0, false],
] as const

for (const [name, input, warmupMs, isQuiet] of CASES) {
  test(`the warm-up: ${name}`, async () => {
    const options = await planRun('swimbench', input, SESSION)
    assert.deepEqual([options.warmupMs, hasQuietWarmUp(options)], [warmupMs, isQuiet])
  })
}
