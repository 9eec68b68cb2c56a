import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { configProblems, PRESETS } from '../../../../agent/index.ts'
import { UserError } from '../../../../harness/machine/errors.ts'
import { configure, turnedSettings } from '../../../../harness/subjects/memberlist/settings.ts'

describe("memberlist's settings", () => {
  test('are those of our presets as long as none is turned', () => {
    for (const preset of ['lan', 'wan', 'local'] as const) {
      assert.deepEqual(configure(preset, {}), PRESETS[preset])
    }
  })

  test('have suspicions follow the probe interval, of which they are a multiple', () => {
    const config = configure('lan', { probeIntervalMs: 200 })
    assert.equal(config.suspicionMs, 800)
    assert.equal(config.confirmationCount, 2)
    assert.deepEqual(configProblems(config), [])
  })

  test('want as many confirmations as the multiple, less two', () => {
    const config = configure('lan', { probeIntervalMs: 500, suspicionMs: 3000 })
    assert.equal(config.confirmationCount, 4)
  })

  test('refuse a suspicion that is no multiple', () => {
    assert.throws(() => configure('lan', { suspicionMs: 1500 }), UserError)
  })

  test('are told to it only where they were turned, or follow from that', () => {
    assert.deepEqual(turnedSettings('lan', PRESETS.lan, []), {})
    const quicker = configure('lan', { probeIntervalMs: 200 })
    assert.deepEqual(turnedSettings('lan', quicker, ['probeIntervalMs']), {
      ProbeInterval: 200e6,
      ProbeTimeout: 100e6,
    })
    // Its own default of that may be another one in a checkout.
    assert.deepEqual(turnedSettings('lan', PRESETS.lan, ['suspicionMs']), { SuspicionMult: 4 })
  })
})
