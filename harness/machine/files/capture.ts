/**
 * A file of raw data that is appended to during a run. Its buffer is bounded, so a slow disk slows down the writer
 * instead of filling memory. A full disk produces one clear error.
 */
import { once } from 'node:events'
import { createWriteStream, type WriteStream } from 'node:fs'
import { relative } from 'node:path'
import { finished } from 'node:stream/promises'
import { messageOf, systemCode, UserError } from '../errors.ts'
import { temporaryDirectory, userCache } from './user-cache.ts'

const WAITING_BYTES_MAX = 1024 * 1024
const BATCH_MS = 20

export class Capture implements AsyncDisposable {
  readonly path: string
  /** Rejects with a `UserError` when writing fails; never resolves. */
  readonly failed: Promise<never>
  #stream: WriteStream
  /** The write failure, if any. After disposal, undefined means that everything has been written. */
  failure: UserError | undefined
  #drained: Promise<unknown> | undefined

  constructor(path: string) {
    this.path = path
    const { promise, reject } = Promise.withResolvers<never>()
    this.failed = promise
    // `append` throws the failure too, so callers need not await this promise.
    this.failed.catch(() => {})
    this.#stream = createWriteStream(path, { highWaterMark: WAITING_BYTES_MAX })
    this.#stream.on('error', (error) => {
      this.failure ??= writeFailure(path, error)
      reject(this.failure)
    })
  }

  append(line: string): Promise<void> {
    return this.write(`${line}\n`)
  }

  /** Joins the writes of the next moment, each of which would otherwise wake a thread. */
  batch(): void {
    if (this.#stream.writableCorked > 0) return
    this.#stream.cork()
    setTimeout(() => this.#stream.uncork(), BATCH_MS)
  }

  /** Resolves when there is room for more. After a failure it throws that failure again. */
  async write(piece: string | Uint8Array): Promise<void> {
    if (this.failure !== undefined) throw this.failure
    if (this.#stream.write(piece)) return
    this.#drained ??= once(this.#stream, 'drain')
    await Promise.race([this.#drained, this.failed])
    this.#drained = undefined
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#stream.end()
    await finished(this.#stream).catch(() => {})
  }
}

/** The error for a path that cannot be written. Its advice names the setting that moves this kind of file. */
export function writeFailure(path: string, error: unknown): UserError {
  const relocationAdvice = `choose another folder with ${settingFor(path)}.`
  const remedy = REMEDIES[systemCode(error) ?? ''] ?? 'Check the path, or'
  return new UserError(`${path} cannot be written: ${messageOf(error)}`, {
    suggestion: `${remedy} ${relocationAdvice}`,
    cause: error,
  })
}

/** A handler for a rejected write, which throws its `writeFailure`. */
export function failedToWrite(path: string): (error: unknown) => never {
  return (error) => {
    throw writeFailure(path, error)
  }
}

const REMEDIES: Readonly<Record<string, string>> = {
  ENOSPC: 'The disk is full: free some space, or',
  EDQUOT: 'The disk quota is exceeded: free some space, or',
  EROFS: 'The file system is read-only:',
  EACCES: 'Change the permissions of the folder, or',
  ENOTDIR: 'A part of the path is a file:',
}

function settingFor(path: string): string {
  if (path.startsWith(userCache())) return 'XDG_CACHE_HOME'
  // The name of a temporary folder ends in six random characters.
  const isTemporary = /^(?:swimbench-\w{6}(?:[/\\]|$)|$)/.test(relative(temporaryDirectory(), path))
  return isTemporary ? 'TMPDIR' : '--out'
}
