/**
 * The scheduler's events, read directly from perf_event_open(2). The kernel writes them into one ring buffer for each CPU, and
 * wakes nobody. `perf record` would add a process that competes with the members, and a file that grows with the run.
 * Importing this fails where koffi does not load. The layouts are those of 64-bit little-endian Linux.
 */
import koffi from 'koffi'
import type { SchedulerEvent } from '../../../analysis/round-trips/thread-states.ts'
import { UserError } from '../errors.ts'

const SYS_PERF_EVENT_OPEN = process.arch === 'x64' ? 298 : 241
const FD_CLOEXEC = 8
const IOC_SET_OUTPUT = 0x2405
const [PROT_READ_WRITE, MAP_SHARED] = [3, 1]
const CLOCK_MONOTONIC = 1
const [THIS_THREAD, ALL_THREADS, ANY_CPU] = [0, -1, -1]

const TYPE_SOFTWARE = 1
/** A software event that counts nothing, and only carries other records. */
const DUMMY = 9
const SAMPLE = { tid: 2, time: 4 } as const
const FLAG = {
  disabled: 1,
  inherit: 1 << 1,
  excludeKernel: 1 << 5,
  task: 1 << 13,
  sampleIdAll: 1 << 18,
  useClockId: 1 << 25,
  contextSwitch: 1 << 26,
} as const
const RECORD = { lost: 2, exit: 4, fork: 7, threadSwitch: 14, cpuSwitch: 15 } as const
const MISC = { switchOut: 1 << 13, preempted: 1 << 14 } as const
/** The indexes of data_head and data_tail among the 64-bit words of a ring's first page. */
const [HEAD, TAIL] = [128, 129]
/** Without a privilege, the limit on locked memory may allow only a smaller ring. */
const RING_BYTES = [512, 64].map((kiB) => kiB * 1024)
const LOCK_ADVICE = 'raise it with `ulimit -l 8192`, or run as root.'
/** A ring with less room than this may have dropped a record. */
const RECORD_BYTES_MAX = 256

const c = koffi.load(null)
const syscall = c.func('long syscall(long, const uint8_t *, long, long, long, ulong)')
const ioctl = c.func('int ioctl(int, ulong, long)')
const mmap = c.func('void *mmap(void *, ulong, int, int, int, long)')
const munmap = c.func('int munmap(void *, ulong)')
const close = c.func('int close(int)')
const pageBytes: number = c.func('int getpagesize()')()

/** The events of one CPU. A failure is an error with the `code` of its errno. */
export class EventRing implements Disposable {
  readonly #cpu: number
  readonly #fd: number
  readonly #positions: BigUint64Array
  readonly #data: Buffer
  readonly #resources: DisposableStack

