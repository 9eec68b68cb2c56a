/** Reads sections and bytes of a 64-bit little-endian ELF file. */
import { closeSync, fstatSync, openSync, readSync } from 'node:fs'
import { isRegular } from './files/read.ts'

export type Extent = { readonly address: number; readonly offset: number; readonly size: number }

const MAGIC = Buffer.from('\x7fELF\x02\x01', 'latin1')
const LOADED = 1
const X86_64 = 62

export class ElfFile implements Disposable {
  readonly isX86: boolean
  readonly sections: ReadonlyMap<string, Extent>
  readonly #segments: readonly Extent[]
  readonly #fd: number
  readonly #size: number

  /** Undefined for a file that is unreadable, damaged or in another format. */
  static open(path: string): ElfFile | undefined {
    let fd: number | undefined
    try {
      if (!isRegular(path)) return undefined
      fd = openSync(path, 'r')
      return new ElfFile(fd)
    } catch {
      if (fd !== undefined) closeSync(fd)
      return undefined
    }
  }

  private constructor(fd: number) {
    this.#fd = fd
    this.#size = fstatSync(fd).size
    const header = this.read(0, 64)
    if (!header.subarray(0, MAGIC.length).equals(MAGIC)) throw new Error('not a 64-bit ELF file')
    this.isX86 = header.readUInt16LE(18) === X86_64
    const table = (offsetAt: number, sizeAt: number): Buffer[] => {
      const size = header.readUInt16LE(sizeAt)
      return Array.from({ length: header.readUInt16LE(sizeAt + 2) }, (_, index) =>
        this.read(word(header, offsetAt) + index * size, size),
      )
    }
    this.#segments = table(32, 54)
      .filter((entry) => entry.readUInt32LE(0) === LOADED)
      .map((entry) => ({ offset: word(entry, 8), address: word(entry, 16), size: word(entry, 32) }))
    const sections = table(40, 58).map((entry) => ({
      nameAt: entry.readUInt32LE(0),
      address: word(entry, 16),
      offset: word(entry, 24),
      size: word(entry, 32),
    }))
    const strings = sections[header.readUInt16LE(62)]
    const names = this.read(strings?.offset ?? 0, strings?.size ?? 0)
    this.sections = new Map(sections.map((section) => [stringAt(names, section.nameAt), section]))
  }

  /** Shorter than `size` at the end of the file. */
  read(offset: number, size: number): Buffer {
    const bytes = Buffer.alloc(offset < 0 ? 0 : Math.max(0, Math.min(size, this.#size - offset)))
    return bytes.length === 0
      ? bytes
      : bytes.subarray(0, readSync(this.#fd, bytes, 0, bytes.length, offset))
  }

  /** Empty if there is no such section. */
  section(name: string): Buffer {
    const section = this.sections.get(name)
    return this.read(section?.offset ?? 0, section?.size ?? 0)
  }

  /** Reads at a virtual address. Empty if nothing is loaded there. */
  readAt(address: number, size: number): Buffer {
    const segment = this.#segments.find(
      (one) => address >= one.address && address < one.address + one.size,
    )
    return this.read(segment === undefined ? -1 : address - segment.address + segment.offset, size)
  }

  /** The virtual address of a file offset. */
  addressOf(offset: number): number | undefined {
    const segment = this.#segments.find(
      (one) => offset >= one.offset && offset < one.offset + one.size,
    )
    return segment && offset - segment.offset + segment.address
  }

  [Symbol.dispose](): void {
    closeSync(this.#fd)
  }
}

export function word(bytes: Buffer, at: number): number {
  return Number(bytes.readBigUInt64LE(at))
}

/** A string that ends in a zero byte. */
export function stringAt(bytes: Buffer, at: number): string {
  return bytes.toString('utf8', at, Math.max(at, bytes.indexOf(0, at)))
}
