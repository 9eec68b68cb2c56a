/**
 * Samples the system call in which each thread is blocked, from /proc. That works for every runtime, and needs neither a tool nor a
 * privilege, because swimbench started the members. A thread that runs, or waits for a CPU, is in no call.
 */
import { closeSync, openSync, readSync } from 'node:fs'
import { lengthOf, type Period } from '../../../analysis/metrics/latency/cause-observations.ts'
import type { BlockedIn } from '../../../analysis/round-trips/trip-stacks.ts'
import { KERNEL_FILE } from '../../../analysis/stacks/layers.ts'
import type { Frame } from '../../../analysis/stacks/profile.ts'
import { callTable } from '../../../analysis/syscalls/readers/syscall-names.ts'
import { wakePromptly } from '../../machine/bystanders.ts'
import { nowNs } from '../../machine/now-ns.ts'
import { readText, unlessGone } from '../../machine/process-info.ts'

/** From the first reading that showed it to the last. `line` has the call's number, arguments and address. */
type Wait = { readonly line: string; readonly place: string; readonly fromNs: number; toNs: number }
type Thread = { readonly fd: number; readonly waits: Wait[]; current: Wait | undefined }

/** The shortest wait that `run` traces takes 250 µs. A timer cannot pause for so little. */
const PAUSE_MS = 0.15
/** A reading takes some microseconds, and a JVM has dozens of threads. Those that seldom have a probe therefore take turns. */
const OTHERS_PER_PASS = 8
/** Each needs a descriptor. */
const THREADS_MAX = 256

export class BlockedThreads implements Disposable {
  readonly #threads = new Map<number, Thread>()
  readonly #resources = new DisposableStack()
  readonly #buffer = Buffer.alloc(256)
  readonly #neverNotified = new Int32Array(new SharedArrayBuffer(4))
  #passes = 0
  #next: NodeJS.Immediate | undefined

  /** Reads them until it is disposed of, and `answering` most often. Threads that may not be read are left out. */
  watch(answering: readonly number[], all: readonly number[]): void {
    const others = all.filter((tid) => !answering.includes(tid)).slice(0, THREADS_MAX)
    for (const tid of [...answering, ...others]) {
      const fd = unlessGone(undefined, () => openSync(`/proc/${tid}/syscall`, 'r'))
      if (fd === undefined) continue
      this.#resources.adopt(fd, closeSync)
      this.#threads.set(tid, { fd, waits: [], current: undefined })
    }
    this.#resources.use(wakePromptly())
    this.#readInTurn(answering, others)
  }

  /** A wait counts only if a reading within the period showed it. The same wait before and after it proves nothing. */
  readonly stackIn: BlockedIn = (tid, { fromNs, toNs }: Period) => {
    const isInside = (atNs: number): boolean => fromNs <= atNs && atNs <= toNs
    const [wait] = (this.#threads.get(tid)?.waits ?? [])
      .filter((one) => isInside(one.fromNs) || isInside(one.toNs))
      .sort((one, other) => lengthOf(other) - lengthOf(one))
    const call = wait && callTable(process.arch)?.get(Number.parseInt(wait.line, 10))
    if (wait === undefined || call === undefined) return []
    return [`__se_sys_${call}`, wait.place].map(kernelFrame)
  };

  [Symbol.dispose](): void {
    clearImmediate(this.#next)
    this.#resources.dispose()
  }

  #readInTurn(answering: readonly number[], others: readonly number[]): void {
    const turns = Math.max(1, Math.ceil(others.length / OTHERS_PER_PASS))
    const first = OTHERS_PER_PASS * (this.#passes++ % turns)
    for (const tid of [...answering, ...others.slice(first, first + OTHERS_PER_PASS)])
      this.#read(tid)
    Atomics.wait(this.#neverNotified, 0, 0, PAUSE_MS)
    this.#next = setImmediate(() => this.#readInTurn(answering, others))
  }

  #read(tid: number): void {
    const thread = this.#threads.get(tid)
    if (thread === undefined) return
    const bytes = unlessGone(0, () => readSync(thread.fd, this.#buffer, { position: 0 }))
    const line = this.#buffer.toString('latin1', 0, bytes)
    const atNs = nowNs()
    if (!/^\d/.test(line)) thread.current = undefined
    else if (line === thread.current?.line) thread.current.toNs = atNs
    else {
      // The kernel's function tells a write that waits for the disk from one that waits for a pipe.
      thread.current = { line, place: readText(`/proc/${tid}/wchan`), fromNs: atNs, toNs: atNs }
      thread.waits.push(thread.current)
    }
  }
}

function kernelFrame(name: string): Frame {
  return { name, file: KERNEL_FILE, line: 0, layer: 'kernel', isWaiting: false, tiers: {} }
}
