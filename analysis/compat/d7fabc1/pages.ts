/** The HTML and Markdown functions of 0.1.0. Each builds the current document and renders it. */
import type { Chart } from '../../charts/chart.ts'
import { comparisonDocument } from '../../compare/report/comparison-document.ts'
import type { ComparisonReportInput } from '../../compare/report/comparison-report-input.ts'
import {
  allCharts,
  type Document,
  type Link,
  presentOf,
  warningsOf,
} from '../../documents/document.ts'
import { elementText, type Html, html } from '../../documents/escape.ts'
import { documentHtml } from '../../documents/render/html.ts'
import { renderMarkdown } from '../../documents/render/markdown.ts'
import { renderPage } from '../../documents/render/page.ts'
import type { History } from '../../history/history.ts'
import { historyDocument } from '../../history/history-document.ts'
import { reportProfiles } from '../../profiles/metrics/report-profiles.ts'
import { profileDiffDocument } from '../../profiles/report/profile-diff-document.ts'
import { profileBlocks } from '../../profiles/report/profile-document.ts'
import type { CaptureRecord } from '../../records/capture-record.ts'
import type { RunRecord } from '../../records/run-record.ts'
import type { ViewChange } from '../../records/view-change.ts'
import { captureDocument } from '../../report/capture-document.ts'
import { type Visualization, visualizationDocument } from '../../report/visualization.ts'
import type { ProfileDiff } from '../../stacks/diff-profiles.ts'
import type { Profile } from '../../stacks/profile.ts'
import { syscallDocument } from '../../syscalls/report/syscall-document.ts'
import type { SyscallReportInput } from '../../syscalls/report/syscall-report-input.ts'
import { runDocument } from '../run-document.ts'
import { PAGE_SCRIPTS } from './page-scripts.ts'
import { type AnyProbeTable, currentProbes, currentRecord } from './shapes.ts'

/** @deprecated Use `ComparisonFindings`. */
export type ComparisonView = ComparisonReportInput

/** @deprecated Use `SyscallFindings`. */
export type SyscallView = SyscallReportInput

/** @deprecated Use `Document`. */
export type SyscallSection = { readonly body: Html; readonly charts: readonly Chart[] }

/** @deprecated Use `RunDetails`. */
export type ReportInput = {
  readonly record: RunRecord
  readonly probes: AnyProbeTable | undefined
  readonly changes: readonly ViewChange[]
  readonly echartsScript: string
  readonly files: readonly Link[]
  readonly syscalls?: SyscallReportInput | undefined
}

/** @deprecated Use the arguments of `captureDocument`. */
export type FlamegraphInput = {
  readonly title: string
  readonly profiles: readonly Profile[]
  readonly facts?: readonly { readonly label: string; readonly value: string }[]
  readonly warnings?: readonly string[]
}

/** @deprecated Use `runDocument` and `renderPage`. */
export function htmlReport({ record, probes, files, echartsScript, ...rest }: ReportInput): string {
  const details = { ...rest, probes: probes && currentProbes(probes), links: files }
  return page(runDocument(currentRecord(record), details), echartsScript)
}

/** @deprecated Use `runDocument` and `renderMarkdown`. */
export function markdownReport(record: RunRecord): string {
  return renderMarkdown(runDocument(currentRecord(record)))
}

/** @deprecated Use `comparisonDocument` and `renderPage`. */
export function comparisonPage(view: ComparisonReportInput, echartsScript: string): string {
  return page(comparisonDocument(view), echartsScript)
}

/** @deprecated Use `comparisonDocument` and `renderMarkdown`. */
export function comparisonMarkdown(view: ComparisonReportInput): string {
  return renderMarkdown(comparisonDocument(view))
}

/** @deprecated Use `historyDocument` and `renderPage`. */
export function historyPage(input: {
  readonly history: History
  readonly echartsScript: string
  readonly version: string
}): string {
  const document = historyDocument(input.history)
  const text = page(
    { ...document, about: [...document.about, `swimbench ${input.version}`] },
    input.echartsScript,
  )
  // 0.1.0 embedded the script even in a page without charts.
  const script = html`<script>${elementText(input.echartsScript)}</script>`.text
  return text.includes(script) ? text : text.replace('</body>', () => `${script}</body>`)
}

/** @deprecated Use `visualizationDocument` and `renderPage`. */
export function visualizationPage(
  visualizations: readonly Visualization[],
  echartsScript: string,
): string {
  return page(visualizationDocument(visualizations), echartsScript)
}

/** @deprecated Use `syscallDocument` and `renderPage`. */
export function syscallPage(view: SyscallReportInput, echartsScript: string): string {
  return page(syscallDocument(view), echartsScript)
}

/** @deprecated Use `syscallDocument` and `renderMarkdown`. */
export function syscallMarkdown(view: SyscallReportInput): string {
  return renderMarkdown(syscallDocument(view))
}

/** @deprecated Use `syscallDocument`. */
export function syscallSection(view: SyscallReportInput): SyscallSection {
  const document = syscallDocument(view)
  return { body: documentHtml(document), charts: allCharts(document.blocks) }
}

/** @deprecated Use `captureDocument` and `renderMarkdown`. */
export function perfStatMarkdown(record: CaptureRecord & { readonly kind: 'perf-stat' }): string {
  return renderMarkdown(captureDocument(record))
}

/** @deprecated Use `captureDocument` and `renderPage`. */
export function flamegraphPage(input: FlamegraphInput): string {
  return page(withWarnings(profileDocument(input), input.warnings))
}

/** @deprecated Use `captureDocument` and `renderMarkdown`. */
export function hottestMarkdown(title: string, profiles: readonly Profile[]): string {
  return renderMarkdown(profileDocument({ title, profiles }))
}

/** @deprecated Use `profileDiffDocument` and `renderPage`. */
export function diffPage(diff: ProfileDiff, warnings?: readonly string[]): string {
  return page(withWarnings(profileDiffDocument(diff), warnings))
}

/** @deprecated Use `profileDiffDocument` and `renderMarkdown`. */
export function diffMarkdown(diff: ProfileDiff): string {
  return renderMarkdown(profileDiffDocument(diff))
}

function page(document: Document, echarts = ''): string {
  return renderPage(document, { ...PAGE_SCRIPTS, echarts })
}

function profileDocument({ title, profiles, facts = [] }: FlamegraphInput): Document {
  // The sampling frequency is unknown here, and the blocks do not show it.
  const blocks = profileBlocks(reportProfiles(profiles, Number.NaN), profiles)
  return {
    command: 'flamegraph',
    title,
    about: facts.map(({ label, value }) => `${label}: ${value}`),
    blocks,
  }
}

function withWarnings(document: Document, messages: readonly string[] = []): Document {
  const warnings = warningsOf(messages.map((message) => ({ message, advice: null })))
  return { ...document, blocks: presentOf([warnings, ...document.blocks]) }
}
