/** Synthetic runs and commits for tests of `history`, which need no repository. */

import { sampleRuns } from '../../analysis/compare/samples/sample-runs.ts'
import {
  buildHistory,
  type HistoryRequest,
  sampleHistory,
} from '../../analysis/history/build-history.ts'
import type { History, HistoryRun } from '../../analysis/history/history.ts'
import { METRICS } from '../../analysis/metrics/catalogue.ts'
import type { Circumstances } from '../../analysis/records/comparison.ts'
import type { LineCommit } from '../../analysis/records/line-commit.ts'
import type { Quantity } from '../../analysis/records/quantity.ts'
import { randomFrom } from './sample-run.ts'

/** Shas begin with `c000`, `c001` … so that a test can name them. */
export function sampleCommits(count: number): LineCommit[] {
  return Array.from({ length: count }, (_, index) => ({
    sha: `c${String(index).padStart(3, '0')}`.padEnd(40, '0'),
    subject: `change ${index}`,
    committedAt: new Date(Date.UTC(2026, 0, 1 + index)).toISOString(),
  }))
}

export type SampleHistoryRun = {
  readonly sha: string | null
  readonly run?: number
  readonly dirty?: boolean
  readonly rttP50S?: number | null
  readonly circumstances?: Circumstances
  readonly versions?: Readonly<Record<string, string>>
  readonly bareRttP50S?: number | null
  readonly startedAt?: string
}

export function sampleHistoryRun(of: SampleHistoryRun): HistoryRun {
  return {
    id: `${of.sha?.slice(0, 4) ?? 'none'}${of.dirty ? '+' : ''}-${of.run ?? 0}`,
    startedAt: of.startedAt ?? `2026-06-01T00:00:${String(of.run ?? 0).padStart(2, '0')}Z`,
    values: { 'rtt.p50': of.rttP50S === undefined ? 0.0001 : of.rttP50S },
    bareRttP50S: of.bareRttP50S ?? null,
    commit: of.sha === null ? null : { sha: of.sha, dirty: of.dirty ?? false },
    circumstances: of.circumstances ?? { scenario: 'steady', nodes: 4 },
    versions: of.versions ?? {},
  }
}

/** Three runs of each commit with 2 % of noise, times `factor` from commit `step` on. */
export function steppedRuns(
  commits: readonly LineCommit[],
  step: number,
  factor: number,
): HistoryRun[] {
  const random = randomFrom(11)
  return commits.flatMap(({ sha }, index) =>
    [0, 1, 2].map((run) => {
      const noise = 1 + 0.04 * (random() - 0.5)
      return sampleHistoryRun({ sha, run, rttP50S: 0.0001 * noise * (index < step ? 1 : factor) })
    }),
  )
}

export function metricNamed(id: string): Quantity {
  const found = METRICS.find((metric) => metric.id === id)
  if (found === undefined) throw new Error(`unknown metric ${id}`)
  return found
}

/** Builds a history, by default of the median RTT over forty commits. */
export function historyOf(request: Partial<HistoryRequest>): History {
  const usual = { metrics: [metricNamed('rtt.p50')], commits: sampleCommits(40) }
  const asked = { runs: [], since: undefined, like: undefined, ...usual, ...request }
  const history = buildHistory(asked)
  if (history === undefined) throw new Error('there is nothing to show')
  return history
}

/** Forty commits that get 10 % slower from the 26th on, plus a run with uncommitted changes and three of 6 members. */
export function steppedHistory(): History {
  const commits = sampleCommits(40)
  const last = commits[39]?.sha ?? null
  const others = [1, 2, 3].map((run) =>
    sampleHistoryRun({ sha: last, run, circumstances: { scenario: 'steady', nodes: 6 } }),
  )
  const dirty = sampleHistoryRun({ sha: last, dirty: true, rttP50S: 0.000108 })
  const runs = [...steppedRuns(commits, 25, 1.1), dirty, ...others]
  return historyOf({ runs, commits })
}

/** A history of plain numbers that follow `levelAt`, from 0 to 1, with log-normal noise of this deviation. */
export function curvedHistory(
  levelAt: (progress: number) => number,
  { count = 60, noise = 0.01, random = randomFrom(3) } = {},
): History {
  const normal = (): number =>
    Math.sqrt(-2 * Math.log(1 - random())) * Math.cos(2 * Math.PI * random())
  const samples = Array.from(
    { length: count },
    (_, at) => levelAt(at / (count - 1)) * Math.exp(noise * normal()),
  )
  const { runs, quantities } = sampleRuns('values', [{ name: '', samples }], undefined)
  return sampleHistory({ label: 'nightly', runs }, quantities, '', undefined)
}
