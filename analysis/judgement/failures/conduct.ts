/** Judges a cluster that leaves no run record, such as a cost run or an untimed trial, by the rules of a comparison's runs. */

import type { Conduct } from '../../records/conduct.ts'
import type { FailedRun } from '../../records/failures.ts'
import type { Finding } from '../../records/findings/finding.ts'
import { effectOf } from '../../records/findings/finding.ts'
import { storedFinding } from '../findings/assess-run.ts'
import { countedFailures, standingFindings, storedFailedRun } from '../findings/use-of-run.ts'
import { type Failure, severityOf } from './failure.ts'

/** What counts against the subject, worst first. A failure of our instruments excuses only what it may have caused. */
export function failuresOfConduct(conduct: Conduct): Failure[] {
  return countedFailures(conduct, 'compare')
}

/** `more` are failures that only the caller can see, such as undone work. Undefined if there is no failure at all. */
export function failedRunOf(
  run: string,
  conduct: Conduct,
  more: readonly Failure[] = [],
): FailedRun | undefined {
  const failures = [...failuresOfConduct(conduct), ...more].sort(
    (a, b) => severityOf(a.kind) - severityOf(b.kind),
  )
  return storedFailedRun(run, conduct, failures, standingFindings(conduct, 'compare'))
}

/** Why the cluster says nothing about the subject: one of our instruments failed, or the machine ran out of memory. */
export function whyVoid(conduct: Conduct): string | undefined {
  return standingFindings(conduct, 'compare').find(
    ({ code }) => effectOf(code, 'compare') === 'void',
  )?.message
}

/**
 * A running member that its peers gave up on, or a listed one that does not exist. Our own tool may be the cause, so it
 * denies a clean result and blames nobody.
 */
export function wrongViewIn(conduct: Pick<Conduct, 'warnings'>): Finding | undefined {
  return storedFinding(conduct, 'members-dropped', 'strangers')
}
