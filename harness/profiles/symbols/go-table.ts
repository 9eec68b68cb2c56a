/**
 * Names Go functions, inlined ones too, from the table that the Go runtime uses for its own stack traces.
 * Stripped binaries keep that table, and binutils cannot read the inlining in recent Go's debug information.
 * The layouts are those of Go 1.18 and later (runtime/symtab.go).
 */

import { getOrInsert } from '../../../analysis/records/get-or-insert.ts'
import type { Symbols } from '../../../analysis/stacks/source-position.ts'
import { ElfFile, stringAt, word } from '../../machine/elf-file.ts'
import { onDisk, type View } from '../../machine/views/view.ts'

type Layout = {
  /** The size of the fixed part of a function's entry. */
  readonly functionBytes: number
  /** The size of an inlined call's entry, and the offsets of its name and its parent. */
  readonly callBytes: number
  readonly nameAt: number
  readonly parentAt: number
  /** The index of the word in Go's module data that holds the base address of the per-function data. */
  readonly functionDataWord: number
}

/** By the table's magic number: Go 1.18 and 1.19, and Go 1.20 and later. */
const LAYOUTS: ReadonlyMap<number, Layout> = new Map([
  [
    0xfffffff0,
    { functionBytes: 40, callBytes: 20, nameAt: 12, parentAt: 16, functionDataWord: 38 },
  ],
  [0xfffffff1, { functionBytes: 44, callBytes: 16, nameAt: 4, parentAt: 8, functionDataWord: 40 }],
])
/** Where a function's entry has its tables of files and lines, and the index of its first file. */
const ENTRY = { files: 20, lines: 24, unit: 32 }
const TEXT_WORD = 22
/** Go 1.27 moved the base address of the per-function data to this word, and kept the magic number. */
const MOVED_DATA_WORD = 43
const INLINE_INDEX_TABLE = 2
const INLINE_TREE_DATA = 3
const NO_DATA = 0xffffffff
const INLINE_DEPTH_MAX = 64
const CALL_OPCODE = 0xe8
const CALL_BYTES = 5

export function isGoBinary({ sections }: ElfFile): boolean {
  return ['.go.buildinfo', '.gopclntab', '.note.go.buildid'].some((name) => sections.has(name))
}

/** Looks addresses up in Go programs. Each program is read once, and each address looked up once. `view` is that of their processes. */
export function goSymbols(view?: View): Symbols {
  const read = (path: string) => {
    using elf = ElfFile.open(onDisk(path, view))
    return { table: elf && GoTable.read(elf), places: new Map<number, ReturnType<Symbols>>() }
  }
  const programs = new Map<string, ReturnType<typeof read>>()
  return (path, address) => {
    const { table, places } = getOrInsert(programs, path, () => read(path))
    return table && getOrInsert(places, address, () => table.placeAt(address))
  }
}

export class GoTable {
  readonly #elf: ElfFile
  readonly #layout: Layout
  readonly #count: number
  readonly #names: Buffer
  readonly #units: Buffer
  readonly #files: Buffer
  readonly #values: Buffer
  readonly #functions: Buffer
  readonly #text: number
  readonly #functionData: number | undefined

  /** Undefined if the file has no table in a known layout. */
  static read(elf: ElfFile): GoTable | undefined {
    const [name = '', section] = [...elf.sections].find(([one]) => one.endsWith('.gopclntab')) ?? []
    const table = elf.section(name)
    const layout = table.length > 72 ? LAYOUTS.get(table.readUInt32LE(0)) : undefined
    return layout && section && new GoTable(elf, layout, table, section.address)
  }

  private constructor(elf: ElfFile, layout: Layout, table: Buffer, address: number) {
    this.#elf = elf
    this.#layout = layout
    this.#count = word(table, 8)
    this.#names = table.subarray(word(table, 32))
    this.#units = table.subarray(word(table, 40))
    this.#files = table.subarray(word(table, 48))
    this.#values = table.subarray(word(table, 56))
    this.#functions = table.subarray(word(table, 64))
    // The module data starts with the addresses of the table and of its names.
    const start = Buffer.from(
      new BigUint64Array([address, address + word(table, 32)].map(BigInt)).buffer,
    )
    const data = Buffer.concat([elf.section('.go.module'), elf.section('.noptrdata')])
    const at = data.indexOf(start)
    this.#text =
      at < 0
        ? word(table, 24) || (elf.sections.get('.text')?.address ?? 0)
        : word(data, at + 8 * TEXT_WORD)
    if (at < 0) return
    // In that version the data is part of the table. Earlier ones have a length in that word.
    const moved = word(data, at + 8 * MOVED_DATA_WORD)
    const hasMoved = moved > address && moved < address + table.length
    this.#functionData = hasMoved ? moved : word(data, at + 8 * layout.functionDataWord)
  }

