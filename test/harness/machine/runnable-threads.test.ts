import assert from 'node:assert/strict'
import { test } from 'node:test'
import { untilCpuFree } from '../../../harness/machine/runnable-threads.ts'

/** Returns how many of the readings were taken. */
async function readingsUntilFree(timeoutMs: number, signal: AbortSignal): Promise<number> {
  const readings = [5000, 5000, 1, 1]
  await untilCpuFree(timeoutMs, signal, () => readings.shift() ?? 1)
  return 4 - readings.length
}

test('waiting for a free CPU ends with the burst, the timeout or the signal', async () => {
  const { signal } = new AbortController()
  assert.equal(await readingsUntilFree(60_000, signal), 3)
  assert.equal(await readingsUntilFree(0, signal), 1)
  assert.equal(await readingsUntilFree(60_000, AbortSignal.abort()), 1)
})
