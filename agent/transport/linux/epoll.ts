/**
 * An epoll instance: watches descriptors for input, and waits for them until a deadline. Throws if the kernel lacks
 * epoll_pwait2 or timerfd, or forbids their use.
 *
 * Long waits end by a timerfd instead of epoll's own timeout, which the kernel may overrun by up to 0.1 %
 * (select_estimate_accuracy in fs/select.c). That is half a millisecond of lag at one probe per second.
 * To check: set SHORT_MS to Infinity, then `swimbench compare HEAD --probe-interval 1s --primary lag.p50`.
 *
 * io_uring could receive while the thread sleeps, which saves a system call and up to a tenth of the RTT. But its
 * receives appear in no system call, so strace, which swimbench uses to explain agents, would show acks without pings.
 */
import { arch } from 'node:os'
import {
  CLOCK_MONOTONIC,
  EPOLL_CLOEXEC,
  EPOLL_CTL_ADD,
  EPOLL_CTL_DEL,
  EPOLLET,
  EPOLLIN,
  errorName,
  TFD_CLOEXEC,
  TFD_NONBLOCK,
  TFD_TIMER_ABSTIME,
} from './constants.ts'
import type { Libc } from './libc.ts'
import { Memory } from './memory.ts'

const EVENTS_MAX = 64
/** struct epoll_event has no padding on x64. */
const [EVENT_BYTES, DATA_AT] = arch() === 'x64' ? [12, 4] : [16, 8]
const TIMESPEC_BYTES = 16
/** struct itimerspec: the interval, which stays 0, and the first expiry. */
const ITIMERSPEC_BYTES = 32
const FIRST_EXPIRY_AT = 16
const NS_MAX = 999_999_999
const EINTR = 4
/** Up to this duration, epoll's own timeout is accurate enough and needs no extra system call. */
const SHORT_MS = 5
/** A time in the past, used only to test whether the timer can be set. */
const TEST_EXPIRY_MS = 1
/** A null pointer in place of a time-out: only the timer, or input, ends the wait. */
const NO_TIMEOUT = 0

export class Epoll {
  readonly #libc: Libc
  readonly #fd: number
  readonly #events: Memory
  readonly #controlEvent: Memory
  readonly #timeout: Memory
  readonly #timer: Memory
  readonly #timerFd: number
  /** When the timer expires; NaN if it is not set. */
  #timerMs = Number.NaN
  /** The address of the time-out for the next wait. */
  #timeoutAt = NO_TIMEOUT
  /** Whether a signal ended the last wait. */
  wasInterrupted = false

  constructor(libc: Libc, addressOf: (bytes: Uint8Array) => number) {
    this.#libc = libc
    this.#events = new Memory(EVENTS_MAX * EVENT_BYTES, addressOf)
    this.#controlEvent = new Memory(EVENT_BYTES, addressOf)
    this.#timeout = new Memory(TIMESPEC_BYTES, addressOf)
    this.#timer = new Memory(ITIMERSPEC_BYTES, addressOf)
    this.#fd = libc.epollCreate1(EPOLL_CLOEXEC)
    this.#timerFd = libc.timerfdCreate(CLOCK_MONOTONIC, TFD_NONBLOCK | TFD_CLOEXEC)
    if (this.#timerFd < 0 || !this.#setTimer(TEST_EXPIRY_MS))
      throw this.#closeWithError('a timer descriptor')
    this.#control(EPOLL_CTL_ADD, this.#timerFd, EPOLLIN | EPOLLET)
    if (this.poll() < 0) throw this.#closeWithError('epoll_pwait2')
  }

  add(fd: number): void {
    this.#control(EPOLL_CTL_ADD, fd, EPOLLIN)
  }

  delete(fd: number): void {
    this.#control(EPOLL_CTL_DEL, fd, 0)
  }

  /**
   * Sets the deadline of the next `wait`, in milliseconds of CLOCK_MONOTONIC. It is separate from `wait` so that a
   * datagram can be sent in between, as the last action before the thread sleeps.
   */
  arm(dueMs: number, nowMs: number): void {
    const timeoutMs = dueMs - nowMs
    const isLong = timeoutMs > SHORT_MS
    if (isLong) this.#setTimer(dueMs)
    else setTimespec(this.#timeout, 0, Math.max(0, timeoutMs))
    this.#timeoutAt = isLong ? NO_TIMEOUT : this.#timeout.address
  }

  /** Waits, and returns the number of ready descriptors: 0 after a timeout or a signal, −1 if the call failed. */
  wait(): number {
    const { address } = this.#events
    for (;;) {
      const ready = this.#libc.epollPwait2(this.#fd, address, EVENTS_MAX, this.#timeoutAt, 0)
      this.wasInterrupted = ready < 0 && this.#libc.errno() === EINTR
      if (!this.wasInterrupted) return this.#withoutTimer(ready)
      if (this.#timeoutAt !== NO_TIMEOUT) return 0
      // If nothing is due, a long wait goes on. V8's profiler sends a signal for every sample, and the turns of the
      // loop that those would cause are ten times the work of an idle agent.
      setTimespec(this.#timeout, 0, 0)
      const due = this.#libc.epollPwait2(this.#fd, address, EVENTS_MAX, this.#timeout.address, 0)
      if (due !== 0) return this.#withoutTimer(Math.max(0, due))
    }
  }

  /** As `wait`, but returns at once. */
  poll(): number {
    this.arm(0, 0)
    return this.wait()
  }

  /** The descriptors that the last wait found ready, by index. */
  ready(index: number): number {
    return this.#events.getU32(index * EVENT_BYTES + DATA_AT)
  }

  close(): void {
    this.#libc.close(this.#timerFd)
    this.#libc.close(this.#fd)
  }

  #closeWithError(operation: string): Error {
    const code = errorName(this.#libc.errno())
    this.close()
    return new Error(`${operation} failed (${code})`)
  }

  /** Returns false when the kernel refuses. */
  #setTimer(dueMs: number): boolean {
    if (dueMs === this.#timerMs) return true
    this.#timerMs = dueMs
    setTimespec(this.#timer, FIRST_EXPIRY_AT, dueMs)
    const { address } = this.#timer
    return this.#libc.timerfdSettime(this.#timerFd, TFD_TIMER_ABSTIME, address, 0) === 0
  }

  /** Removes the timer's descriptor from the events, so that callers see its expiry as an ordinary timeout. */
  #withoutTimer(ready: number): number {
    for (let index = 0; index < ready; index++) {
      if (this.ready(index) !== this.#timerFd) continue
      this.#timerMs = Number.NaN
      const last = (ready - 1) * EVENT_BYTES
      this.#events.bytes.copyWithin(index * EVENT_BYTES, last, last + EVENT_BYTES)
      return ready - 1
    }
    return ready
  }

  #control(operation: number, fd: number, events: number): void {
    this.#controlEvent.setU32(0, events)
    this.#controlEvent.setPointer(DATA_AT, fd)
    this.#libc.epollCtl(this.#fd, operation, fd, this.#controlEvent.address)
  }
}

function setTimespec(memory: Memory, offset: number, ms: number): void {
  const seconds = Math.floor(ms / 1000)
  memory.setU32(offset, seconds)
  memory.setU32(offset + 8, Math.min(NS_MAX, Math.ceil((ms - seconds * 1000) * 1e6)))
}
