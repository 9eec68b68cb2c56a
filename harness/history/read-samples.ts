/** Builds a history from another tool's results. */

import { labelled } from '../../analysis/compare/samples/sample-runs.ts'
import type { Origin } from '../../analysis/compare/samples/series.ts'
import { firstFew, plural } from '../../analysis/formatting/format.ts'
import {
  sampleHistory,
  withOrigins,
  withUnknownOrder,
} from '../../analysis/history/build-history.ts'
import { when } from '../../analysis/metrics/record-warnings.ts'
import { readPlainSamples } from '../compare/samples/plain-samples.ts'
import { askGit } from '../machine/git.ts'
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
  { metrics, since, scenario, like, by, folder }: HistoryOptions,
): Promise<ReadHistory> {
  if (scenario !== undefined || like !== undefined)
    refuse('--scenario and --like choose among recorded runs, not plain samples')
  const samples = await readPlainSamples(argument, by)
  const { quantities, about, problems, unreadable, failedRuns } = samples
  const order = await orderOfCommits(samples.origins, folder)
  const origins = order === 'newest first' ? samples.origins.toReversed() : samples.origins
  const side =
    order === 'newest first'
      ? { ...samples.side, runs: samples.side.runs.toReversed() }
      : samples.side
  const chosen = metrics === undefined ? samples.usual : metricsNamed(metrics, quantities)
  const named = chosen.map((quantity) => labelled(quantity, samples.title))
  const found = withOrigins(
    sampleHistory(side, named, about, since && runsSince(since, origins)),
    origins,
  )
  const history = order === 'unknown' ? withUnknownOrder(found) : found
  const unread = when(
    unreadable + failedRuns > 0,
    'unreadable-sample',
    `the samples have ${plural(unreadable + failedRuns, 'problem')}${gapsText(samples.origins)}`,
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

/** Only the repository knows the order of rows that are named by nothing but their commits. */
async function orderOfCommits(
  origins: readonly Origin[],
  folder: string,
): Promise<'oldest first' | 'newest first' | 'unknown'> {
  const hashes = origins.filter(({ isBareCommit }) => isBareCommit).map(({ run }) => run)
  const [first = '', last = ''] = [hashes[0], hashes.at(-1)]
  const precedes = async (one: string, other: string): Promise<boolean> =>
    (await askGit(folder, ['merge-base', '--is-ancestor', one, other])).ok
  if (first === last || (await precedes(first, last))) return 'oldest first'
  return (await precedes(last, first)) ? 'newest first' : 'unknown'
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
