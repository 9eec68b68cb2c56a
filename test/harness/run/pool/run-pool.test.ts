import assert from 'node:assert/strict'
import { once } from 'node:events'
import { mkdir } from 'node:fs/promises'
import { join } from 'node:path'
import { describe, it } from 'node:test'
import { configFrom } from '../../../../agent/protocol/presets.ts'
import { UserError } from '../../../../harness/machine/errors.ts'
import { RunPool } from '../../../../harness/run/pool/run-pool.ts'
import type { recordRun } from '../../../../harness/run/run.ts'
import { sampleRun } from '../../../support/sample-run.ts'
import { shortRun } from '../../../support/short-run.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'

/** No real delay reaches this timeout. */
const protocol = { ...configFrom('lan', {}), probeTimeoutMs: 1e6 }
const SILENT = { progress() {}, note() {} }
const { record } = sampleRun({ agents: 2, durationS: 1 })

/** Stands in for a cluster. `script` returns whether the run stalled. */
function scripted(script: (id: string, signal: AbortSignal) => Promise<boolean>): typeof recordRun {
  return async ({ name: id = '', resultsDir, signal }, _, monitor = assert.fail()) => {
    monitor.watch(() => [])
    if (await script(id, signal)) monitor.add({ source: 'steal', peakS: 1e4, typicalS: null })
    await mkdir(join(resultsDir, id), { recursive: true })
    return { ...record, id, ...monitor.finish() }
  }
}

function submit(pool: RunPool, folder: string, name: string) {
  return pool.run(shortRun(folder, { name, protocol }), SILENT)
}

describe('a pool of runs', () => {
  it('runs side by side, and repeats runs that were short of CPU with fewer neighbours', async () => {
    await using folder = await temporaryFolder()
    const bothRunning = Promise.withResolvers<void>()
    await using pool = new RunPool(
      2,
      scripted(async (id) => {
        if (id === 'b') bothRunning.resolve()
        await bothRunning.promise
        return id === 'a'
      }),
    )
    const records = await Promise.all(['a', 'b'].map((name) => submit(pool, folder.path, name)))
    assert.deepEqual(
      records.map(({ id, parallel, cpuDelay }) => [id, parallel?.clusters, cpuDelay?.isShort]),
      [
        ['a-2', 1, false],
        ['b', 2, false],
      ],
    )
  })

  it('returns the third attempt even if it was short of CPU', async () => {
    await using folder = await temporaryFolder()
    await using pool = new RunPool(
      1,
      scripted(async () => true),
    )
    const { id, cpuDelay, parallel } = await submit(pool, folder.path, 'a')
    assert.deepEqual([id, cpuDelay?.isShort, parallel], ['a-3', true, undefined])
  })

  it('continues after a run has failed', async () => {
    await using folder = await temporaryFolder()
    const failure = new UserError('cannot start')
    await using pool = new RunPool(
      1,
      scripted(async (id) => id === 'a' && Promise.reject(failure)),
    )
    const [first, second] = [submit(pool, folder.path, 'a'), submit(pool, folder.path, 'b')]
    await assert.rejects(first, failure)
    assert.equal((await second).id, 'b')
  })

  it('interrupts running runs and cancels queued ones when it is disposed of', async () => {
    await using folder = await temporaryFolder()
    const ended: string[] = []
    const pool = new RunPool(
      1,
      scripted(async (id, signal) => {
        if (!signal.aborted) await once(signal, 'abort')
        ended.push(id)
        return true
      }),
    )
    const [running, queued] = [submit(pool, folder.path, 'a'), submit(pool, folder.path, 'b')]
    await pool[Symbol.asyncDispose]()
    assert.deepEqual([ended, pool.running], [['a'], 0])
    assert.equal((await running).id, 'a')
    await assert.rejects(queued, { exitCode: 130 })
  })
})
