/** Checks of what the kernel permits: tracing processes, opening many files, and creating network namespaces. */

import { namespaceAdvice, withOwnNetworks } from '../namespaces.ts'
import { linuxAdvice } from '../platform.ts'
import { hasProc } from '../process-info.ts'
import { isConfined, lacksNetAdmin, PRIVILEGED_ADVICE } from './container.ts'
import { type DoctorCheck, doctorCheck, type Examiner, type Machine } from './doctor-check.ts'
import { isPerfRefused } from './perf-access.ts'
import { installCommand, perfPermissionAdvice } from './tools.ts'

const OPEN_FILES_MIN = 4096

export const KERNEL_CHECKS: readonly Examiner[] = [
  typeInformation,
  tracepoints,
  perfParanoia,
  ptraceScope,
  openFiles,
  virtualNetwork,
]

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
        `${isConfined(machine.read) ? `${PRIVILEGED_ADVICE} Then: ` : ''}mount -t tracefs nodev /sys/kernel/tracing`,
      )
    : doctorCheck('tracepoints', 'ok', 'available for system calls')
}

async function perfParanoia(machine: Machine) {
  const name = 'perf_event_paranoid'
  const text = machine.read('/proc/sys/kernel/perf_event_paranoid')
  if (text === undefined) return doctorCheck(name, 'ok', 'not restricted')
  const level = Number(text)
  if (await isPerfRefused(machine)) {
    const detail = `${text}: perf is refused altogether, also for your own processes. Node.js can still be profiled, with the inspector or 0x`
    return doctorCheck(name, 'warn', detail, perfPermissionAdvice(machine))
  }
  if (level <= 1) return doctorCheck(name, 'ok', text)
  if (machine.isRoot && !isConfined(machine.read))
    return doctorCheck(name, 'ok', `${text}, which does not restrict root`)
  const detail = `${text}: perf cannot profile the kernel`
  return doctorCheck(name, 'warn', detail, perfPermissionAdvice(machine))
}

function ptraceScope(machine: Machine) {
  const text = machine.read('/proc/sys/kernel/yama/ptrace_scope')
  if (text === undefined) return doctorCheck('ptrace_scope', 'ok', 'not restricted')
  const level = Number(text)
  if (level === 0 || (machine.isRoot && !isConfined(machine.read) && level < 3))
    return doctorCheck('ptrace_scope', 'ok', text)
  // Level 1 lets strace attach only to its own children, and agents are children of the harness.
  return doctorCheck(
    'ptrace_scope',
    'warn',
    `${text}: strace may not attach`,
    level === 3 ? 'Only a reboot lifts level 3.' : 'sudo sysctl kernel.yama.ptrace_scope=0',
  )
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

/** Creates two nested namespaces, because some systems allow the outer namespace but grant no privileges in it. */
export async function virtualNetwork(machine: Machine): Promise<DoctorCheck> {
  const name = 'virtual network'
  if (machine.platform !== 'linux')
    return doctorCheck(
      name,
      'missing',
      'this kernel has no network namespaces',
      linuxAdvice(machine.platform),
    )
  if (!hasProc()) return doctorCheck(name, 'missing', 'no /proc', 'mount -t proc proc /proc')
  const inNewNamespace = ['unshare', '--net', '--']
  const { file, args } = withOwnNetworks(machine.isRoot, [
    ...inNewNamespace,
    ...inNewNamespace,
    'true',
  ])
  const output = await machine.run(file, args)
  if (output === undefined) {
    return doctorCheck(name, 'missing', `no ${file}`, installCommand(machine, 'util-linux'))
  }
  // Creating a namespace takes CAP_SYS_ADMIN, and giving it interfaces CAP_NET_ADMIN. Other users get both in theirs.
  return output.code === 0 && !(machine.isRoot && lacksNetAdmin(machine.read))
    ? doctorCheck(name, 'ok', machine.isRoot ? 'allowed' : 'allowed without root')
    : doctorCheck(
        name,
        'missing',
        'namespaces are forbidden',
        namespaceAdvice(machine.read, machine.isRoot),
      )
}
