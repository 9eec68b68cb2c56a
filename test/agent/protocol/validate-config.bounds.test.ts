import assert from 'node:assert/strict'
import { test } from 'node:test'
import { configFrom, PRESETS } from '../../../agent/protocol/presets.ts'
import { configProblems } from '../../../agent/protocol/validate-config.ts'

const [HOUR_MS, DAY_MS] = [3_600_000, 86_400_000]

const isInRange = (setting: string, value: unknown): boolean =>
  !configProblems({ ...PRESETS.default, [setting]: value }).some((problem) =>
    problem.startsWith(`${setting} is ${value}:`),
  )

for (const [setting, min, max, kind] of [
  ['probeIntervalMs', 1, HOUR_MS],
  ['probeTimeoutMs', 0.1, HOUR_MS],
  ['relayCount', 0, 16, 'whole'],
  ['suspicionMs', 1, DAY_MS],
  ['suspicionStretch', 1, 20],
  ['confirmationCount', 0, 16, 'whole'],
  ['localHealthMax', 0, 16, 'whole'],
  ['retransmitFactor', 1, 32],
  ['gossipIntervalMs', 1, HOUR_MS, 'off at zero'],
  ['gossipFanout', 1, 16, 'whole'],
  ['antiEntropyMs', 100, DAY_MS, 'off at zero'],
  ['reapMs', 1, 30 * DAY_MS],
  ['datagramBytesMax', 640, 65_507, 'whole'],
  ['joinBackoffMs', 1, HOUR_MS],
  ['joinTimeoutMs', 1, DAY_MS],
  ['leaveMs', 0, 60_000],
  ['pauseGraceMs', 0, DAY_MS],
  ['witnessCount', 0, 16, 'whole'],
  ['isolationMs', 1, DAY_MS],
] as const) {
  test(`${setting} ranges from ${min} to ${max}`, () => {
    const step = kind === 'whole' ? 1 : 0.01
    assert.deepEqual(
      [min - step, min, max, max + step, min + 0.5, 0, undefined].map((value) =>
        isInRange(setting, value),
      ),
      [
        ...[false, true, true, false],
        kind !== 'whole',
        min === 0 || kind === 'off at zero',
        !(setting in PRESETS.default),
      ],
    )
  })
}

for (const [setting, least, others] of [
  ['probeIntervalMs', 501, {}],
  ['suspicionMs', 1000, { probeTimeoutMs: 100 }],
  ['suspicionMs', 1600, { probeTimeoutMs: 800 }],
  ['suspicionMs', 2000, { gossipIntervalMs: 0 }],
  ['suspicionMs', 1501, { gossipIntervalMs: 1500 }],
  ['reapMs', 12_000, { suspicionStretch: 3 }],
  ['reapMs', 6000, { tcpPing: true, pauseGraceMs: 1000 }],
  ['reapMs', 34_000, { witnessCount: 1 }],
  ['joinTimeoutMs', 100, {}],
  ['isolationMs', 1000, { witnessCount: 1 }],
  ['isolationMs', 1, {}],
  ['relayCount', 1, { tcpPing: true, trustClosedPort: true }],
] as const) {
  test(`with ${JSON.stringify(others)}, ${setting} must be at least ${least}`, () => {
    const problems = (value: number) =>
      configProblems({ ...PRESETS.default, ...others, [setting]: value })
    assert.deepEqual(problems(least), [])
    assert.equal(problems(least - 1).length, 1)
  })
}

// The values are those of memberlist's DefaultLANConfig, DefaultWANConfig and DefaultLocalConfig.
for (const [setting, values] of Object.entries({
  probeIntervalMs: [1000, 5000, 1000],
  probeTimeoutMs: [500, 3000, 200],
  relayCount: [3, 3, 1],
  retransmitFactor: [4, 4, 2],
  suspicionMs: [4000, 30_000, 3000],
  suspicionGrows: [true, true, true],
  suspicionStretch: [6, 6, 6],
  confirmationCount: [2, 4, 1],
  localHealthMax: [7, 7, 7],
  gossipIntervalMs: [200, 500, 100],
  gossipFanout: [3, 4, 3],
  antiEntropyMs: [30_000, 60_000, 15_000],
  datagramBytesMax: [1400, 1400, 1400],
})) {
  test(`${setting} of the lan, wan and local presets matches memberlist`, () => {
    assert.deepEqual(
      (['lan', 'wan', 'local'] as const).map((preset) => configFrom(preset)[setting]),
      values,
    )
  })
}

test('the swim preset switches off everything that the paper does not have', () => {
  const { buddy, nack, confirmationCount, localHealthMax, gossipIntervalMs, antiEntropyMs } =
    configFrom('swim')
  const extensions = [buddy, nack, confirmationCount, localHealthMax]
  assert.deepEqual([...extensions, gossipIntervalMs, antiEntropyMs], [false, false, 0, 0, 0, 0])
})
