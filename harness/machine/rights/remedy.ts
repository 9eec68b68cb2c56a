/** The one line that restores all missing rights: the kernel's settings, a container's options, or sudo. */
import type { Machine } from '../doctor/doctor-check.ts'
import { installCommand } from '../doctor/tools.ts'
import { linuxAdvice } from '../platform.ts'
import {
  type Capability,
  hasCapability,
  isConfined,
  isInContainer,
  kernelHasPerfmon,
  paranoidLevel,
  pointerRestriction,
  ptraceScope,
  setting,
} from './restrictions.ts'
import { NO_PROC, NO_UNSHARE, type Right, USER_SPACE_ONLY } from './rights.ts'

const NETWORK_LIMIT = { name: 'user.max_net_namespaces', forbids: '0', allows: '10000' } as const
const USER_NAMESPACE_LIMITS = [
  // Ubuntu since 23.10.
  { name: 'kernel.apparmor_restrict_unprivileged_userns', forbids: '1', allows: '0' },
  // Debian until 10, and some hardened kernels.
  { name: 'kernel.unprivileged_userns_clone', forbids: '0', allows: '1' },
  { name: 'user.max_user_namespaces', forbids: '0', allows: '10000' },
] as const

const PERF_ALLOWED = 'kernel.perf_event_paranoid=1'

/** sudo replaces both variables, and would then find neither Node nor the user's compilers. */
const SUDO = 'sudo env "PATH=$PATH" "HOME=$HOME"'
const WHOLE_MACHINE = 'for the whole machine, until the next reboot'

type Circumstances = {
  readonly namespaceObstacle: string | undefined
  /** The command that the user typed, if it can be repeated. */
  readonly invocation: string | undefined
}

/** Advice in which each command has a line of its own. Undefined if nothing is missing. */
export function remedyFor(
  missing: readonly Right[],
  machine: Machine,
  { namespaceObstacle, invocation }: Circumstances,
): string | undefined {
  if (missing.length === 0) return undefined
  if (machine.platform !== 'linux') return linuxAdvice(machine.platform)
  if (namespaceObstacle === NO_PROC) return 'Mount /proc: mount -t proc proc /proc'
  if (namespaceObstacle !== NO_UNSHARE) return grantAdvice(missing, machine, invocation)
  const install = `Namespaces need unshare (${installCommand(machine, 'util-linux')}).`
  const others = missing.filter((right) => right !== 'packets' && right !== 'namespaces')
  return others.length === 0 ? install : `${install} ${grantAdvice(others, machine, invocation)}`
}

function grantAdvice(
  missing: readonly Right[],
  machine: Machine,
  invocation: string | undefined,
): string {
  // Yama's level 3 binds root too, and no setting lowers it.
  const isFinal = (right: Right): boolean => right.startsWith('attach') && ptraceScope(machine) >= 3
  const restorable = missing.filter((right) => !isFinal(right))
  if (restorable.length === 0) return 'Only a reboot lowers kernel.yama.ptrace_scope from 3.'
  const options = containerOptions(restorable, machine)
  if (options !== undefined) return containerAdvice(options, machine, invocation)
  const settings = restorable.map((right) => settingsFor(right, machine))
  // If no setting explains a refusal, a sandbox or a security module does.
  if (settings.some(({ length }) => length === 0))
    return machine.isRoot
      ? 'Run swimbench outside the sandbox that forbids this to root.'
      : privilegedAdvice(machine, invocation)
  const where = isInContainer(machine) ? " on the container's host" : ''
  const line = `sudo sysctl ${[...new Set(settings.flat())].join(' ')}`
  const allow = `To allow it ${WHOLE_MACHINE}, run this${where}:\n${line}`
  return machine.isRoot
    ? allow
    : `${allow}\nOr give privileges to one command only${withSudo(invocation)}`
}

