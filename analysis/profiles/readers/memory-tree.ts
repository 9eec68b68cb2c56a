/**
 * Reads the report of Valgrind's `--xtree-memory` in Massif's format. It has one tree for each measure. A tree starts at
 * the callers of malloc, and each further level of indentation is a caller of the line above it.
 */
import { nativeName } from '../../stacks/frame-name.ts'
import type { Profile } from '../../stacks/profile.ts'
import { ProfileBuilder } from '../../stacks/profile-builder.ts'

type Measure = { readonly kind: 'heap' | 'allocations'; readonly isBytes: boolean }

export type Call = { readonly address: number; readonly name: string }

/** One measure of one stack. Its calls start with the innermost. */
export type MeasuredStack = Measure & { readonly value: number; readonly calls: readonly Call[] }

/** What Valgrind leaves out about an address: the name of its object, and the functions inlined there, innermost first. */
export type CallSite = { readonly file: string; readonly inlined: readonly string[] }

const MEASURES: ReadonlyMap<string, Measure> = new Map([
  ['curB', { kind: 'heap', isBytes: true }],
  ['curBk', { kind: 'heap', isBytes: false }],
  ['totB', { kind: 'allocations', isBytes: true }],
  ['totBk', { kind: 'allocations', isBytes: false }],
])
const NODE = /^( *)n\d+: (\d+) (.*)$/gm
const CALL = /^0x([\dA-F]+): (.*?)(?: \((?:in [^()]*|[^()]*:\d+)\))?$/
/** Rust reaches malloc through these. They would be the top of every stack. */
const ALLOCATOR =
  /^<?(?:alloc::(?:raw_vec|alloc)::|std::alloc::|(?:__rustc::)?__r(?:ust|dl|g)_(?:re)?alloc)| as core::alloc::/

export function parseMemoryTree(text: string): MeasuredStack[] {
  const stacks: MeasuredStack[] = []
  // The path to the current line. `rest` is the part of a call's value that none of its callers has claimed so far.
  const path: (Call & { rest: number })[] = []
  let measure: Measure | undefined
  const closeFrom = (depth: number): void => {
    for (; path.length > depth; path.pop()) {
      const value = path.at(-1)?.rest ?? 0
      if (value > 0 && measure !== undefined) stacks.push({ ...measure, value, calls: [...path] })
    }
  }
  for (const [, indent = '', digits, label = ''] of text.matchAll(NODE)) {
    closeFrom(Math.max(0, indent.length - 1))
    if (indent === '') {
      measure = MEASURES.get(label.split(' ', 1).join())
      continue
    }
    const [, address = '0', name = '???'] = CALL.exec(label) ?? []
    const callee = path.at(-1)
    if (callee !== undefined) callee.rest -= Number(digits)
    path.push({ address: Number(`0x${address}`), name, rest: Number(digits) })
  }
  closeFrom(0)
  return stacks
}

/** Live memory, and all allocations since the start. */
export function memoryTreeProfiles(
  stacks: readonly MeasuredStack[],
  sites: ReadonlyMap<number, CallSite>,
): Profile[] {
  const builders = {
    heap: new ProfileBuilder('heap'),
    allocations: new ProfileBuilder('allocations'),
  }
  for (const { kind, isBytes, value, calls } of stacks) {
    const frames = calls.flatMap(({ address, name }) => {
      const { file = '', inlined = [] } = sites.get(address) ?? {}
      // An inlined Rust function may be named without its path, but with type arguments that fill lines.
      const plain = inlined.map((symbol) => symbol.replace(/^([\w{}#]+)<.*/s, '$1'))
      return [...plain, name].map((symbol) => ({ name: functionName(symbol), file, line: 0 }))
    })
    const callers = frames.slice(frames.findLastIndex(({ name }) => ALLOCATOR.test(name)) + 1)
    const builder = builders[kind]
    const ids = (callers.length > 0 ? callers : frames).map((frame) => builder.frame(frame))
    const thread = builder.thread('')
    thread.hit(thread.stack(ids.reverse()), isBytes ? value : 0, isBytes ? 0 : value)
  }
  return Object.values(builders).map((builder) =>
    builder.build({ title: '', unit: 'bytes', counts: 'samples', durationS: undefined }),
  )
}

function functionName(symbol: string): string {
  return symbol === '???' ? '[unknown]' : nativeName(symbol) || symbol
}
