import assert from 'node:assert/strict'
import { test } from 'node:test'
import { clusterExecutor } from '../../../../harness/measurements/experiment/executors.ts'
import type { Jobs } from '../../../../harness/run/options/common.ts'
import { RunQueue } from '../../../../harness/run/pool/run-queue.ts'
import { shortRun } from '../../../support/short-run.ts'

const OPTIONS = { ...shortRun('.', { bareRtt: true, spans: true }), network: undefined, name: 'a' }

/** Returns what one attempt asked of the queue and of the cluster. */
async function attempt(t, jobs: Jobs | undefined, rejected?: object) {
  const enter = t.mock.method(RunQueue.prototype, 'enter', async () => new DisposableStack())
  const record = t.mock.fn()
  await using executor = clusterExecutor(jobs, record)
  await executor.run(OPTIONS, { progress() {}, note() {} }, rejected as never)
  enter.mock.restore()
  const [{ network, bareRtt, spans }, , monitor] = record.mock.calls[0].arguments
  const [{ clustersMax, isRepeat }] = enter.mock.calls[0].arguments
  return { options: [network, bareRtt, spans], monitor, clustersMax, isRepeat }
}

test('parallel runs are monitored and have virtual hosts, but no baseline RTT or spans', async (t) => {
  const [serial, parallel] = [await attempt(t, undefined), await attempt(t, 'auto')]
  assert.deepEqual([serial.options, serial.clustersMax], [[undefined, true, true], 1])
  assert.deepEqual([parallel.options, parallel.clustersMax], [['virtual', false, false], 32])
  assert.deepEqual([parallel.isRepeat, parallel.monitor !== undefined], [false, true])
})

test('a repeat runs among a quarter fewer clusters only if its own processes were short of CPU', async (t) => {
  const delayed = (peaks: object, clusters = 10, isShort = true) => ({
    parallel: { clusters },
    cpuDelay: {
      isShort,
      limits: { peakS: 1, typicalS: 1 },
      delays: Object.entries(peaks).map(([source, peakS]) => ({ source, peakS, typicalS: null })),
    },
  })
  for (const [rejected, expected] of [
    [delayed({ members: 2, steal: 0 }), 7],
    [delayed({ members: 2, harness: 2 }), 7],
    [delayed({ members: 2 }, 1), 1],
    [delayed({ members: 2, steal: 2 }), 16],
    [delayed({ members: 0, harness: 2 }), 16],
    [delayed({ members: 2 }, 10, false), 16],
    [{ ...delayed({ members: 2 }), parallel: undefined }, 16],
  ] as const) {
    const { clustersMax, isRepeat } = await attempt(t, 16, rejected)
    assert.deepEqual([clustersMax, isRepeat], [expected, true], JSON.stringify(rejected))
  }
})
