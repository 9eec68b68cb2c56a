/** The metrics of a run in the OpenMetrics text format, which Prometheus and other tools import. */
import { METRICS, type Metric } from '../../metrics/catalogue.ts'
import type { RunRecord } from '../../records/run-record.ts'

const SUFFIXES: Partial<Record<Metric['unit'], string>> = {
  seconds: 'seconds',
  bytes: 'bytes',
  share: 'ratio',
}

export function openMetrics(record: RunRecord): string {
  const { id, implementation, config, startedAt, durationS } = record
  const labels = Object.entries({
    run: id,
    implementation: implementation.name,
    scenario: config.scenario,
    members: String(config.nodes),
  })
    .map(([name, value]) => `${name}="${escaped(value)}"`)
    .join(',')
  const endedAtS = Date.parse(startedAt) / 1000 + durationS
  const families = METRICS.flatMap((metric) => {
    const value = metric.of(record)
    if (value === null || value === undefined) return []
    const suffix = SUFFIXES[metric.unit]
    const name = nameOf(metric.id, suffix)
    return [
      `# TYPE ${name} gauge`,
      ...(suffix === undefined ? [] : [`# UNIT ${name} ${suffix}`]),
      `# HELP ${name} ${escaped(metric.title)}`,
      `${name}{${labels}} ${value} ${endedAtS}`,
    ]
  })
  return [...families, '# EOF', ''].join('\n')
}

/** Converts a metric id to an OpenMetrics name: `bareRtt.p50` becomes `swimbench_bare_rtt_p50_seconds`. */
function nameOf(id: string, suffix: string | undefined): string {
  const words = id
    .replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`)
    .replace(/[^a-z0-9]+/g, '_')
  return ['swimbench', words, suffix].filter((part) => part !== undefined).join('_')
}

function escaped(text: string): string {
  return text.replace(/[\\"]/g, '\\$&').replaceAll('\n', '\\n')
}
