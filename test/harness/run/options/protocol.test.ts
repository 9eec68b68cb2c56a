import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { PRESETS } from '../../../../agent/protocol/presets.ts'
import { configProblems } from '../../../../agent/protocol/validate-config.ts'
import { inFlagWords } from '../../../../harness/subjects/settings.ts'
import { protocolFrom } from '../../../support/protocol-from.ts'

describe('the protocol flags', () => {
  test('give the preset if none is set', () => {
    for (const preset of Object.keys(PRESETS) as (keyof typeof PRESETS)[]) {
      assert.deepEqual(protocolFrom({ preset }), { preset, protocol: PRESETS[preset] })
    }
  })

  test('change single settings, including to false and zero', () => {
    const flags = { preset: 'lan', relays: 0, buddy: false, 'gossip-interval': 0 }
    assert.deepEqual(protocolFrom(flags).protocol, {
      ...PRESETS.lan,
      relayCount: 0,
      buddy: false,
      gossipIntervalMs: 0,
    })
  })

  test('keep the ratio of timeout to interval when only the interval is set', () => {
    const { protocol } = protocolFrom({ preset: 'default', 'probe-interval': 10 })
    assert.equal(protocol.probeTimeoutMs, 5)
  })

  test('switch all of Lifeguard off at once', () => {
    const { protocol } = protocolFrom({ preset: 'lan', 'no-lifeguard': true })
    const { suspicionStretch, localHealthMax, buddy, nack } = protocol
    assert.deepEqual([suspicionStretch, localHealthMax, buddy, nack], [1, 0, false, false])
    assert.deepEqual(configProblems(protocol), [])
  })

  test('let one part of Lifeguard be on while the rest is off', () => {
    const flags = { preset: 'lan', 'no-lifeguard': true, buddy: true }
    const { buddy, nack } = protocolFrom(flags).protocol
    assert.deepEqual([buddy, nack], [true, false])
  })
})

describe('a problem with a config', () => {
  test('is reported with flag names, and with durations as a user types them', () => {
    const [problem = ''] = configProblems({ ...PRESETS.default, probeTimeoutMs: 2000 })
    assert.equal(
      inFlagWords(problem),
      '--probe-timeout (2s) must be below --probe-interval (1s): indirect probes need the rest of the interval',
    )
  })

  test('leaves counts as they are', () => {
    const [problem = ''] = configProblems({ ...PRESETS.default, relayCount: 99 })
    assert.equal(inFlagWords(problem), '--relays is 99: expected a whole number from 0 to 16')
  })

  test('never shows the internal name of a setting', () => {
    const broken = Object.keys(PRESETS.default).map((knob) => ({ ...PRESETS.default, [knob]: -1 }))
    for (const problem of broken.flatMap(configProblems)) {
      assert.doesNotMatch(inFlagWords(problem), /\b\w+(?:Ms|Count|Max|Factor|Fanout|Stretch)\b/)
    }
  })
})
