/**
 * The virtual switch's system calls: libc functions, called through koffi. On the packet path, pointers are plain
 * numbers so that no call allocates memory; elsewhere they are buffers. The constants come from the kernel's
 * include/uapi, and are the same on x64 and arm64.
 */
import koffi from 'koffi'

export const AF_INET = 2
export const AF_NETLINK = 16
export const AF_PACKET = 17
export const SOCK_DGRAM = 2
export const SOCK_RAW = 3
export const SOCK_CLOEXEC = 0o2000000
export const SOL_SOCKET = 1
export const MSG_DONTWAIT = 0x40
export const MSG_NOSIGNAL = 0x4000
export const CLONE_NEWNET = 0x40000000
export const CLONE_NEWUTS = 0x04000000
export const CLOCK_REALTIME = 0
export const PR_SET_TIMERSLACK = 29
export const SCHED_FIFO = 1
/** With this flag, threads started by the calling thread get normal priority instead of inheriting its priority. */
export const SCHED_RESET_ON_FORK = 0x40000000
const PROT_READ_WRITE = 3
const MAP_SHARED = 1

/** Each call returns −1 on failure. */
type Call<Arguments extends unknown[]> = (...args: Arguments) => number
type Fd = number
type Pointer = number
type Bytes = Uint8Array

const c = koffi.load(null)

export const unshare: Call<[flags: number]> = c.func('int unshare(int)')
export const setns: Call<[Fd, flags: number]> = c.func('int setns(int, int)')
export const sethostname: Call<[name: string, length: number]> = c.func(
  'int sethostname(const char *, ulong)',
)
export const prctl: Call<[option: number, value: number]> = c.func('int prctl(int, ulong)')
export const schedSetscheduler: Call<[pid: number, policy: number, Bytes]> = c.func(
  'int sched_setscheduler(int, int, const uint8_t *)',
)
export const socket: Call<[domain: number, type: number, protocol: number]> = c.func(
  'int socket(int, int, int)',
)
export const bind: Call<[Fd, Bytes, number]> = c.func('int bind(int, const uint8_t *, uint32_t)')
export const close: Call<[Fd]> = c.func('int close(int)')
export const setsockopt: Call<[Fd, level: number, name: number, Bytes, number]> = c.func(
  'int setsockopt(int, int, int, const uint8_t *, uint32_t)',
)
const getsockopt: Call<[Fd, level: number, name: number, Bytes, Uint32Array]> = c.func(
  'int getsockopt(int, int, int, uint8_t *, uint32_t *)',
)
export const ioctl: Call<[Fd, request: number, Bytes]> = c.func('int ioctl(int, ulong, uint8_t *)')
export const ioctlAt: Call<[Fd, request: number, Pointer]> = c.func(
  'int ioctl(int, ulong, uintptr_t)',
)
export const send: Call<[Fd, Bytes, number, flags: number]> = c.func(
  'long send(int, const uint8_t *, ulong, int)',
)
export const recv: Call<[Fd, Bytes, number, flags: number]> = c.func(
  'long recv(int, uint8_t *, ulong, int)',
)
export const recvAt: Call<[Fd, Pointer, number, flags: number]> = c.func(
  'long recv(int, uintptr_t, ulong, int)',
)
export const sendmmsg: Call<[Fd, messages: Pointer, count: number, flags: number]> = c.func(
  'int sendmmsg(int, uintptr_t, uint, int)',
)
export const ppoll: Call<[fds: Pointer, count: number, timeout: Pointer, signals: Pointer]> =
  c.func('int ppoll(uintptr_t, ulong, uintptr_t, uintptr_t)')
export const clockGettime: Call<[clock: number, time: Pointer]> = c.func(
  'int clock_gettime(int, uintptr_t)',
)
const mmap = c.func('void *mmap(void *, ulong, int, int, int, long)')

/** Memory that the kernel shares with us through `fd`. */
export function mapShared(fd: Fd, sizeBytes: number): { address: Pointer; buffer: ArrayBuffer } {
  const pointer: bigint = mmap(null, sizeBytes, PROT_READ_WRITE, MAP_SHARED, fd, 0)
  // The pointer of a failed call is −1.
  if (BigInt.asIntN(64, pointer) < 0n) throw failure('mmap')
  return { address: Number(pointer), buffer: koffi.view(pointer, sizeBytes) }
}

/** Sets a socket option that consists of 32-bit numbers. */
export function setOption(fd: Fd, level: number, name: number, ...numbers: number[]): void {
  const value = Buffer.from(Uint32Array.from(numbers).buffer)
  checked(setsockopt(fd, level, name, value, value.length), 'setsockopt')
}

/** Reads the 32-bit number at `offset` of a socket option. */
export function readOption(fd: Fd, level: number, name: number, offset: number): number {
  const value = Buffer.alloc(offset + 4)
  checked(getsockopt(fd, level, name, value, Uint32Array.of(value.length)), 'getsockopt')
  return value.readUInt32LE(offset)
}

export function addressOf(bytes: Bytes): Pointer {
  return Number(koffi.address(bytes))
}

/** Returns a call's result, or throws if the result signals a failure. */
export function checked(result: number, call: string): number {
  if (result < 0) throw failure(call)
  return result
}

export function failure(call: string, code = koffi.errno()): Error {
  const [name = code] = Object.entries(koffi.os.errno).find(([, value]) => value === code) ?? []
  return new Error(`${call} failed (${name})`)
}
