import assert from 'node:assert/strict'
import { test } from 'node:test'
import { simulate } from '../../../harness/library/api.ts'
import { emptyCharts, simulationsInThisThread, useMocks } from '../../support/mocks.ts'
import { temporaryFolder } from '../../support/temporary-folder.ts'

useMocks(emptyCharts, simulationsInThisThread)

test('a simulation under load repeats for a seed, and expects nothing from crashed members', async () => {
  await using folder = await temporaryFolder()
  const options = {
    scenario: 'crash',
    nodes: 5,
    duration: '30s',
    updates: 2,
    seed: 1,
    runs: 1,
    out: folder.path,
  } as const
  const [{ updates, detection }, again] = [await simulate(options), await simulate(options)]
  assert.deepEqual(again.updates, updates)
  assert.ok(updates !== undefined && detection.length > 0)
  assert.equal(updates.verdict, 'delivered')
  assert.ok(
    updates.latency.count > 3 * updates.published - 10 &&
      updates.latency.count < 4 * updates.published,
  )
  assert.ok((updates.bytesPerUpdate ?? 0) > 4 * 64)
})

test('a threshold on updates is refused for an idle cluster', async () => {
  await assert.rejects(simulate({ threshold: 'updates.missed<1%' }), {
    exitCode: 2,
    suggestion: /--updates/,
  })
})
