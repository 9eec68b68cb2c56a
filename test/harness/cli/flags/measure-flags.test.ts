import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { Parser } from '@oclif/core'
import { compareFlags } from '../../../../harness/cli/flags/compare-flags.ts'
import {
  blockRunOptionsFrom,
  measureFlags,
  saysHow,
} from '../../../../harness/cli/flags/measure-flags.ts'

async function optionsOf(...argv: readonly string[]) {
  const { flags } = await Parser.parse([...argv], { flags: measureFlags })
  return blockRunOptionsFrom(flags)
}

describe('the flags of a measurement', () => {
  test('make short runs with enough probes for a p99 by default', async () => {
    const options = await optionsOf()
    const { durationMs, protocol, nodes, basePort, bareRtt, spans } = options
    assert.deepEqual([durationMs, nodes, basePort, bareRtt, spans], [10_000, 4, 0, true, true])
    assert.ok((nodes * durationMs) / protocol.probeIntervalMs >= 368)
  })

  test('turn the same knobs as those of a run', async () => {
    const options = await optionsOf('--nodes', '3', '--relays', '1', '--no-bare-rtt', '--out', '/x')
    assert.deepEqual([options.nodes, options.protocol.relayCount, options.bareRtt], [3, 1, false])
    assert.deepEqual([options.resultsDir, options.tracesDir], ['/x/results', '/x/traces'])
  })

  test('make the same weather, and ask the same of scenarios', async () => {
    const crashes = ['--scenario', 'crash', '--crashes', '3', '--loss', '5 %', '--delay', '20ms']
    const { scenarioOptions, weather } = await optionsOf(...crashes)
    assert.deepEqual([scenarioOptions, weather], [{ crashes: 3 }, { loss: 0.05, delayMs: 20 }])
    await assert.rejects(optionsOf('--crashes', '3'), /does not apply to scenario steady/)
  })

  test('refuse runs that measure nothing', async () => {
    await assert.rejects(optionsOf('--duration', '0'), /--duration must be above zero/)
  })
})

test('whoever says how to measure is not answered with what was measured otherwise', async () => {
  const said = async (...argv: string[]) => {
    const { flags, metadata } = await Parser.parse(argv, { flags: compareFlags })
    return saysHow(flags, metadata.flags)
  }
  for (const argv of [[], ['--seed', '3'], ['--quiet'], ['--html', 'x.html']]) {
    assert.equal(await said(...argv), false, argv.join(' '))
  }
  for (const argv of [
    ['--duration', '3s'],
    ['--scenario', 'crash'],
    ['--nodes', '16'],
    ['--blocks', '4'],
    ['--preset', 'lan'],
    ['--probe-interval', '1s'],
    ['--no-bare-rtt'],
    ['--loss', '1%'],
  ]) {
    assert.equal(await said(...argv), true, argv.join(' '))
  }
})
