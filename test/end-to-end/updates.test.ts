/** Updates on real processes. The logic is tested on virtual time, in test/harness/cluster/workload. */
import assert from 'node:assert/strict'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { describe, it } from 'node:test'
import { run } from '../../harness/library/api.ts'
import type { Adapter } from '../../harness/subjects/adapter.ts'
import { emptyCharts, untunedHeap, useMocks } from '../support/mocks.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'

useMocks(emptyCharts, untunedHeap)

const PLANTED = join(import.meta.dirname, '../fixtures/planted/updating-member.ts')
const SHORT = { nodes: 3, duration: '4s', warmup: 0, bareRtt: false }

describe('a run with updates', { concurrency: true, skip: process.platform !== 'linux' }, () => {
  it('counts planted misses, and traces a sample of the updates', async () => {
    await using folder = await temporaryFolder()
    const implementation = {
      name: 'planted',
      command: ({ address, peers }) => [process.execPath, PLANTED, address, '300', '5', ...peers],
      updates: { delivery: 'each', repairMs: 0 },
    } satisfies Adapter
    const { updates } = await run({
      ...SHORT,
      implementation,
      updates: 25,
      seed: 1,
      name: 'one',
      out: folder.path,
    })
    assert.ok(updates !== undefined)
    assert.ok(Math.abs(updates.latency.missing - updates.published / 5) <= 1)
    assert.equal(updates.latency.count, 2 * updates.published)
    assert.ok((updates.latency.p50 ?? 0) >= 0.3 && (updates.bytesPerUpdate ?? 0) > 64)
    const spans = (await readFile(join(folder.path, 'traces/one/spans.jsonl'), 'utf8'))
      .trim()
      .split('\n')
      .flatMap((line) =>
        JSON.parse(line).resourceSpans.flatMap(({ scopeSpans }) => scopeSpans[0].spans),
      )
    const roots = spans.filter(({ name }) => name === 'swim.update')
    assert.ok(roots.length > 0)
    for (const { spanId } of roots)
      assert.equal(spans.filter(({ parentSpanId }) => parentSpanId === spanId).length, 2)
  })
})
