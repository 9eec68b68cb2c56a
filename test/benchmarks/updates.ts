/**
 * The harness's own CPU time and memory at 20,000 deliveries a second, in a real run of 11 members. The targets are half
 * a core, and a heap that does not grow. CPU time is divided by the deliveries, so a busy machine does not
 * flatter it.
 *
 *     npm run bench -- updates [SECONDS]
 */
import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { run } from '../../harness/library/api.ts'
import { temporaryFolder } from '../../harness/machine/files/temporary-folder.ts'

const [NODES, RATE] = [11, 2000]
const durationS = Number(process.argv[2] ?? 60)
setFlagsFromString('--expose-gc')
const collectGarbage: () => void = runInNewContext('gc')

function cpuS(): number {
  const { user, system } = process.cpuUsage()
  return (user + system) / 1e6
}

const heapsMiB: number[] = []
const cpuAt: Record<string, number> = {}
let collectingS = 0
await using folder = await temporaryFolder()
const { updates } = await run({
  implementation: `${process.execPath} test/fixtures/planted/updating-member.ts {address} 0 0 {peers}`,
  nodes: NODES,
  updates: RATE,
  duration: durationS * 1000,
  warmup: 0,
  bareRtt: false,
  out: folder.path,
  onProgress(progress) {
    if (progress.kind !== 'run') return
    cpuAt[progress.phase] ??= cpuS()
    const isDue = progress.elapsedMs >= (0.3 + 0.3 * heapsMiB.length) * durationS * 1000
    if (progress.phase !== 'measuring' || !isDue) return
    const beforeS = cpuS()
    collectGarbage()
    collectingS += cpuS() - beforeS
    const { heapUsed, arrayBuffers } = process.memoryUsage()
    heapsMiB.push((heapUsed + arrayBuffers) / 2 ** 20)
  },
})

const { count = 0, missing = 0 } = updates?.latency ?? {}
const usedS = Number(cpuAt['recording']) - Number(cpuAt['measuring']) - collectingS
const cores = (20_000 * usedS) / (count - missing)
console.log(`${cores.toFixed(2)} cores per 20,000 deliveries/s; ${missing} of ${count} missing`)
console.log(`live heap: ${heapsMiB.map((mebibytes) => mebibytes.toFixed(1)).join(', ')} MiB`)
process.exitCode = cores <= 0.5 && Number(heapsMiB.at(-1)) < Number(heapsMiB[0]) + 10 ? 0 : 1
