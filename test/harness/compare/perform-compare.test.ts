import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { compareOptions, isPlain, sidesFrom } from '../../../harness/compare/perform-compare.ts'
import { readOptions, withDefaults } from '../../../harness/machine/option.ts'
import { interleavedRuns } from '../../../harness/measurements/options.ts'

const read = (input) => readOptions(compareOptions, input)

async function runsOf(input) {
  const given = read(input)
  return (await interleavedRuns({ ...given, ...withDefaults(compareOptions, given) }, given))
    .runOptions
}

describe('the sides of compare', () => {
  test('are measured if needed, always or never', () => {
    const asked = [{}, { measure: true }, { resume: 'x' }, { measure: false }]
    assert.deepEqual(
      asked.map((given) => sidesFrom(['main', 'HEAD'], given)),
      ['if-possible', 'always', 'always', 'never'].map((measure) => ({
        base: 'main',
        candidate: 'HEAD',
        measure,
      })),
    )
  })

  test('need a base, but no candidate', () => {
    assert.equal(sidesFrom(['main'], {}).candidate, undefined)
    assert.deepEqual(sidesFrom([], {}), {
      base: 'HEAD',
      candidate: undefined,
      measure: 'if-possible',
    })
  })

  test('are one commit with --aa', () => {
    const own = { base: 'HEAD', candidate: 'HEAD', measure: 'always' }
    assert.deepEqual(sidesFrom([], { aa: true }), own)
    assert.deepEqual(sidesFrom(['HEAD'], { aa: true }), own)
    assert.throws(() => sidesFrom(['a', 'b'], { aa: true }), /--aa .*CANDIDATE/)
    assert.throws(() => sidesFrom(['a'], { aa: true, measure: false }), /cannot be used with --aa/)
  })
})

test('the cost is counted first also without sides, but not for an A/A test or a named question', () => {
  for (const sides of [[], ['HEAD'], ['main', 'HEAD']]) assert.ok(isPlain(sides, {}), String(sides))
  assert.ok(!isPlain(['main', 'main'], {}))
  for (const given of [{ aa: true }, { scenario: 'crash' }]) assert.ok(!isPlain([], given))
})

describe('the options of compare', () => {
  test('distinguish an explicit margin that equals the default from an omitted one', () => {
    assert.deepEqual(
      [undefined, '5%', '2.5%', 0.1].map((margin) => read({ margin }).margin),
      [undefined, 0.05, 0.025, 0.1],
    )
    assert.equal(withDefaults(compareOptions, {}).margin, 0.05)
    for (const margin of ['0', '100%', '-1%', '5', 'x', '5 percent']) {
      assert.throws(() => read({ margin }), /such as 5%/, margin)
    }
  })

  test('accept the former name of the baseline RTT, without offering it', () => {
    assert.equal(read({ normalize: 'bare-rtt' }).normalize, 'bare-rtt')
    assert.throws(() => read({ normalize: 'ceiling' }), { suggestion: 'Known: bare-rtt.' })
  })

  test('make short runs with enough probes for a p99 by default', async () => {
    const { durationMs, protocol, nodes, basePort, bareRtt, spans } = await runsOf({})
    assert.deepEqual([durationMs, nodes, basePort, bareRtt, spans], [10_000, 4, 0, true, true])
    assert.ok((nodes * durationMs) / protocol.probeIntervalMs >= 368)
  })

  test('set the protocol, the network and the scenario as for run', async () => {
    const runs = await runsOf({
      nodes: 3,
      relays: 1,
      bareRtt: false,
      out: '/x',
      scenario: 'crash',
      crashes: 3,
      loss: '5 %',
      delay: 20,
    })
    assert.partialDeepStrictEqual(runs, {
      nodes: 3,
      protocol: { relayCount: 1 },
      bareRtt: false,
      resultsDir: '/x/results',
      scenarioOptions: { crashes: 3 },
      weather: { loss: 0.05, delayMs: 20 },
    })
    await assert.rejects(runsOf({ crashes: 3 }), /does not apply to scenario steady/)
    await assert.rejects(runsOf({ duration: 0 }), /--duration must be above zero/)
  })
})
