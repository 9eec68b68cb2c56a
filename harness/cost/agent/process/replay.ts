/** Gives a new member the recorded inputs, without its peers, to measure its instructions, CPU time or memory. */
import { once } from 'node:events'
import { getPriority } from 'node:os'
import { GCProfiler, getHeapStatistics, setFlagsFromString } from 'node:v8'
import { cpuSeconds } from './cpu-seconds.ts'
import {
  type CountedPhase,
  type RecordedPhase,
  type Setup,
  type Step,
  WARM_LINE,
  type WeighedPhase,
} from './job.ts'
import type { Build } from './load-build.ts'
import { VirtualMember } from './virtual-member.ts'

/** With few passes, the seed decides whether some much-used functions have been optimized yet. */
const WARM_UP_PASSES = 8
const TIMED_PASSES = 3

/** Returns the bytes that the member sent. */
export function replay(member: VirtualMember, steps: readonly Step[]): number {
  member.sentBytes = 0
  // An iterator would add its own instructions and allocations to every step.
  for (let index = 0; index < steps.length; index++) member.take(steps[index] as Step)
  return member.sentBytes
}

/**
 * Under Callgrind, every second dump has exactly one phase.
 *
 * The counted code is optimized, as in a real agent: interpreted code gives the wrong sign for a change that replaces a
 * built-in function with a loop. Compiling costs more than the work itself, at times that depend on the seed. So other
 * members do the same work first, and the compilers are then switched off.
 */
export async function count(
  build: Build,
  setup: Setup,
  phases: readonly RecordedPhase[],
): Promise<CountedPhase[]> {
  // They stay reachable, because V8 discards the code that refers to a collected object.
  const members: VirtualMember[] = []
  for (let pass = 0; pass <= WARM_UP_PASSES; pass++)
    members.push(await VirtualMember.open(build, setup))
  for (const member of members.slice(1)) {
    for (const { steps } of phases) replay(member, steps)
  }
  stopCompilers()
  // The young generation then has room for all phases.
  globalThis.gc?.({ type: 'minor' })
  // The harness now starts the instrumentation, and then closes stdin.
  process.stdout.write(`\n${WARM_LINE}\n`)
  await once(process.stdin.resume(), 'end')
  return phases.map(({ steps }) => countPhase(members[0] as VirtualMember, steps))
}

function countPhase(member: VirtualMember, steps: readonly Step[]): CountedPhase {
  const collections = new GCProfiler()
  collections.start()
  const startBytes = usedBytes()
  getPriority()
  const sentBytes = replay(member, steps)
  getPriority()
  const grownBytes = usedBytes() - startBytes
  return { sentBytes, allocatedBytes: grownBytes + freedBytes(collections) }
}

/** The CPU time of the fastest of a few passes. The first ones are mostly compilation. */
export async function time(
  build: Build,
  setup: Setup,
  phases: readonly RecordedPhase[],
): Promise<number> {
  let fastestS = Number.POSITIVE_INFINITY
  for (let pass = 0; pass < TIMED_PASSES; pass++) {
    const member = await VirtualMember.open(build, setup)
    const startS = cpuSeconds()
    for (const { steps } of phases) replay(member, steps)
    fastestS = Math.min(fastestS, cpuSeconds() - startS)
  }
  return fastestS
}

/** Without a warm-up, so that the caches of modules count, and without compilers, whose code is on the heap too. */
export async function weigh(
  build: Build,
  setup: Setup,
  phases: readonly RecordedPhase[],
): Promise<WeighedPhase[]> {
  stopCompilers()
  const emptyBytes = liveBytes()
  const member = await VirtualMember.open(build, setup)
  return phases.map(({ steps }) => {
    const sentBytes = replay(member, steps)
    return { sentBytes, liveBytes: liveBytes() - emptyBytes }
  })
}

export function stopCompilers(): void {
  for (const tier of ['sparkplug', 'maglev', 'turbofan']) setFlagsFromString(`--no-${tier}`)
}

/** V8's heap, and the contents of array buffers. */
function usedBytes(): number {
  const heap = getHeapStatistics()
  return heap.used_heap_size + heap.external_memory
}

function liveBytes(): number {
  // Array buffers that one collection finds dead are accounted for in the next.
  globalThis.gc?.()
  globalThis.gc?.()
  return usedBytes()
}

function freedBytes(collections: GCProfiler): number {
  let bytes = 0
  for (const { beforeGC, afterGC } of collections.stop().statistics) {
    bytes += beforeGC.heapStatistics.usedHeapSize + beforeGC.heapStatistics.externalMemory
    bytes -= afterGC.heapStatistics.usedHeapSize + afterGC.heapStatistics.externalMemory
  }
  return bytes
}
