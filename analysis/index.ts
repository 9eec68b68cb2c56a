/** The public API of `swimbench/analysis`. Every export is a compatibility promise: see docs/reference/compatibility.md. */

export type { Chart, DataTable } from './charts/chart.ts'
export type { RttHistograms } from './charts/comparison-distribution.ts'
export { chartsTogether } from './charts/overlay.ts'
export { DARK, LIGHT, type Palette } from './charts/palette.ts'
export { renderSvg } from './charts/render-svg.ts'
export { segmentTable } from './charts/segment-table.ts'
export * from './compat/d7fabc1/comparisons.ts'
export * from './compat/d7fabc1/pages.ts'
export * from './compat/d7fabc1/records.ts'
export * from './compat/d7fabc1/report-parts.ts'
export * from './compat/d7fabc1/statistics.ts'
export * from './compat/explanation.ts'
export * from './compat/logs.ts'
export * from './compat/packets.ts'
export { type RunDetails, runDocument } from './compat/run-document.ts'
export { faultText } from './formatting/fault-text.ts'
export {
  ABSENT,
  formatBytes,
  formatCount,
  formatDuration,
  formatDurationShort,
  formatInterval,
  formatNumber,
  formatPercent,
  plural,
} from './formatting/format.ts'
export { extentText, rangeText } from './formatting/metric-text.ts'
export { printable, printableLines, printableStrings } from './formatting/printable.ts'
export { shellWord } from './formatting/shell-word.ts'
export type { Place } from './judgement/findings/run-values.ts'
export type { History, HistorySeries, HistoryStep } from './judgement/history/history.ts'
export type { Since } from './judgement/history/points.ts'
export { SAMPLE_UNITS } from './judgement/history/sample-runs.ts'
export { POINTS_MIN as HISTORY_POINTS_MIN } from './judgement/history/steps.ts'
export {
  circumstanceName,
  circumstanceText,
  contradictions,
  DEFAULT_SETTING,
  type Difference,
} from './metrics/comparison/circumstances.ts'
export { BLOCKS_MIN, noiseFloors } from './metrics/comparison/judge.ts'
export { bareRttP50S, type Metric, usualMetrics } from './metrics/comparison/metrics.ts'
export {
  type RunHistogram,
  type ShiftFunction,
  type ShiftOptions,
  type ShiftPoint,
  shiftFunction,
} from './metrics/comparison/shift-function.ts'
export { Accusations } from './metrics/detection/accusations.ts'
export { Detections } from './metrics/detection/detections.ts'
export { healthyDeaths } from './metrics/detection/healthy-members.ts'
export { isolationsOf } from './metrics/detection/isolations.ts'
export { isUp, type Outage } from './metrics/detection/outages.ts'
export { AGENTS_MAX, CycleFigures, figuresOf } from './metrics/latency/cycle-figures.ts'
export { ProbeSample } from './metrics/latency/probe-sample.ts'
export { quantileInterval, samplesNeeded } from './metrics/latency/quantile-interval.ts'
export { encodeHistogram, histogramOf, mergeHistograms } from './metrics/latency/rtt-histogram.ts'
export { Samples } from './metrics/latency/samples.ts'
export { SEGMENT_LABELS, SEGMENT_NAMES, splitRoundTrip } from './metrics/latency/segments.ts'
export {
  PERCENTILE_LABELS,
  PERCENTILE_NAMES,
  PERCENTILES,
  type PercentileName,
  summarizeLatency,
  summarizeSamples,
} from './metrics/latency/summarize-latency.ts'
export {
  type ArmComparison,
  type ArmCost,
  type ArmRun,
  armCosts,
  OVERHEAD_METRICS,
  type OverheadMetric,
  type Ratio,
} from './metrics/overhead/arms.ts'
export { overheadWarnings } from './metrics/overhead/overhead-warnings.ts'
export {
  type DiffResult,
  diffProfiles,
  type ProfileDiff,
} from './metrics/profiles/diff-profiles.ts'
export { mainThread, type ProfileSummary, summarizeProfile } from './metrics/profiles/hottest.ts'
export { mergeProfiles } from './metrics/profiles/merge-profiles.ts'
export { reportProfiles } from './metrics/profiles/report-profiles.ts'
export { diffSummaries, type SyscallDiff } from './metrics/syscalls/diff.ts'
export {
  type SummaryContext,
  type SummaryOptions,
  SyscallSummary,
} from './metrics/syscalls/summarize.ts'
export { syscallWarnings } from './metrics/syscalls/syscall-warnings.ts'
export { type ParsedThreshold, parseThreshold, type Threshold } from './metrics/thresholds.ts'
export { findUndecidable } from './metrics/undecidable.ts'
export { type ClusterSizes, clusterSizesOf } from './metrics/views/cluster-sizes.ts'
export { BpftraceParser } from './readers/bpftrace/bpftrace-parser.ts'
export { errnoName } from './readers/errno-names.ts'
export { parsePerfStat } from './readers/perf-stat/parse-perf-stat.ts'
export { PerfTraceParser } from './readers/perf-trace/perf-trace-parser.ts'
export { parseCpuProfile } from './readers/profiles/cpu-profile.ts'
export { type FoldedOptions, foldedStacks, parseFolded } from './readers/profiles/folded.ts'
export { LAYERS } from './readers/profiles/layers.ts'
export { perfHead } from './readers/profiles/perf-line.ts'
export { PerfScriptParser, parsePerfScript } from './readers/profiles/perf-script.ts'
export { encodePprof } from './readers/profiles/pprof.ts'
export { parseProfLog } from './readers/profiles/prof-log.ts'
export type { Frame, Profile, ProfileKind, ProfileThread } from './readers/profiles/profile.ts'
export { speedscopeJson } from './readers/profiles/speedscope.ts'
export { type ParsedSamples, parseSampleText } from './readers/sample-text.ts'
export { callName } from './readers/strace/call-name.ts'
export type { CountedCall } from './readers/strace/count-table.ts'
export { type StraceOptions, StraceParser } from './readers/strace/strace-parser.ts'
export { parseSwimRsLog, type SwimRsLog } from './readers/swim-rs/parse-log.ts'
export type { SwimRsTables } from './readers/swim-rs/tables.ts'
export type { CaptureParser, LineCounts, ParseOutcome, SyscallSink } from './readers/syscall.ts'
export { Uncoloured } from './readers/uncoloured.ts'
export { type AccuserState, parseAccuserStates } from './records/accuser-state.ts'
export {
  type Bisection,
  type BisectionCommit,
  type BisectionStep,
  parseBisection,
} from './records/bisection.ts'
export {
  type CaptureCost,
  type CaptureKind,
  type CaptureRecord,
  parseCaptureRecord,
} from './records/capture-record.ts'
export {
  type Circumstances,
  type CompareOptions,
  type Comparison,
  type MetricComparison,
  parseComparison,
  type RunValues,
  type Scale,
  type Side,
  type Spread,
  type Verdict,
} from './records/comparison.ts'
export type { Environment } from './records/environment.ts'
export type { Fault } from './records/fault.ts'
export type { FaultKind } from './records/fault-kinds.ts'
export { currentName } from './records/former-names.ts'
export { formatJsonLines, type ParsedRows } from './records/json-lines.ts'
export type { Layer } from './records/layer-names.ts'
export type { LineCommit } from './records/line-commit.ts'
export type { PerfStatReport } from './records/perf-stat-report.ts'
export { formatProbeTable, type ParsedProbes, PROBE_CSV_HEADER } from './records/probe-csv.ts'
export {
  PROBE_OUTCOMES,
  type ProbeCycle,
  type ProbeTable,
  rowsWith,
} from './records/probe-table.ts'
export type { ProfileReport, ProfileView } from './records/profile-report.ts'
export type { Quantity } from './records/quantity.ts'
export {
  type Accusation,
  type AgentRecord,
  type Detection,
  type Distribution,
  type MemberStatus,
  type ProbeCounts,
  type RunRecord,
  type RuntimeUse,
  SCHEMA_VERSION,
  type SlowCycle,
  type ThresholdResult,
  type Warning,
} from './records/run-record.ts'
export type { CallTiming, SyscallReport } from './records/syscall-report.ts'
export { TextLines } from './records/text-lines.ts'
export { parseUnanswered, type UnansweredPing } from './records/unanswered-ping.ts'
export type { ViewChange } from './records/view-change.ts'
export {
  formatViewChanges,
  type ParsedViews,
  parseViewChanges,
  VIEW_CSV_HEADER,
} from './records/view-csv.ts'
export { ADVICE_RULE, standingText } from './reports/advice.ts'
export { bareRttDocument } from './reports/bare-rtt-document.ts'
export { bisectionDocument, stepText as bisectionStepText } from './reports/bisection-document.ts'
export { captureDocument } from './reports/captures/capture-document.ts'
export { shortCommand } from './reports/captures/short-command.ts'
export { comparisonCsv } from './reports/comparison/comparison-csv.ts'
export { comparisonDocument } from './reports/comparison/comparison-document.ts'
export type { ComparisonReportInput as ComparisonFindings } from './reports/comparison/comparison-report-input.ts'
export { verdictSentences } from './reports/comparison/comparison-verdict.ts'
export { segmentChanges } from './reports/comparison/segment-changes.ts'
export {
  allCharts,
  type Block,
  type Cell,
  type Document,
  type HeadlineNumber,
  type Link,
  type Part,
  type Piece,
  plainText,
  type Table,
  type Text,
  type Tone,
  tellingColumns,
  withFiles,
} from './reports/document.ts'
export { profileDiffDocument } from './reports/flamegraph/profile-diff-document.ts'
export { historyDocument } from './reports/history/history-document.ts'
export { liveDocument } from './reports/live/live-document.ts'
export { evidenceDocument, memberDocument } from './reports/live/live-member.ts'
export {
  aboutPath,
  evidencePath,
  type LiveDetails,
  type LiveNote,
  type LiveState,
} from './reports/live/live-state.ts'
export type { LiveUpdate } from './reports/live/live-update.ts'
export { type Overhead, overheadDocument } from './reports/overhead-document.ts'
export type { PageAssets } from './reports/page-assets.ts'
export { type Recorded, recordedDocument } from './reports/recorded-document.ts'
export { liveUpdate, renderAside, renderLivePage } from './reports/render/live-page.ts'
export { renderMarkdown } from './reports/render/markdown.ts'
export { renderPage } from './reports/render/page.ts'
export { shortForm } from './reports/short-form.ts'
export { surveyDocument, surveyFigures } from './reports/sweep-document.ts'
export { type DiffTools, syscallDiffDocument } from './reports/syscalls/syscall-diff.ts'
export { syscallDocument } from './reports/syscalls/syscall-document.ts'
export type { SyscallReportInput as SyscallFindings } from './reports/syscalls/syscall-report-input.ts'
export { openMetrics } from './reports/tables/open-metrics.ts'
export { type RunTable, runTables } from './reports/tables/run-tables.ts'
export { tableCsv } from './reports/tables/table-csv.ts'
export {
  type Measurements,
  type Visualization,
  visualizationDocument,
} from './reports/visualization.ts'
export {
  advised,
  type Candidate,
  nextTrial,
  type Standing,
  triedOf,
} from './searches/advising/search.ts'
export { runsToTell, type Wish } from './searches/advising/wish.ts'
export { conclude, standingOf } from './searches/bisection/conclude.ts'
export {
  type Decision,
  decideCommit,
  decideEnds,
  type Look,
  lookSchedule,
  planLooks,
} from './searches/bisection/decide.ts'
export { type MeasuredPoint, measuredPoints, type SurveyPoint } from './searches/survey.ts'
export {
  type ChangePoint,
  type ChangePointOptions,
  changePoints,
} from './statistics/change-points.ts'
