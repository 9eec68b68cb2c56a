import assert from 'node:assert/strict'
import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { test } from 'node:test'
import { formingAsCpuAllows } from '../../../../harness/measurements/experiment/forming.ts'

/** Three pairs of clusters, none of which forms before all have started. `threads` gives the machine's runnable threads at each reading. Only the first `listening` clusters listen. */
async function startPairs(t, threads: (started: number) => number, listening: number) {
  const everyone = Promise.withResolvers<void>()
  const started: number[] = []
  const { readFileSync } = fs
  t.mock.method(fs, 'readFileSync', (path, options) =>
    path === '/proc/loadavg' ? `0 0 0 ${threads(started.length)}/9 1` : readFileSync(path, options),
  )
  syncBuiltinESMExports()
  t.after(() => {
    t.mock.restoreAll()
    syncBuiltinESMExports()
  })
  const run = async ({ seed }, observer) => {
    if (started.push(seed) === 6) everyone.resolve()
    if (seed < listening) observer.progress({ phase: 'converging' })
    await everyone.promise
  }
  const executor = formingAsCpuAllows({ run }, 2)
  await Promise.all([0, 1, 2, 3, 4, 5].map((seed) => executor.run({ seed }, { progress() {} })))
  return started
}

test('before any member listens, a pair starts only when a core has been idle for twenty readings', async (t) => {
  const readings = [1, 1, 1, 999]
  const startedAtReadings: number[] = []
  const threads = (started: number): number => {
    startedAtReadings.push(started)
    return readings.shift() ?? 1
  }
  await startPairs(t, threads, 0)
  assert.equal(startedAtReadings.indexOf(4), 24)
})

test('on a machine that is never idle, a pair starts after the members before it listen', async (t) => {
  assert.deepEqual(await startPairs(t, () => 999, 6), [0, 1, 2, 3, 4, 5])
})

test('after a pair that listened at once, a short pause admits the next', async (t) => {
  let readings = 0
  const threads = (started: number): number => {
    if (started === 4) readings++
    return 1
  }
  await startPairs(t, threads, 2)
  assert.ok(readings >= 2 && readings < 20, `${readings} readings`)
})
