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

test('a calm pool remembers the delays of earlier random runs for a while', (t) => {
  t.mock.timers.enable({ apis: ['setInterval'] })
  let nowMs = 0
  t.mock.method(performance, 'now', () => nowMs)
  const cost = { cores: 0.1, typicalCores: 0.1, rssBytes: 1, startupCpuS: 0 }
  const options = { ...shortRun('.'), features: {} }
  /** The time between two starts, after 20 s at this pressure. */
  const gapMsAfter = (pressure: number): number => {
    using queue = new RunQueue()
    const monitor = { cost, pressure, add() {} }
    const enter = () => void queue.enter({ options, monitor, clustersMax: 9, isRepeat: false })
    const advance = (ms: number) => {
      nowMs += ms
      t.mock.timers.tick(ms)
    }
    enter()
    advance(20_000)
    monitor.pressure = 0
    enter()
    const startedMs = nowMs
    for (enter(); queue.running < 3 && nowMs < startedMs + 60_000;) advance(100)
    return nowMs - startedMs
  }
  const [calm, delayed] = [gapMsAfter(0), gapMsAfter(0.6)]
  assert.ok(delayed > calm && delayed < 10_000, `${delayed} against ${calm}`)
})
