/** bpftrace and perf can only trace system calls where the kernel has tracepoints for them. */
import type { Machine } from '../doctor/finding.ts'
import type { Availability } from './tool.ts'

/** Older kernels use the second path. */
const FOLDERS = [
  '/sys/kernel/tracing/events/raw_syscalls',
  '/sys/kernel/debug/tracing/events/raw_syscalls',
]

/** The reason if the tracepoints are unavailable, and otherwise undefined. */
export function tracepointsMissing(
  machine: Machine,
): Extract<Availability, { ok: false }> | undefined {
  if (FOLDERS.some((folder) => machine.read(`${folder}/sys_enter/id`) !== undefined))
    return undefined
  return {
    ok: false,
    reason: '/sys/kernel/tracing has no system call tracepoints',
    advice: 'mount -t tracefs nodev /sys/kernel/tracing',
  }
}
