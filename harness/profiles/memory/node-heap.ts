/** Reads V8's sampling heap profiler in every thread of a Node.js process. */

import { formatDurationShort } from '../../../analysis/formatting/format.ts'
import type { HeapTotal } from '../../../analysis/profiles/metrics/memory-profiles.ts'
import { heapProfileOf } from '../../../analysis/profiles/readers/cpu-profile.ts'
import type { Finding } from '../../../analysis/records/findings/finding.ts'
import { mergeProfiles } from '../../../analysis/stacks/merge-profiles.ts'
import type { CaptureOptions } from '../../capture/record-capture.ts'
import type { Target } from '../../capture/target/target.ts'
import { UserError } from '../../machine/errors.ts'
import { viewOf } from '../../machine/views/view.ts'
import { waitFor } from '../../machine/wait.ts'
import type { Profiled } from '../backend.ts'
import type { InspectedThread } from '../inspector/inspector-client.ts'
import { InspectorSession, threadFileName } from '../inspector/inspector-session.ts'
import { sourceLocator } from '../source-maps.ts'
import type { MemoryProfiled, MemoryProfiler } from './memory-profiler.ts'
import { type MemorySampling, samplerOptions, samplingEnvironment } from './sampling-environment.ts'

type HeapNode = {
  readonly callFrame: { readonly functionName: string; readonly url?: string }
  readonly id: number
  readonly selfSize: number
  readonly children: readonly HeapNode[]
}

const BUFFERS = '(Buffers and ArrayBuffers, outside the heap)'

const INTERVAL_BYTES = 4096
const ALLOCATIONS_MS_MAX = 3000
/** For each thread: Node's start-up, which precedes the sampler, and compiled code, which it omits. */
const UNSAMPLED_BYTES = 6 * 1024 ** 2

const STARTED_LATE: Finding = {
  code: 'sampled-late',
  message: 'the memory in use includes only objects that were allocated during the capture',
  advice:
    'To see all of it, let swimbench start the program, with a command that keeps NODE_OPTIONS.',
}

const NO_ALLOCATIONS: Finding = {
  code: 'partly-observed',
  message:
    'allocations are not shown, because Node.js before version 20 forgets the samples of collected objects',
  advice: null,
}

export function nodeProfiler(): MemoryProfiler {
  return {
    name: 'inspector',
    version: process.versions.node,
    launch: {
      environment: samplingEnvironment({ intervalBytes: INTERVAL_BYTES, nodeView: 'heap' }),
    },
    async watch(target, options) {
      await using resources = new AsyncDisposableStack()
      const session = resources.use(await InspectorSession.open(target, options.signal))
      const isSampling = await session.main?.call('HeapProfiler.getSamplingProfile').then(
        () => true,
        () => false,
      )
      if (isSampling && !target.isOurs) {
        throw new UserError(`process ${target.pid} already runs V8's only heap sampler`, {
          suggestion: 'Draw the .heapprofile that it writes: swimbench flamegraph FILE',
        })
      }
      if (!isSampling) {
        // A worker that starts later may also exit before its sampler runs.
        session.onThread.started = (thread) => void startSampler(thread, 'heap').catch(() => {})
        await Promise.all([...session.threads].map((thread) => startSampler(thread, 'heap')))
      }
      const owned = resources.move()
      return {
        get ended() {
          return session.hasEnded ? 'target' : undefined
        },
        async stop() {
          const { warnings, ...views } = await readBothViews(session, target, options)
          const late = isSampling ? [] : [STARTED_LATE]
          // A sampler that started late may have missed any part of the heap.
          const heapTotal = isSampling ? views.heapTotal : undefined
          return {
            ...views,
            heapTotal,
            warnings: [...late, ...warnings, ...(await session.release())],
          }
        },
        [Symbol.asyncDispose]: () => owned.disposeAsync(),
      }
    },
  }
}

function startSampler(
  thread: InspectedThread,
  nodeView: MemorySampling['nodeView'],
): Promise<unknown> {
  const options = samplerOptions({ intervalBytes: INTERVAL_BYTES, nodeView })
  return thread.call('HeapProfiler.startSampling', options)
}

