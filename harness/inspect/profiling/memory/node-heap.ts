/** Reads V8's sampling heap profiler in every thread of a Node.js process. */
import { mergeProfiles } from '../../../../analysis/metrics/profiles/merge-profiles.ts'
import { heapProfileOf } from '../../../../analysis/readers/profiles/cpu-profile.ts'
import type { InspectedThread } from '../inspector/inspector-client.ts'
import { type InspectorSession, threadFileName } from '../inspector/inspector-session.ts'
import { sourceLocator } from '../source-maps.ts'
import type { Snapshot } from './pprof-endpoint.ts'
import type { MemorySampling } from './sampling-environment.ts'

type HeapNode = { readonly children: readonly object[] }

const BUFFERS = '(Buffers and ArrayBuffers, outside the heap)'

/** `kind` says how the sampler was started. V8 collects garbage before it answers. */
export async function readNodeSamples(
  { threads }: InspectorSession,
  kind: MemorySampling['nodeView'],
): Promise<Snapshot> {
  const locate = sourceLocator()
  const read = async (thread: InspectedThread) => {
    const { profile } = (await thread.call('HeapProfiler.getSamplingProfile')) as {
      profile: { head: HeapNode }
    }
    const buffers = kind === 'heap' ? [await buffersOf(thread)] : []
    const head = { ...profile.head, children: [...profile.head.children, ...buffers] }
    const parsed = heapProfileOf({ head }, { thread: thread.name, locate })
    const name = `${threadFileName(thread)}-${kind}.heapprofile`
    return { parsed, raw: { name, content: JSON.stringify(profile) } }
  }
  const results = await Promise.all([...threads].map(read))
  const profiles = results.flatMap(({ parsed }) => (parsed ? [{ ...parsed, kind }] : []))
  return { profiles: mergeProfiles('', profiles), raw: results.map(({ raw }) => raw) }
}

/** The sampler sees only the small objects that refer to this memory, so it gets a node of its own. */
async function buffersOf(thread: InspectedThread): Promise<object> {
  const expression = 'process.memoryUsage().arrayBuffers'
  const { result } = (await thread.call('Runtime.evaluate', { expression })) as {
    result: { value?: number }
  }
  const selfSize = result.value ?? 0
  return { id: -1, callFrame: { functionName: BUFFERS }, selfSize, children: [] }
}
