/**
 * Tracks the calls that have begun but not yet finished in the capture, at most one per thread. Memory use is bounded
 * for any input.
 */
import { type CallName, callName } from './call-name.ts'

const THREADS_MAX = 65_536
/** The most threads that are assumed to have exited without an exit line. With more, `named` does not search. */
const SILENT_THREADS_MAX = 1024
const ARGS_BYTES_MAX = 1024 * 1024
const KEPT_BYTES_MAX = 32 * 1024 * 1024
/** The initial size of a thread's argument buffer, which is enough for most calls. */
const BUFFER_BYTES = 256
/** A larger buffer is released instead of being reused for the thread's next call. */
const BUFFER_BYTES_KEPT = 4096

/** The beginning of a call. */
export type Beginning = {
  tid: number
  called: CallName
  startNs: number
  /** The arguments printed so far are `bytes[from..to]`. */
  bytes: Uint8Array
  from: number
  to: number
  isOpen: boolean
  /** Whether `bytes` is still the input chunk, which becomes invalid after the current push. */
  isBorrowed: boolean
  /** The call's own buffer, into which its arguments are copied. */
  buffer: Uint8Array
}

export class UnfinishedCalls {
  readonly #threads = new Map<number, Beginning>()
  readonly #borrowers: Beginning[] = []
  #keptBytes = 0
  #abandoned = 0

  /** The number of calls that have not finished so far. */
  get count(): number {
    let open = 0
    for (const { isOpen } of this.#threads.values()) if (isOpen) open++
    return this.#abandoned + open
  }

  /** Records the start of a call without copying its arguments. `settle` must be called before `bytes` changes. */
  begin(
    tid: number,
    called: CallName,
    startNs: number,
    bytes: Uint8Array,
    from: number,
    to: number,
  ): Beginning {
    const call = this.#threads.get(tid) ?? this.#add(tid)
    if (call.isOpen) this.#abandoned++
    if (call.buffer.length > BUFFER_BYTES_KEPT) {
      this.#keptBytes -= call.buffer.length
      call.buffer = NO_BYTES
    }
    call.isOpen = true
    call.called = called
    call.startNs = startNs
    call.bytes = bytes
    call.from = from
    call.to = to
    if (!call.isBorrowed) {
      call.isBorrowed = true
      this.#borrowers.push(call)
    }
    return call
  }

  /** Copies the arguments of open calls out of the input chunk. */
  settle(): void {
    for (const call of this.#borrowers) {
      if (call.isOpen) this.#copyArguments(call, 0)
      call.isBorrowed = false
    }
    this.#borrowers.length = 0
  }

  /** Appends more argument text to the call. */
  extend(call: Beginning, bytes: Uint8Array, from: number, to: number): void {
    if (!this.#copyArguments(call, to - from)) return
    call.buffer.set(bytes.subarray(from, to), call.to)
    call.to += to - from
  }

  /** The open call of the thread. */
  of(tid: number): Beginning | undefined {
    const call = this.#threads.get(tid)
    return call?.isOpen === true ? call : undefined
  }

  /** Finds an open call with this name in any thread, provided that few threads are left. */
  named(called: CallName): Beginning | undefined {
    if (this.#threads.size > SILENT_THREADS_MAX) return undefined
    let match: Beginning | undefined
    for (const call of this.#threads.values()) {
      if (call.isOpen && call.called.text === called.text) match = call
    }
    return match
  }

  /** Marks the thread's open call, if any, as one whose end the capture will never show. */
  abandon(tid: number): void {
    const call = this.#threads.get(tid)
    if (call?.isOpen !== true) return
    call.isOpen = false
    this.#abandoned++
  }

  /** Removes a thread that has exited. */
  forget(tid: number): void {
    const call = this.#threads.get(tid)
    if (call === undefined) return
    this.abandon(tid)
    this.#keptBytes -= call.buffer.length
    this.#threads.delete(tid)
  }

  /** Moves a thread's state to another thread id, as happens in execve. */
  rename(from: number, to: number): void {
    const call = this.#threads.get(from)
    this.forget(to)
    if (call === undefined) return
    this.#threads.delete(from)
    call.tid = to
    this.#threads.set(to, call)
  }

  #add(tid: number): Beginning {
    if (this.#threads.size >= THREADS_MAX) {
      const [oldest = 0] = this.#threads.keys()
      this.forget(oldest)
    }
    const call: Beginning = {
      tid,
      called: NO_NAME,
      startNs: Number.NaN,
      bytes: NO_BYTES,
      from: 0,
      to: 0,
      isOpen: false,
      isBorrowed: false,
      buffer: NO_BYTES,
    }
    this.#threads.set(tid, call)
    return call
  }

  /**
   * Copies the arguments into the call's own buffer, with space for `moreBytes`. Returns false if a size limit is
   * reached.
   */
  #copyArguments(call: Beginning, moreBytes: number): boolean {
    const length = call.to - call.from
    if (!this.#growBuffer(call, length + moreBytes)) {
      if (call.bytes !== call.buffer) call.from = call.to
      return false
    }
    if (call.bytes !== call.buffer || call.from > 0) {
      call.buffer.set(call.bytes.subarray(call.from, call.to))
      call.bytes = call.buffer
      call.from = 0
      call.to = length
    }
    return true
  }

  #growBuffer(call: Beginning, length: number): boolean {
    const oldSize = call.buffer.length
    if (length <= oldSize) return true
    const size = Math.max(BUFFER_BYTES, 2 * length)
    if (length > ARGS_BYTES_MAX || this.#keptBytes + size - oldSize > KEPT_BYTES_MAX) return false
    const buffer = new Uint8Array(size)
    buffer.set(call.buffer)
    if (call.bytes === call.buffer) call.bytes = buffer
    this.#keptBytes += size - oldSize
    call.buffer = buffer
    return true
  }
}

const NO_NAME = callName('')
const NO_BYTES = new Uint8Array(0)
