/** The one value that says what this process may do, what is missing, and how to restore all of it. */

import { listed } from '../../../analysis/formatting/format.ts'
import type { Machine } from '../doctor/doctor-check.ts'
import { remedyFor } from './remedy.ts'
import { isConfined } from './restrictions.ts'
import { examineRights, type Right, type Rights } from './rights.ts'

export type Allowance = {
  readonly may: Rights
  /** Why `may.namespaces` is false. */
  readonly namespaceObstacle: string | undefined
  /** For the clusters that we start. Undefined if they lack nothing. */
  readonly missing: Missing | undefined
  /** The same, for a command that also attaches to a process that it did not start. */
  readonly missingToAttach: Missing | undefined
}

export type Missing = {
  readonly rights: readonly Right[]
  /** A clause: `this machine does not let you capture packets or use perf events`. */
  readonly reason: string
  /** Advice that restores all of `rights`. Each command has a line of its own, so this must begin or end any longer advice. */
  readonly remedy: string
}

/** Each right, with the more basic one whose absence implies its own. */
const ACTIONS: readonly { right: Right; action: string; impliedBy?: Right }[] = [
  { right: 'packets', action: 'capture packets' },
  { right: 'namespaces', action: 'create network namespaces', impliedBy: 'packets' },
  { right: 'perfEvents', action: 'use perf events' },
  { right: 'kernelStacks', action: 'profile the kernel', impliedBy: 'perfEvents' },
  { right: 'kernelNames', action: "name the kernel's functions", impliedBy: 'kernelStacks' },
  { right: 'attachMembers', action: 'attach a tracer' },
  { right: 'attachOthers', action: 'attach to a running process', impliedBy: 'attachMembers' },
]

/** `invocation` is the command that the user typed, for the remedy with sudo. */
export async function examineAllowance(machine: Machine, invocation?: string): Promise<Allowance> {
  const { may, namespaceObstacle } = await examineRights(machine)
  const all = ACTIONS.map(({ right }) => right)
  const missingOf = (wanted: readonly Right[]): Missing | undefined => {
    const rights = wanted.filter((right) => !may[right])
    const remedy = remedyFor(rights, machine, { namespaceObstacle, invocation })
    return remedy === undefined ? undefined : { rights, reason: reasonFor(rights, machine), remedy }
  }
  return {
    may,
    namespaceObstacle,
    missing: missingOf(all.filter((right) => right !== 'attachOthers')),
    missingToAttach: missingOf(all),
  }
}

/** Whether the right is missing, and not merely because a more basic one is. */
export function isFirstCause(right: Right, missing: readonly Right[]): boolean {
  const impliedBy = ACTIONS.find((one) => one.right === right)?.impliedBy
  return missing.includes(right) && !missing.some((one) => one === impliedBy)
}

function reasonFor(missing: readonly Right[], machine: Machine): string {
  const actions = ACTIONS.filter(({ right }) => isFirstCause(right, missing)).map(
    ({ action }) => action,
  )
  const place = isConfined(machine) ? 'container' : 'machine'
  return `this ${place} does not let you ${listed(actions, 'or')}`
}
