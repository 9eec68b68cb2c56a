/**
 * The protocol thread's own event loop on Linux. One system call, epoll_pwait2, waits for the agents'
 * sockets, for the next alarm, and for libuv (Node's event loop), which gets a turn when it has work.
 * So nothing of Node runs between a datagram's arrival and the answer to it.
 *
 * Why libuv is called from this loop, and our sockets are not in libuv's: that is the only way to keep
 * libuv's code out of a round trip and still have one place that waits for everything. A blocking receive
 * call would save one system call more, but it could wait neither for streams nor for the other thread.
 */
import { Timers } from '../../protocol/timers.ts'
import { Epoll } from './epoll.ts'
import type { Libc } from './libc.ts'

/**
 * How many turns libuv gets when it has work: it starts to watch a new descriptor one turn after it was
 * told to, and what it then starts may take another.
 */
const LIBUV_TURNS = 3
/**
 * libuv's timers do not make its epoll instance readable, so it also gets a turn now and then: after this
 * long once a datagram has been dealt with, because nothing is expected right then …
 */
const LIBUV_EVERY_MS = 5000
/** … and after this long even if none came. */
const LIBUV_EVERY_MS_MAX = 6000
/** How long deferred work waits at most for the answer to a ping that has just been sent. */
const DEFERRED_MS_MAX = 1

export type LoopOptions = {
  readonly libc: Libc
  readonly addressOf: (bytes: Uint8Array) => number
  readonly nowMs: () => number
  /** The descriptor of the epoll instance that libuv waits on. */
  readonly libuvEpoll: number
  /** Called before every wait. */
  readonly beforeWait: () => void
}

/** Datagrams of one socket that are written and held back until right before the loop waits. */
export type HeldSend = {
  /** Sends them; harmless when they have been sent. */
  readonly send: () => void
  /** Reports when they were sent. Called some time after `send`, when nothing is urgent. */
  readonly report: () => void
}

type Watcher = (awakeMs: number) => void

export class NativeLoop {
  readonly #nowMs: () => number
  readonly #epoll: Epoll
  readonly #libuvEpoll: number
  /** By descriptor. */
  readonly #watchers: (Watcher | undefined)[] = []
  readonly #alarms = new Timers<() => void>()
  readonly #beforeWait: () => void
  /** How many watched sockets keep the loop running. */
  #watched = 0
  #deferred: (() => void)[] = []
  /** The deferred work was due once and is waiting for an answer to come first. */
  #isPutOff = false
  #isRinging = false
  #held: HeldSend | undefined
  /** Turns that libuv is still to get. */
  #libuvTurns = 0
  #awakeMs = 0
  #libuvRanMs: number
  #isRunning = false

  /** Throws where epoll does not work. */
  constructor(options: LoopOptions) {
    const { libc, addressOf, nowMs, libuvEpoll } = options
    this.#nowMs = nowMs
    this.#libuvEpoll = libuvEpoll
    this.#beforeWait = options.beforeWait
    this.#libuvRanMs = nowMs()
    this.#epoll = new Epoll(libc, addressOf)
    this.#epoll.add(libuvEpoll)
  }

  /** Calls `readable` whenever `fd` has something to read. Keeps the loop running. */
  watch(fd: number, readable: Watcher): void {
    this.#watchers[fd] = readable
    this.#watched++
    this.#epoll.add(fd)
  }

  unwatch(fd: number): void {
    this.#watchers[fd] = undefined
    this.#watched--
    this.#epoll.delete(fd)
    this.letLibuvRun()
  }

  /** An alarm that rings once when it is due, after the datagrams that came before it. */
  alarm(ring: () => void): { set(dueMs: number): void } {
    let timer: ReturnType<Timers<() => void>['schedule']> | undefined
    let setMs = Number.POSITIVE_INFINITY
    const rings = (): void => {
      setMs = Number.POSITIVE_INFINITY
      ring()
    }
    return {
      set: (dueMs) => {
        if (dueMs === setMs) return
        this.#alarms.cancel(timer)
        setMs = dueMs
        timer = dueMs === Number.POSITIVE_INFINITY ? undefined : this.#alarms.schedule(dueMs, rings)
      },
    }
  }

  /** Runs `act` once, after everything that has arrived was answered. */
  defer(act: () => void): void {
    this.#deferred.push(act)
  }

