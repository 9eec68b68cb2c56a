/**
 * Converts the older `.cpuprofile` of Chrome before version 55, Node before version 8 and the v8-profiler packages to
 * the current one. It has a tree of nodes under `head`, the time of each sample, and lines that count from 1.
 */
import { finite, numbers, record } from './json-values.ts'

type Json = Record<string, unknown>
type FlatNode = Json & { readonly id: number; readonly hitCount: number; readonly selfSize: number }

/** No profiler samples this rarely, so a longer interval means that the times are in a smaller unit. */
const INTERVAL_US_MAX = 500_000

export function isOldCpuProfile(profile: Json): boolean {
  const { children, selfSize } = record(profile['head'])
  // V8's heap profiles have the same tree, with sizes.
  return Array.isArray(children) && selfSize === undefined
}

export function currentCpuProfile(profile: Json): Json {
  const nodes = flatNodes(record(profile['head']))
  const samples = numbers(profile['samples'])
  const stamps = numbers(profile['timestamps'])
  if (samples.length > 1 && stamps.length >= samples.length)
    return { nodes, samples, ...timesOf(stamps.slice(0, samples.length)) }
  const count = samples.length || nodes.reduce((sum, { hitCount }) => sum + hitCount, 0)
  let durationUs = Math.max(0, finite(profile['endTime']) - finite(profile['startTime'])) * 1e6
  // Chrome wrote seconds. Other programs wrote milliseconds or microseconds.
  for (let step = 0; step < 2 && durationUs > count * INTERVAL_US_MAX; step++) durationUs /= 1000
  return { nodes, samples, startTime: 0, endTime: durationUs }
}

/**
 * The time fields for timestamps in microseconds. The last sample gets the mean interval, because `endTime` may be cut
 * to whole seconds or be on another clock.
 */
export function timesOf(stamps: readonly number[]): Json {
  const [first = 0] = stamps
  const last = stamps.at(-1) ?? 0
  return {
    startTime: first,
    endTime: last + (last - first) / Math.max(1, stamps.length - 1),
    timeDeltas: stamps.map((stamp, at) => stamp - (stamps[at - 1] ?? first)),
  }
}

/** Lists the nodes of a tree. Heap profiles still have this form. */
export function flatNodes(head: Json): FlatNode[] {
  const nodes: FlatNode[] = []
  // A loop, because a tree can be deeper than the call stack.
  const pending: { readonly node: Json; readonly parent?: number }[] = [{ node: head }]
  for (let next = pending.pop(); next !== undefined; next = pending.pop()) {
    const { node, parent } = next
    // The oldest files have neither ids nor samples that would refer to them.
    const id = typeof node['id'] === 'number' ? node['id'] : -1 - nodes.length
    nodes.push({
      id,
      parent,
      hitCount: hitsOf(node),
      selfSize: finite(node['selfSize']),
      callFrame: callFrameOf(node),
    })
    const children = Array.isArray(node['children']) ? node['children'] : []
    for (const child of children.toReversed()) pending.push({ node: record(child), parent: id })
  }
  return nodes
}

/** The oldest files state only milliseconds, and were sampled once per millisecond. */
function hitsOf({ hitCount, selfSamplesCount, selfTime }: Json): number {
  return Math.max(0, Math.round(finite(hitCount ?? selfSamplesCount ?? selfTime)))
}

function callFrameOf(node: Json): unknown {
  return (
    node['callFrame'] ?? {
      functionName: node['functionName'] === '(anonymous function)' ? '' : node['functionName'],
      url: node['url'] ?? node['scriptName'],
      lineNumber: finite(node['lineNumber']) - 1,
      columnNumber: finite(node['columnNumber']) - 1,
    }
  )
}
