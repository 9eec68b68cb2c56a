import assert from 'node:assert/strict'
import { test } from 'node:test'
import { circumstanceName, circumstanceText } from '../../../analysis/metrics/circumstances.ts'

test('circumstances have display names and formatted values', () => {
  const told = [
    ['nodes', 1200],
    ['requestedDurationS', 90],
    ['settings.probeIntervalS', 0.1],
    ['settings.antiEntropyS', 0],
    ['settings.buddy', true],
    ['spans', false],
    ['scenarioOptions', 'crashes 3'],
    ['cpuModel', 'AMD EPYC'],
    ['memoryGiB', 24],
  ] as const
  assert.deepEqual(
    told.map(([key, value]) => `${circumstanceName(key)}: ${circumstanceText(key, value)}`),
    [
      'agents: 1,200',
      'requested duration: 1m 30s',
      'probe interval: 100 ms',
      'anti entropy: off',
      'buddy: yes',
      'spans: off',
      'scenario options: crashes 3',
      'CPU: AMD EPYC',
      'memory: 24 GiB',
    ],
  )
})
