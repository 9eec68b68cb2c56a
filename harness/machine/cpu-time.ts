/**
 * Reads the whole machine's CPU time from /proc/stat: the time used, and the steal time, during which a virtual machine
 * was ready to run but its hypervisor ran something else.
 */
import { readText } from './process-info.ts'

/** Totals since boot, summed over all cores. */
export type CpuTime = { readonly usedS: number; readonly stolenS: number }

/** Undefined where there is no /proc/stat. */
export function readCpuTime(ticksPerSecond: number): CpuTime | undefined {
  return parseCpuTime(readText('/proc/stat'), ticksPerSecond)
}

export function parseCpuTime(stat: string, ticksPerSecond: number): CpuTime | undefined {
  const fields = /^cpu +(\d.*)$/m.exec(stat)?.[1]?.split(' ').map(Number)
  // The guest fields that follow are already included in `user` and `nice`.
  const [user = 0, nice = 0, system = 0, , , irq = 0, softirq = 0, steal] = fields ?? []
  if (steal === undefined) return undefined
  const used = user + nice + system + irq + softirq
  return { usedS: used / ticksPerSecond, stolenS: steal / ticksPerSecond }
}

export function cpuTimeBetween(before: CpuTime, after: CpuTime): CpuTime {
  // Steal may run backwards when a virtual machine is moved to another host.
  return {
    usedS: Math.max(0, after.usedS - before.usedS),
    stolenS: Math.max(0, after.stolenS - before.stolenS),
  }
}
