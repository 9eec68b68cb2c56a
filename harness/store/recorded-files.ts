/** The files of a run or a capture, as listed at the end of its report. */
import { existsSync, statSync } from 'node:fs'
import { basename, join, resolve } from 'node:path'
import type { Link } from '../../analysis/documents/document.ts'
import { shellWord } from '../../analysis/formatting/shell-word.ts'
import type { CaptureRecord } from '../../analysis/records/capture-record.ts'
import { UserError } from '../machine/errors.ts'

/** Returns the files that exist in these folders, or whose names are in `coming`. `page` is a report that an external tool wrote. */
export function recordedFiles(
  folders: {
    readonly results: string
    readonly traces: string
    readonly coming?: readonly string[]
  },
  page?: string,
): Link[] {
  const { results, traces, coming = [] } = folders
  const files: Link[] = [
    { label: 'page', path: page === undefined ? '' : join(traces, page) },
    { label: 'report', path: join(results, 'report.html') },
    { label: 'flame graph', path: join(results, 'flamegraph.html') },
    { label: "0x's page", path: join(traces, '0x', 'flamegraph.html'), isInSummary: true },
    {
      label: 'spans',
      path: join(traces, 'spans.jsonl'),
      isInSummary: true,
      viewer: spansViewer(traces),
    },
    { label: 'speedscope', path: join(traces, 'profile.speedscope.json'), isInSummary: true },
    { label: 'Markdown', path: join(results, 'report.md') },
    { label: 'Markdown', path: join(results, 'flamegraph.md') },
    { label: 'record', path: join(results, 'record.json') },
    { label: 'record', path: join(results, 'capture.json') },
    { label: 'captures', path: traces },
  ]
  return files.filter(
    ({ path, viewer }) =>
      coming.includes(basename(path)) || (existsSync(path) && (!viewer || statSync(path).size > 0)),
  )
}

function spansViewer(traces: string): NonNullable<Link['viewer']> {
  const out = join(traces, '../..')
  const words = [
    basename(traces),
    '--otlp',
    'http://127.0.0.1:4318',
    ...(resolve(out) === resolve('.') ? [] : ['--out', out]),
  ]
  return { name: 'to Jaeger', command: `swimbench report ${words.map(shellWord).join(' ')}` }
}

export function filesOfCapture(
  record: CaptureRecord,
  folders: Parameters<typeof recordedFiles>[0],
): Link[] {
  return recordedFiles(folders, record.kind === 'clinic' ? record.clinic.page : undefined)
}

/** Returns the page to open in a browser. */
export function pageIn(files: readonly Link[], id: string): string {
  const page = files.find(({ path }) => path.endsWith('.html'))
  if (page !== undefined) return page.path
  throw new UserError(`${id} has no page to open`, {
    suggestion: 'See its report.md and capture.json instead.',
  })
}
