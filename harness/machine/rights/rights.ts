/**
 * What the kernel lets this process do. A right is tried wherever that is possible, because neither the user id nor a
 * setting decides alone: root in a container lacks capabilities, and a sandbox may refuse a call to everyone.
 */
import type { Machine } from '../doctor/doctor-check.ts'
import { withOwnNetworks } from '../namespaces.ts'
import { hasProc } from '../process-info.ts'
import {
  hasCapability,
  isUnconfinedRoot,
  paranoidLevel,
  pointerRestriction,
  ptraceScope,
} from './restrictions.ts'

export type Rights = {
  /** Capture the packets of members that we start. A program that does not time its own probes has no RTT without it. */
  readonly packets: boolean
  /** Create network namespaces, which the virtual network and its faults need. */
  readonly namespaces: boolean
  /** Open perf events for this user's processes, for profiles and for the parts of a round trip. */
  readonly perfEvents: boolean
  /** Let perf events include the kernel, whose stacks show where a thread waits. */
  readonly kernelStacks: boolean
  /** Read the addresses of the kernel's functions, without which its stacks have no names. */
  readonly kernelNames: boolean
  /** Attach strace or py-spy to members that we start. */
  readonly attachMembers: boolean
  /** Attach them to any process of this user. */
  readonly attachOthers: boolean
}

export type Right = keyof Rights

/** At this level of `perf_event_paranoid`, users may sample only user space. Above it, Debian and Ubuntu allow them nothing. */
export const USER_SPACE_ONLY = 2

export const NO_PROC = 'no /proc'
export const NO_UNSHARE = 'no unshare'

export async function examineRights(
  machine: Machine,
): Promise<{ readonly may: Rights; readonly namespaceObstacle: string | undefined }> {
  const isLinux = machine.platform === 'linux'
  const [namespaceObstacle, packetSocket, userEvents, kernelEvents] = await Promise.all([
    tryNamespaces(machine),
    isLinux && machine.mayOpen('packetSocket'),
    isLinux && machine.mayOpen('userEvents'),
    isLinux && machine.mayOpen('kernelEvents'),
  ])
  const namespaces = namespaceObstacle === undefined
  const level = paranoidLevel(machine)
  const scope = ptraceScope(machine)
  const overridesScope = scope < 3 && (hasCapability(machine, 'SYS_PTRACE') ?? machine.isRoot)
  // Yama's level 1 admits a tracer that the member has named. Up to level 2, a user has CAP_SYS_PTRACE in their own user
  // namespace, where the members of a virtual network run.
  const admitsOurs = scope <= 1 || (scope === 2 && namespaces && !machine.isRoot)
  const may = {
    packets: namespaces || packetSocket === true,
    namespaces,
    perfEvents: userEvents ?? (level <= USER_SPACE_ONLY || isUnconfinedRoot(machine)),
    kernelStacks: kernelEvents ?? (level < USER_SPACE_ONLY || isUnconfinedRoot(machine)),
    kernelNames: isLinux && readsKernelAddresses(machine),
    attachMembers: isLinux && (admitsOurs || overridesScope),
    attachOthers: isLinux && (scope === 0 || overridesScope),
  }
  return { may, namespaceObstacle }
}

/** The kernel's rule for /proc/kallsyms. */
function readsKernelAddresses(machine: Machine): boolean {
  const restriction = pointerRestriction(machine)
  if (restriction === 0 && paranoidLevel(machine) < USER_SPACE_ONLY) return true
  return restriction < 2 && (hasCapability(machine, 'SYSLOG') ?? machine.isRoot)
}

/**
 * Why namespaces cannot be created, if they cannot. It creates two nested ones, because some systems allow the outer
 * namespace but grant no privileges in it.
 */
async function tryNamespaces(machine: Machine): Promise<string | undefined> {
  if (machine.platform !== 'linux') return 'this kernel has no network namespaces'
  if (!hasProc()) return NO_PROC
  const inNewNamespace = ['unshare', '--net', '--']
  const program = [...inNewNamespace, ...inNewNamespace, 'true']
  const { file, args } = withOwnNetworks(machine.isRoot, program)
  const output = await machine.run(file, args)
  if (output === undefined) return NO_UNSHARE
  // Creating a namespace takes CAP_SYS_ADMIN, and giving it interfaces CAP_NET_ADMIN. Other users get both in theirs.
  const lacksNetAdmin = machine.isRoot && hasCapability(machine, 'NET_ADMIN') === false
  return output.code === 0 && !lacksNetAdmin ? undefined : 'namespaces are forbidden'
}
