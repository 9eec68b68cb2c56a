/**
 * Reads untrusted files. Only regular files are accepted, because a pipe could block the reader forever. A file that is
 * read as one string has a size limit.
 */

import {
  accessSync,
  constants,
  createReadStream,
  existsSync,
  realpathSync,
  statSync,
} from 'node:fs'
import { type FileHandle, open } from 'node:fs/promises'
import { basename, dirname, isAbsolute, join, relative, resolve, sep } from 'node:path'
import { text as readAll } from 'node:stream/consumers'
import { gunzipSync } from 'node:zlib'
import { formatBytes } from '../../../analysis/formatting/format.ts'
import {
  type DecodingOptions,
  decodeChunks,
  decodeText,
} from '../../../analysis/records/text-decoding.ts'
import { systemCode } from '../errors.ts'

/** Far larger than any file that swimbench writes in one piece, and half of V8's maximum string length. */
const TEXT_BYTES_MAX = 256 * 1024 ** 2

export async function readText(path: string, options: DecodingOptions = {}): Promise<string> {
  await using file = await openRegular(path)
  const { size } = await file.stat()
  if (size <= TEXT_BYTES_MAX) return decodeText(await file.readFile(), options)
  throw new Error(`the file is ${formatBytes(size)}; the limit is ${formatBytes(TEXT_BYTES_MAX)}`)
}

/** For a path that the user named, which may be a pipe or a device, as in `--config <(…)`. */
export async function readTextOrPipe(path: string): Promise<string> {
  if (isRegular(path)) return await readText(path)
  const chunks: Buffer[] = []
  let bytes = 0
  for await (const chunk of createReadStream(path, { highWaterMark: 1024 ** 2 })) {
    bytes += chunk.length
    if (bytes > TEXT_BYTES_MAX)
      throw new Error(`it exceeds the limit of ${formatBytes(TEXT_BYTES_MAX)}`)
    chunks.push(chunk)
  }
  return decodeText(Buffer.concat(chunks))
}

/** The size limit applies to the decompressed text. */
export async function readGzippedText(path: string): Promise<string> {
  await using file = await openRegular(path)
  return decodeText(gunzipSync(await file.readFile(), { maxOutputLength: TEXT_BYTES_MAX }))
}

/** Streams the lines of a file of any size. */
export async function* linesIn(path: string): AsyncGenerator<string, void> {
  await using file = await openRegular(path)
  let partialLine = ''
  for await (const chunk of decodeChunks(file.createReadStream())) {
    const lines = chunk.split('\n')
    lines[0] = partialLine + lines[0]
    partialLine = lines.pop() ?? ''
    yield* lines
  }
  if (partialLine !== '') yield partialLine
}

export function isRegular(path: string): boolean {
  return statSync(path, { throwIfNoEntry: false })?.isFile() === true
}

export function isWritable(path: string): boolean {
  try {
    accessSync(path, constants.W_OK)
    return true
  } catch {
    return false
  }
}

/** Resolves the links in an absolute path, which need not exist. */
export function realPath(path: string): string {
  return existsSync(path) ? realpathSync(path) : join(realPath(dirname(path)), basename(path))
}

/** The first four bytes of a regular file, which tell its type. Empty if it cannot be read. */
export function magicOf(path: string): Promise<string> {
  return headOf(path, 4)
}

/** The first bytes of a regular file, one character each. Empty if it cannot be read. */
export function headOf(path: string, bytes: number): Promise<string> {
  return readAll(createReadStream(path, { end: bytes - 1, encoding: 'latin1' })).catch(() => '')
}

/** ELF; Mach-O of 32 and 64 bits; a universal Mach-O file, whose number Java's classes share; and Windows' PE. */
const EXECUTABLE_MAGIC = /^(?:7f454c46|c[ef]faedfe|feedfac[ef]|cafebab[ef]|4d5a..00)$/

/** Whether the file is a compiled executable or library of any platform. */
export async function isBinaryExecutable(path: string): Promise<boolean> {
  return EXECUTABLE_MAGIC.test(Buffer.from(await magicOf(path), 'latin1').toString('hex'))
}

/** Also true for a jar. */
export async function isCompiledFile(path: string): Promise<boolean> {
  return (await isBinaryExecutable(path)) || (await magicOf(path)) === 'PK\x03\x04'
}

export async function openRegular(path: string): Promise<FileHandle> {
  // Without O_NONBLOCK, even opening a pipe would block.
  const file = await open(path, constants.O_RDONLY | constants.O_NONBLOCK).catch((error) => {
    throw systemCode(error) === 'ENXIO' ? new Error(NOT_A_REGULAR_FILE) : error
  })
  if ((await file.stat()).isFile()) return file
  await file.close()
  throw new Error(NOT_A_REGULAR_FILE)
}

const NOT_A_REGULAR_FILE = 'it is not a regular file'

/** The root of the git checkout that contains the folder. */
export function checkoutAround(folder: string): string | undefined {
  return withAncestors(resolve(folder)).find((path) => existsSync(join(path, '.git')))
}

/** Whether `path` is `folder` or is below it. Symbolic links are not followed. */
export function isWithin(folder: string, path: string): boolean {
  const steps = relative(folder, path)
  return steps.split(sep)[0] !== '..' && !isAbsolute(steps)
}

/** The path and every folder above it, the nearest first. */
export function withAncestors(path: string): string[] {
  return dirname(path) === path ? [path] : [path, ...withAncestors(dirname(path))]
}

/** An absolute path if it exists, and otherwise the nearest folder above it that does. */
export function nearestExisting(path: string): string {
  return withAncestors(path).find(existsSync) ?? '/'
}
