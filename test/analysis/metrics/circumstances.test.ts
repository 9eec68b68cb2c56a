import assert from 'node:assert/strict'
import { test } from 'node:test'
import { circumstancesOf, differences } from '../../../analysis/metrics/circumstances.ts'
import { sampleRun } from '../../support/sample-run.ts'

const { record } = sampleRun({ agents: 3, durationS: 5 })
const changed = (...changes: Partial<typeof record>[]) =>
  differences(circumstancesOf(record), circumstancesOf(Object.assign({}, record, ...changes))).map(
    ({ key, here, there }) => `${key}: ${here} → ${there}`,
  )

test('runs that differ in seed, load, commit or versions only were made under the same circumstances', () => {
  const environment = { ...record.environment, loadAverage1m: 7, node: '26.0.0', kernel: '7.0' }
  assert.deepEqual(changed({ seed: 99, commit: null, environment, id: 'x' }), [])
})

test('the workload is a circumstance, also for runs that had none', () => {
  const updates = { rate: 20, bytes: 64 } as never
  assert.deepEqual(changed({ updates }), ['updates: none → 20 per second of 64 B'])
})

test('scenario, settings, machine, transport, tool and spans are circumstances', () => {
  const { config, environment, implementation, measuredUnder } = record
  const settings = { ...implementation.settings, probeIntervalS: 2 }
  assert.deepEqual(
    changed({
      config: { ...config, nodes: 9 },
      environment: { ...environment, host: 'bench-2' },
      implementation: { ...implementation, settings, transport: 'dgram' },
      measuredUnder: { ...measuredUnder, spans: false, tool: 'strace' },
    }),
    [
      'nodes: 3 → 9',
      'settings.probeIntervalS: 1 → 2',
      'transport: ffi → dgram',
      'spans: true → false',
      'tool: none → strace',
      'host: bench-1 → bench-2',
    ],
  )
})

test('the number of hosts is a circumstance', () => {
  const { environment } = record
  const host = { name: 'a', address: '10.0.0.1', members: [], clockBoundS: 0, lostAtS: null }
  const hosts = Array.from({ length: 3 }, () => ({ ...host, environment }))
  assert.deepEqual(changed({ hosts }), ['hosts: null → 3'])
  assert.deepEqual(changed({ hosts }, { hosts: hosts.slice(1) }), ['hosts: null → 2'])
})

test('a machine that keeps a little more memory for itself after a reboot is the same machine', () => {
  const memoryBytes = record.environment.memoryBytes - 4 * 2 ** 20
  assert.deepEqual(changed({ environment: { ...record.environment, memoryBytes } }), [])
})

test('default settings, which a commit may change, are not circumstances', () => {
  const { implementation } = record
  const differing = {
    ...implementation,
    settings: { ...implementation.settings, probeIntervalS: 7 },
  }
  const own = { ownDefaults: ['probeIntervalS'] }
  const changed = { ...record, implementation: { ...differing, ...own } }
  const before = { ...record, implementation: { ...implementation, ...own } }
  assert.deepEqual(circumstancesOf(changed), circumstancesOf(before))
  assert.notDeepEqual(
    circumstancesOf({ ...record, implementation: differing }),
    circumstancesOf(record),
  )
})
