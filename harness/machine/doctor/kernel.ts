/** Checks of what the kernel offers: type information, tracepoints, and enough open files. */

import { isConfined } from '../rights/restrictions.ts'
import { doctorCheck, type Examiner, type Machine } from './doctor-check.ts'

const OPEN_FILES_MIN = 4096

export const KERNEL_CHECKS: readonly Examiner[] = [typeInformation, tracepoints, openFiles]

function typeInformation(machine: Machine) {
  // The file is large and binary. Reading its beginning is enough to see that it is there.
  return machine.read('/sys/kernel/btf/vmlinux') === undefined
    ? doctorCheck(
        'BTF',
        'missing',
        'no /sys/kernel/btf/vmlinux',
        'bpftrace needs a kernel built with CONFIG_DEBUG_INFO_BTF.',
      )
    : doctorCheck('BTF', 'ok', 'kernel type information')
}

/** Checks for system call tracepoints, which only root can see and use. */
function tracepoints(machine: Machine) {
  if (!machine.isRoot) return doctorCheck('tracepoints', 'ok', 'only root can see them')
  return machine.read('/sys/kernel/tracing/events/syscalls/sys_enter_sendto/id') === undefined
    ? doctorCheck(
        'tracepoints',
        'missing',
        'no system call tracepoints; bpftrace needs them',
        `${isConfined(machine) ? 'In a container with --privileged: ' : ''}mount -t tracefs nodev /sys/kernel/tracing`,
      )
    : doctorCheck('tracepoints', 'ok', 'available for system calls')
}

function openFiles(machine: Machine) {
  const limits = machine.read('/proc/self/limits') ?? ''
  const [, soft, hard] = /^Max open files\s+(\S+)\s+(\S+)/m.exec(limits) ?? []
  if (soft === undefined) return doctorCheck('open files', 'ok', 'limit unknown')
  if (soft === 'unlimited' || Number(soft) >= OPEN_FILES_MIN)
    return doctorCheck('open files', 'ok', soft)
  return doctorCheck(
    'open files',
    'warn',
    `${soft}: too few for hundreds of agents`,
    `ulimit -n ${hard === 'unlimited' ? OPEN_FILES_MIN : hard}`,
  )
}
