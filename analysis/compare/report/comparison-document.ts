/** The report of a comparison: the verdict and warnings, then the individual runs and the details that explain it. */

import { costMetricNamed } from '../../cost/metrics/cost-metrics.ts'
import { costBlocks, costDetails } from '../../cost/report/cost-blocks.ts'
import {
  asideOf,
  type Block,
  chartsOf,
  type Document,
  linksOf,
  type Part,
  part,
  presentOf,
  unlessChartFails,
} from '../../documents/document.ts'
import { headlineOf } from '../../judgement/decide.ts'
import { quoteOfFailures } from '../../judgement/failures/failed-runs.ts'
import type { Comparison } from '../../records/comparison.ts'
import type { ProfileDiff } from '../../stacks/diff-profiles.ts'
import { diffBlocks } from '../../syscalls/report/syscall-diff.ts'
import { blocksChart } from '../charts/comparison-blocks.ts'
import { changesChart } from '../charts/comparison-changes.ts'
import { distributionCharts } from '../charts/comparison-distribution.ts'
import { runsChart } from '../charts/comparison-runs.ts'
import { shiftCharts } from '../charts/comparison-shift.ts'
import { isCostAlone } from '../judgement/comparison.ts'
import { isSuite, worstFirst } from '../metrics/series-rules.ts'
import { changeSummary, flameGraphPart, secondaryChanges } from './change-summary.ts'
import type { ComparisonReportInput } from './comparison-report-input.ts'
import { decisionOf, VERDICT_WORDS } from './comparison-verdict.ts'
import { metricTable, zerosText } from './metric-table.ts'
import { remarksOf } from './remarks.ts'
import { rowTable } from './row-table.ts'
import { stagesText } from './scope.ts'
import { bisectCommands, sectionTable } from './section-blocks.ts'
import { segmentChangeBlocks } from './segment-changes.ts'
import { seriesBlocks, shownSeries } from './series-table.ts'

/** A suite can have hundreds of benchmarks, so its charts show the first of its table. */
const CHARTED_CHANGES_MAX = 30
const CHARTED_RUNS_MAX = 6

const COST_NOTE =
  'Both builds got the same work, and each value is per unit of it. Instructions leave out start-up, the kernel and waiting. Any measure that is worse by the margin makes a regression.'
const METRICS_NOTE =
  'Base and candidate are means over runs; for RTT, any noisy blocks count less. A q-value is the expected share of false findings among the changes that are at least as clear. These verdicts come from a stricter test. To test one metric, measure again and name it with --primary.'

/** The part of the report that can be built from comparison.json alone, without the run records. */
export function storedComparisonDocument(
  comparison: Comparison,
  noise = '',
  picture?: ProfileDiff,
): Document {
  const ofSeries = seriesBlocks(comparison)
  const charted = ofSeries
    ? shownSeries(comparison.metrics).slice(0, CHARTED_CHANGES_MAX)
    : comparison.metrics
  const hasMetricTables = !comparison.isIdentical && !ofSeries
  const exploratoryTable = hasMetricTables ? metricTable(comparison, 'exploratory') : undefined
  const primaryTable = hasMetricTables ? metricTable(comparison, 'primary') : undefined
  const { verdict, failures, sections, cost } = comparison
  const decision = decisionOf(comparison)
  const remarks = remarksOf(comparison, decision)
  const ofSections = sections && !comparison.isIdentical ? sectionTable(sections) : undefined
  // A section can fail, or stay open, for a reason that has no row.
  const needsSections = verdict === 'regression' || verdict === 'inconclusive'
  return {
    command: 'compare',
    title: titleOf(comparison),
    verdict: {
      ...headlineOf(decision),
      word: decision.label ?? VERDICT_WORDS[verdict],
      ...(failures && { quote: quoteOfFailures(failures) }),
      isLabelled: true,
    },
    about: [],
    foldsDetails: true,
    blocks: presentOf([
      decision.details?.length
        ? { kind: 'text', text: `${decision.details.join('. ')}.` }
        : undefined,
      ...(ofSeries ?? [rowTable(comparison)]),
      needsSections ? ofSections : undefined,
      ...(cost && showsCostFirst(comparison)
        ? costBlocks(cost, sections ? {} : comparison, picture)
        : []),
      ...bisectCommands(comparison),
      ...remarks.summary,
      asideOf(noise),
      part('detail', 'sections', 'Sections', [needsSections ? undefined : ofSections]),
      part('detail', 'changes', 'Other changes', [changeSummary(secondaryChanges(comparison))]),
      ...(cost ? costDetails(cost) : []),
      part('detail', 'judged', 'Judged metrics', [primaryTable]),
      remarks.details,
      part('detail', 'metrics', 'Other metrics', [
        unlessChartFails(() => chartsOf([changesChart({ ...comparison, metrics: charted })])),
        exploratoryTable,
        asideOf(zerosText(comparison)),
        asideOf(exploratoryTable ? METRICS_NOTE : ''),
      ]),
    ]),
    note: isCostAlone(comparison)
      ? COST_NOTE
      : 'Each run counts as one observation; samples from different runs are never pooled. The worst row gives the answer. ~ is no change beyond the noise or the margin, and ? a change that is not established.',
  }
}

