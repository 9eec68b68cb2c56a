import assert from 'node:assert/strict'
import { test } from 'node:test'
import { configFrom } from '../../../../agent/protocol/presets.ts'
import type { Delay } from '../../../../analysis/records/cpu-delay.ts'
import { clusterExecutor } from '../../../../harness/measurements/experiment/executors.ts'
import type { recordRun } from '../../../../harness/run/run.ts'
import { sampleRun } from '../../../support/sample-run.ts'
import { shortRun } from '../../../support/short-run.ts'

/** No real delay reaches this timeout. */
const protocol = { ...configFrom('lan', {}), probeTimeoutMs: 1e6 }
const SILENT = { progress() {}, note() {} }
const { record } = sampleRun({ agents: 2, durationS: 1 })
const named = (name: string) => ({ ...shortRun('.', { protocol }), name })

/** Stands in for a cluster. `script` returns whether the run stalled. */
function scripted(
  script: (id: string) => Promise<boolean>,
  source: Delay['source'] = 'members',
): typeof recordRun {
  return async ({ name: id = '' }, _, monitor) => {
    monitor?.watch(() => [])
    if (await script(id)) monitor?.add({ source, peakS: 1e4, typicalS: null })
    return { ...record, id, ...monitor?.finish() }
  }
}

test('serial runs are checked for CPU shortage, unless the environment turns that off', async () => {
  const before = process.env['SWIMBENCH_CPU_CHECK']
  const isShort = async (setting: string) => {
    process.env['SWIMBENCH_CPU_CHECK'] = setting
    await using executor = clusterExecutor(
      1,
      scripted(async () => true),
    )
    process.env['SWIMBENCH_CPU_CHECK'] = before ?? ''
    const { cpuDelay, parallel } = await executor.run(named('a'), SILENT)
    assert.equal(parallel, undefined)
    return cpuDelay?.isShort
  }
  assert.deepEqual([await isShort(''), await isShort('off')], [true, undefined])
})

for (const [source, clusters] of [
  ['members', 1],
  ['steal', 2],
  ['harness', 2],
] as const) {
  test(`of two clusters, one that was delayed by ${source} is repeated among ${clusters}`, async () => {
    const bothRunning = Promise.withResolvers<void>()
    const repeated = Promise.withResolvers<void>()
    await using executor = clusterExecutor(
      2,
      scripted(async (id) => {
        if (id === 'b') bothRunning.resolve()
        if (id === 'c') repeated.resolve()
        await bothRunning.promise
        if (id === 'a-2' && clusters === 2) await repeated.promise
        return id === 'a'
      }, source),
    )
    const [short] = await Promise.all(['a', 'b'].map((name) => executor.run(named(name), SILENT)))
    assert.deepEqual([short?.parallel?.clusters, short?.cpuDelay?.isShort], [2, true])
    const others = [executor.run(named('a-2'), SILENT, short), executor.run(named('c'), SILENT)]
    assert.equal((await Promise.all(others))[0]?.parallel?.clusters, clusters)
  })
}

test('a run that is still queued is cancelled by its signal', async () => {
  const release = Promise.withResolvers<boolean>()
  await using executor = clusterExecutor(
    1,
    scripted(() => release.promise),
  )
  const running = executor.run(named('a'), SILENT)
  await assert.rejects(executor.run({ ...named('b'), signal: AbortSignal.abort() }, SILENT), {
    exitCode: 130,
  })
  release.resolve(false)
  assert.equal((await running).id, 'a')
})
