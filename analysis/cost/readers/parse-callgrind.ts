/** Reads one dump of Valgrind's Callgrind, whose positions are lines, or addresses and lines. */

import { getOrInsert } from '../../records/get-or-insert.ts'
import type { Symbols } from '../../stacks/source-position.ts'

export type CountedFunction = {
  readonly name: string
  /** The executable or library that contains it. */
  readonly object: string
  /** The source line that executed the most instructions, if possible outside a standard library. Empty and 0 without debug information. */
  readonly file: string
  readonly line: number
  /** Its own, without those of its callees. */
  readonly instructions: number
  /** 0 unless the dump was made with --collect-systime. */
  readonly syscalls: number
  /** The number of calls from each caller, by its name. */
  readonly callers: ReadonlyMap<string, number>
  /** The instructions of those calls, with their callees. They rest on Callgrind's own stack, which coroutines corrupt. */
  readonly inclusive?: ReadonlyMap<string, number>
  /** The lines that it executed outside a standard library, by file. They include those of inlined functions. */
  readonly lines?: ReadonlyMap<string, readonly number[]>
}

/** Callgrind names a function without a symbol by its address, which differs between builds. All get this name. */
export const UNNAMED = 'code without symbols'

type Tally = {
  readonly name: string
  object: string
  instructions: number
  syscalls: number
  /** Instructions by file and line. */
  readonly places: Map<string, Map<number, number>>
  readonly callers: Map<string, number>
  readonly inclusive: Map<string, number>
}

/** Names are numbered separately for objects, files and functions. A `c` marks those of a callee. */
const NAME_KINDS: Readonly<Record<string, string>> = {
  ob: 'object',
  cob: 'object',
  fl: 'file',
  fi: 'file',
  fe: 'file',
  cfi: 'file',
  cfl: 'file',
  fn: 'function',
  cfn: 'function',
}
const UNKNOWN_FILE = '???'
/** Where the standard libraries of Rust, Go and C++ come from. */
const STANDARD_FILE =
  /^\/(?:rustc\/|usr\/include\/|.*\/(?:go(?:lang)?[-\d.]*|toolchain@[^/]*)\/src\/(?![^/]*\.[^/]*\/))/

/** The sources of dependencies, as Go, Cargo and Debian keep them. */
export const DEPENDENCY_FILE = /\/(?:pkg\/mod|\.cargo\/(?:registry|git)|gocode\/src)\//

/** Undefined if the text is not a complete dump with instruction counts. */
export function parseCallgrind(text: string, symbols?: Symbols): CountedFunction[] | undefined {
  const wordsOf = (key: string): string[] =>
    new RegExp(`^${key}: (.*)$`, 'm').exec(text)?.[1]?.trim().split(' ') ?? []
  const events = wordsOf('events')
  if (!events.includes('Ir') || !/^totals:/m.test(text)) return undefined
  const reader = new DumpReader(events, wordsOf('positions').includes('instr'), symbols)
  for (const line of text.split('\n')) reader.take(line)
  return reader.functions()
}

class DumpReader {
  readonly #instructionsColumn: number
  readonly #syscallsColumn: number
  readonly #hasAddresses: boolean
  readonly #symbols: Symbols | undefined
  readonly #names = new Map<string, string>()
  readonly #tallies = new Map<string, Tally>()
  #object = ''
  /** The file of the function, and that of the present line, which may be inlined. */
  #functionFile = ''
  #file = ''
  #function = ''
  #callee = ''
  #calleeObject: string | undefined
  #address = 0
  #line = 0
  /** The cost line after `calls=` has the inclusive cost of those calls. */
  #call: { readonly count: number; readonly callee: string | undefined } | undefined

  constructor(events: readonly string[], hasAddresses: boolean, symbols: Symbols | undefined) {
    const positions = hasAddresses ? 2 : 1
    this.#instructionsColumn = positions + events.indexOf('Ir')
    this.#syscallsColumn = events.includes('sysCount') ? positions + events.indexOf('sysCount') : -1
    this.#hasAddresses = hasAddresses
    this.#symbols = hasAddresses ? symbols : undefined
  }

  take(line: string): void {
    if (/^[\d+*-]/.test(line)) {
      this.#takeCosts(line.split(' '))
      return
    }
    const [, key, value = ''] = /^(\w+)=(.*)/.exec(line) ?? []
    if (key === 'calls') this.#takeCalls(value.split(' '))
    else if (key !== undefined && Object.hasOwn(NAME_KINDS, key)) this.#takeName(key, value)
  }

