import assert from 'node:assert/strict'
import { describe, type TestContext, test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { descendantsOf, readCommandLine } from '../../../../harness/machine/process-info.ts'
import { backgroundTrafficRecorder } from '../../../../harness/run/recorders/background-traffic.ts'
import { FFI_MISSING } from '../../../support/bare-echo.ts'
import { OTHER_PLATFORM } from '../../../support/other-platform.ts'

async function openRun(t: TestContext) {
  const resources = new AsyncDisposableStack()
  const close = () => resources.disposeAsync()
  t.after(close)
  const recorder = backgroundTrafficRecorder({
    resources,
    plan: { options: { warmupMs: 0, durationMs: 1000 } },
  } as never)
  await recorder.open()
  await recorder.warmUp()
  return {
    close,
    end: () => recorder.end({} as never),
    recorded: async () =>
      (await recorder.revise({ measuredUnder: {} } as never)).measuredUnder.backgroundTraffic,
  }
}

function trafficPids(): number[] {
  return descendantsOf(process.pid)
    .map(({ pid }) => pid)
    .filter((pid) => readCommandLine(pid).some((word) => word.includes('bare-rtt-process')))
}

describe('background traffic', { skip: FFI_MISSING }, () => {
  test('is shared until the last run closes, and recorded only for runs that had it to their end', async (t) => {
    const [first, second] = await Promise.all([openRun(t), openRun(t)])
    const pids = trafficPids()
    assert.equal(pids.length, 2)
    first.end()
    await first.close()
    assert.deepEqual(trafficPids(), pids)

    process.kill(pids[0], 'SIGKILL')
    for (let tries = 0; tries < 1000 && (await second.recorded()); tries++) {
      await sleep(10)
      second.end()
    }
    await second.close()
    assert.deepEqual([await first.recorded(), await second.recorded()], [true, undefined])
    assert.deepEqual(trafficPids(), [])
  })

  test('is left out where its processes cannot run', async (t) => {
    process.env['NODE_OPTIONS'] = OTHER_PLATFORM
    const run = await openRun(t).finally(() => delete process.env['NODE_OPTIONS'])
    run.end()
    assert.equal(await run.recorded(), undefined)
    assert.deepEqual(trafficPids(), [])
  })
})