/** V8's one sampler has followed live objects until now, so allocations are sampled afterwards, under the same load. */
async function readBothViews(
  session: InspectorSession,
  target: Target,
  { durationMs, signal }: Pick<CaptureOptions, 'durationMs' | 'signal'>,
): Promise<MemoryProfiled> {
  const nothing = { profiles: [], raw: [], warnings: [], intervalBytes: INTERVAL_BYTES }
  if (!target.isAlive()) return nothing
  const heap = { ...(await readNodeSamples(session, 'heap')), heapTotal: await totalOf(session) }
  if (signal.aborted || session.hasEnded) return { ...nothing, ...heap }
  if (!(await keepsCollected(session))) return { ...nothing, ...heap, warnings: [NO_ALLOCATIONS] }
  const restart = async (thread: InspectedThread): Promise<void> => {
    await thread.call('HeapProfiler.stopSampling')
    await startSampler(thread, 'allocations')
  }
  await Promise.all([...session.threads].map(restart))
  const startedMs = performance.now()
  await waitFor(Math.min(durationMs, ALLOCATIONS_MS_MAX), signal)
  const durationS = (performance.now() - startedMs) / 1000
  const allocations = await readNodeSamples(session, 'allocations')
  const afterScenario: Finding = {
    code: 'allocations-after-scenario',
    message: `the allocations are those of the ${formatDurationShort(Math.round(durationS))} after the scenario, because V8 cannot sample them together with live memory`,
    advice: null,
  }
  return {
    ...nothing,
    heapTotal: heap.heapTotal,
    profiles: [...heap.profiles, ...allocations.profiles.map((one) => ({ ...one, durationS }))],
    raw: [...heap.raw, ...allocations.raw],
    warnings: target.faults?.hasScenario ? [afterScenario] : [],
  }
}

/** `kind` says how the sampler was started. V8 collects garbage before it answers. */
export async function readNodeSamples(
  session: InspectorSession,
  kind: MemorySampling['nodeView'],
): Promise<Pick<Profiled, 'profiles' | 'raw'>> {
  if (kind === 'allocations' && !(await keepsCollected(session))) return { profiles: [], raw: [] }
  const locate = sourceLocator(Date.now(), viewOf(session.pid))
  const read = async (thread: InspectedThread) => {
    const { profile } = (await thread.call('HeapProfiler.getSamplingProfile')) as {
      profile: { head: HeapNode }
    }
    const buffers = kind === 'heap' ? [await buffersOf(thread)] : []
    const head = {
      ...profile.head,
      children: [...profile.head.children.map(withBuiltInsCharged), ...buffers],
    }
    const parsed = heapProfileOf({ head }, { thread: thread.name, locate })
    const name = `${threadFileName(thread)}-${kind}.heapprofile`
    return { parsed, raw: { name, content: JSON.stringify(profile) } }
  }
  const results = await Promise.all([...session.threads].map(read))
  const profiles = results.flatMap(({ parsed }) => (parsed ? [{ ...parsed, kind }] : []))
  return { profiles: mergeProfiles('', profiles), raw: results.map(({ raw }) => raw) }
}

/** What V8's built-in functions allocate, such as `push` or `JSON.parse`, counts for the script that calls them. */
export function withBuiltInsCharged(node: HeapNode): HeapNode {
  const children = node.children.map(withBuiltInsCharged)
  if (!node.callFrame.url) return { ...node, children }
  let { selfSize } = node
  const takeFrom = (child: HeapNode): HeapNode => {
    if (child.callFrame.url) return child
    selfSize += child.selfSize
    return { ...child, selfSize: 0, children: child.children.map(takeFrom) }
  }
  const rest = children.map(takeFrom)
  return { ...node, selfSize, children: rest }
}

/** The sampler sees only the small objects that refer to this memory, so it gets a node of its own. */
async function buffersOf(thread: InspectedThread): Promise<HeapNode> {
  const selfSize = await numberOf(thread, 'process.memoryUsage().arrayBuffers')
  return { id: -1, callFrame: { functionName: BUFFERS }, selfSize, children: [] }
}

/** An older V8 ignores the options that make its sampler keep the objects that were collected. */
async function keepsCollected({ main }: InspectorSession): Promise<boolean> {
  return main !== undefined && (await numberOf(main, 'parseInt(process.versions.node)')) >= 20
}

const USED_BYTES = '((use) => use.heapUsed + use.arrayBuffers)(process.memoryUsage())'
const YOUNG_BYTES = `(process.getBuiltinModule?.('node:v8') ?? require('node:v8')).getHeapSpaceStatistics()
  .reduce((sum, space) => sum + (space.space_name.startsWith('new_') ? space.space_used_size : 0), 0)`

/**
 * V8's own count of the heaps and buffers of all threads. Reading the samples has collected the garbage, and what has
 * arisen since then is in the young generation.
 */
async function totalOf({ threads }: InspectorSession): Promise<HeapTotal | undefined> {
  const total = { bytes: 0, unsampledBytes: 0 }
  for (const thread of threads) {
    const expression = `[${YOUNG_BYTES}, ${USED_BYTES}]`
    const params = { expression, includeCommandLineAPI: true, returnByValue: true }
    const { result } = (await thread.call('Runtime.evaluate', params)) as {
      result: { value?: [number, number] }
    }
    if (!Array.isArray(result.value)) return undefined
    total.unsampledBytes += UNSAMPLED_BYTES + result.value[0]
    total.bytes += result.value[1]
  }
  return total
}

async function numberOf(thread: InspectedThread, expression: string): Promise<number> {
  const { result } = (await thread.call('Runtime.evaluate', { expression })) as {
    result: { value?: number }
  }
  return result.value ?? 0
}
