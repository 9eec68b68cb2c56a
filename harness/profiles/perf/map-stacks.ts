/**
 * When the kernel copies a stack for a sample, it stops at the first page that was never touched, such as the
 * unused end of a receive buffer, and the callers beyond it are lost. Reading those pages once maps them to the
 * shared zero page. The process sees no change and uses no more memory.
 */
import { closeSync, openSync, readSync } from 'node:fs'
import { namesIn, readText } from '../../machine/process-info.ts'

/** How many bytes to read on each side of a waiting thread's stack pointer, to cover its stack frames. */
const REACH_BYTES = 256 * 1024

export function mapStackPages(pid: number): void {
  const regions = [
    ...readText(`/proc/${pid}/maps`).matchAll(/^(\w+)-(\w+) rw-p \S+ \S+ 0 *(\[stack\])?$/gm),
  ].map(([, from = '', to = '', main]) => ({
    from: Number.parseInt(from, 16),
    to: Number.parseInt(to, 16),
    isMain: main !== undefined,
  }))
  // For a thread that is not running, this file ends with the stack pointer and the program counter.
  const pointers = namesIn(`/proc/${pid}/task`).map((tid) =>
    Number(readText(`/proc/${pid}/task/${tid}/syscall`).split(' ').at(-2)),
  )
  const buffer = Buffer.alloc(2 * REACH_BYTES)
  let fd: number | undefined
  try {
    fd = openSync(`/proc/${pid}/mem`, 'r')
    for (const { from, to, isMain } of regions) {
      for (const pointer of [...pointers, ...(isMain ? [to - 1] : [])]) {
        if (!(pointer >= from && pointer < to)) continue
        const start = Math.max(from, pointer - REACH_BYTES)
        readSync(fd, buffer, 0, Math.min(to, pointer + REACH_BYTES) - start, start)
      }
    }
  } catch {
    // Without permission to read the process's memory, such stacks stay truncated and are counted in a warning.
  } finally {
    if (fd !== undefined) closeSync(fd)
  }
}
