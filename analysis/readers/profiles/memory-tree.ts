/**
 * Reads the report of Valgrind's `--xtree-memory` in Massif's format. It has one tree for each measure. A tree starts at
 * the callers of malloc, and each further level of indentation is a caller of the line above it.
 */
import { nativeName, objectName } from './frame-name.ts'
import type { Profile } from './profile.ts'
import { type FrameInput, ProfileBuilder } from './profile-builder.ts'

type Call = {
  readonly address: number
  readonly name: string
  /** The source file, or the object if it has no debug information. */
  readonly path: string
  /** The part of its value that none of its callers has claimed so far. */
  rest: number
}

type Measure = readonly ['heap' | 'allocations', 'bytes' | 'blocks']

const MEASURES: ReadonlyMap<string, Measure> = new Map([
  ['curB', ['heap', 'bytes']],
  ['curBk', ['heap', 'blocks']],
  ['totB', ['allocations', 'bytes']],
  ['totBk', ['allocations', 'blocks']],
])
const NODE = /^( *)n\d+: (\d+) (.*)$/
const CALL = /^0x([\dA-F]+): (.*?)(?: \((?:in ([^()]*)|([^()]*):\d+)\))?$/
/** Rust reaches malloc through these. They would be the top of every stack. */
const ALLOCATOR =
  /^<?(?:alloc::(?:raw_vec|alloc)::|std::alloc::|(?:__rustc(?:\[\w+\])?::)?__r(?:ust|dl|g)_(?:re)?alloc)| as core::alloc::/
const STANDARD_SOURCE = /^\/(?:rustc|rust\/deps|usr\/include|usr\/lib\/gcc)\//
const CRATE_SOURCE = /\/registry\/src\/[^/]+\/([\w-]+?)-\d+\.\d+\.\d+[^/]*\//

export class MemoryTreeParser {
  readonly #objectAt: (address: number) => string
  readonly #builders = {
    heap: new ProfileBuilder('heap'),
    allocations: new ProfileBuilder('allocations'),
  }
  #measure: Measure | undefined
  /** The path to the current line, innermost call first. */
  readonly #calls: Call[] = []

  /** `objectAt` gives the path of the executable or library that contains an address. */
  constructor(objectAt: (address: number) => string) {
    this.#objectAt = objectAt
  }

  take(line: string): void {
    const [, indent, digits, text = ''] = NODE.exec(line) ?? []
    if (indent === undefined) return
    this.#closeFrom(Math.max(0, indent.length - 1))
    if (indent === '') this.#measure = MEASURES.get(text.split(' ', 1).join())
    if (indent === '' || this.#measure === undefined) return
    const [, address = '0', name = '???', object, source] = CALL.exec(text) ?? []
    const callee = this.#calls.at(-1)
    if (callee !== undefined) callee.rest -= Number(digits)
    const path = source ?? object ?? ''
    this.#calls.push({ address: Number(`0x${address}`), name, path, rest: Number(digits) })
  }

  /** Live memory, and all allocations since the start. */
  end(): Profile[] {
    this.#closeFrom(0)
    return Object.values(this.#builders).map((builder) =>
      builder.build({ title: '', unit: 'bytes', counts: 'samples', durationS: undefined }),
    )
  }

  /** Ends the calls from this depth on. What none of their callers has claimed belongs to a stack that starts with them. */
  #closeFrom(depth: number): void {
    for (; this.#calls.length > depth; this.#calls.pop()) {
      const rest = this.#calls.at(-1)?.rest ?? 0
      if (rest <= 0 || this.#measure === undefined) continue
      const [kind, unit] = this.#measure
      const builder = this.#builders[kind]
      const thread = builder.thread('')
      const node = thread.stack(this.#stack().map((frame) => builder.frame(frame)))
      thread.hit(node, unit === 'bytes' ? rest : 0, unit === 'blocks' ? rest : 0)
    }
  }

  /** Outermost first. As in a CPU profile, inlined code of the standard library counts for the function that has it. */
  #stack(): FrameInput[] {
    const outside = this.#calls.slice(
      this.#calls.findLastIndex(({ name }) => ALLOCATOR.test(name)) + 1,
    )
    const calls = outside.length > 0 ? outside : this.#calls
    return calls
      .flatMap(({ address, name, path }, at) => {
        const isInlined = calls[at + 1]?.address === address
        if (isInlined && STANDARD_SOURCE.test(path)) return []
        // Debug information names an inlined function without its crate.
        const crate = isInlined ? CRATE_SOURCE.exec(path)?.[1]?.replaceAll('-', '_') : undefined
        const plain = name === '???' ? '[unknown]' : nativeName(name) || name
        const file = objectName(this.#objectAt(address))
        return { name: crate === undefined ? plain : `${crate}::${plain}`, file, line: 0 }
      })
      .reverse()
  }
}
