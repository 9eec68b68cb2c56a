/**
 * On stderr, `strace -f` prints `[pid N]` only while it traces more than one thread. This identifies the thread of the
 * lines without that prefix: those at the start, and those after all threads but one have exited.
 */

const ATTACHED = /\bProcess (\d+) attached\b/
const THREADS_MAX = 65_536

export class UnprefixedThread {
  /** The thread of the first lines, once the capture shows it. */
  first: number | undefined
  /** Threads that strace announced and that have not exited. */
  readonly #alive = new Set<number>()
  #hasUnprefixed = false
  #hasAnnouncements = false

  /** `prefixed` needs to be called only while this is true. */
  get isSearching(): boolean {
    return this.#hasUnprefixed && this.first === undefined
  }

  unprefixed(): void {
    if (this.#hasUnprefixed) return
    this.#hasUnprefixed = true
    // With -p, strace announces the first thread before its first call.
    if (this.#alive.size === 1) [this.first] = this.#alive
  }

  /** Takes a message from strace itself, or text that ends with one. */
  notice(text: string): void {
    const tid = ATTACHED.exec(text)?.[1]
    if (tid === undefined || this.#alive.size >= THREADS_MAX) return
    this.#alive.add(Number(tid))
    this.#hasAnnouncements = true
  }

  /** strace announces every thread but the one that it started. With -q it announces none. */
  prefixed(tid: number): void {
    if (this.#hasAnnouncements && !this.#alive.has(tid)) this.identify(tid)
  }

  identify(tid: number): void {
    this.first ??= tid
    this.#alive.add(tid)
  }

  /** Returns the only thread that is left, if that is known. */
  exited(tid: number): number | undefined {
    this.#alive.delete(tid)
    const isComplete = this.#hasAnnouncements && !this.isSearching
    return isComplete && this.#alive.size === 1 ? [...this.#alive][0] : undefined
  }
}
