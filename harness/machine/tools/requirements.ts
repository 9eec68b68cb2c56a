/** What tracers require of this machine: recent versions, and tracepoints for system calls. */
import type { Machine } from '../doctor/doctor-check.ts'
import { type Unavailable, unavailable } from './tool.ts'

/** The first version that matches process ids correctly inside a PID namespace. Older ones miss nearly every call. */
const NAMESPACES_SINCE = '0.24.2'
/** The kernel gives its initial PID namespace this fixed number (PROC_PID_INIT_INO). */
const INITIAL_NAMESPACE = 'pid:[4026531836]'
/** Older kernels use the second path. */
const TRACING_FOLDERS = ['/sys/kernel/tracing', '/sys/kernel/debug/tracing']

/** `event` is a category and a name, such as `sched/sched_switch`. */
export function hasTracepoint(machine: Machine, event: string): boolean {
  return TRACING_FOLDERS.some(
    (folder) => machine.read(`${folder}/events/${event}/id`) !== undefined,
  )
}

/** The reason if the tracepoints for system calls, which bpftrace and perf need, are unavailable. */
export function tracepointsMissing(machine: Machine): Unavailable | undefined {
  if (hasTracepoint(machine, 'raw_syscalls/sys_enter')) return undefined
  const advice = 'mount -t tracefs nodev /sys/kernel/tracing'
  return unavailable('/sys/kernel/tracing has no system call tracepoints', advice)
}

/** The reason if this version of bpftrace cannot trace here, as in a container. */
export async function namespaceProblem(
  machine: Machine,
  version: string,
): Promise<Unavailable | undefined> {
  if (isAtLeast(version, NAMESPACES_SINCE)) return undefined
  const namespace = await machine.run('readlink', ['/proc/self/ns/pid'])
  if (namespace?.code !== 0 || namespace.text.trim() === INITIAL_NAMESPACE) return undefined
  return unavailable(
    `bpftrace before ${NAMESPACES_SINCE} misses calls in a container (PID namespace)`,
    'Upgrade bpftrace, start the container with --pid=host, or use --tool perf or strace.',
  )
}

/** Compares dotted version numbers; a missing part counts as 0. */
export function isAtLeast(version: string, minimum: string): boolean {
  const partsOf = (text: string) => text.match(/\d+/g)?.map(Number) ?? []
  const parts = partsOf(version)
  const differences = partsOf(minimum).map((part, index) => (parts[index] ?? 0) - part)
  return (differences.find((difference) => difference !== 0) ?? 0) >= 0
}

/** The first version number in a text. */
export function versionIn(text: string): string | undefined {
  return /\d+(?:\.\d+)+/.exec(text)?.[0]
}
