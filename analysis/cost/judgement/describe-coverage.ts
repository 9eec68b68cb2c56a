/** How much of a commit's code the phases ran, in words. A function has run only if one of its changed statements has. */

import { formatCount, plural } from '../../formatting/format.ts'
import type { SideFinding } from '../../records/comparison.ts'
import type { ChangedFunction, Cost } from '../../records/cost.ts'

const NAMED_MAX = 3

/** Whether the member has the function, and none of its changed statements ran. */
export function isUnreached({ ran, because }: ChangedFunction): boolean {
  return !ran && because !== 'start-up' && because !== 'absent'
}

/**
 * Denies the ✓ if no changed statement ran although the member has some, or if a changed file was not even loaded. The
 * verdict and the exit code stay.
 */
export function unreachedFindings({ changed = [] }: Pick<Cost, 'changed'>): SideFinding[] {
  const unloaded = changed.filter(({ because }) => because === 'unloaded')
  const unreached = changed.filter(isUnreached)
  const hasRun = changed.some(({ ran, because }) => ran || because === 'start-up')
  if (unloaded.length === 0 && (hasRun || unreached.length === 0)) return []
  const message =
    unloaded.length > 0
      ? `the replay of the agent does not load ${namesOf(unloaded)}`
      : `no changed statement ran in ${namesOf(unreached)}`
  return [{ code: 'cost-unreached', message, advice: null }]
}

/** The limit of a result that has no such finding. Undefined if every changed statement ran, or if that is unknown. */
export function coverageClause({ changed = [] }: Pick<Cost, 'changed'>): string | undefined {
  if (changed.length === 0 || unreachedFindings({ changed }).length > 0) return undefined
  const present = changed.filter(({ because }) => because !== 'absent')
  const ran = present.filter((one) => one.ran)
  const unreached = present.filter(isUnreached)
  if (present.length === 0) return 'no changed function is in the member'
  if (unreached.length > 0)
    return `${formatCount(unreached.length)} of ${formatCount(present.length)} changed functions did not run`
  if (ran.length === 0) return 'the changed code ran only at start-up'
  const lines = ran.flatMap(({ unreachedLines = [] }) => unreachedLines).length
  return lines === 0 ? undefined : `${plural(lines, 'changed statement')} did not run`
}

/** `(*Keyring).UseKey (keyring.go:104), and 2 more`. */
export function namesOf(
  functions: readonly Pick<ChangedFunction, 'name' | 'file' | 'line'>[],
): string {
  const named = functions
    .slice(0, NAMED_MAX)
    .map(({ name, file, line }) => `${name} (${file}:${line})`)
  const more = functions.length - named.length
  return [...named, ...(more > 0 ? [`and ${formatCount(more)} more`] : [])].join(', ')
}
