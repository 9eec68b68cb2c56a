/** Looks up inlined functions and mangled names with binutils, in batches. Both are optional. */

import { withoutTurbofish } from '../../../analysis/stacks/code-origin.ts'
import { nativeName, objectName } from '../../../analysis/stacks/frame-name.ts'
import { regroup } from '../../../analysis/stacks/merge-profiles.ts'
import type { Profile } from '../../../analysis/stacks/profile.ts'
import { findProgram, runCommand } from '../../machine/command.ts'

/** Keeps a command line well below the kernel's limit. */
const BATCH_CHARS = 100_000
const TIMEOUT_MS = 10_000
const MANGLED = /^_(?:Z[A-Z\d]|R[A-Z])[\w$.]+$/
const SYSTEM_SOURCE = /^\/(?:rustc|rust\/deps|usr\/include|usr\/lib\/gcc)\//

/**
 * The functions inlined at each address, innermost first, without those of the standard library: a loop's time
 * belongs to the function that has the loop, not to its iterator. perf's own `--inline` takes minutes on a large
 * binary, and drops the object's name.
 */
export async function inlinedFunctions(
  path: string,
  addresses: readonly number[],
): Promise<Map<number, string[]>> {
  const words = addresses.map((address) => `0x${address.toString(16)}`)
  // Prefers LLVM's addr2line: GNU's misses the innermost function of static C++ and link-time optimized code.
  const program = findProgram('llvm-addr2line') === undefined ? 'addr2line' : 'llvm-addr2line'
  const output = await inBatches(program, ['-a', '-f', '-i', '-C', '-e', path], words)
  const namesByAddress = new Map<number, string[]>()
  for (const block of output.split(/^0x(?=[0-9a-f]+$)/m).slice(1)) {
    const [address = '', ...lines] = block.trimEnd().split('\n')
    // Pairs of a name and a position. The last pair is the function that perf has named.
    const outer = lines.at(-2) ?? ''
    const names = lines.slice(0, -2).flatMap((name, at) => {
      const position = lines[at + 1] ?? ''
      if (at % 2 === 1 || name === '??' || name === outer || SYSTEM_SOURCE.test(position)) return []
      return [distinctClosure(name, position, outer)]
    })
    namesByAddress.set(Number.parseInt(address, 16), names)
  }
  return namesByAddress
}

/**
 * With limited debug information, an inlined Rust closure is only `{closure#1}`, like many others. Its file, and the
 * function into which it was inlined, tell them apart.
 */
export function distinctClosure(name: string, position: string, outer: string): string {
  const closure = /^\{\w+#\d+\}/.exec(name)?.[0]
  if (closure === undefined) return name
  const file = objectName(position.replace(/:[\d?].*$/, ''))
  // Without its path, because the closure may be of another crate than the function.
  const host = /[\w{}#]+$/.exec(
    withoutTurbofish(nativeName(outer)).replace(/<[^:]*>$|(?:::\{[^:]*\})+$/g, ''),
  )
  return `${closure} of ${file}${host ? ` in ${host[0]}` : ''}`
}

/** Demangles the C++ and Rust names that the profiler left as they were. */
export async function demangled(profile: Profile): Promise<Profile> {
  const mangled = profile.frames.map(({ name }) => name).filter((name) => MANGLED.test(name))
  const lines = (await inBatches('c++filt', [], mangled)).split('\n')
  if (mangled.length === 0 || lines.length !== mangled.length + 1) return profile
  const names = new Map(mangled.map((name, at) => [name, nativeName(lines[at] ?? name)]))
  return regroup(profile.title, profile.kind, [profile], {
    frame(frame) {
      const name = names.get(frame.name)
      return name === undefined ? frame : { name, file: frame.file, line: frame.line }
    },
  })
}

/** Empty if the program is missing, fails or takes too long. */
async function inBatches(
  program: string,
  args: readonly string[],
  words: readonly string[],
): Promise<string> {
  if (words.length === 0 || findProgram(program) === undefined) return ''
  let chars = 0
  const batches = Map.groupBy(words, (one) => {
    chars += one.length + 1
    return Math.floor(chars / BATCH_CHARS)
  })
  let output = ''
  for (const batch of batches.values()) {
    if (batch.some((one) => one.length > BATCH_CHARS)) return ''
    const { stdout, exit, cutShort } = await runCommand(program, [...args, ...batch], {
      bound: true,
      environment: { DEBUGINFOD_URLS: '' },
      timeoutMs: TIMEOUT_MS,
      outputBytesMax: 256 * 1024 ** 2,
    })
    if (exit.code !== 0 || cutShort) return ''
    output += stdout
  }
  return output
}
