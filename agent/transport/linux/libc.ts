/**
 * The system calls of the fast transport: functions of libc, called through koffi. Pointers are plain numbers
 * and structures are laid out by hand (in the other files of this folder), so that no call allocates memory.
 * The layouts are those of 64-bit little-endian Linux.
 */

import { createRequire } from 'node:module'
import { arch, endianness, platform } from 'node:os'
import { SYS_EPOLL_PWAIT2 } from './constants.ts'

type Pointer = number

/** Each function returns −1 on failure, and `errno` then gives the cause. */
export type Libc = {
  socket(domain: number, type: number, protocol: number): number
  bind(fd: number, address: Pointer, sizeBytes: number): number
  getsockname(fd: number, address: Pointer, sizeBytes: Pointer): number
  setsockopt(fd: number, level: number, name: number, value: Pointer, sizeBytes: number): number
  socketpair(domain: number, type: number, protocol: number, fds: Pointer): number
  close(fd: number): number
  pread(fd: number, bytes: Pointer, sizeBytes: number, offset: number): number
  sendto(
    fd: number,
    bytes: Pointer,
    sizeBytes: number,
    flags: number,
    address: Pointer,
    addressBytes: number,
  ): number
  sendmmsg(fd: number, messages: Pointer, count: number, flags: number): number
  recvmmsg(fd: number, messages: Pointer, count: number, flags: number, timeout: Pointer): number
  epollCreate1(flags: number): number
  epollCtl(epoll: number, operation: number, fd: number, event: Pointer): number
  /** The timeout is a timespec; 0 waits for ever. */
  epollPwait2(
    epoll: number,
    events: Pointer,
    count: number,
    timeout: Pointer,
    signals: Pointer,
  ): number
  timerfdCreate(clock: number, flags: number): number
  timerfdSettime(fd: number, flags: number, value: Pointer, old: Pointer): number
  clockGettime(clock: number, time: Pointer): number
  prctl(option: number, value: number): number
  /** For system calls that libc has no function for. */
  syscall(number: number, thread: number, structure: Pointer, flags: number): number
  errno(): number
  /** Returns freed heap memory to the kernel. Undefined in musl, which does so by itself. */
  readonly mallocTrim: ((padBytes: number) => number) | undefined
}

export type LoadedLibc =
  | { readonly ok: true; readonly libc: Libc; readonly addressOf: (bytes: Uint8Array) => Pointer }
  | { readonly ok: false; readonly reason: string }

type Library = { func(prototype: string): (...args: number[]) => number }

type Koffi = {
  load(path: null): Library
  address(view: Uint8Array): bigint
  errno(): number
}

let loaded: LoadedLibc | undefined

/** Loads koffi and finds every function, once per thread; or returns why that is not possible. */
export function loadLibc(): LoadedLibc {
  loaded ??= load()
  return loaded
}

function load(): LoadedLibc {
  if (platform() !== 'linux') return { ok: false, reason: `${platform()} is not Linux` }
  if (!['x64', 'arm64'].includes(arch()) || endianness() !== 'LE') {
    return { ok: false, reason: `the processor is ${arch()}, not x64 or arm64` }
  }
  try {
    const koffi = createRequire(import.meta.url)('koffi') as Koffi
    return {
      ok: true,
      libc: functionsOf(koffi),
      addressOf: (bytes) => Number(koffi.address(bytes)),
    }
  } catch (error) {
    // koffi has no binary for this machine, or libc lacks one of the functions.
    const [reason = ''] = String((error as Error).message).split('\n')
    return { ok: false, reason }
  }
}

function functionsOf(koffi: Koffi): Libc {
  const c = koffi.load(null)
  return {
    socket: c.func('int socket(int, int, int)'),
    bind: c.func('int bind(int, uintptr_t, uint32_t)'),
    getsockname: c.func('int getsockname(int, uintptr_t, uintptr_t)'),
    setsockopt: c.func('int setsockopt(int, int, int, uintptr_t, uint32_t)'),
    socketpair: c.func('int socketpair(int, int, int, uintptr_t)'),
    close: c.func('int close(int)'),
    pread: c.func('long pread(int, uintptr_t, ulong, long)'),
    sendto: c.func('long sendto(int, uintptr_t, ulong, int, uintptr_t, uint32_t)'),
    sendmmsg: c.func('int sendmmsg(int, uintptr_t, uint, int)'),
    recvmmsg: c.func('int recvmmsg(int, uintptr_t, uint, int, uintptr_t)'),
    epollCreate1: c.func('int epoll_create1(int)'),
    epollCtl: c.func('int epoll_ctl(int, int, int, uintptr_t)'),
    timerfdCreate: c.func('int timerfd_create(int, int)'),
    timerfdSettime: c.func('int timerfd_settime(int, int, uintptr_t, uintptr_t)'),
    clockGettime: c.func('int clock_gettime(int, uintptr_t)'),
    prctl: c.func('int prctl(int, ulong)'),
    syscall: c.func('long syscall(long, int, uintptr_t, uint)'),
    errno: () => koffi.errno(),
    mallocTrim: optional(c, 'int malloc_trim(size_t)'),
    // V8's profiler names all these calls after the last one. A sample that has lost its callers is nearly always in the wait.
    epollPwait2: epollPwait2Of(c),
  }
}

/** Size of the kernel's sigset_t, which the raw system call takes as its last argument. */
const SIGNAL_SET_BYTES = 8

/** musl and glibc before 2.35 have no wrapper for this system call, so there it is made by number. */
export function epollPwait2Of(library: Library): Libc['epollPwait2'] {
  const wrapper = optional(library, 'int epoll_pwait2(int, uintptr_t, int, uintptr_t, uintptr_t)')
  if (wrapper !== undefined) return wrapper
  const syscall = library.func(
    'long syscall(long, long, uintptr_t, long, uintptr_t, uintptr_t, long)',
  )
  return (epoll, events, count, timeout, signals) =>
    syscall(SYS_EPOLL_PWAIT2, epoll, events, count, timeout, signals, SIGNAL_SET_BYTES)
}

/** Undefined if this libc lacks the function. */
function optional(library: Library, prototype: string): ReturnType<Library['func']> | undefined {
  try {
    return library.func(prototype)
  } catch {
    return undefined
  }
}
