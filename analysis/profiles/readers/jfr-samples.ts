/**
 * Reads the samples in a JFR file of one chunk, as async-profiler writes it with `clock=monotonic`. This is not a general JFR
 * reader: it ignores the file's metadata, and assumes the type ids and fields of the version that swimbench pins.
 * To check: `npm run suite -- test/end-to-end/timed-stacks.test.ts`
 */

import type { Profile } from '../../stacks/profile.ts'
import { frameOf } from './jvm-stacks.ts'
import type { Period } from './perf-script.ts'
import { periodProfile, type TimedSample } from './period-profile.ts'

const HEADER = { magic: 0x464c5200, sizeAt: 8, poolsAt: 16, bytes: 68 }
const EVENT = { cpuSample: 101, wallSample: 119 }
const POOL = { class: 21, thread: 22, stack: 26, method: 28, package: 30, symbol: 31 }
const SLEEPING = 2
const UTF_8 = 3
/** The marks of collapsed stacks, by frame type. C and C++ frames have none. */
const MARKS = ['0', 'j', 'i', undefined, undefined, 'k', '1']
/** The profiler's own work, which a sample of CPU time may interrupt. */
const OWN_HANDLER = /^(?:WallClock|PerfEvents)::signalHandler$/
const decoder = new TextDecoder()

/** async-profiler joins the samples of a thread that stays asleep. `lastS` is the time of the last of them. */
type Wait = TimedSample & { readonly lastS: number }
export type JfrSamples = { readonly running: TimedSample[]; readonly waiting: Wait[] }
/** The intervals at which CPU time and wall-clock time were sampled. */
type Intervals = { readonly cpuS: number; readonly wallS: number }

/** Undefined if the file is incomplete or damaged. */
export function readJfrSamples(bytes: Uint8Array, intervals: Intervals): JfrSamples | undefined {
  const file = new DataView(bytes.buffer, bytes.byteOffset, bytes.length)
  try {
    if (file.getUint32(0) !== HEADER.magic) return undefined
    if (Number(file.getBigUint64(HEADER.sizeAt)) !== bytes.length) return undefined
    return readEvents(file, intervals)
  } catch (error) {
    if (error instanceof RangeError) return undefined
    throw error
  }
}

/** The on-CPU and the off-CPU profile of the periods. */
export function profilesOfJfr(
  recordings: readonly JfrSamples[],
  periods: readonly Period[],
): Profile[] {
  const running = recordings.flatMap((one) => one.running)
  const waiting = recordings.flatMap((one) => one.waiting)
  return [
    periodProfile('on-cpu', running, periods),
    periodProfile('off-cpu', waiting, periods, cutWaits),
  ]
}

/** A wait's first sample counts like any other, and the time until its last one as far as that lies in the period. */
function cutWaits(
  inside: readonly Wait[],
  { fromS, toS }: Period,
  previous: Wait | undefined,
): Wait[] {
  const lasting =
    previous && previous.lastS > fromS ? [{ ...previous, atS: fromS, weightS: 0 }] : []
  return [...lasting, ...inside].map((wait) => ({
    ...wait,
    weightS: wait.weightS + (Math.min(wait.lastS, toS) - wait.atS),
  }))
}

function readEvents(file: DataView, { cpuS, wallS }: Intervals): JfrSamples | undefined {
  const stacks = readStacks(new Cursor(file, Number(file.getBigUint64(HEADER.poolsAt))))
  const samples: JfrSamples = { running: [], waiting: [] }
  for (let at = HEADER.bytes; at < file.byteLength;) {
    const event = new Cursor(file, at)
    const [size = 0, type] = event.numbers(2)
    if (size === 0) return undefined
    at += size
    if (type !== EVENT.cpuSample && type !== EVENT.wallSample) continue
    const [atNs = 0, tid = 0, stackId = 0, state] = event.numbers(4)
    const stack = stacks.get(stackId)
    if (stack === undefined || stack.some(({ name }) => OWN_HANDLER.test(name))) continue
    if (type === EVENT.cpuSample) {
      samples.running.push({ tid, atS: atNs / 1e9, weightS: cpuS, stack })
    } else if (state === SLEEPING) {
      const [_count, spanNs = 0] = event.numbers(2)
      samples.waiting.push({
        tid,
        atS: atNs / 1e9,
        lastS: (atNs + spanNs) / 1e9,
        weightS: wallS,
        stack,
      })
    }
  }
  return samples
}

