/**
 * Measures how much the recording of context switches lengthens the median RTT.
 *
 * `npm run bench -- recording SUBJECT...`. One cluster runs throughout, and is recorded in every other window.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { median } from 'simple-statistics'
import { estimateMean } from '../../analysis/statistics/student-t.ts'
import { openTargetOrCluster } from '../../harness/capture/target/target-or-cluster.ts'
import { deprioritizeBystanders } from '../../harness/machine/bystanders.ts'
import { nowNs } from '../../harness/machine/now-ns.ts'
import { SwitchRecorder } from '../../harness/machine/switches/switch-recorder.ts'
import { NEVER } from '../../harness/machine/wait.ts'

const PAIRS = 40
const WINDOW_MS = 320

for (const subject of process.argv.slice(2)) {
  await using target = await openTargetOrCluster({
    request: { subject },
    join: [],
    nodes: 4,
    signal: NEVER,
  })
  using _priority = deprioritizeBystanders()
  await sleep(2000)
  target.probes.isWarm = true
  const windowOf = async (isRecorded: boolean) => {
    using recorder = new SwitchRecorder(target.members)
    if (isRecorded) await recorder.start()
    const fromNs = nowNs()
    await sleep(WINDOW_MS)
    if (recorder.failure) throw new Error(recorder.failure.reason)
    return [fromNs, nowNs()]
  }
  const pairs = []
  while (pairs.length < PAIRS) pairs.push([await windowOf(false), await windowOf(true)])
  await target.probes.flush()
  const medians = pairs.map((pair) =>
    pair.map((window) =>
      median(target.probes.between(...window).flatMap(({ rttS }) => rttS ?? [])),
    ),
  )
  const changes = medians.map(([without, recorded]) => 100 * Math.log(recorded / without))
  const { mean, interval } = estimateMean(changes)
  const p50Us = 1e6 * median(medians.map(([without]) => without))
  console.log(
    `${subject}: ${p50Us.toFixed(0)} µs, ${mean.toFixed(1)} ± ${(interval[1] - mean).toFixed(1)} %`,
  )
}
