/** Sums up the findings of many runs, for the result of the command that made them. */
import { plural } from '../../formatting/format.ts'
import { declarationOf, type Finding, type FindingCode } from '../../records/findings/finding.ts'
import type { RunFinding } from './assess-run.ts'

type Summarized = Finding & Partial<Pick<RunFinding, 'summary'>>

/**
 * One finding for each kind. A finding against the subject stands if any run has it. Any other stands only if most runs
 * have it, because an occasional fault of the machine only adds noise. `owner` is a possessive, such as `the base's`.
 */
export function commonFindings(
  runs: readonly (readonly Summarized[])[],
  owner?: string,
  standsAlone = isDecisive,
): Finding[] {
  return [...Map.groupBy(runs.flat(), ({ code }) => code).values()].flatMap((alike) => {
    const { code, message, summary = message, advice } = alike[0] as Summarized
    if (!standsAlone(code) && 2 * alike.length <= runs.length) return []
    const all = [owner ?? [], plural(runs.length, 'run')].flat().join(' ')
    return { code, message: `in ${alike.length} of ${all}, ${summary}`, advice }
  })
}

/** Even one lower bound among the costs can hide a regression. Members that probe seldom may send no packet in one short run. */
function isDecisive(code: FindingCode): boolean {
  if (code === 'no-packets') return false
  return declarationOf(code).fault === 'subject' || code === 'cost-unfinished'
}
