/** How much of a commit's code the phases ran, in words. */

import { formatCount, plural } from '../../formatting/format.ts'
import type { SideFinding } from '../../records/comparison.ts'
import type { ChangedFunction, Cost } from '../../records/cost.ts'

const NAMED_MAX = 3

/** Denies the ✓ if the commit changes functions and none of them ran. The verdict and the exit code stay. */
export function unreachedFindings({ changed = [] }: Cost): SideFinding[] {
  if (changed.length === 0 || changed.some(({ ran }) => ran)) return []
  return [
    {
      code: 'cost-unreached',
      message: `no changed function ran: ${namesOf(changed)}`,
      advice: null,
    },
  ]
}

/** A clause for a commit of which some code ran. */
export function coverageClause({ changed = [] }: Cost): string | undefined {
  const ran = changed.filter((one) => one.ran)
  if (ran.length === 0) return undefined
  const all =
    ['the changed function', 'both changed functions'][changed.length - 1] ??
    `all ${formatCount(changed.length)} changed functions`
  const functions =
    ran.length === changed.length
      ? all
      : `${formatCount(ran.length)} of ${formatCount(changed.length)} changed functions`
  const lines = ran.flatMap(({ unreachedLines = [] }) => unreachedLines).length
  return `the phases ran ${functions}${lines === 0 ? '' : `, except for ${plural(lines, 'changed line')}`}`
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
