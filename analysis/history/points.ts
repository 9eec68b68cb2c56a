/** Groups the runs of each commit into a point, and orders the points by first-parent history or by time. */

import type { LineCommit } from '../records/line-commit.ts'
import type { HistoryPoint, HistoryRun } from './history.ts'

/** The range of a history: the last N commits, or everything since a time or commit. */
export type Since =
  | { readonly kind: 'last'; readonly commits: number }
  | { readonly kind: 'date'; readonly at: string }
  | { readonly kind: 'commit'; readonly sha: string }

export type PointWithRuns = { readonly point: HistoryPoint; readonly runs: readonly HistoryRun[] }

const SHA_SHOWN = 8

/** A repository's first-parent history, oldest first, indexed by commit hash. */
export type Line = ReadonlyMap<string | undefined, LineCommit & { readonly position: number }>

export function lineOf(commits: readonly LineCommit[]): Line {
  return new Map(commits.map((commit, position) => [commit.sha, { ...commit, position }]))
}

/** Whether `run` is recent enough. The `last` range is applied later, because it counts commits and so needs points. */
export function isWithin(
  run: HistoryRun,
  since: Since | undefined,
  line: Line | undefined,
): boolean {
  if (since === undefined || since.kind === 'last') return true
  const entry = line?.get(run.commit?.sha)
  if (since.kind === 'date') {
    return Date.parse(entry?.committedAt ?? run.startedAt ?? '') >= Date.parse(since.at)
  }
  const from = line?.get(since.sha)
  return entry !== undefined && from !== undefined && entry.position >= from.position
}

/**
 * Returns one point per commit, directly followed by one for each uncommitted edit of it. Without a first-parent
 * history, commits are ordered by the start of their first run. A run without a commit is a point of its own.
 */
export function pointsOf(runs: readonly HistoryRun[], line: Line | undefined): PointWithRuns[] {
  const byCommit = Map.groupBy(runs, ({ id, commit }) =>
    commit === null ? id : `${commit.sha}${commit.dirty ? `+${commit.changes}` : ''}`,
  )
  const points = [...byCommit.values()].map((group) => pointOf(group, line))
  const startOf = ({ runs: [first] }: PointWithRuns): string => first?.startedAt ?? ''
  points.sort(
    (one, other) =>
      comparePoints(one.point, other.point) || startOf(one).localeCompare(startOf(other)),
  )
  return withEditsNumbered(points)
}

/** The edits of one commit are labelled `1a2b3c4d+`, `1a2b3c4d+2` and so on. */
function withEditsNumbered(points: readonly PointWithRuns[]): PointWithRuns[] {
  const counts = new Map<string, number>()
  return points.map(({ point, runs }) => {
    const number = (counts.get(point.label) ?? 0) + 1
    counts.set(point.label, number)
    const label = point.dirty && number > 1 ? `${point.label}${number}` : point.label
    return { point: { ...point, label }, runs }
  })
}

function pointOf(group: readonly HistoryRun[], line: Line | undefined): PointWithRuns {
  const runs = [...group].sort((a, b) => ((a.startedAt ?? '') < (b.startedAt ?? '') ? -1 : 1))
  const [first] = runs as [HistoryRun]
  const entry = line?.get(first.commit?.sha)
  const { commit } = first
  const point = {
    label: commit === null ? first.id : commit.sha.slice(0, SHA_SHOWN) + (commit.dirty ? '+' : ''),
    sha: commit?.sha ?? null,
    dirty: commit?.dirty ?? false,
    subject: entry?.subject ?? null,
    at: entry?.committedAt ?? first.startedAt,
    position: entry?.position ?? null,
    runs: runs.map(({ id }) => id),
  }
  return { point, runs }
}

function comparePoints(one: HistoryPoint, other: HistoryPoint): number {
  if (one.position !== null && other.position !== null) {
    return one.position - other.position || Number(one.dirty) - Number(other.dirty)
  }
  return Date.parse(one.at ?? '') - Date.parse(other.at ?? '')
}
