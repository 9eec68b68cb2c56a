/** The public API of `swimbench/analysis`. Every export is a compatibility promise: see docs/reference/compatibility.md. */

export { bisectionDocument, stepText as bisectionStepText } from './bisect/bisection-document.ts'
export { conclude, standingOf } from './bisect/conclude.ts'
export {
  type Decision,
  decideCommit,
  decideEnds,
  type Look,
  lookSchedule,
  planLooks,
} from './bisect/decide.ts'
export { shortCommand } from './capture/short-command.ts'
export type { Chart, DataTable } from './charts/chart.ts'
export { DARK, LIGHT, type Palette } from './charts/palette.ts'
export { renderSvg } from './charts/render-svg.ts'
export type { RttHistograms } from './compare/charts/comparison-distribution.ts'
export type { Place } from './compare/judgement/run-values.ts'
export { BLOCKS_MIN, noiseFloors } from './compare/metrics/judge.ts'
export {
  type RunHistogram,
  type ShiftFunction,
  type ShiftOptions,
  type ShiftPoint,
  shiftFunction,
} from './compare/metrics/shift-function.ts'
export { comparisonCsv } from './compare/report/comparison-csv.ts'
export { comparisonDocument } from './compare/report/comparison-document.ts'
export type { ComparisonReportInput as ComparisonFindings } from './compare/report/comparison-report-input.ts'
export { verdictSentences } from './compare/report/comparison-verdict.ts'
export { segmentChanges } from './compare/report/segment-changes.ts'
export { SAMPLE_UNITS } from './compare/samples/sample-runs.ts'
export { type ParsedSamples, parseSampleText } from './compare/samples/sample-text.ts'
export * from './compat/d7fabc1/comparisons.ts'
export * from './compat/d7fabc1/pages.ts'
export * from './compat/d7fabc1/records.ts'
export * from './compat/d7fabc1/report-parts.ts'
export * from './compat/d7fabc1/statistics.ts'
export * from './compat/explanation.ts'
export * from './compat/logs.ts'
export * from './compat/packets.ts'
export { type RunDetails, runDocument } from './compat/run-document.ts'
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
} from './documents/document.ts'
export type { LiveUpdate } from './documents/live-update.ts'
export type { PageAssets } from './documents/page-assets.ts'
export { liveUpdate, renderAside, renderLivePage } from './documents/render/live-page.ts'
export { renderMarkdown } from './documents/render/markdown.ts'
export { renderPage } from './documents/render/page.ts'
export { shortForm } from './documents/short-form.ts'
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
export type { History, HistorySeries, HistoryStep } from './history/history.ts'
export { historyDocument } from './history/history-document.ts'
export type { Since } from './history/points.ts'
export { POINTS_MIN as HISTORY_POINTS_MIN } from './history/steps.ts'
export { bareRttP50S, type Metric, usualMetrics } from './metrics/catalogue.ts'
export {
  circumstanceName,
  circumstanceText,
  contradictions,
  DEFAULT_SETTING,
  type Difference,
} from './metrics/circumstances.ts'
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
export { type ParsedThreshold, parseThreshold, type Threshold } from './metrics/thresholds.ts'
export { findUndecidable } from './metrics/undecidable.ts'
export { type ClusterSizes, clusterSizesOf } from './metrics/views/cluster-sizes.ts'
export {
  type ArmComparison,
  type ArmCost,
  type ArmRun,
  armCosts,
  OVERHEAD_METRICS,
  type OverheadMetric,
  type Ratio,
} from './overhead/arms.ts'
export { type Overhead, overheadDocument } from './overhead/overhead-document.ts'
export { overheadWarnings } from './overhead/overhead-warnings.ts'
export { parsePerfStat } from './perf-stat/parse-perf-stat.ts'
export { reportProfiles } from './profiles/metrics/report-profiles.ts'
export { parseCpuProfile } from './profiles/readers/cpu-profile.ts'
export { type FoldedOptions, foldedStacks, parseFolded } from './profiles/readers/folded.ts'
export { PerfScriptParser, parsePerfScript } from './profiles/readers/perf-script.ts'
export { encodePprof } from './profiles/readers/pprof.ts'
export { parseProfLog } from './profiles/readers/prof-log.ts'
export { speedscopeJson } from './profiles/readers/speedscope.ts'
export { profileDiffDocument } from './profiles/report/profile-diff-document.ts'
export { perfHead } from './readers/perf-line.ts'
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
export { captureDocument } from './report/capture-document.ts'
export { chartsTogether } from './report/overlay.ts'
export { type Recorded, recordedDocument } from './report/recorded-document.ts'
export { parseSwimRsLog, type SwimRsLog } from './report/swim-rs/parse-log.ts'
export type { SwimRsTables } from './report/swim-rs/tables.ts'
export { openMetrics } from './report/tables/open-metrics.ts'
export { type RunTable, runTables } from './report/tables/run-tables.ts'
export { tableCsv } from './report/tables/table-csv.ts'
export {
  type Measurements,
  type Visualization,
  visualizationDocument,
} from './report/visualization.ts'
export { segmentTable } from './run/charts/segment-table.ts'
export { liveDocument } from './run/live/live-document.ts'
export { evidenceDocument, memberDocument } from './run/live/live-member.ts'
export {
  aboutPath,
  evidencePath,
  type LiveDetails,
  type LiveNote,
  type LiveState,
} from './run/live/live-state.ts'
export { bareRttDocument } from './run/report/bare-rtt-document.ts'
export {
  type DiffResult,
  diffProfiles,
  type ProfileDiff,
} from './stacks/diff-profiles.ts'
export { mainThread, type ProfileSummary, summarizeProfile } from './stacks/hottest.ts'
export { LAYERS } from './stacks/layers.ts'
export { mergeProfiles } from './stacks/merge-profiles.ts'
export type { Frame, Profile, ProfileKind, ProfileThread } from './stacks/profile.ts'
export {
  type ChangePoint,
  type ChangePointOptions,
  changePoints,
} from './statistics/change-points.ts'
export {
  advised,
  type Candidate,
  nextTrial,
  type Standing,
  triedOf,
} from './sweep/advising/search.ts'
export { runsToTell, type Wish } from './sweep/advising/wish.ts'
export { ADVICE_RULE, standingText } from './sweep/report/advice.ts'
export { surveyDocument, surveyFigures } from './sweep/report/sweep-document.ts'
export { type MeasuredPoint, measuredPoints, type SurveyPoint } from './sweep/survey.ts'
export { diffSummaries, type SyscallDiff } from './syscalls/metrics/diff.ts'
export {
  type SummaryContext,
  type SummaryOptions,
  SyscallSummary,
} from './syscalls/metrics/summarize.ts'
export { syscallWarnings } from './syscalls/metrics/syscall-warnings.ts'
export { BpftraceParser } from './syscalls/readers/bpftrace/bpftrace-parser.ts'
export { errnoName } from './syscalls/readers/errno-names.ts'
export { PerfTraceParser } from './syscalls/readers/perf-trace/perf-trace-parser.ts'
export { callName } from './syscalls/readers/strace/call-name.ts'
export type { CountedCall } from './syscalls/readers/strace/count-table.ts'
export { type StraceOptions, StraceParser } from './syscalls/readers/strace/strace-parser.ts'
export type {
  CaptureParser,
  LineCounts,
  ParseOutcome,
  SyscallSink,
} from './syscalls/readers/syscall.ts'
export { type DiffTools, syscallDiffDocument } from './syscalls/report/syscall-diff.ts'
export { syscallDocument } from './syscalls/report/syscall-document.ts'
export type { SyscallReportInput as SyscallFindings } from './syscalls/report/syscall-report-input.ts'
