/** Reads the collapsed stacks that async-profiler writes with the options `threads,ann,lib,dot`. */
import { linesOf } from '../../records/text-lines.ts'
import { JVM_FILE } from './code-origin.ts'
import { javaName, type NamedFrame, nativeName } from './frame-name.ts'
import { KERNEL_FILE } from './layers.ts'
import { KERNEL_ENTRY, native } from './perf-frames.ts'
import type { Profile, Tier } from './profile.ts'
import { ProfileBuilder } from './profile-builder.ts'

const TIERS: Readonly<Record<string, Tier>> = {
  0: 'interpreted',
  1: 'compiled',
  j: 'compiled',
  i: 'inlined',
}

export function parseJvmStacks(text: string, frequencyHz: number, durationS: number): Profile {
  const builder = new ProfileBuilder('on-cpu')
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
    thread.hit(thread.stack(ids), count / frequencyHz, count)
  }
  return builder.build({ title: '', unit: 'seconds', counts: 'samples', durationS })
}

function frameOf(text: string): NamedFrame | undefined {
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
