/**
 * The harness's own CPU time and memory at 20,000 deliveries a second, in a real run of 11 members. The targets are half
 * a core, and a heap that does not grow. Both figures are valid on a busy machine.
 *
 *     npm run bench:updates [-- SECONDS]
 */
import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { run } from '../../harness/library/api.ts'
import { temporaryFolder } from '../../harness/machine/files/temporary-folder.ts'

const [NODES, RATE] = [11, 2000]
const durationS = Number(process.argv[2] ?? 60)
setFlagsFromString('--expose-gc')
const collectGarbage: () => void = runInNewContext('gc')

const readings: { atS: number; cpuS: number; heapMiB: number }[] = []
await using folder = await temporaryFolder()
const { updates } = await run({
  implementation: `${process.execPath} test/fixtures/planted/updating-member.ts {address} 0 0 {peers}`,
  nodes: NODES,
  updates: RATE,
  duration: durationS * 1000,
  bareRtt: false,
  out: folder.path,
  onProgress(progress) {
    if (progress.kind !== 'run' || progress.phase !== 'measuring') return
    const atS = progress.elapsedMs / 1000
    if (atS < (0.1 + 0.2 * readings.length) * durationS) return
    collectGarbage()
    const [{ user, system }, { heapUsed, arrayBuffers }] = [
      process.cpuUsage(),
      process.memoryUsage(),
    ]
    readings.push({
      atS,
      cpuS: (user + system) / 1e6,
      heapMiB: (heapUsed + arrayBuffers) / 2 ** 20,
    })
  },
})

const [first, last] = [readings[0], readings.at(-1)]
if (updates === undefined || first === undefined || last === undefined)
  throw new Error('nothing was measured')
const perSecond = (updates.latency.count - updates.latency.missing) / durationS
const cores = (last.cpuS - first.cpuS) / (last.atS - first.atS)
console.log(
  `${perSecond.toFixed(0)} deliveries/s on ${cores.toFixed(2)} cores; ${updates.latency.missing} missing`,
)
console.log(
  `live heap: ${readings.map(({ atS, heapMiB }) => `${heapMiB.toFixed(1)} MiB at ${atS.toFixed(0)} s`).join(', ')}`,
)
process.exitCode = cores / perSecond <= 0.5 / 20_000 && last.heapMiB < first.heapMiB + 10 ? 0 : 1