  /**
   * Takes over datagrams that an alarm wants to send: they leave as the last thing before the thread waits.
   * Returns false outside of alarms; the caller then sends them itself.
   *
   * Why so late: Linux likes to wake the receiver on the sender's CPU, where it cannot run until the sender
   * sleeps. Whatever the sender still did after the send call was part of every round trip (15 % of it), and
   * a sender that polled for the answer instead of sleeping made the round trip three times as long.
   * To check: put `return false` first here, then `swimbench compare HEAD --probe-interval 1s` ("wake-up at the peer").
   */
  holdBack(held: HeldSend): boolean {
    if (!this.#isRinging) return false
    this.#held = held
    return true
  }

  /** All sockets of a thread write into one send batch: before `next` does, what another holds back there is sent. */
  makeRoomFor(next: HeldSend): void {
    if (this.#held !== undefined && this.#held !== next) this.#sendHeld()
  }

  /** To be called after libuv was given something to do, such as a stream to open. */
  letLibuvRun(): void {
    this.#libuvTurns = LIBUV_TURNS
  }

  /** From now on the thread waits here and not in libuv, as long as there is a socket to watch. */
  start(): void {
    if (this.#isRunning) return
    this.#isRunning = true
    setImmediate(this.#run)
  }

  /** Runs inside a callback of libuv, and returns to let libuv have a turn. */
  readonly #run = (): void => {
    while (this.#watched > 0 || this.#deferred.length > 0) {
      const isDue = this.#turn()
      if (!isDue) continue
      this.#libuvRanMs = this.#nowMs()
      if (this.#libuvTurns > 0) this.#libuvTurns--
      setImmediate(this.#run)
      return
    }
    this.#isRunning = false
  }

  /** Waits, reads sockets, rings alarms, in this order. Returns whether it is libuv's turn. */
  #turn(): boolean {
    this.#beforeWait()
    const held = this.#held
    const datagrams = this.#read(this.#wait())
    held?.report()
    this.#ringDue()
    this.#runDeferred()
    if (this.#isLibuvDue(datagrams)) {
      this.#sendHeld()
      return true
    }
    return false
  }

  #isLibuvDue(datagrams: number): boolean {
    if (this.#libuvTurns > 0) return true
    const sinceMs = this.#awakeMs - this.#libuvRanMs
    return sinceMs >= (datagrams > 0 ? LIBUV_EVERY_MS : LIBUV_EVERY_MS_MAX)
  }

  /** Returns how many sockets had something. */
  #read(ready: number): number {
    const awakeMs = this.#nowMs()
    this.#awakeMs = awakeMs
    let sockets = 0
    for (let event = 0; event < ready; event++) {
      const fd = this.#epoll.ready(event)
      if (fd === this.#libuvEpoll) {
        this.letLibuvRun()
        continue
      }
      sockets++
      this.#watchers[fd]?.(awakeMs)
    }
    return sockets
  }

  #wait(): number {
    const nowMs = this.#nowMs()
    this.#epoll.arm(this.#dueMs(nowMs), nowMs)
    const held = this.#held
    this.#held = undefined
    // Nothing may come between this and the wait: see `holdBack`.
    held?.send()
    return this.#epoll.wait()
  }

  /** When the next wait has to end at the latest. */
  #dueMs(nowMs: number): number {
    if (this.#libuvTurns > 0) return nowMs
    const libuvMs = this.#libuvRanMs + LIBUV_EVERY_MS_MAX
    const dueMs = Math.min(this.#alarms.nextMs(), libuvMs)
    if (this.#deferred.length === 0) return dueMs
    return this.#isPutOff ? Math.min(dueMs, nowMs + DEFERRED_MS_MAX) : nowMs
  }

  #ringDue(): void {
    const nowMs = this.#nowMs()
    this.#isRinging = true
    for (;;) {
      const ring = this.#alarms.takeDue(nowMs)
      if (ring === undefined) break
      ring()
    }
    this.#isRinging = false
  }

  /** When a datagram is about to leave, deferred work waits once: until the answer is here, or for a moment. */
  #runDeferred(): void {
    if (this.#deferred.length === 0) return
    this.#isPutOff = !this.#isPutOff && this.#held !== undefined
    if (this.#isPutOff) return
    this.#sendHeld()
    const deferred = this.#deferred
    this.#deferred = []
    for (const act of deferred) act()
  }

  #sendHeld(): void {
    const held = this.#held
    if (held === undefined) return
    this.#held = undefined
    held.send()
    held.report()
  }
}
