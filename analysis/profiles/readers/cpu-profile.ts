/**
 * Parses V8's `.cpuprofile` and `.heapprofile`, which describe one thread. A sample lasts until the next one, as in Chromium's tools.
 * Any input yields a profile, and the parts that could not be used are counted in its problems.
 */

import { parseJson } from '../../readers/logs/fields.ts'
import { ANONYMOUS, shortFile } from '../../stacks/frame-name.ts'
import type { Profile } from '../../stacks/profile.ts'
import {
  type FrameInput,
  ProfileBuilder,
  type ThreadBuilder,
} from '../../stacks/profile-builder.ts'
import { type SourceLocator, withClass } from '../../stacks/source-position.ts'
import { systemCallFrom } from '../../stacks/system-calls.ts'
import { callsOwnWait, IDLE } from '../../stacks/waiting.ts'
import { finite, numbers, record } from './json-values.ts'
import { currentCpuProfile, flatNodes, isOldCpuProfile, timesOf } from './old-cpu-profile.ts'
import type { TimedSample } from './period-profile.ts'

export type CpuProfileOptions = {
  readonly thread: string
  readonly tid?: number
  readonly title?: string
  readonly locate?: SourceLocator
  /** Every sample gets the mean interval, and consecutive samples of one stack are as uncertain as a single one. */
  readonly joinsStreaks?: boolean
}

type Node = {
  readonly name: string
  frame: number
  readonly hits: number
  parent: number | undefined
  /** Its own samples are idle time, although those of its callees may not be. */
  readonly isIdleItself?: boolean
}
type Nodes = Map<number, Node>
type Hit = (id: number, weight: number, samples: number, squares?: number) => void

/** Before Node 16, its own modules were named like this, while a program's files had absolute paths. */
const OLD_NODE_MODULE =
  /^(_(?:http|stream|tls)_\w+|assert|async_hooks|bootstrap_node|buffer|child_process|cluster|console|crypto|dgram|dns|domain|events|fs|https?|inspector|module|net|node|os|path|perf_hooks|querystring|readline|stream|string_decoder|timers|tls|tty|url|util|v8|vm|zlib)\.js$/

const MAY_BE_IDLE = 'samples in (program) may be idle time, which this profile does not mark'

export function parseCpuProfile(text: string, options: CpuProfileOptions): Profile {
  return cpuProfileOf(parseJson(text), options)
}

export function cpuProfileOf(json: unknown, options: CpuProfileOptions): Profile {
  const builder = new ProfileBuilder('wall')
  const { title = options.thread } = options
  const thread = builder.thread(options.thread, options.tid)
  const input = currentForm(json)
  if (!Array.isArray(input['nodes'])) {
    builder.problem('not a V8 CPU profile')
    return builder.build({ title, unit: 'samples', durationS: undefined })
  }
  const nodes = readNodes(input['nodes'], builder, options.locate)
  const hit = hitRecorder(nodes, thread, builder)
  const startUs = finite(input['startTime'])
  const endUs = Math.max(startUs, finite(input['endTime']))
  const durationS = (endUs - startUs) / 1e6
  const samples = numbers(input['samples'])
  const deltas = numbers(input['timeDeltas'])
  if (samples.length === 0 || samples.length !== deltas.length) {
    const unit = addHits(hitCounts(nodes, samples), hit, durationS)
    return builder.build({ title, unit, counts: 'samples', durationS: durationS || undefined })
  }
  builder.problem(MAY_BE_IDLE, unmarkedIdleCount(samples, nodes))
  if (options.joinsStreaks && durationS > 0) {
    addStreaks(samples, hit, durationS / samples.length)
    return builder.build({ title, unit: 'seconds', counts: 'samples', durationS })
  }
  let timeUs = startUs
  const timed = samples.map((id, index) => {
    timeUs += deltas[index] ?? 0
    return { id, atUs: timeUs }
  })
  // V8 does not always emit samples in time order.
  timed.sort((a, b) => a.atUs - b.atUs)
  for (const [index, { id, atUs }] of timed.entries())
    hit(id, Math.max(0, (timed[index + 1]?.atUs ?? endUs) - atUs) / 1e6, 1)
  return builder.build({
    title,
    unit: 'seconds',
    counts: 'samples',
    durationS: durationS || undefined,
  })
}

