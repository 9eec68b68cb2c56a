/** The five sections of `compare --all`: the metrics and findings that decide each, and the runs that they come from. */
import type { MetricComparison, SectionName } from '../../records/comparison.ts'
import type { FailureKind } from '../../records/failures.ts'

/** The measurements, in the order in which they are made. */
export const STAGES = ['steady', 'crash', 'updates'] as const
export type StageName = (typeof STAGES)[number]

export type MetricCheck = {
  readonly section: SectionName
  readonly stage: StageName
  readonly metric: string
  /** The section is equivalent only if this metric is. The others only must not have regressed. */
  readonly isRequired?: true
  /** Replaces the catalogue's title. */
  readonly title?: string
  /** For the growth of a resource: its name, and the headline of a regression. */
  readonly resource?: string
  readonly leak?: string
  /** The growth per second that is a leak, in the metric's unit. Absent if the metric's own margin applies. */
  readonly leakPerS?: number
  /** What the section's summary says if this metric is equivalent. */
  readonly fine?: string
}

const isRequired = true
const check = (
  section: SectionName,
  stage: StageName,
  metric: string,
  more: Partial<MetricCheck> = {},
): MetricCheck => ({ section, stage, metric, ...more })
/** Runs of a few seconds cannot show a slow leak, which the cost section may still find. */
const NO_LEAK = 'no fast leak'
const leaks = (id: string, resource: string, more: Partial<MetricCheck> = {}): MetricCheck[] => {
  const words = { resource, leak: `the candidate leaks ${resource}`, fine: NO_LEAK }
  return STAGES.map((stage) => check('resources', stage, `growth.${id}`, { ...words, ...more }))
}

export const METRIC_CHECKS: readonly MetricCheck[] = [
  check('round-trips', 'steady', 'rtt.p50', { isRequired }),
  check('round-trips', 'steady', 'rtt.p99'),
  check('round-trips', 'steady', 'probes.unacked'),
  check('detection', 'crash', 'detection.all', {
    isRequired,
    title: 'failure detection',
  }),
  check('detection', 'steady', 'convergence', { title: 'joining' }),
  check('updates', 'updates', 'updates.latency.p50', { isRequired }),
  check('updates', 'updates', 'updates.cpuPerUpdate'),
  check('updates', 'updates', 'updates.missed', { fine: 'no new misses', title: 'update loss' }),
  check('resources', 'steady', 'cpu.perAgent', { isRequired, title: 'CPU use' }),
  check('resources', 'steady', 'traffic.bytesPerMember', {
    title: 'traffic per second',
  }),
  check('resources', 'steady', 'messages.bytesPerAgent', {
    title: 'payload per second',
  }),
  check('resources', 'steady', 'memory.perAgent', { title: 'memory use' }),
  ...leaks('descriptors', 'open files'),
  ...leaks('threads', 'threads'),
  ...leaks('goroutines', 'goroutines'),
  ...leaks('memory', 'memory', { leakPerS: 8 * 1024 }),
]

/** The false positives that the detection section weighs, and the metric that counts each. */
export const FALSE_POSITIVES: Partial<Record<FailureKind, { text: string; metric: string }>> = {
  'false-deaths': {
    text: 'healthy members are declared dead',
    metric: 'falsePositives.healthyDeaths',
  },
  'false-suspicions': {
    text: 'healthy members are suspected',
    metric: 'falsePositives.healthySuspicions',
  },
}

export function requiredMetrics(stage: StageName): string[] {
  return METRIC_CHECKS.filter((one) => one.stage === stage && one.isRequired).map(
    (one) => one.metric,
  )
}

export function isRequiredMetric(id: string): boolean {
  return METRIC_CHECKS.some(({ metric, isRequired }) => isRequired && metric === id)
}

export type CheckedMetric = MetricCheck & { readonly result: MetricComparison }
