/** Builds a history from another tool's results. */

import { labelled } from '../../analysis/compare/samples/sample-runs.ts'
import type { Origin } from '../../analysis/compare/samples/series.ts'
import { firstFew, plural } from '../../analysis/formatting/format.ts'
import { sampleHistory, withOrigins } from '../../analysis/history/build-history.ts'
import { when } from '../../analysis/metrics/record-warnings.ts'
import { readPlainSamples } from '../compare/samples/plain-samples.ts'
import { refuse } from '../machine/option.ts'
import {
  type HistoryOptions,
  metricsNamed,
  type ReadHistory,
  type SinceRequest,
} from './read-history.ts'

const GAPS_NAMED = 3

/** `argument` is a file, or `label=file`. */
export async function readSampleHistory(
  argument: string,
  { metrics, since, scenario, like, by }: HistoryOptions,
): Promise<ReadHistory> {
  if (scenario !== undefined || like !== undefined)
    refuse('--scenario and --like choose among recorded runs, not plain samples')
  const samples = await readPlainSamples(argument, by)
  const { side, quantities, origins, about, problems, unreadable, failedRuns } = samples
  const chosen = metrics === undefined ? samples.usual : metricsNamed(metrics, quantities)
  const named = chosen.map((quantity) => labelled(quantity, samples.title))
  const history = withOrigins(
    sampleHistory(side, named, about, since && runsSince(since, origins)),
    origins,
  )
  const unread = when(
    unreadable + failedRuns > 0,
    'unreadable-sample',
    `the samples have ${plural(unreadable + failedRuns, 'problem')}${gapsText(origins)}`,
    'Correct these entries. A line that starts with # is a comment.',
  )
  const layout = samples.layoutOf(new Set(chosen.map(({ id }) => id)))
  return {
    history: {
      ...history,
      ...(layout && { layout }),
      warnings: [...history.warnings, ...unread, ...samples.notes],
    },
    problems,
  }
}

/** How many of the last runs are shown. */
function runsSince(since: SinceRequest, origins: readonly Origin[]): number {
  if (since.kind === 'last') return since.commits
  const first = origins.findIndex(({ run, atMs }) =>
    since.kind === 'date' ? atMs !== undefined && atMs >= Date.parse(since.at) : run === since.ref,
  )
  if (first === -1)
    refuse(
      since.kind === 'date'
        ? `no sample is dated ${since.at} or later`
        : `no sample is named ${since.ref}`,
      'Use --since 30 for the last 30 samples.',
    )
  return origins.length - first
}

/** `, and no value at #11 to #20`. Empty if no run between the others lacks one. */
function gapsText(origins: readonly Origin[]): string {
  const gaps = origins.flatMap(({ position }, index) => {
    const [first, last] = [(origins[index - 1]?.position ?? 0) + 1, position - 1]
    if (first > last) return []
    return first === last ? `#${first}` : `#${first} to #${last}`
  })
  return gaps.length === 0 ? '' : `, and no value at ${firstFew(gaps, GAPS_NAMED)}`
}