/** `noise` describes the noise floor that an A/A comparison found. */
export function comparisonDocument(input: ComparisonReportInput, noise = ''): Document {
  const { comparison, about, facts, segments, syscalls, captures } = input
  const { base, candidate } = about
  const syscallBlocks = syscalls ? diffBlocks(syscalls.diff, syscalls.names, syscalls.tools) : []
  const summary = storedComparisonDocument(comparison, noise, input.profiles)
  // The flame graph explains the verdict, so it comes before the long table of the other metrics.
  const isExploratory = (block: Block) => block.kind === 'part' && block.id === 'metrics'
  return {
    ...summary,
    title: titleOf({ ...comparison, base: base.label, candidate: candidate.label }),
    about: [`base: ${base.about}`, `candidate: ${candidate.about}`, ...facts],
    blocks: presentOf([
      ...summary.blocks.filter((block) => !isExploratory(block)),
      showsCostFirst(comparison) ? undefined : opened(flameGraphPart(input.profiles)),
      ...summary.blocks.filter(isExploratory),
      unlessChartFails(() => (input.rtts ? runsPart(input) : opened(runsPart(input)))),
      unlessChartFails(() => opened(distributionsPart(input))),
      part('detail', 'segments', 'RTT breakdown', segmentChangeBlocks(segments)),
      part('detail', 'system-calls', 'System calls', syscallBlocks),
      part('detail', 'captures', 'Traces and profiles', [linksOf(captures)]),
    ]),
  }
}

function titleOf(comparison: Comparison): string {
  const sides = `${comparison.base} → ${comparison.candidate}`
  const stages = stagesText(comparison)
  return stages === '' ? sides : `${sides} · ${stages}`
}

function opened(detail: Part | undefined): Part | undefined {
  return detail && { ...detail, isOpen: true }
}

/** A plain comparison has its counts in the summary only if they have changed. */
function showsCostFirst(comparison: Comparison): boolean {
  const { changes = [] } = comparison
  return isCostAlone(comparison) || changes.some(({ name }) => costMetricNamed(name))
}

function runsPart({ comparison, sides }: ComparisonReportInput): Part | undefined {
  if (comparison.isIdentical) return undefined
  const primary = comparison.metrics.filter(({ role }) => role === 'primary')
  // Charts of one dot a side would only push a suite's table down the page.
  if (
    isSuite(primary) &&
    primary.every(({ base, candidate }) => base.runs <= 1 && candidate.runs <= 1)
  )
    return undefined
  const charted = isSuite(primary) ? worstFirst(primary).slice(0, CHARTED_RUNS_MAX) : primary
  const charts = charted.flatMap((metric) => [runsChart(metric, sides), blocksChart(metric)])
  return part('detail', 'runs', 'Individual runs', [chartsOf(charts)])
}

function distributionsPart({ rtts, shift, comparison }: ComparisonReportInput): Part | undefined {
  return part('detail', 'distributions', 'RTT distribution', [
    rtts && chartsOf(distributionCharts(rtts, comparison.tail)),
    shift && chartsOf(shiftCharts(shift)),
  ])
}
