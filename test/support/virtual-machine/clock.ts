/**
 * Puts all timers and clocks of this process on virtual time. Time stands still while files are read or written, so the
 * speed of the real machine changes nothing that the code under test can measure.
 */
import { AsyncLocalStorage } from 'node:async_hooks'
import { syncBuiltinESMExports } from 'node:module'
import timers from 'node:timers/promises'
import { replaceProperty } from '../replace-property.ts'

const realSetTimeout = setTimeout
const REAL_WORK = /^(?:FSReq|CloseReq|Immediate|GetAddrInfo)/
/** Most file operations end within this many turns of the event loop. For the others, polling would waste CPU time. */
const EAGER_TURNS = 10
/** A command that takes longer is stuck. */
const LIMIT_MS = 3 * 3_600_000

/** What `setTimeout` returns. */
export class Timer implements Disposable {
  readonly dueMs: number
  callback: (() => void) | undefined

  constructor(dueMs: number, callback: () => void) {
    this.dueMs = dueMs
    this.callback = callback
  }

  ref(): this {
    return this
  }

  unref(): this {
    return this
  }

  [Symbol.dispose](): void {
    this.callback = undefined
  }
}

export class VirtualClock implements Disposable {
  /** CLOCK_MONOTONIC. */
  nowMs = 1_000_000
  /** The next to fire is last. */
  readonly #timers: Timer[] = []
  readonly #replaced = new DisposableStack()
  #holds = 0

  constructor() {
    this.#replaceClocks()
    this.#replaceTimers()
    syncBuiltinESMExports()
  }

  after(delayMs: number, callback: () => void): Timer {
    const timer = new Timer(this.nowMs + Math.max(0, delayMs), callback)
    const index = this.#timers.findLastIndex(({ dueMs }) => dueMs > timer.dueMs) + 1
    this.#timers.splice(index, 0, timer)
    return timer
  }

  /** Stops time until some real work has ended. */
  async hold<T>(work: Promise<T>): Promise<T> {
    this.#holds++
    try {
      return await work
    } finally {
      this.#holds--
    }
  }

  /** Advances time whenever the process has nothing else to do, until `work` has ended. */
  async run<T>(work: Promise<T>): Promise<T> {
    let hasEnded = false
    const end = (): void => {
      hasEnded = true
    }
    work.then(end, end)
    const limitMs = this.nowMs + LIMIT_MS
    for (let idleTurns = 0; !hasEnded;) {
      await new Promise((resolve) =>
        idleTurns < EAGER_TURNS ? setImmediate(resolve) : realSetTimeout(resolve, 1),
      )
      idleTurns = !this.#isWorking() && this.#fireNext() ? 0 : idleTurns + 1
      if (this.nowMs > limitMs) throw new Error('the command is stuck on virtual time')
    }
    return await work
  }

  [Symbol.dispose](): void {
    this.#replaced.dispose()
    syncBuiltinESMExports()
  }

  #isWorking(): boolean {
    return this.#holds > 0 || process.getActiveResourcesInfo().some((name) => REAL_WORK.test(name))
  }

  #fireNext(): boolean {
    for (let timer = this.#timers.pop(); timer !== undefined; timer = this.#timers.pop()) {
      if (timer.callback === undefined) continue
      this.nowMs = timer.dueMs
      timer.callback()
      return true
    }
    return false
  }

  #replaceClocks(): void {
    const originMs = Date.now() - this.nowMs
    const epochMs = (): number => Math.floor(originMs + this.nowMs)
    this.#replace(performance, 'now', () => this.nowMs)
    this.#replace(performance, 'timeOrigin', originMs)
    this.#replace(process.hrtime, 'bigint', () => BigInt(Math.round(this.nowMs * 1e6)))
    this.#replace(Date, 'now', epochMs)
    const construct = (real: DateConstructor, args: unknown[]): Date =>
      Reflect.construct(real, args.length === 0 ? [epochMs()] : args)
    this.#replace(globalThis, 'Date', new Proxy(Date, { construct }))
  }

  #replaceTimers(): void {
    const realClear = clearTimeout
    const clear = (timer: Timer | NodeJS.Timeout | undefined): void =>
      timer instanceof Timer ? timer[Symbol.dispose]() : realClear(timer)
    type Callback = (...args: unknown[]) => void
    const once = (callback: Callback, delayMs = 1, ...args: unknown[]): Timer => {
      const inContext = AsyncLocalStorage.snapshot()
      return this.after(Math.max(1, delayMs), () => inContext(callback, ...args))
    }
    const repeatedly = (callback: Callback, intervalMs: number): Timer => {
      const handle = new Timer(Number.NaN, callback)
      const tick = (): void => {
        if (handle.callback === undefined) return
        once(tick, intervalMs)
        callback()
      }
      once(tick, intervalMs)
      return handle
    }
    const sleep = (delayMs: number, value?: unknown, { signal }: { signal?: AbortSignal } = {}) =>
      new Promise((resolve, reject) => {
        const abort = (): void => {
          clear(timer)
          reject(new DOMException('The operation was aborted', 'AbortError'))
        }
        const timer = once(() => {
          signal?.removeEventListener('abort', abort)
          resolve(value)
        }, delayMs)
        if (signal?.aborted) abort()
        else signal?.addEventListener('abort', abort, { once: true })
      })
    this.#replace(globalThis, 'setTimeout', once)
    this.#replace(globalThis, 'setInterval', repeatedly)
    this.#replace(globalThis, 'clearTimeout', clear)
    this.#replace(globalThis, 'clearInterval', clear)
    this.#replace(timers, 'setTimeout', sleep)
  }

  #replace(target: object, key: string, value: unknown): void {
    this.#replaced.use(replaceProperty(target, key, value))
  }
}
