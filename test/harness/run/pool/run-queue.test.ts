import assert from 'node:assert/strict'
import { availableParallelism } from 'node:os'
import { test } from 'node:test'
import { RunQueue } from '../../../../harness/run/pool/run-queue.ts'
import { shortRun } from '../../../support/short-run.ts'

/** Whether a third run starts beside two clusters of its kind, of which the younger uses 40 % of the machine. */
async function admitsThird(isOlderSettled: boolean): Promise<boolean> {
  using queue = new RunQueue()
  const enter = (monitor: object) => {
    const entry = { options: shortRun('.'), monitor, clustersMax: 9, isRepeat: false }
    void queue.enter(entry)
  }
  const costOf = (cores: number) => ({ cores, typicalCores: cores, rssBytes: 1, startupCpuS: 0 })
  const [older, younger] = [{ cost: costOf(0), isSettled: isOlderSettled }, {}]
  enter(older)
  enter(younger)
  Object.assign(younger, { cost: costOf(0.4 * availableParallelism()), isSettled: false })
  enter({})
  return queue.running === 3
}

test('a new cluster is expected to cost as much as a settled one, or else as the youngest', async () => {
  assert.deepEqual([await admitsThird(true), await admitsThird(false)], [true, false])
})
