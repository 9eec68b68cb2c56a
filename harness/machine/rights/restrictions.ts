/** Reads the kernel's settings and this process's capabilities, which explain why a right is missing. */
import type { Machine } from '../doctor/doctor-check.ts'

type Readable = Pick<Machine, 'read'>

const CAPABILITY_BITS = {
  NET_ADMIN: 12n,
  IPC_LOCK: 14n,
  SYS_PTRACE: 19n,
  SYS_ADMIN: 21n,
  SYSLOG: 34n,
  PERFMON: 38n,
} as const

export type Capability = keyof typeof CAPABILITY_BITS

/** With `CapBnd`, whether root would have it here. Undefined if the kernel does not say. */
export function hasCapability(
  { read }: Readable,
  capability: Capability,
  set: 'CapEff' | 'CapBnd' = 'CapEff',
): boolean | undefined {
  const pattern = new RegExp(String.raw`^${set}:\s*([\da-f]+)$`, 'm')
  const bits = pattern.exec(read('/proc/self/status') ?? '')?.[1]
  if (bits === undefined) return undefined
  return ((BigInt(`0x${bits}`) >> CAPABILITY_BITS[capability]) & 1n) === 1n
}

/** CAP_PERFMON exists from Linux 5.8. */
export function kernelHasPerfmon(machine: Readable): boolean {
  return Number(setting(machine, 'kernel.cap_last_cap')) >= CAPABILITY_BITS.PERFMON
}

/** Docker and Podman leave a file. Other runtimes are recognized by their layered root file system. */
export function isInContainer({ read }: Readable): boolean {
  return (
    ['/.dockerenv', '/run/.containerenv'].some((path) => read(path) !== undefined) ||
    /^\S+ \/ overlay /m.test(read('/proc/self/mounts') ?? '')
  )
}

/** Whether this is a container in which even root lacks CAP_SYS_ADMIN. No sysctl then helps, because its runtime refuses the calls. */
export function isConfined(machine: Pick<Machine, 'read' | 'isRoot'>): boolean {
  const set = machine.isRoot ? 'CapEff' : 'CapBnd'
  return isInContainer(machine) && hasCapability(machine, 'SYS_ADMIN', set) !== true
}

export function isUnconfinedRoot(machine: Pick<Machine, 'read' | 'isRoot'>): boolean {
  return machine.isRoot && !isConfined(machine)
}

/** A sysctl's value. Undefined if this kernel does not have it. */
export function setting({ read }: Readable, name: string): string | undefined {
  return read(`/proc/sys/${name.replaceAll('.', '/')}`)?.trim()
}

export function paranoidLevel(machine: Readable): number {
  return Number(setting(machine, 'kernel.perf_event_paranoid') ?? 0)
}

export function ptraceScope(machine: Readable): number {
  return Number(setting(machine, 'kernel.yama.ptrace_scope') ?? 0)
}

export function pointerRestriction(machine: Readable): number {
  return Number(setting(machine, 'kernel.kptr_restrict') ?? 0)
}
