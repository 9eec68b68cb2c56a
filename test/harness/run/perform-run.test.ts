import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { PRESETS } from '../../../agent/protocol/presets.ts'
import { UserError } from '../../../harness/machine/errors.ts'
import { clusterNeeds } from '../../../harness/run/scenarios/planned-scenario.ts'
import { foldersOf } from '../../../harness/store/out-folders.ts'
import { plannedRun as options, signal } from '../../support/planned-run.ts'

describe('the flags of run', () => {
  test('leave the place of the members open, unless they or the scenario need one', async () => {
    const network = async (...flags: string[]) =>
      (await clusterNeeds(await options('sh member {port} {seed}', ...flags))).network
    assert.equal(await network(), undefined)
    assert.equal(await network('--scenario', 'crash'), undefined)
    assert.equal(await network('--network', 'loopback'), 'loopback')
    for (const flags of [
      ['--network', 'virtual'],
      ['--forwarding', 'kernel'],
      ['--scenario', 'partition'],
      ['--loss', '5%'],
    ])
      assert.equal(await network(...flags), 'virtual', flags.join(' '))
  })

  test('make a run of four agents for half a minute when none is given', async () => {
    const { seed, program, ...others } = await options()
    assert.ok(Number.isInteger(seed))
    assert.deepEqual(
      [program.name, program.isSoleAgent, program.notes],
      ['swimbench', true, undefined],
    )
    assert.deepEqual(others, {
      scenario: 'steady',
      nodes: 4,
      agentsPerProcess: 1,
      basePort: undefined,
      durationMs: 30_000,
      forwarding: undefined,
      hosts: undefined,
      isSingleRun: true,
      warmupMs: 2000,
      preset: 'default',
      probe: undefined,
      protocol: PRESETS.default,
      scenarioOptions: {},
      network: undefined,
      weather: undefined,
      packets: false,
      peers: undefined,
      name: undefined,
      spans: true,
      spansOfPackets: false,
      thresholds: [],
      transport: 'auto',
      realtime: false,
      bareRtt: true,
      resultsDir: 'results',
      tracesDir: 'traces',
      tracesBytesMax: 2 * 1024 ** 3,
      signal,
    })
  })

  test('take the seed that is given, and a new one each time otherwise', async () => {
    assert.equal((await options('--seed', '7')).seed, 7)
    const seeds = await Promise.all([options(), options(), options()])
    assert.equal(new Set(seeds.map(({ seed }) => seed)).size, 3)
  })

  test('put results and traces side by side', () => {
    assert.deepEqual(foldersOf('/srv/bench'), {
      resultsDir: '/srv/bench/results',
      tracesDir: '/srv/bench/traces',
    })
  })

  const refused: readonly (readonly [string[], RegExp])[] = [
    [['--duration', '0'], /above zero/],
    [['--realtime', '--transport', 'dgram'], /--realtime .* --transport dgram/],
    [['--crashes', '3'], /does not apply to scenario steady/],
    [['--scenario', 'crash', '--crashes', '0'], /--crashes takes at least 1, not 0/],
    [['--scenario', 'crahs'], /there is no scenario crahs/],
    [['--scenario', './none.ts'], /none\.ts cannot be read/],
    [['--probe-timeout', '2s'], /--probe-timeout \(2s\) must be below --probe-interval/],
    [['--datagram-bytes-max', '3'], /--datagram-bytes-max is 3/],
  ]
  for (const [argv, message] of refused) {
    test(`refuse ${argv.join(' ')} as misuse`, async () => {
      await assert.rejects(options(...argv), (error) => {
        assert.ok(error instanceof UserError)
        assert.match(error.message, message)
        assert.equal(error.exitCode, 2)
        return true
      })
    })
  }

  for (const argv of [
    ['-n', '1'],
    ['-n', '1001'],
    ['--base-port', '65536'],
    ['--duration', '5'],
    ['--suspicion-stretch', 'x'],
  ]) {
    test(`do not read ${argv.join(' ')}`, async () => {
      await assert.rejects(options(...argv))
    })
  }
})
