/** What depends on the version of bpftrace. */
import type { Machine } from '../doctor/finding.ts'
import type { Availability } from './tool.ts'

/** The first version that matches process ids correctly inside a PID namespace. Older ones miss nearly every call. */
const NAMESPACES_SINCE = [0, 24, 2] as const
/** The kernel gives its initial PID namespace this fixed number (PROC_PID_INIT_INO). */
const INITIAL_NAMESPACE = 'pid:[4026531836]'

/** The reason if this version of bpftrace cannot trace here, as in a container. */
export async function namespaceProblem(
  machine: Machine,
  version: string,
): Promise<Extract<Availability, { ok: false }> | undefined> {
  if (isAtLeast(version, NAMESPACES_SINCE)) return undefined
  const namespace = await machine.run('readlink', ['/proc/self/ns/pid'])
  if (namespace?.code !== 0 || namespace.text.trim() === INITIAL_NAMESPACE) return undefined
  return {
    ok: false,
    reason: `bpftrace before ${NAMESPACES_SINCE.join('.')} misses calls in a container (PID namespace)`,
    advice: 'Upgrade bpftrace, start the container with --pid=host, or use --tool perf or strace.',
  }
}

export function isAtLeast(version: string, minimum: readonly number[]): boolean {
  const parts = versionIn(version)
  return (minimum.map((part, index) => (parts[index] ?? 0) - part).find(Boolean) ?? 0) >= 0
}

export function versionIn(text: string): number[] {
  return (/\d+(?:\.\d+)+/.exec(text)?.[0] ?? '0').split('.').map(Number)
}
