/** A program that swimbench knows nothing about gets an RTT and spans from each source. */
import assert from 'node:assert/strict'
import { globSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import { fileURLToPath } from 'node:url'
import { plainAttributes, spansOf } from '../../harness/cluster/telemetry/otlp.ts'
import { run } from '../../harness/library/api.ts'
import { findProgram, runCommand } from '../../harness/machine/command.ts'
import { emptyCharts, untunedHeap, useMocks } from '../support/mocks.ts'
import { networkMissing } from '../support/network-missing.ts'
import { REALTIME_MISSING } from '../support/realtime.ts'
import { agentPids } from '../support/short-run.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'

useMocks(emptyCharts, untunedHeap)

const skip = (await networkMissing()) || (findProgram('python3') === undefined && 'needs python3')
const MEMBER = fileURLToPath(new URL('../fixtures/adapters/probing-member.py', import.meta.url))

const adapter = (flags, more = {}) => ({
  name: 'opaque',
  command: ({ address, peers }) => ['python3', MEMBER, address, ...peers, '--period=0.2', ...flags],
  ...more,
})

/** Inference needs prompt replies, which only real-time priority ensures on a busy machine. The members mostly sleep. */
async function prioritize(tracesDir, members) {
  if (REALTIME_MISSING) return
  const pids = await agentPids(tracesDir, members)
  await Promise.all(pids.map((pid) => runCommand('chrt', ['-f', '-p', '1', String(pid)])))
}

async function measure(implementation, more = {}) {
  await using out = await temporaryFolder()
  const options = { nodes: 3, warmup: '1s', duration: '4s', bareRtt: false, ...more }
  const [record] = await Promise.all([
    run({ implementation, ...options, out: out.path }),
    prioritize(join(out.path, 'traces'), options.nodes),
  ])
  const lines = await readFile(join(out.path, 'traces', record.id, 'spans.jsonl'), 'utf8')
  const cycles = lines
    .split('\n')
    .flatMap((line) => (line === '' ? [] : spansOf(JSON.parse(line))))
    .filter(({ name }) => name === 'swim.probe')
    .map(({ attributes }) => plainAttributes(attributes))
  assert.ok(record.rtt.count > 0 && cycles.length >= record.rtt.count)
  return { record, source: record.measuredUnder.rttSource, last: cycles.at(-1) }
}

describe('probe cycles', { skip, concurrency: true }, () => {
  test('come from events if the member prints them', async () => {
    const { record, source, last } = await measure(adapter(['--report=events']))
    assert.deepEqual([source, last['swim.probe.source']], ['events', 'events'])
    assert.deepEqual([record.exchanges[0].name, record.exchanges[0].links.length], ['ping', 6])
  })

  test('come from patterns.rtt, which does not show timeouts', async () => {
    const patterns = {
      alive: /^up (?<address>\S+)/,
      dead: /^down (?<address>\S+)/,
      rtt: /^ack from (?<address>\S+) in (?<rtt>\S+)/,
    }
    const { record, source, last } = await measure(
      adapter(['--report=log'], { ready: /^listening/, patterns }),
    )
    assert.deepEqual([source, last['swim.probe.source']], ['log', 'log'])
    assert.deepEqual([record.probes.acked, record.probes.timedOut], [record.rtt.count, null])
  })

  test('are of no other exchange than the one that the adapter names', async () => {
    await using out = await temporaryFolder()
    const implementation = adapter([], { probe: 'GET /none' })
    const options = { nodes: 2, warmup: '0s', duration: '1s', bareRtt: false, out: out.path }
    await assert.rejects(run({ implementation, ...options }), /no exchange named "GET \/none"/)
    const [file] = globSync(join(out.path, 'results/*/record.json'))
    const { rtt, warnings } = JSON.parse(await readFile(file, 'utf8'))
    assert.deepEqual([rtt, warnings.some(({ code }) => code === 'probe-unknown')], [null, true])
  })

  test('are inferred if the decoder understands no packet, which is reported', async () => {
    // More members and a longer period make a late reply less likely to be taken for a probe.
    const slow = adapter(['--period=0.4'], { decoder: 'memberlist' })
    const { record, source, last } = await measure(slow, { nodes: 4, duration: '6s' })
    assert.deepEqual([source, last['swim.probe.source']], ['inferred', 'inferred'])
    assert.ok(record.warnings.some(({ code }) => code === 'decoder-unmatched'))
    assert.equal(record.rtt.p99, null)
    assert.ok(Math.abs(record.rtt.rough.p99 / record.rtt.max - 1) < 0.01)
  })
})
