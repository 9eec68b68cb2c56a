/** A JVM's memory, from async-profiler's allocation samples. It follows each sampled object until that is collected. */
import { join } from 'node:path'
import { parseJvmAllocations } from '../../../analysis/profiles/readers/jvm-stacks.ts'
import type { Finding } from '../../../analysis/records/findings/finding.ts'
import { thisMachine } from '../../machine/doctor/examine.ts'
import { messageOf, UserError } from '../../machine/errors.ts'
import { readText } from '../../machine/files/read.ts'
import { refuseFullDisk } from '../../machine/files/writable.ts'
import { requireAvailable } from '../../machine/tools/tool.ts'
import { asyncProfiler, sendCommand } from '../jvm/async-profiler.ts'
import { askJvm, jvmEnvironment, leftoverSocket } from '../jvm/attach.ts'
import { libraryPath, VERSION } from '../jvm/download.ts'
import { type MemoryProfiler, type Reading, watchReadings } from './memory-profiler.ts'

const INTERVAL_BYTES = 32 * 1024
/**
 * async-profiler follows at most 1,024 objects, and ignores further ones until a collection makes room. So the young
 * generation is limited to a quarter of that in samples, and live objects may take most of the rest.
 */
const SAMPLES = { young: 256, liveMax: 700, liveWanted: 400 } as const
/**
 * HotSpot 17 samples without bias only with G1 and without allocation buffers. With buffers and a small young generation
 * it overcounts by a third, and without them the serial collector's compiled code passes by the sampler. ZGC has no young
 * generation to limit. Which objects are live does not depend on the collector.
 * To check: leave out an option, and profile a member that keeps a known number of bytes.
 */
const FOR_SAMPLING = [
  ...['Serial', 'Parallel', 'Z', 'Shenandoah'].map((name) => `-XX:-Use${name}GC`),
  '-XX:+UseG1GC',
  '-XX:-UseTLAB',
]

/** The objects that a JVM makes before it starts an agent. */
const START_UP_BYTES = 1024 ** 2

const TOO_MANY: Finding = {
  code: 'samples-lost',
  message:
    'async-profiler could not follow all sampled objects, so recent ones are missing from the memory in use',
  advice: 'Use a shorter --duration.',
}

/** `scratch` takes the profiler's files. */
export async function jvmProfiler(
  scratch: string,
  note: (text: string) => void,
): Promise<MemoryProfiler> {
  requireAvailable(await asyncProfiler.availability(thisMachine()))
  await asyncProfiler.prepare?.(note)
  note('For exact samples, the JVM runs with G1 and a small young generation.')
  return samplingEvery(INTERVAL_BYTES, scratch)
}

function samplingEvery(intervalBytes: number, scratch: string): MemoryProfiler {
  const agent = `"-agentpath:${libraryPath()}=start,alloc=${intervalBytes},live,quiet,loglevel=error"`
  // The JVM reads this variable after its command line, so these options win.
  const _JAVA_OPTIONS = [
    process.env['_JAVA_OPTIONS'] ?? [],
    FOR_SAMPLING,
    `-Xmn${SAMPLES.young * intervalBytes}`,
  ]
    .flat()
    .join(' ')
  const environment = { ...jvmEnvironment([agent]), _JAVA_OPTIONS }
  return {
    name: 'async-profiler',
    version: VERSION,
    launch: { environment, leftovers: (pid) => [leftoverSocket(pid)] },
    watch: (target) =>
      watchReadings(target, (isLast) =>
        readJvm(target.pid, { intervalBytes, scratch, isLast }).catch((cause: unknown) => {
          throw new UserError(`async-profiler could not be read: ${messageOf(cause)}`, {
            suggestion:
              'It needs HotSpot 11 or later, and a start command that keeps JAVA_TOOL_OPTIONS.',
            cause,
          })
        }),
      ),
  }
}

type Request = { intervalBytes: number; scratch: string; isLast: boolean }

/** While the profiler runs, it reports allocations. Once stopped, it reports the sampled objects that are left. */
async function readJvm(pid: number, { intervalBytes, scratch, isLast }: Request): Promise<Reading> {
  const dump = async (action: 'dump' | 'stop', counter: 'total' | 'samples'): Promise<string> => {
    const path = join(scratch, 'stacks.txt')
    await sendCommand(pid, `${action},collapsed,${counter},ann,dot,file=${path}`)
    await refuseFullDisk(path)
    return await readText(path)
  }
  const allocations = parseJvmAllocations({ bytes: await dump('dump', 'total') })
  const reading = {
    profiles: [allocations],
    raw: [],
    warnings: [],
    intervalBytes,
    mayCountGarbage: true,
    atMs: performance.now(),
  }
  if (!isLast) return reading
  // Garbage counts as in use until it is collected, so the profiler must stop right after a collection. The JVM takes
  // queued commands in order and without a gap. The histogram ends with the bytes that are reachable.
  const [, bytes, histogram] = await Promise.all([
    askJvm(pid, 'jcmd', ['GC.run']),
    dump('stop', 'total'),
    askJvm(pid, 'inspectheap', ['-live']),
  ])
  const samples = await dump('dump', 'samples')
  const heap = parseJvmAllocations({ bytes, live: { samples, intervalBytes } })
  const profiles = [heap, allocations]
  const followed = samples.match(/\d+$/gm)?.reduce((sum, count) => sum + Number(count), 0) ?? 0
  const heapBytes = Number(/^Total\s+\d+\s+(\d+)/m.exec(histogram)?.[1] ?? 0)
  const heapTotal = heapBytes ? { bytes: heapBytes, unsampledBytes: START_UP_BYTES } : undefined
  if (followed <= SAMPLES.liveMax) return { ...reading, profiles, heapTotal }
  const coarserBytes = Math.max(2 * intervalBytes, Math.ceil(heapBytes / SAMPLES.liveWanted))
  const coarser = samplingEvery(coarserBytes, scratch)
  return { ...reading, profiles, heapTotal, warnings: [TOO_MANY], coarser }
}
