import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { PRESETS } from '../../../../agent/protocol/presets.ts'
import { configProblems } from '../../../../agent/protocol/validate-config.ts'
import { UserError } from '../../../../harness/machine/errors.ts'
import { configOverrides, configure } from '../../../../harness/subjects/memberlist/settings.ts'

describe("memberlist's settings", () => {
  test('equal our presets if none is changed', () => {
    for (const preset of ['lan', 'wan', 'local'] as const) {
      assert.deepEqual(configure(preset, {}), PRESETS[preset])
    }
  })

  test('scale the suspicion timeout with the probe interval', () => {
    const config = configure('lan', { probeIntervalMs: 200 })
    assert.equal(config.suspicionMs, 800)
    assert.equal(config.confirmationCount, 2)
    assert.deepEqual(configProblems(config), [])
  })

  test('expect two confirmations fewer than the suspicion multiplier', () => {
    const config = configure('lan', { probeIntervalMs: 500, suspicionMs: 3000 })
    assert.equal(config.confirmationCount, 4)
  })

  test('refuse a suspicion timeout that is not a multiple of the probe interval', () => {
    assert.throws(() => configure('lan', { suspicionMs: 1500 }), UserError)
  })

  test('are passed to the library only if they were changed, or follow from a change', () => {
    assert.deepEqual(configOverrides('lan', PRESETS.lan, []), {})
    const quicker = configure('lan', { probeIntervalMs: 200 })
    assert.deepEqual(configOverrides('lan', quicker, ['probeIntervalMs']), {
      ProbeInterval: 200e6,
      ProbeTimeout: 100e6,
    })
    // A checkout may have another default for it.
    assert.deepEqual(configOverrides('lan', PRESETS.lan, ['suspicionMs']), { SuspicionMult: 4 })
  })
})
