/**
 * Finds the signals for which the JavaScript of a Node process listens, by reading its memory. /proc/PID/status cannot tell,
 * because Node itself catches SIGUSR1 until the program adds a listener.
 *
 * Each such listener is a signal handle in the ring of handles of libuv's default loop. That loop is a static variable without
 * a symbol. It embeds a signal handle of its own, for SIGCHLD, so it is found by a handle that points just before itself.
 */
import { closeSync, openSync, readSync } from 'node:fs'
import { readText } from '../../machine/process-info.ts'

/** Offsets in `uv_loop_t` and `uv_signal_t`. They are part of the ABI of libuv 1.x on 64-bit machines. */
const LOOP = { ring: 16, bytesMax: 1024 }
const HANDLE = { loop: 8, type: 16, ring: 32, signal: 104, bytes: 112 }
const UV_SIGNAL = 16
const HANDLES_MAX = 200_000
/** The process goes on running, and may close a handle while the ring is read. */
const ATTEMPTS = 3
const WRITABLE_MAPPING = /^([\da-f]+)-([\da-f]+) rw\S+ \S+ \S+ \d+ *(.*)$/
const HAS_LIBUV = /\/(?:node|libnode\.|libuv\.)[^/]*$/

type Read = (address: number, bytes: number) => Buffer
type Range = { readonly from: number; to: number }

/** The numbers of the signals. Undefined if the memory may not be read, or holds no loop that we recognize. */
export function listenedSignals(pid: number): ReadonlySet<number> | undefined {
  for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
    try {
      using resources = new DisposableStack()
      const memory = resources.adopt(openSync(`/proc/${pid}/mem`, 'r'), closeSync)
      const read: Read = (address, bytes) => {
        const buffer = Buffer.alloc(bytes)
        readSync(memory, buffer, { position: address })
        return buffer
      }
      const loops = staticData(pid).flatMap((range) => loopsIn(range, read))
      if (loops.length === 0) return undefined
      return new Set(loops.flatMap((loop) => signalsOf(loop, read)))
    } catch {
      // The next attempt shows whether the cause lasts.
    }
  }
  return undefined
}

/** The writable data of Node and libuv, each with the anonymous mapping behind it, which holds its zeroed variables. */
function staticData(pid: number): Range[] {
  const ranges: Range[] = []
  let previous: Range | undefined
  for (const line of readText(`/proc/${pid}/maps`).split('\n')) {
    const [, start = '', end = '', path] = WRITABLE_MAPPING.exec(line) ?? []
    const range = { from: Number.parseInt(start, 16), to: Number.parseInt(end, 16) }
    if (path === '' && previous?.to === range.from) previous.to = range.to
    previous = path !== undefined && HAS_LIBUV.test(path) ? range : undefined
    if (previous !== undefined) ranges.push(previous)
  }
  return ranges
}

function loopsIn({ from, to }: Range, read: Read): number[] {
  const data = read(from, to - from)
  const loops: number[] = []
  for (let at = 0; at + HANDLE.bytes <= data.length; at += 8) {
    if (data.readUInt32LE(at + HANDLE.type) !== UV_SIGNAL) continue
    const loop = pointerAt(data, at + HANDLE.loop)
    const distance = from + at - loop
    if (distance > 0 && distance < LOOP.bytesMax) loops.push(loop)
  }
  return loops
}

/** Throws unless the ring is whole. */
function signalsOf(loop: number, read: Read): number[] {
  const signals: number[] = []
  const head = loop + LOOP.ring
  let next = pointerAt(read(head, 8), 0)
  for (let count = 0; next !== head; count++) {
    const handle = read(next - HANDLE.ring, HANDLE.bytes)
    if (count > HANDLES_MAX || pointerAt(handle, HANDLE.loop) !== loop)
      throw new Error('the ring of handles is broken')
    const isSignal = handle.readUInt32LE(HANDLE.type) === UV_SIGNAL
    // A handle that is not started has the number 0.
    const signal = isSignal ? handle.readInt32LE(HANDLE.signal) : 0
    if (signal !== 0) signals.push(signal)
    next = pointerAt(handle, HANDLE.ring)
  }
  return signals
}

function pointerAt(data: Buffer, at: number): number {
  return Number(data.readBigUInt64LE(at))
}
