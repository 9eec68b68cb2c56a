/** Whether swimbench runs in a container, where root has fewer privileges and the kernel belongs to the host. */
import type { Machine } from './finding.ts'

const CAP_SYS_ADMIN = 21n

export const PRIVILEGED_ADVICE =
  'Start the container with --privileged (in Kubernetes, securityContext.privileged), and run swimbench in it as root.'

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
  const pattern = new RegExp(String.raw`^${set}:\s*([\da-f]+)$`, 'm')
  const capabilities = pattern.exec(read('/proc/self/status') ?? '')?.[1] ?? '0'
  return isInContainer(read) && ((BigInt(`0x${capabilities}`) >> CAP_SYS_ADMIN) & 1n) === 0n
}
