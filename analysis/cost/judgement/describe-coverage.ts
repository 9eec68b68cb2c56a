/** How much of a commit's code the phases ran, in words. A function has run only if one of its changed statements has. */

import { formatCount, plural } from '../../formatting/format.ts'
import type { SideFinding } from '../../records/comparison.ts'
import type { ChangedFunction, Cost } from '../../records/cost.ts'

const NAMED_MAX = 3

/** Changed code that the member has, and that no counted run executed. */
type UnrunCode = Pick<ChangedFunction, 'name' | 'file' | 'line'> & {
  /** A `function` ran none of its changed statements. A `statement` is in a function that ran others. */
  readonly kind: (typeof UNRUN_KINDS)[number]
}

export type Reach = {
  /** False if the member has changed statements, and none of them ran. True if what ran is unknown. */
  readonly isMeasured: boolean
  /** One entry for each function, and the most important first. */
  readonly notRun: readonly UnrunCode[]
}

const UNRUN_KINDS = ['function', 'statement', 'error-return'] as const

export function reachOf({ changed = [] }: Pick<Cost, 'changed'>): Reach {
  const notRun = changed.flatMap((one): UnrunCode[] => {
    const line = isUnreached(one) ? one.line : one.unreachedLines?.[0]
    const kind = one.lacksOnlyErrors ? 'error-return' : one.ran ? 'statement' : 'function'
    return line === undefined ? [] : [{ kind, name: one.name, file: one.file, line }]
  })
  const hasRun = changed.some(({ ran, because }) => ran || because === 'start-up')
  return {
    isMeasured: hasRun || notRun.length === 0,
    notRun: UNRUN_KINDS.flatMap((kind) => notRun.filter((one) => one.kind === kind)),
  }
}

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
  if (unloaded.length === 0 && reachOf({ changed }).isMeasured) return []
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
  namedMax = NAMED_MAX,
): string {
  const named = functions
    .slice(0, namedMax)
    .map(({ name, file, line }) => `${name} (${file}:${line})`)
  const more = functions.length - named.length
  return [...named, ...(more > 0 ? [`and ${formatCount(more)} more`] : [])].join(', ')
}
