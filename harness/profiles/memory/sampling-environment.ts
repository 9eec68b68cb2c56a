/** The environment that makes Go and Node.js sample allocations from their start. Other runtimes ignore it. */
import { PROFILED_VARIABLE } from '../../cluster/adapted/start-member.ts'
import { ON_ANY_PORT } from '../inspector/node-process.ts'

export type MemorySampling = {
  /** The mean distance between two samples. With 1, Go records every allocation. */
  readonly intervalBytes: number
  /** V8 has one sampler, which either forgets collected objects or keeps them. Go always gives both. */
  readonly nodeView: 'heap' | 'allocations'
}

/** For short phases. Go runs several times slower. */
export const EVERY_ALLOCATION: MemorySampling = { intervalBytes: 1, nodeView: 'allocations' }

/** V8 stores and reports each sample, where Go only adds it to the sum of its stack. */
const NODE_INTERVAL_BYTES_MIN = 1024

/** For `ToolLaunch.environment`. The user's own options are kept. */
export function samplingEnvironment(sampling: MemorySampling): Record<string, string> {
  const { GODEBUG, NODE_OPTIONS } = process.env
  // Node runs this in every thread. A session that is collected would stop its sampler, so it is kept in a global.
  const preload = `import { Session } from "node:inspector"
const session = globalThis[Symbol.for("swimbench.sampler")] = new Session()
session.connect()
session.post("HeapProfiler.startSampling", ${JSON.stringify(samplerOptions(sampling))})`
  const importOption = `--import=data:text/javascript,${encodeURIComponent(preload)}`
  return {
    [PROFILED_VARIABLE]: sampling.nodeView,
    GODEBUG: [GODEBUG || [], `memprofilerate=${sampling.intervalBytes}`].flat().join(','),
    NODE_OPTIONS: [NODE_OPTIONS || [], ON_ANY_PORT, importOption].flat().join(' '),
  }
}

/** The parameters of the inspector's `HeapProfiler.startSampling`. */
export function samplerOptions({ intervalBytes, nodeView }: MemorySampling) {
  return {
    samplingInterval: Math.max(intervalBytes, NODE_INTERVAL_BYTES_MIN),
    includeObjectsCollectedByMajorGC: nodeView === 'allocations',
    includeObjectsCollectedByMinorGC: nodeView === 'allocations',
  }
}
