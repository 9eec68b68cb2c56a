/**
 * A file of raw data that grows line by line while a run goes on. Only so much may wait to be written: a
 * slow disk slows down whoever appends, instead of filling memory. A full disk is one clear error.
 */
import { once } from 'node:events'
import { createWriteStream, type WriteStream } from 'node:fs'
import { finished } from 'node:stream/promises'
import { messageOf, systemCode, UserError } from '../errors.ts'

const WAITING_BYTES_MAX = 1024 * 1024

export class Capture implements AsyncDisposable {
  readonly path: string
  /** Rejects with a `UserError` when writing fails; never resolves. */
  readonly failed: Promise<never>
  #stream: WriteStream
  #failure: UserError | undefined
  #room: Promise<unknown> | undefined
  #reject: (error: UserError) => void

  constructor(path: string) {
    this.path = path
    const { promise, reject } = Promise.withResolvers<never>()
    this.failed = promise
    this.#reject = reject
    // The failure is also thrown by `append`, so nobody has to wait for this promise.
    this.failed.catch(() => {})
    this.#stream = createWriteStream(path, { highWaterMark: WAITING_BYTES_MAX })
    this.#stream.on('error', (error) => this.#fail(error))
  }

  async append(line: string): Promise<void> {
    await this.write(`${line}\n`)
  }

  /** Resolves when there is room for more. After a failure it throws that failure again. */
  async write(piece: string | Uint8Array): Promise<void> {
    if (this.#failure !== undefined) throw this.#failure
    if (this.#stream.write(piece)) return
    this.#room ??= once(this.#stream, 'drain')
    await Promise.race([this.#room, this.failed])
    this.#room = undefined
  }

  /** Why it is not whole; after disposal, undefined means that everything is on disk. */
  get failure(): UserError | undefined {
    return this.#failure
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#stream.end()
    await finished(this.#stream).catch(() => {})
  }

  #fail(error: Error): UserError {
    this.#failure ??= writeFailure(this.path, error)
    this.#reject(this.#failure)
    return this.#failure
  }
}

/** What a person is told when `path` cannot be written. */
export function writeFailure(path: string, error: unknown): UserError {
  const suggestion = SUGGESTIONS[systemCode(error) ?? '']
  return new UserError(`${path} cannot be written: ${messageOf(error)}`, {
    suggestion: suggestion ?? 'Choose another folder with --out.',
    cause: error,
  })
}

const SUGGESTIONS: Readonly<Record<string, string>> = {
  ENOSPC: 'The disk is full: free some space, or choose a folder on another disk with --out.',
  EDQUOT:
    'The disk quota is exceeded: free some space, or choose a folder on another disk with --out.',
  EROFS: 'The file system is read-only: choose another folder with --out.',
  EACCES: 'Change its permissions, or choose another folder with --out.',
  ENOTDIR: 'A part of the path is a file: choose another folder with --out.',
}