/** The samples of a profile that V8 has just made, whose times are on CLOCK_MONOTONIC. Each gets the mean interval. */
export function timedCpuSamples(json: unknown, tid: number, locate?: SourceLocator): TimedSample[] {
  const input = record(json)
  const builder = new ProfileBuilder('wall')
  const nodes = readNodes(Array.isArray(input['nodes']) ? input['nodes'] : [], builder, locate)
  const { frames } = builder.build({ title: '', unit: 'samples', durationS: undefined })
  const stacks = new Map<number | undefined, readonly FrameInput[]>()
  // V8 lists a caller before its callees.
  for (const [id, { frame, parent }] of nodes)
    stacks.set(id, (stacks.get(parent) ?? []).concat(frames[frame] ?? []))
  const [samples, deltas] = [numbers(input['samples']), numbers(input['timeDeltas'])]
  let timeUs = finite(input['startTime'])
  const weightS = (finite(input['endTime']) - timeUs) / 1e6 / samples.length
  return samples.map((id, index) => {
    timeUs += deltas[index] ?? 0
    return { tid, atS: timeUs / 1e6, weightS, stack: stacks.get(id) ?? [] }
  })
}

/** Undefined unless `json` is a sampling heap profile. It estimates the bytes in use, and does not count objects. */
export function heapProfileOf(json: unknown, options: CpuProfileOptions): Profile | undefined {
  const head = record(unwrapped(json)['head'])
  if (typeof head['selfSize'] !== 'number') return undefined
  const builder = new ProfileBuilder('heap')
  const flat = flatNodes(head)
  const hit = hitRecorder(
    readNodes(flat, builder, options.locate),
    builder.thread(options.thread, options.tid),
    builder,
  )
  for (const { id, selfSize } of flat) if (selfSize > 0) hit(id, selfSize, 1)
  const { title = options.thread } = options
  return builder.build({
    title,
    unit: 'bytes',
    counts: 'records',
    durationS: undefined,
    intervalBytes: heapInterval(unwrapped(json)['samples']),
  })
}

/** The default of `node --heap-prof`, which is coarser than that of DevTools. */
const HEAP_INTERVAL_BYTES_MAX = 512 * 1024

/** V8 does not state its interval, but it scales the sample of a small object up to about that size. */
function heapInterval(samples: unknown): number | undefined {
  if (!Array.isArray(samples)) return undefined
  const sizes = samples.map((sample) => finite(record(sample)['size'])).filter((size) => size > 0)
  if (sizes.length === 0) return undefined
  return sizes.reduce((least, size) => Math.min(least, size), HEAP_INTERVAL_BYTES_MAX)
}

/** The hits by node, as the nodes state them or else as the samples do. */
function hitCounts(nodes: Nodes, samples: readonly number[]): Map<number, number> {
  const counts = new Map([...nodes].map(([id, { hits }]) => [id, hits]))
  if ([...counts.values()].some((hits) => hits > 0)) return counts
  for (const id of samples) counts.set(id, (counts.get(id) ?? 0) + 1)
  return counts
}

/** For a profile without the times of its samples. Every hit gets the same duration. */
function addHits(counts: Map<number, number>, hit: Hit, durationS: number): 'samples' | 'seconds' {
  let hits = 0
  for (const count of counts.values()) hits += count
  const seconds = durationS > 0 && hits > 0 ? durationS / hits : undefined
  for (const [id, count] of counts) hit(id, count * (seconds ?? 1), count)
  return seconds === undefined ? 'samples' : 'seconds'
}

/** Some versions of Node do not tell V8 when they wait, and all that time is then in `(program)`. */
function unmarkedIdleCount(samples: readonly number[], nodes: Nodes): number {
  const countOf = (name: string) => samples.filter((id) => nodes.get(id)?.name === name).length
  const count = countOf('(program)')
  return count > samples.length / 4 && countOf(IDLE) === 0 ? count : 0
}

function addStreaks(samples: readonly number[], hit: Hit, intervalS: number): void {
  let count = 0
  samples.forEach((id, index) => {
    count += 1
    if (samples[index + 1] === id) return
    hit(id, count * intervalS, count, (count * intervalS) ** 2)
    count = 0
  })
}

