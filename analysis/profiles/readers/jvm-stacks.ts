/** Reads the collapsed stacks that async-profiler writes with the options `threads,ann,lib,dot`. */
import { linesOf } from '../../records/text-lines.ts'
import { JVM_FILE } from '../../stacks/code-origin.ts'
import { javaName, type NamedFrame, nativeName } from '../../stacks/frame-name.ts'
import { KERNEL_FILE } from '../../stacks/layers.ts'
import type { Profile, Tier } from '../../stacks/profile.ts'
import { ProfileBuilder } from '../../stacks/profile-builder.ts'
import { KERNEL_ENTRY, native } from './perf-frames.ts'

const TIERS: Readonly<Record<string, Tier>> = {
  0: 'interpreted',
  1: 'compiled',
  j: 'compiled',
  i: 'inlined',
}

/**
 * `totals` has the same stacks with their nanoseconds. Without perf events, the profiler's timer fires only at the scheduler's
 * ticks, so that a sample may stand for dozens of intervals.
 */
export function parseJvmStacks(
  text: string,
  frequencyHz: number,
  durationS: number,
  totals = '',
): Profile {
  const builder = new ProfileBuilder('on-cpu')
  const [countOf, nanosecondsOf] = [numbersByStack(text), numbersByStack(totals)]
  const frameCache = new Map<string, { id: number; tier: Tier | undefined } | undefined>()
  for (const line of linesOf(text)) {
    const [, name = '', tid, stack = '', digits] =
      /^\[(?:(.*?) )?tid=(\d{1,10})\];(.*) (\d{1,15})$/.exec(line) ?? []
    if (digits === undefined) {
      if (line !== '') builder.problem('unrecognized lines')
      continue
    }
    // These threads start and stop the profiler.
    if (name === 'Attach Listener' || name === 'Async-profiler Timer') continue
    const count = Number(digits)
    const ids = stack.split(';').flatMap((frameText) => {
      if (!frameCache.has(frameText)) {
        const frame = frameOf(frameText)
        frameCache.set(frameText, frame && { id: builder.frame(frame), tier: frame.tier })
      }
      const { id, tier } = frameCache.get(frameText) ?? {}
      if (id !== undefined && tier !== undefined) builder.ran(id, tier, count)
      return id ?? []
    })
    const thread = builder.thread(name, Number(tid))
    const key = line.slice(0, line.lastIndexOf(' '))
    const sampleS = (nanosecondsOf.get(key) ?? 0) / 1e9 / (countOf.get(key) ?? 1)
    thread.hit(thread.stack(ids), sampleS > 0 ? count * sampleS : count / frequencyHz, count)
  }
  return builder.build({ title: '', unit: 'seconds', counts: 'samples', durationS })
}

/** The stacks of one dump of allocation samples, with their bytes. Each ends in the class of the object. */
export type JvmAllocations = {
  readonly bytes: string
  /** If the dump is of live objects: the same stacks with their numbers of samples, and the mean distance between two. */
  readonly live?: { readonly samples: string; readonly intervalBytes: number }
}

/**
 * async-profiler scales allocations up itself, but gives a live sample only the size of its own object. An object of s
 * bytes is sampled with the probability 1 − exp(−s / interval), so dividing by that estimates all objects of its stack.
 */
export function parseJvmAllocations({ bytes, live }: JvmAllocations): Profile {
  const builder = new ProfileBuilder(live ? 'heap' : 'allocations')
  const samples = numbersByStack(live?.samples ?? '')
  for (const [stack, total] of numbersByStack(bytes)) {
    const sizeBytes = total / (samples.get(stack) ?? 1)
    const probability = live ? -Math.expm1(-sizeBytes / live.intervalBytes) : 1
    // Without the class, a stack ends in the method that allocates, as in other languages.
    const texts = stack.split(';')
    const frames = (texts.length > 1 ? texts.slice(0, -1) : texts).flatMap(
      (one) => frameOf(one) ?? [],
    )
    const thread = builder.thread('')
    const node = thread.stack(frames.map((frame) => builder.frame(frame)))
    thread.hit(node, Math.round(total / probability), 1)
  }
  return builder.build({ title: '', unit: 'bytes', counts: 'records', durationS: undefined })
}

function numbersByStack(text: string): Map<string, number> {
  const numbers = new Map<string, number>()
  for (const [, stack = '', digits] of text.matchAll(/^(.+) ([1-9]\d{0,14})$/gm))
    numbers.set(stack, (numbers.get(stack) ?? 0) + Number(digits))
  return numbers
}

export function frameOf(text: string): NamedFrame | undefined {
  const [, bare = text, mark] = /^(.*)_\[([01jik])\]$/.exec(text) ?? []
  if (mark === 'k')
    return KERNEL_ENTRY.test(bare) ? undefined : native(nativeName(bare), KERNEL_FILE)
  if (mark !== undefined)
    return { name: javaName(bare), file: JVM_FILE, line: 0, tier: TIERS[mark] }
  const [, object, symbol = ''] = /^([^`]*)`(.*)$/.exec(text) ?? []
  if (object !== undefined) return native(nativeName(symbol), object)
  // An address without a symbol is printed as the path of its object.
  if (text.startsWith('/')) return native('[unknown]', text.slice(text.lastIndexOf('/') + 1))
  if (text === '[vdso]') return native('[unknown]', text)
  return native(text, text.startsWith('[') ? '' : JVM_FILE)
}
