/** Counts and describes the runs in which the implementation under test failed: it exited, hung or did not converge. */
import type { FailedRun, FailureCount } from '../../records/failures.ts'
import { countShown } from './failure-tally.ts'
import { describeExits, lastLinesOf } from './member-exits.ts'

/** `outcomes` has one entry per run. Interrupted runs without a failure prove nothing, so callers leave them out. */
export function countFailures(outcomes: readonly (FailedRun | null | undefined)[]): FailureCount {
  const failed = outcomes.flatMap((one) => one ?? [])
  const exits = failed.filter(({ name }) => name === 'exit')
  const undelivered = failed.filter(({ name }) => name === 'updates').length
  const example = exits[0] ?? failed[0]
  const shown = countShown(failed.map((one) => one.shown ?? []))
  return {
    runs: outcomes.length,
    failed: failed.length,
    exited: exits.length,
    ...(undelivered > 0 && { undelivered }),
    ...(shown.length > 0 && { shown }),
    ...(example && { example }),
  }
}

/** The more frequent kind of failure. */
export function failureName({ failed, exited, undelivered = 0 }: FailureCount): FailedRun['name'] {
  if (2 * exited >= failed) return 'exit'
  return 2 * undelivered >= failed - exited ? 'updates' : 'convergence'
}

/** Members that exit or never converge cannot be profiled. Those that only fall behind their updates or cope badly with faults can. */
export function preventsProfiling(failures: FailureCount | undefined): boolean {
  if (failures === undefined || failureName(failures) === 'updates') return false
  return !failures.shown?.every(({ kind }) => kind === 'crashes-missed' || kind === 'not-recovered')
}

/** `3 of 4 members of the candidate exited (code 2) after 1.2 s`, or `the candidate failed to converge: …`. */
export function describeFailure(
  { name, exits, nodes, symptom, detail }: FailedRun,
  owner: string,
): string {
  return name === 'exit' ? describeExits(exits, nodes, owner) : `${owner} ${symptom}: ${detail}`
}

/** Describes the example failure and how often runs failed. Empty if no run failed. `isBrief` omits the detail. */
export function describeFailures(count: FailureCount, owner: string, isBrief = false): string {
  const { runs, failed, exited, example } = count
  if (example === undefined) return ''
  const share = (runCount: number): string =>
    runs === 1
      ? 'its only run'
      : runCount === runs
        ? `all ${runs} runs`
        : `${runCount} of ${runs} runs`
  if (exited === 0)
    return `${owner} ${example.symptom} in ${share(failed)}${isBrief ? '' : ` (${example.detail})`}`
  const otherFailures = failed > exited ? `, and ${failed - exited} more failed otherwise` : ''
  return `${describeFailure(example, owner)}; ${share(exited)} had an exit${otherFailures}`
}

export function neverStarts({ runs, failed, example }: FailureCount): boolean {
  return failed === runs && example?.isAtStart === true
}

/** The last output lines, or the report, of the first example failure in `counts` that has any output. */
export function quoteOf(counts: readonly FailureCount[]): string[] {
  const examples = counts.flatMap(({ example }) => example ?? [])
  const ofExits = lastLinesOf(examples.flatMap(({ exits }) => exits))
  const reported = examples.flatMap(({ shown = [] }) => shown).find(({ quote }) => quote)
  return ofExits.length > 0 ? ofExits : [...(reported?.quote ?? [])]
}