/** Maps V8's nodes to nodes of the thread's stack tree. Each is resolved when it is first hit. */
function hitRecorder(nodes: Nodes, thread: ThreadBuilder, builder: ProfileBuilder): Hit {
  const treeNodeById = new Map<number, number>()
  return (id, weight, samples, squares) => {
    if (samples === 0) return
    if (!nodes.has(id)) return builder.problem('samples that refer to a missing stack')
    // A set, because the parents of a damaged profile may form a cycle.
    const path = new Set<number>()
    let at: number | undefined = id
    while (at !== undefined && !treeNodeById.has(at) && !path.has(at)) {
      path.add(at)
      at = nodes.get(at)?.parent
    }
    let treeNode = treeNodeById.get(at ?? Number.NaN) ?? 0
    for (const each of [...path].reverse()) {
      const frame = nodes.get(each)?.frame ?? -1
      if (frame >= 0) treeNode = thread.child(treeNode, frame)
      treeNodeById.set(each, treeNode)
    }
    if (nodes.get(id)?.isIdleItself)
      treeNode = thread.child(treeNode, builder.frame({ name: IDLE, file: '', line: 0 }))
    thread.hit(treeNode, weight, samples, squares)
  }
}

function readNodes(
  input: readonly unknown[],
  builder: ProfileBuilder,
  locate: SourceLocator = (position) => position,
): Nodes {
  const systemCalls = new Map<number, FrameInput | undefined>()
  const nativeNodes: Node[] = []
  const nodes: Nodes = new Map()
  for (const each of input) {
    const { id, callFrame, hitCount, parent } = record(each)
    if (typeof id !== 'number') {
      builder.problem('nodes without an id')
      continue
    }
    const { functionName, url, lineNumber, columnNumber } = record(callFrame)
    const name = typeof functionName === 'string' ? functionName : ''
    const hits = Number.isSafeInteger(hitCount) ? Math.max(0, Number(hitCount)) : 0
    const parentId = typeof parent === 'number' ? parent : undefined
    if (name === '(root)') {
      nodes.set(id, { name, frame: -1, hits, parent: parentId })
      continue
    }
    // V8 counts lines from zero, and uses −1 for code without a position.
    const source = locate({
      url: typeof url === 'string' ? url : '',
      line: Math.max(0, Math.floor(finite(lineNumber)) + 1),
      column: finite(columnNumber) + 1,
    })
    systemCalls.set(id, systemCallFrom(name, source.url))
    const file = shortFile(source.url.replace(OLD_NODE_MODULE, 'node:$1'))
    const frame = builder.frame({
      name: withClass(name, source.className) || ANONYMOUS,
      file,
      line: file === '' ? 0 : source.line,
    })
    const node = { name, frame, hits, parent: parentId, isIdleItself: callsOwnWait({ name, file }) }
    nodes.set(id, node)
    // V8's own entries, such as `(garbage collector)`, are in parentheses and do not match.
    if (url === '' && name === functionName && /^(?:[a-z]\w*)?$/.test(name)) nativeNodes.push(node)
  }
  for (const each of input) {
    const { id, children } = record(each)
    for (const child of numbers(children)) {
      const node = nodes.get(child)
      if (node !== undefined && typeof id === 'number') node.parent = id
    }
  }
  for (const node of nativeNodes) {
    const call = systemCalls.get(node.parent ?? Number.NaN)
    if (call !== undefined) node.frame = builder.frame(call)
  }
  return nodes
}

/** The inspector's response wraps the profile: `{result: {profile}}` or `{profile}`. */
function unwrapped(json: unknown): Record<string, unknown> {
  const value = record(json)
  const inner = record(record(value['result'])['profile'] ?? value['profile'])
  return Array.isArray(inner['nodes']) || 'head' in inner ? inner : value
}

function currentForm(json: unknown): Record<string, unknown> {
  const profile = unwrapped(json)
  if (isOldCpuProfile(profile)) return currentCpuProfile(profile)
  // A few versions already had the list of nodes, and still had timestamps.
  const stamps = profile['timeDeltas'] === undefined ? numbers(profile['timestamps']) : []
  return stamps.length > 1 ? { ...profile, ...timesOf(stamps) } : profile
}
