/** Checks of what the kernel permits. They share one remedy, which restores all that is missing. */
import { type Allowance, isFirstCause } from '../rights/allowance.ts'
import { paranoidLevel, ptraceScope } from '../rights/restrictions.ts'
import type { Right } from '../rights/rights.ts'
import { type DoctorCheck, doctorCheck, type Machine } from './doctor-check.ts'

export const PERMISSIONS = 'permissions'

/** What a user loses with each right, the worst first. */
const LOSSES: readonly (readonly [Right, string])[] = [
  ['packets', 'Your own program gets no RTT, unless it reports one.'],
  ['perfEvents', 'Round trips are not broken down, and perf cannot profile.'],
  ['kernelStacks', 'Profiles leave out the kernel.'],
  ['kernelNames', "The kernel's functions have no names in profiles."],
  ['namespaces', 'Network faults cannot be injected.'],
  ['attachMembers', 'strace and py-spy cannot be used.'],
  ['attachOthers', 'strace and py-spy reach only the members that swimbench starts.'],
]

export function kernelPermissions(machine: Machine, allowance: Allowance): DoctorCheck[] {
  const { may, namespaceObstacle } = allowance
  const perfLimit = may.perfEvents
    ? !may.kernelStacks && 'perf cannot profile the kernel'
    : 'perf is refused altogether, also for your own processes. Node.js can still be profiled, with the inspector or 0x'
  const attachLimit = may.attachMembers
    ? !may.attachOthers && 'strace may attach only to members that swimbench starts'
    : 'strace may not attach'
  return [
    settingCheck('perf_event_paranoid', paranoidLevel(machine), perfLimit),
    settingCheck('ptrace_scope', ptraceScope(machine), attachLimit),
    namespaceObstacle === undefined
      ? doctorCheck('virtual network', 'ok', machine.isRoot ? 'allowed' : 'allowed without root')
      : doctorCheck('virtual network', 'missing', namespaceObstacle),
  ]
}

export function permissionsCheck({ missingToAttach: missing }: Allowance): DoctorCheck {
  if (missing === undefined) return doctorCheck(PERMISSIONS, 'ok', 'nothing is missing')
  const losses = LOSSES.filter(([right]) => isFirstCause(right, missing.rights))
  const detail = [`${missing.reason}.`, ...losses.map(([, text]) => text)].join(' ')
  return doctorCheck(PERMISSIONS, 'warn', detail, missing.remedy)
}

function settingCheck(name: string, level: number, limit: string | false): DoctorCheck {
  return limit
    ? doctorCheck(name, 'warn', `${level}: ${limit}`)
    : doctorCheck(name, 'ok', `${level}`)
}
