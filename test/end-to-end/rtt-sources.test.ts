/** A program that swimbench knows nothing about gets an RTT and spans from each source. */
import assert from 'node:assert/strict'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import { fileURLToPath } from 'node:url'
import { plainAttributes, spansOf } from '../../harness/cluster/telemetry/otlp.ts'
import { run } from '../../harness/library/api.ts'
import { findProgram } from '../../harness/machine/command.ts'
import { networkMissing } from '../support/network-missing.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'

const skip = (await networkMissing()) || (findProgram('python3') === undefined && 'needs python3')
const MEMBER = fileURLToPath(new URL('../fixtures/adapters/probing-member.py', import.meta.url))

const adapter = (flags, more = {}) => ({
  name: 'opaque',
  command: ({ address, peers }) => ['python3', MEMBER, address, ...peers, '--period=0.2', ...flags],
  ...more,
})

async function measure(implementation) {
  await using out = await temporaryFolder()
  const options = { nodes: 3, warmup: '1s', duration: '4s', bareRtt: false, out: out.path }
  const record = await run({ implementation, ...options })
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
    const { source, last } = await measure(adapter(['--report=events']))
    assert.deepEqual([source, last['swim.probe.source']], ['events', 'events'])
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

  test('are inferred if the decoder understands no packet, which is reported', async () => {
    const { record, source, last } = await measure(adapter([], { decoder: 'memberlist' }))
    assert.deepEqual([source, last['swim.probe.source']], ['inferred', 'inferred'])
    assert.ok(record.warnings.some(({ code }) => code === 'decoder-unmatched'))
    assert.equal(record.rtt.p99, null)
    assert.ok(Math.abs(record.rtt.rough.p99 / record.rtt.max - 1) < 0.01)
  })
})
