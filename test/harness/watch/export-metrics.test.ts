import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { test } from 'node:test'
import { fileURLToPath } from 'node:url'
import { takePorts } from '../../../harness/machine/ports.ts'
import { MetricsExport } from '../../../harness/watch/export-metrics.ts'
import { parseSubnet } from '../../../harness/watch/local-hosts.ts'
import { openCapture } from '../../../harness/watch/watch-packets.ts'
import type { Watcher } from '../../../harness/watch/watcher.ts'
import { captureFixture } from '../../support/captures.ts'

const fixture = (name: string) =>
  fileURLToPath(new URL(`../../fixtures/packets/${name}`, import.meta.url))

test('series start at zero, and blocked UDP shows in probes and findings', async () => {
  const [port = 0] = await takePorts('127.0.0.1', 0, 1)
  const key = Buffer.from(readFileSync(fixture('label-encrypted.key'), 'utf8'), 'base64')
  const watchers: Watcher[] = []
  const capture = openCapture(7946, [key], watchers)
  await using metrics = await MetricsExport.open(capture, {
    prometheus: { host: '127.0.0.1', port },
    local: [parseSubnet('10.9.0.1')],
    note: assert.fail,
  })
  assert.ok(metrics)
  watchers.push(metrics)
  const series = [
    'swim_findings{swim_cause="udp-blocked"}',
    'swim_probes_total{swim_side="made",swim_probe_outcome="tcp-only"}',
    'swim_probes_total{swim_side="got",swim_probe_outcome="tcp-only"}',
    'swim_members{swim_member_state="alive"}',
    'swim_accusations_total{swim_side="made",swim_member_state="suspect"}',
    'swim_packets_total{swim_packet_read="false"}',
  ]
  const scrape = async (): Promise<number[]> => {
    const lines = (await (await fetch(`http://127.0.0.1:${port}/metrics`)).text()).split('\n')
    return series.map((name) =>
      Number(lines.find((line) => line.startsWith(name))?.slice(name.length)),
    )
  }
  assert.deepEqual(await scrape(), [0, 0, 0, 0, 0, 0])
  capture.push(captureFixture('label-encrypted'))
  capture.pipeline.flush()
  metrics.onTick()
  assert.deepEqual(await scrape(), [1, 6, 7, 3, 0, 0])
})
