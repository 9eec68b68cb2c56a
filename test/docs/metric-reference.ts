/** The page on metrics. Ids, titles and units come from the catalogue, and a metric without a description is an error. */
import { CATALOGUE, type Definition } from '../../analysis/metrics/catalogue.ts'
import { parseThreshold } from '../../analysis/metrics/thresholds.ts'
import { code, generatedPage, table } from './markdown.ts'
import { GROUPS } from './metric-descriptions.ts'

const INTRODUCTION = `\`--threshold\`, \`compare --primary\`, \`bisect --metric\` and \`history --metric\` take these ids, except those marked †, which reports only show.
Lower is better. Over several runs, sweeps show the mean, \`history\` the median, and a comparison the geometric mean, or the mean for counts.

## Thresholds

A threshold is \`METRIC OPERATOR LIMIT\`, with \`<\`, \`<=\`, \`>\`, \`>=\`, \`==\` or \`!=\`. A missed one gives exit code 99, and so does a metric that is unknown.

\`\`\`sh
swimbench run --threshold 'rtt.p95<5ms' --threshold 'falsePositives.deaths==0'
\`\`\`

Seconds need one of \`ns\`, \`us\`, \`ms\`, \`s\`, \`m\` or \`h\`, and bytes one of \`B\`, \`kB\`, \`MB\`, \`GB\`, \`KiB\`, \`MiB\` or \`GiB\`. A share is \`1%\` or \`0.01\`.
\`--config FILE\` takes them too, with any flag: \`{"options": {"nodes": 8}, "thresholds": ["rtt.p95<5ms"]}\`.

A percentile is unknown with too few samples for its interval: p50 needs 6, p95 72, p99 368 and p99.9 3,688.
Without \`--duration\`, a run lasts long enough for its thresholds.`

const PERCENTILE = /\.(?:p[\d.]+|mean)$/

export function metricReference(): string {
  // The page on `swimbench field` describes the metrics of its phases.
  const metrics = CATALOGUE.filter(({ id }) => !id.startsWith('field.'))
  const described = GROUPS.flatMap((group) => Object.keys(group.metrics))
  const missing = metrics.filter((one) => !described.some((key) => isMeant(key, one)))
  if (missing.length > 0) {
    throw new Error(`Describe ${missing.map(({ id }) => id)} in test/docs/metric-descriptions.ts`)
  }
  const sections = GROUPS.flatMap((group) => {
    const rows = Object.entries(group.metrics).map(([key, [meaning, source]]) => [
      ...namesOf(key, metrics),
      meaning,
      source,
    ])
    const headings = ['Metric', 'Unit', 'Meaning', 'Source']
    return [`## ${group.title}`, table(headings, rows), group.note ?? '']
  })
  return generatedPage('Metrics', [INTRODUCTION, ...sections])
}

/** A key such as `rtt.*` stands for all percentiles of a quantity, and their mean. A key can have several ids, separated by spaces. */
function isMeant(key: string, { id }: Definition): boolean {
  return key.split(' ').includes(id) || id.replace(PERCENTILE, '.*') === key
}

function namesOf(key: string, metrics: readonly Definition[]): [ids: string, unit: string] {
  const meant = metrics.filter((one) => isMeant(key, one))
  if (meant.length === 0) throw new Error(`The catalogue has no metric ${key}`)
  const ids = meant.map(({ id }) => `${code(id)}${takesThreshold(id) ? '' : '†'}`)
  return [ids.join(', '), meant[0].unit]
}

function takesThreshold(id: string): boolean {
  const parsed = parseThreshold(`${id}<0`)
  return parsed.ok || parsed.meant === undefined
}