  functions(): CountedFunction[] {
    const goRoot = this.#goRoot()
    const isStandard = (file: string): boolean =>
      STANDARD_FILE.test(file) || (goRoot !== undefined && file.startsWith(goRoot))
    return [...this.#tallies.values()].map(({ places, ...tally }) => {
      const known = [...places].filter(([file]) => file !== UNKNOWN_FILE && file !== '')
      const own = known.filter(([file]) => !isStandard(file))
      const lines = own.map(([file, counts]) => [file, [...counts.keys()].filter(Boolean)] as const)
      const ofSubject = own.filter(([file]) => !DEPENDENCY_FILE.test(file))
      const place = hottestOf(ofSubject) ??
        hottestOf(own) ??
        hottestOf(known) ?? { file: '', line: 0 }
      return { ...tally, ...place, lines: new Map(lines) }
    })
  }

  /** Go can be installed anywhere, but its runtime shows where. */
  #goRoot(): string | undefined {
    const files = [...this.#tallies.values()].flatMap(({ name, places }) =>
      name.startsWith('runtime.') ? [...places.keys()] : [],
    )
    return files.map((file) => /^\/.*\/src\/(?=runtime\/[^/]+$)/.exec(file)?.[0]).find(Boolean)
  }

  /** `(7) name` defines a name, and `(7)` refers to it. */
  #takeName(key: string, value: string): void {
    const [, id, defined] = /^\((\d+)\)(?: (.*))?$/.exec(value) ?? [value, undefined, value]
    const reference = `${NAME_KINDS[key]} ${id}`
    if (defined !== undefined) this.#names.set(reference, defined)
    const name = this.#names.get(reference) ?? ''
    if (key === 'ob') this.#object = name
    else if (key === 'cob') this.#calleeObject = name
    else if (key === 'cfn') this.#callee = plainName(name)
    else if (key === 'fn') {
      this.#function = plainName(name)
      // The function before may have ended in an inlined file.
      this.#file = this.#functionFile
    } else if (!key.startsWith('c')) this.#file = name
    if (key === 'fl') this.#functionFile = name
  }

  #takeCalls([count = '', target = '*']: readonly string[]): void {
    const address = moved(this.#address, target)
    const symbol = this.#symbols?.(this.#calleeObject ?? this.#object, address)
    const isReturn = symbol?.isEntry === false
    const callee = isReturn ? undefined : (symbol?.name ?? this.#callee)
    this.#call = { count: Number(count) || 0, callee }
    this.#calleeObject = undefined
  }

  #takeCosts(words: readonly string[]): void {
    if (this.#hasAddresses) this.#address = moved(this.#address, words[0])
    this.#line = moved(this.#line, words[this.#hasAddresses ? 1 : 0])
    const instructions = Number(words[this.#instructionsColumn]) || 0
    const symbol = this.#symbols?.(this.#object, this.#address)
    const name = symbol?.name ?? this.#function
    if (this.#call !== undefined) {
      const { count, callee } = this.#call
      this.#call = undefined
      if (callee === undefined || count === 0) return
      const { callers, inclusive } = this.#tallyOf(callee)
      add(callers, name, count)
      add(inclusive, name, instructions)
      return
    }
    const tally = this.#tallyOf(name)
    tally.object = this.#object
    tally.instructions += instructions
    tally.syscalls += Number(words[this.#syscallsColumn]) || 0
    const lines = getOrInsert(tally.places, symbol?.file ?? this.#file, newCounts)
    add(lines, symbol?.line ?? this.#line, instructions)
  }

  #tallyOf(name: string): Tally {
    return getOrInsert(this.#tallies, name, () => ({
      name,
      object: '',
      instructions: 0,
      syscalls: 0,
      places: new Map(),
      callers: new Map(),
      inclusive: new Map(),
    }))
  }
}

/** A position is absolute, relative to the previous one, or `*` for the same. */
function moved(previous: number, position = '*'): number {
  if (position === '*') return previous
  return Number(position) + (position[0] === '+' || position[0] === '-' ? previous : 0)
}

function newCounts(): Map<number, number> {
  return new Map()
}

function add<Key>(counts: Map<Key, number>, key: Key, amount: number): void {
  counts.set(key, (counts.get(key) ?? 0) + amount)
}

function hottestOf(
  places: readonly (readonly [string, ReadonlyMap<number, number>])[],
): Pick<CountedFunction, 'file' | 'line'> | undefined {
  let hottest: Pick<CountedFunction, 'file' | 'line'> | undefined
  let most = 0
  for (const [file, counts] of places) {
    for (const [line, instructions] of counts) {
      if (line === 0 || instructions <= most) continue
      hottest = { file, line }
      most = instructions
    }
  }
  return hottest
}

/** Without Callgrind's recursion depth, and without the hashes that differ between builds of a Rust program. */
function plainName(name: string): string {
  if (/^0x[\da-f]+(?:'\d+)?$/i.test(name)) return UNNAMED
  return name.replace(/'\d+$/, '').replace(/(?:::h[0-9a-f]{16})?(?:\.llvm\.\d+)?$/, '')
}