/** For what only root may do, whatever the settings. */
export function privilegedAdvice(machine: Machine, invocation: string | undefined): string {
  return isConfined(machine)
    ? containerAdvice('--privileged', machine, invocation)
    : `Run the command with privileges${withSudo(invocation)}`
}

/** Added capabilities reach only root. With sudo, files and checkouts stay the user's, so it is preferred. */
function containerAdvice(
  options: string,
  machine: Machine,
  invocation: string | undefined,
): string {
  const start = 'Start the container with these options:'
  if (machine.isRoot) return `${start}\n${options}`
  if (machine.read('/usr/bin/sudo') === undefined) return `${start}\n--user root ${options}`
  return `${start}\n${options}\nThen run the command in it with privileges${withSudo(invocation)}`
}

/** Ends a sentence of advice. `variables` are further assignments for the command. */
export function withSudo(invocation: string | undefined, ...variables: string[]): string {
  const sudo = [SUDO, ...variables].join(' ')
  return invocation === undefined
    ? `, by putting this before it:\n${sudo}`
    : `:\n${sudo} ${invocation}`
}

/** The assignments that restore a right. Empty if no setting forbids it. */
function settingsFor(right: Right, machine: Machine): string[] {
  switch (right) {
    case 'packets':
    case 'namespaces':
      // Root needs no user namespace, so the limits on those do not apply.
      return [NETWORK_LIMIT, ...(machine.isRoot ? [] : USER_NAMESPACE_LIMITS)]
        .filter(({ name, forbids }) => setting(machine, name) === forbids)
        .map(({ name, allows }) => `${name}=${allows}`)
    case 'perfEvents':
    case 'kernelStacks': {
      const levelMax = right === 'perfEvents' ? USER_SPACE_ONLY : USER_SPACE_ONLY - 1
      const isCause = !machine.isRoot && paranoidLevel(machine) > levelMax
      return isCause ? [PERF_ALLOWED] : []
    }
    case 'kernelNames':
      return [
        ...(paranoidLevel(machine) >= USER_SPACE_ONLY && !machine.isRoot ? [PERF_ALLOWED] : []),
        ...(pointerRestriction(machine) > 0
          ? [`kernel.kptr_restrict=${machine.isRoot ? 1 : 0}`]
          : []),
      ]
    case 'attachMembers':
    case 'attachOthers':
      return ptraceScope(machine) > 0 ? ['kernel.yama.ptrace_scope=0'] : []
  }
}

/** As Docker and Podman spell them. Undefined outside a container, and if it lacks no capability. */
function containerOptions(missing: readonly Right[], machine: Machine): string | undefined {
  if (!isInContainer(machine)) return undefined
  if (!machine.isRoot && !isConfined(machine)) return undefined
  // Root's members run in no user namespace, so py-spy needs SYS_PTRACE for them.
  const wanted = new Set<Capability>(missing.flatMap((right) => capabilitiesFor(right, machine)))
  const lacking = [...wanted.add('SYS_PTRACE')].filter(
    (name) => hasCapability(machine, name, machine.isRoot ? 'CapEff' : 'CapBnd') !== true,
  )
  if (lacking.length === 0) return undefined
  return lacking.map((name) => `--cap-add ${name}`).join(' ')
}

function capabilitiesFor(right: Right, machine: Machine): Capability[] {
  switch (right) {
    case 'packets':
    case 'namespaces':
      return ['SYS_ADMIN', 'NET_ADMIN']
    case 'perfEvents':
    case 'kernelStacks': {
      // The higher levels are a patch of Debian and Ubuntu, which demands CAP_SYS_ADMIN.
      const isPerfmonEnough =
        paranoidLevel(machine) <= USER_SPACE_ONLY &&
        kernelHasPerfmon(machine) &&
        hasCapability(machine, 'PERFMON') !== true
      return [isPerfmonEnough ? 'PERFMON' : 'SYS_ADMIN']
    }
    case 'kernelNames':
      return ['SYSLOG']
    case 'attachMembers':
    case 'attachOthers':
      return ['SYS_PTRACE']
  }
}
