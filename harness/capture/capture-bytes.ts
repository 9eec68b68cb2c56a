/**
 * Reads a trace file in chunks, decompressing gzip. Regular files are read into one reused buffer: they arrive faster
 * than they are parsed, and this leaves no garbage to collect.
 */

import { closeSync, createReadStream, openSync, readSync } from 'node:fs'
import { Readable } from 'node:stream'
import { setImmediate } from 'node:timers/promises'
import { constants, createGunzip, gunzipSync } from 'node:zlib'
import { shellWord } from '../../analysis/formatting/shell-word.ts'
import { messageOf, systemCode, UserError } from '../machine/errors.ts'

/** V8 maps memory for each string of over 128 KiB, which makes decoding larger chunks slower. */
const CHUNK_BYTES = 64 * 1024
/** After this many chunks the event loop gets a turn, so that Ctrl-C is handled. */
const CHUNKS_PER_TURN = 64
const GZIP = [0x1f, 0x8b] as const

type Chunks = AsyncGenerator<Buffer, void>

export type CaptureFile = {
  /** `-` is standard input. */
  readonly path: string
  /** The thread id, if the file name ends in one. */
  readonly tid: number | undefined
  /** A regular file can be read repeatedly and without blocking. */
  readonly isRegular: boolean
}

/** The gzip data is truncated or corrupt. Everything before the damage has already been yielded. */
export class DamagedArchive extends Error {}

/** A chunk is valid only until the next one is requested. */
export async function* captureBytes(file: CaptureFile, stdin: Readable): Chunks {
  const chunks = file.isRegular ? fileChunks(file.path) : streamChunks(file, stdin)
  // A pipe may deliver one byte at a time, which is too little to recognize gzip.
  const first = await readUpTo(chunks, GZIP.length - 1)
  if (first.length === 0) return
  if (isGzip(first)) {
    yield* unzipped(copied(first, chunks))
    return
  }
  yield first
  yield* chunks
}

/** The first bytes of a file, decompressed. Empty for a pipe, which can be read only once. */
export function firstBytes({ path, isRegular }: CaptureFile, size: number): Buffer {
  if (!isRegular) return Buffer.alloc(0)
  const fd = withReadError(path, () => openSync(path, 'r'))
  try {
    const bytes = Buffer.alloc(size)
    const length = withReadError(path, () => readSync(fd, bytes, 0, size, 0))
    const head = bytes.subarray(0, length)
    // Only the start of the gzip stream was read, so its missing end must not be an error.
    return isGzip(head) ? gunzipSync(head, { finishFlush: constants.Z_SYNC_FLUSH }) : head
  } catch (error) {
    if (error instanceof UserError) throw error
    return Buffer.alloc(0)
  } finally {
    closeSync(fd)
  }
}

export function isGzip(head: Buffer): boolean {
  return GZIP.every((byte, index) => head[index] === byte)
}

async function* fileChunks(path: string): Chunks {
  const fd = withReadError(path, () => openSync(path, 'r'))
  try {
    const buffer = Buffer.allocUnsafeSlow(CHUNK_BYTES)
    for (let chunks = 1; ; chunks++) {
      const size = withReadError(path, () => readSync(fd, buffer, 0, buffer.length, null))
      if (size === 0) return
      yield buffer.subarray(0, size)
      if (chunks % CHUNKS_PER_TURN === 0) await setImmediate()
    }
  } finally {
    closeSync(fd)
  }
}

async function* streamChunks({ path }: CaptureFile, stdin: Readable): Chunks {
  const stream = path === '-' ? stdin : createReadStream(path)
  try {
    for await (const chunk of stream) yield Buffer.from(chunk)
  } catch (error) {
    throw unreadable(path, error)
  }
}

/** Reads until the input ends or more than `size` bytes have arrived. */
export async function readUpTo(chunks: Chunks, size: number): Promise<Buffer> {
  const pieces: Buffer[] = []
  for (let length = 0; length <= size;) {
    const { done, value } = await chunks.next()
    if (done) break
    pieces.push(Buffer.from(value))
    length += value.length
  }
  return Buffer.concat(pieces)
}

/** Copies each chunk, for a consumer that keeps it after requesting the next. */
async function* copied(first: Buffer, rest: Chunks): Chunks {
  yield first
  for await (const chunk of rest) yield Buffer.from(chunk)
}

async function* unzipped(zipped: Chunks): Chunks {
  const source = Readable.from(zipped, { objectMode: false, highWaterMark: CHUNK_BYTES })
  const unzip = createGunzip({ chunkSize: CHUNK_BYTES })
  source.on('error', (error) => unzip.destroy(error))
  try {
    for await (const chunk of source.pipe(unzip)) yield chunk
  } catch (error) {
    const isDamage = systemCode(error)?.startsWith('Z_') === true
    throw isDamage ? new DamagedArchive('damaged', { cause: error }) : error
  } finally {
    source.destroy()
  }
}

function withReadError<T>(path: string, action: () => T): T {
  try {
    return action()
  } catch (error) {
    throw unreadable(path, error)
  }
}

/** The error for a file that cannot be opened or read. */
export function unreadable(path: string, cause: unknown): UserError {
  const code = systemCode(cause)
  if (code === 'ENOENT') {
    return new UserError(`there is no file ${path}`, {
      exitCode: 2,
      suggestion:
        'Check the path. For strace -ff output (FILE.PID), pass FILE to read all threads.',
      cause,
    })
  }
  if (code === 'EACCES' || code === 'EPERM') {
    return new UserError(`no permission to read ${path}`, {
      suggestion: `Make it readable: sudo chmod a+r ${shellWord(path)}`,
      cause,
    })
  }
  return new UserError(`${path} could not be read: ${messageOf(cause)}`, { cause })
}