function readStacks(cursor: Cursor): Map<number, TimedSample['stack']> {
  const { stacks, methods, classes, symbols } = readPools(cursor)
  // The text of a collapsed stack, so that a function has the same name as in the ordinary profile.
  const textOf = ([method = 0, _line, _bytecode, type = 0]: readonly number[]): string => {
    const [classId = 0, nameId = 0] = methods.get(method) ?? []
    const [_loader, ownerId = 0] = classes.get(classId) ?? []
    const owner = symbols.get(ownerId) ?? ''
    const name = symbols.get(nameId) ?? ''
    const mark = MARKS[type]
    if (mark === undefined) return owner === '' ? name : `${owner}\`${name}`
    return mark === 'k' ? `${name}_[k]` : `${owner.replaceAll('/', '.')}.${name}_[${mark}]`
  }
  return new Map(
    [...stacks].map(([id, frames]) => [
      id,
      frames.flatMap((frame) => frameOf(textOf(frame)) ?? []).reverse(),
    ]),
  )
}

/** The fields of the constants, by id. */
type Pools = {
  readonly stacks: Map<number, number[][]>
  readonly methods: Map<number, number[]>
  readonly classes: Map<number, number[]>
  readonly symbols: Map<number, string>
}

function readPools(cursor: Cursor): Pools {
  const pools: Pools = {
    stacks: new Map(),
    methods: new Map(),
    classes: new Map(),
    symbols: new Map(),
  }
  // The event's size, type, time, duration, predecessor and flags.
  cursor.numbers(6)
  for (let left = cursor.number(); left > 0; left--) {
    const pool = cursor.number()
    for (let count = cursor.number(); count > 0; count--) readConstant(cursor, pool, pools)
  }
  return pools
}

/** A constant has no length, so even one that is not needed must be read field by field. */
function readConstant(cursor: Cursor, pool: number, pools: Pools): void {
  const id = cursor.number()
  if (pool === POOL.stack) {
    const [_isTruncated, depth = 0] = cursor.numbers(2)
    const frames: number[][] = []
    while (frames.length < depth) frames.push(cursor.numbers(4))
    pools.stacks.set(id, frames)
  } else if (pool === POOL.thread) {
    // Its name and id in the kernel, and then in Java.
    cursor.text()
    cursor.number()
    cursor.text()
    cursor.number()
  } else if (pool === POOL.method) pools.methods.set(id, cursor.numbers(5))
  else if (pool === POOL.class) pools.classes.set(id, cursor.numbers(4))
  else if (pool === POOL.symbol) pools.symbols.set(id, cursor.text())
  else if (pool === POOL.package) cursor.number()
  else cursor.text()
}

/** Throws a RangeError at the end of the file. */
class Cursor {
  readonly #file: DataView
  #at: number

  constructor(file: DataView, at: number) {
    this.#file = file
    this.#at = at
  }

  /** An unsigned LEB128 number of at most nine bytes. */
  number(): number {
    let value = 0
    for (let scale = 1; ; scale *= 128) {
      const byte = this.#file.getUint8(this.#at++)
      if (byte < 128 || scale === 2 ** 56) return value + byte * scale
      value += (byte - 128) * scale
    }
  }

  numbers(count: number): number[] {
    const values: number[] = []
    while (values.length < count) values.push(this.number())
    return values
  }

  text(): string {
    if (this.number() !== UTF_8) return ''
    const length = this.number()
    const bytes = new Uint8Array(this.#file.buffer, this.#file.byteOffset + this.#at, length)
    this.#at += length
    return decoder.decode(bytes)
  }
}
