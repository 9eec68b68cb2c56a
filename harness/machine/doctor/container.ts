/** Whether swimbench runs in a container, where root has fewer privileges and the kernel belongs to the host. */
import type { Machine } from './doctor-check.ts'

const CAP_NET_ADMIN = 12n
const CAP_SYS_ADMIN = 21n
const CAP_PERFMON = 38n

export const PRIVILEGED_ADVICE =
  'Start the container with --privileged (in Kubernetes, securityContext.privileged), and run swimbench in it as root.'

export const PERFMON_ADVICE =
  'Start the container with --cap-add PERFMON (in Kubernetes, securityContext.capabilities.add), and run swimbench in it as root.'

export const NAMESPACE_CAPABILITIES_ADVICE =
  'Start the container with --cap-add SYS_ADMIN --cap-add NET_ADMIN, or with --privileged, and run swimbench in it as root.'

/** Docker and Podman leave a file. Other runtimes are recognized by their layered root file system. */
export function isInContainer(read: Machine['read']): boolean {
  return (
    ['/.dockerenv', '/run/.containerenv'].some((path) => read(path) !== undefined) ||
    /^\S+ \/ overlay /m.test(read('/proc/self/mounts') ?? '')
  )
}

/**
 * Whether this is a container without CAP_SYS_ADMIN. No sysctl then helps, because its runtime refuses the calls. With
 * `CapBnd`, whether even root would lack it there.
 */
export function isConfined(read: Machine['read'], set: 'CapEff' | 'CapBnd' = 'CapEff'): boolean {
  return isInContainer(read) && hasCapability(read, set, CAP_SYS_ADMIN) !== true
}

export function lacksNetAdmin(read: Machine['read']): boolean {
  return hasCapability(read, 'CapEff', CAP_NET_ADMIN) === false
}

/** Whether the kernel has CAP_PERFMON, as it does from Linux 5.8, and this process lacks it. */
export function lacksPerfmon(read: Machine['read']): boolean {
  const exists = Number(read('/proc/sys/kernel/cap_last_cap')) >= CAP_PERFMON
  return exists && hasCapability(read, 'CapEff', CAP_PERFMON) === false
}

/** Undefined if the kernel does not say. */
function hasCapability(read: Machine['read'], set: string, bit: bigint): boolean | undefined {
  const pattern = new RegExp(String.raw`^${set}:\s*([\da-f]+)$`, 'm')
  const capabilities = pattern.exec(read('/proc/self/status') ?? '')?.[1]
  return capabilities === undefined ? undefined : ((BigInt(`0x${capabilities}`) >> bit) & 1n) === 1n
}