  constructor(cpu: number) {
    using resources = new DisposableStack()
    this.#cpu = cpu
    this.#fd = resources.adopt(open(attributesOf(FLAG.disabled), THIS_THREAD, cpu), close)
    const memory = mapRing(this.#fd, resources)
    this.#positions = new BigUint64Array(memory, 0, TAIL + 1)
    this.#data = Buffer.from(memory, pageBytes)
    this.#resources = resources.move()
  }

  /** Records a thread, with the threads and processes that it starts. Recording all threads needs a privilege. */
  record(tid: number = ALL_THREADS): Disposable {
    using resources = new DisposableStack()
    const flags = FLAG.task | FLAG.contextSwitch | (tid === ALL_THREADS ? 0 : FLAG.inherit)
    const fd = resources.adopt(open(attributesOf(flags), tid, this.#cpu), close)
    if (ioctl(fd, IOC_SET_OUTPUT, this.#fd) < 0) throw failure('ioctl')
    return resources.move()
  }

  /** Moves the new events to `events`. Returns false if the kernel has dropped any. */
  drainInto(events: SchedulerEvent[]): boolean {
    const head = Atomics.load(this.#positions, HEAD)
    const tail = Atomics.load(this.#positions, TAIL)
    const from = Number(tail) % this.#data.length
    const bytes = Buffer.concat([this.#data.subarray(from), this.#data], Number(head - tail))
    Atomics.store(this.#positions, TAIL, head)
    let isWhole = bytes.length < this.#data.length - RECORD_BYTES_MAX
    for (let at = 0; at < bytes.length; at += bytes.readUInt16LE(at + 6)) {
      if (bytes.readUInt32LE(at) === RECORD.lost) isWhole = false
      const event = eventAt(bytes, at, this.#cpu)
      if (event !== undefined) events.push(event)
    }
    return isWhole
  }

  [Symbol.dispose](): void {
    this.#resources.dispose()
  }
}

/** Opens an event for this thread and closes it again. It throws if the kernel refuses. */
export function tryEvent(includesKernel: boolean): void {
  close(open(attributesOf(FLAG.disabled, includesKernel), THIS_THREAD, ANY_CPU))
}

/** A record begins with its type, flags and size. It ends with the pid and tid of the thread that was running, and the time. */
function eventAt(bytes: Buffer, at: number, cpu: number): SchedulerEvent | undefined {
  const end = at + bytes.readUInt16LE(at + 6)
  const pid = bytes.readUInt32LE(end - 16)
  const tid = bytes.readUInt32LE(end - 12)
  const atNs = bytes.readUInt32LE(end - 8) + bytes.readUInt32LE(end - 4) * 2 ** 32
  switch (bytes.readUInt32LE(at)) {
    case RECORD.threadSwitch:
    case RECORD.cpuSwitch: {
      const misc = bytes.readUInt16LE(at + 4)
      const leaves = misc & MISC.preempted ? 'preempted' : 'asleep'
      return { kind: misc & MISC.switchOut ? leaves : 'running', pid, tid, atNs, cpu }
    }
    case RECORD.fork:
      return { kind: 'fork', pid, atNs, childPid: bytes.readUInt32LE(at + 8) }
    case RECORD.exit:
      return { kind: 'exit', pid, tid, atNs, cpu }
    default:
      return undefined
  }
}

/** A struct perf_event_attr. */
function attributesOf(flags: number, includesKernel = false): Buffer {
  const space = includesKernel ? 0 : FLAG.excludeKernel
  const attributes = Buffer.alloc(112)
  attributes.writeUInt32LE(TYPE_SOFTWARE, 0)
  attributes.writeUInt32LE(attributes.length, 4)
  attributes.writeUInt32LE(DUMMY, 8)
  attributes.writeUInt32LE(SAMPLE.tid | SAMPLE.time, 24)
  attributes.writeUInt32LE(flags | space | FLAG.sampleIdAll | FLAG.useClockId, 40)
  attributes.writeInt32LE(CLOCK_MONOTONIC, 92)
  return attributes
}

function open(attributes: Buffer, tid: number, cpu: number): number {
  const fd: number = syscall(SYS_PERF_EVENT_OPEN, attributes, tid, cpu, -1, FD_CLOEXEC)
  if (fd < 0) throw failure('perf_event_open')
  return fd
}

function mapRing(fd: number, resources: DisposableStack): ArrayBuffer {
  for (const dataBytes of RING_BYTES) {
    const sizeBytes = pageBytes + dataBytes
    const pointer: bigint = mmap(null, sizeBytes, PROT_READ_WRITE, MAP_SHARED, fd, 0)
    if (BigInt.asIntN(64, pointer) < 0n) continue
    resources.defer(() => munmap(pointer, sizeBytes))
    return koffi.view(pointer, sizeBytes)
  }
  throw new UserError('the limit on locked memory is used up', { suggestion: LOCK_ADVICE })
}

function failure(call: string): Error {
  const errno = koffi.errno()
  const [code] = Object.entries(koffi.os.errno).find(([, value]) => value === errno) ?? []
  return Object.assign(new Error(`${call} failed (${code ?? errno})`), { code })
}
