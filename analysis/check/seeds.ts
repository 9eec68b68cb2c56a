/** Combines the runs of one case on many simulated seeds into the case's result. */
import type { Judgement } from './result.ts'

/**
 * The run that determines the case's result, or undefined if more runs are needed. One failure fails the case. A pass
 * needs every seed to be finished and decided, except seeds on which the fault affected no packet and so tested nothing.
 */
export function decisiveRun<Run extends { readonly judgement: Judgement }>(
  runs: readonly Run[],
  planned: number,
): Run | undefined {
  const find = (test: (judgement: Judgement) => boolean): Run | undefined =>
    runs.find(({ judgement }) => test(judgement))
  const failure = find(({ result }) => result === 'failed')
  if (failure !== undefined || runs.length < planned) return failure
  return (
    find(({ result, reason }) => result === 'inconclusive' && reason !== 'no-effect') ??
    find(({ result }) => result === 'not-guaranteed') ??
    find(({ result }) => result === 'passed') ??
    runs[0]
  )
}
