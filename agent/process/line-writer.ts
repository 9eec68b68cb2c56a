/**
 * Writes lines to a stream whose reader may be slow. The lines of one event-loop turn are written with one system
 * call. Lines that the reader has not taken are buffered here, because a Node stream fails when half a gigabyte is
 * written at once.
 */
import type { Writable } from 'node:stream'

/** The size of one write, which exceeds a pipe's capacity. */
const CHUNK_CHARS_MAX = 256 * 1024

export class LineWriter {
  readonly #stream: Pick<Writable, 'write' | 'once'>
  readonly #lines: string[] = []
  #isBusy = false
  #emptyWaiters: (() => void)[] = []

  constructor(stream: Pick<Writable, 'write' | 'once'>) {
    this.#stream = stream
  }

  readonly write = (line: string): void => {
    this.#lines.push(line)
    if (this.#isBusy) return
    this.#isBusy = true
    queueMicrotask(this.#flush)
  }

  /** Resolves when the stream has accepted all lines. Never resolves if the stream is no longer being read. */
  async empty(): Promise<void> {
    if (this.#isBusy) await new Promise<void>((resolve) => this.#emptyWaiters.push(resolve))
  }

  readonly #flush = (): void => {
    while (this.#lines.length > 0) {
      if (this.#stream.write(this.#takeChunk())) continue
      this.#stream.once('drain', this.#flush)
      return
    }
    this.#isBusy = false
    for (const resolve of this.#emptyWaiters.splice(0)) resolve()
  }

  #takeChunk(): string {
    let count = 0
    for (let chars = 0; count < this.#lines.length && chars < CHUNK_CHARS_MAX; count++) {
      chars += (this.#lines[count] as string).length
    }
    return `${this.#lines.splice(0, count).join('\n')}\n`
  }
}
