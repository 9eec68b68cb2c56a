/** Compares the stored system call captures and profiles of two commits, which may explain a change. */
import { existsSync } from 'node:fs'
import { join, relative } from 'node:path'
import type { ComparisonReportInput } from '../../analysis/compare/report/comparison-report-input.ts'
import { areSetUpAlike } from '../../analysis/profiles/report/capture-differences.ts'
import { haveSameContent } from '../../analysis/records/environment.ts'
import { diffSummaries } from '../../analysis/syscalls/metrics/diff.ts'
import { UserError } from '../machine/errors.ts'
import { diffStored } from '../profiles/diff-stored.ts'
import { listCaptures, type StoredCapture, type StoredRun } from '../store/store.ts'

type Changes = Pick<ComparisonReportInput, 'syscalls' | 'captures'>
type Captures = readonly StoredCapture[]

/** The report's links are relative to `folder`. */
type ReportFolders = {
  readonly resultsDir: string
  readonly tracesDir: string
  readonly folder: string
}

export async function capturedChanges(
  base: readonly StoredRun[],
  candidate: readonly StoredRun[],
  folders: ReportFolders,
): Promise<Changes> {
  const captures = base.length > 0 ? (await listCaptures(folders.resultsDir)).captures : []
  const [before, after] = [capturesOf(captures, base), capturesOf(captures, candidate)]
  if (before.length === 0 || after.length === 0) return { syscalls: undefined, captures: [] }
  const links = [...linksOf('base', before, folders), ...linksOf('candidate', after, folders)]
  const flamegraph = await flamegraphChange(before, after, folders)
  return { syscalls: syscallChange(before, after), captures: [...flamegraph, ...links] }
}

/** The captures of the program and content of these runs, newest first. */
function capturesOf(captures: Captures, runs: readonly StoredRun[]): Captures {
  const isOf = ({ record: capture }: StoredCapture, { record: run }: StoredRun): boolean => {
    const { cluster, startedByUs } = capture.target
    // A process that was already running may have been built from anything.
    const subject = startedByUs ? (cluster?.subject ?? 'swimbench') : undefined
    return haveSameContent(capture.commit, run.commit) && subject === run.implementation.name
  }
  return captures.filter((capture) => runs.some((run) => isOf(capture, run))).toReversed()
}

/** Compares the newest captures that used the same tool on the same cluster. */
function syscallChange(before: Captures, after: Captures): Changes['syscalls'] {
  const traces = (captures: Captures) =>
    captures.flatMap(({ record }) => (record.kind === 'syscalls' ? [record] : []))
  for (const a of traces(before)) {
    const b = traces(after).find((other) => areSetUpAlike(a, other))
    const diff = b && diffSummaries(a.syscalls, b.syscalls)
    if (b && diff)
      return { diff, tools: { a: a.tool.name, b: b.tool.name }, names: { a: a.id, b: b.id } }
  }
  return undefined
}

/** Writes a differential flame graph beside the report, if both sides have comparable profiles. */
async function flamegraphChange(
  before: Captures,
  after: Captures,
  folders: ReportFolders,
): Promise<Changes['captures']> {
  const partnerOf = ({ record }: StoredCapture): StoredCapture | undefined =>
    before.find((other) => other.record.kind === record.kind && areSetUpAlike(other.record, record))
  const b = after.find((one) => one.record.kind === 'flamegraph' && partnerOf(one))
  const a = b && partnerOf(b)
  if (a === undefined || b === undefined) return []
  try {
    const { diffs } = await diffStored(a.id, b.id, {
      ...folders,
      to: folders.folder,
      isPerSecond: false,
    })
    return diffs
      .slice(0, 1)
      .map(() => ({ path: 'flamegraph-diff.html', label: 'differential flame graph' }))
  } catch (error) {
    if (error instanceof UserError) return []
    throw error
  }
}

/** The page of the newest capture of each kind. */
function linksOf(side: string, captures: Captures, { folder }: ReportFolders): Changes['captures'] {
  return [...Map.groupBy(captures, ({ record }) => record.kind)].flatMap(([kind, [newest]]) => {
    const pages = ['report.html', 'flamegraph.html'].map((name) => join(newest?.folder ?? '', name))
    const page = pages.find(existsSync)
    return page === undefined ? [] : [{ path: relative(folder, page), label: `${side}: ${kind}` }]
  })
}