  /** The address of a function's first instruction. */
  addressOf(name: string): number | undefined {
    for (let index = 0; index < this.#count; index += 1) {
      const nameAt = this.#functions.readInt32LE(this.#functions.readUInt32LE(8 * index + 4) + 4)
      if (stringAt(this.#names, nameAt) === name)
        return this.#text + this.#functions.readUInt32LE(8 * index)
    }
    return undefined
  }

  /** The functions that run at an address, innermost first. Empty for code that is not Go. */
  namesAt(address: number): string[] {
    const goFunction = this.#functionAt(address)
    if (goFunction === undefined) return []
    const name = stringAt(this.#names, goFunction.entry.readInt32LE(4))
    return [...this.#inlinedAt(goFunction.entry, address - goFunction.start), name]
  }

  /** The function whose machine code has this address, and the source line, which may be that of an inlined function. */
  placeAt(address: number): ReturnType<Symbols> {
    const found = this.#functionAt(address)
    // Go's linker also lists the C code of cgo, which is in no compilation unit.
    if (found === undefined || found.entry.readUInt32LE(ENTRY.unit) === NO_DATA) return undefined
    const { start, entry } = found
    const valueIn = (table: number): number =>
      this.#valueAt(entry.readUInt32LE(table), address - start)
    const fileIndex = entry.readUInt32LE(ENTRY.unit) + Math.max(0, valueIn(ENTRY.files))
    return {
      name: stringAt(this.#names, entry.readInt32LE(4)),
      isEntry: address === start,
      file: stringAt(this.#files, this.#units.readUInt32LE(4 * fileIndex)),
      line: Math.max(0, valueIn(ENTRY.lines)),
    }
  }

  /**
   * Frame-pointer unwinding skips the caller of a function that has no stack frame. This recovers that caller: it is
   * the target of the call before `returnAddress`, unless that target is the leaf function itself.
   */
  hiddenCaller(leaf: number, returnAddress: number): string | undefined {
    const call = this.#elf.readAt(returnAddress - CALL_BYTES, CALL_BYTES)
    if (!this.#elf.isX86 || call.length < CALL_BYTES || call[0] !== CALL_OPCODE) return undefined
    const target = returnAddress + call.readInt32LE(1)
    if (this.#functionAt(target)?.start !== target) return undefined
    const name = this.namesAt(target).at(-1)
    return name === this.namesAt(leaf).at(-1) ? undefined : name
  }

  #functionAt(address: number): { readonly start: number; readonly entry: Buffer } | undefined {
    const startOf = (index: number) => this.#text + this.#functions.readUInt32LE(8 * index)
    let [low, high] = [0, this.#count]
    if (address < startOf(low) || address >= startOf(high)) return undefined
    while (high - low > 1) {
      const middle = (low + high) >>> 1
      if (startOf(middle) <= address) low = middle
      else high = middle
    }
    const entry = this.#functions.subarray(this.#functions.readUInt32LE(8 * low + 4))
    return { start: startOf(low), entry }
  }

  /** Empty if the data does not look as expected, as a later Go version might cause. */
  #inlinedAt(entry: Buffer, offset: number): string[] {
    const { functionBytes, callBytes, ...offsets } = this.#layout
    const tables = entry.readUInt32LE(28)
    const hasTree =
      tables > INLINE_INDEX_TABLE && entry.readUInt8(functionBytes - 1) > INLINE_TREE_DATA
    if (!hasTree || this.#functionData === undefined) return []
    const indexes = entry.readUInt32LE(functionBytes + 4 * INLINE_INDEX_TABLE)
    const tree = entry.readUInt32LE(functionBytes + 4 * (tables + INLINE_TREE_DATA))
    if (indexes === 0 || tree === NO_DATA) return []
    const names: string[] = []
    for (let index = this.#valueAt(indexes, offset); index >= 0;) {
      const call = this.#elf.readAt(this.#functionData + tree + index * callBytes, callBytes)
      const nameAt = call.length < callBytes ? -1 : call.readInt32LE(offsets.nameAt)
      if (this.#names[nameAt - 1] !== 0 || names.length === INLINE_DEPTH_MAX) return []
      names.push(stringAt(this.#names, nameAt))
      index = this.#valueAt(indexes, call.readInt32LE(offsets.parentAt))
    }
    return names
  }

  /**
   * Looks up the value at `offset` in a table of pairs: a zigzag-encoded delta, and the instruction range it covers.
   */
  #valueAt(table: number, offset: number): number {
    let at = table
    const varint = (): number => {
      let value = 0
      for (let shift = 0, byte = 0x80; byte >= 0x80; shift += 7) {
        byte = this.#values[at++] ?? 0
        value |= (byte & 0x7f) << shift
      }
      return value
    }
    for (let [value, end] = [-1, 0]; ;) {
      const change = varint()
      if (change === 0 && at > table + 1) return -1
      value += (change >>> 1) ^ -(change & 1)
      end += varint() * (this.#elf.isX86 ? 1 : 4)
      if (offset < end) return value
    }
  }
}
