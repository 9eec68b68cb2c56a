/** Checks of the machine and of Node, which affect every measurement. */
import { formatBytes } from '../../../analysis/formatting/format.ts'
import { doctorCheck, type Examiner, type Machine, warnUnless } from './doctor-check.ts'

const MEMORY_AVAILABLE_BYTES_MIN = 512 * 1024 * 1024
const SLOW_CLOCKS = ['hpet', 'acpi_pm', 'refined-jiffies', 'jiffies']

export const PORTABLE_HOST_CHECKS: readonly Examiner[] = [node, cores, memory, load]

export const HOST_CHECKS: readonly Examiner[] = [
  ...PORTABLE_HOST_CHECKS,
  governor,
  clockSource,
  virtualization,
]

/** The executable has already refused a Node that is too old. */
function node({ nodeVersion }: Machine) {
  return { ...doctorCheck('Node', 'ok', nodeVersion), required: true }
}

function cores(machine: Machine) {
  const advice = 'Agents will compete for the CPU: use two or more cores.'
  return warnUnless(machine.cores >= 2, 'cores', String(machine.cores), advice)
}

function memory({ memoryAvailableBytes, memoryBytes }: Machine) {
  const detail = `${formatBytes(memoryAvailableBytes)} of ${formatBytes(memoryBytes)} available`
  const advice = 'Free some memory: an agent process needs up to 100 MiB.'
  return warnUnless(memoryAvailableBytes >= MEMORY_AVAILABLE_BYTES_MIN, 'memory', detail, advice)
}

function load(machine: Machine) {
  const detail = `${machine.loadAverage1m.toFixed(2)} in the last minute`
  const advice = 'Other processes will inflate latencies: wait until the machine is idle.'
  return warnUnless(machine.loadAverage1m <= machine.cores / 2, 'load', detail, advice)
}

function governor(machine: Machine) {
  const name = machine.read('/sys/devices/system/cpu/cpu0/cpufreq/scaling_governor')
  if (name === undefined) return doctorCheck('CPU governor', 'ok', 'not configurable here')
  const advice = 'sudo cpupower frequency-set --governor performance'
  return warnUnless(name === 'performance', 'CPU governor', name, advice)
}

function clockSource(machine: Machine) {
  const name =
    machine.read('/sys/devices/system/clocksource/clocksource0/current_clocksource') ?? 'unknown'
  if (!SLOW_CLOCKS.includes(name)) return doctorCheck('clock source', 'ok', name)
  const advice = 'Boot with clocksource=tsc if the CPU allows.'
  return doctorCheck('clock source', 'warn', `${name}: each reading takes microseconds`, advice)
}

async function virtualization(machine: Machine) {
  const output = await machine.run('systemd-detect-virt', [])
  const isVirtual = /^flags\s*:.*\bhypervisor\b/m.test(machine.read('/proc/cpuinfo') ?? '')
  const name = output?.text.trim() ?? (isVirtual ? 'a virtual machine' : 'none')
  const advice = 'Other tenants add latency: only compare runs from this machine.'
  return warnUnless(name === 'none', 'virtualization', name, advice)
}
