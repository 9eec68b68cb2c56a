/**
 * Checks `--preset resilient` against its performance targets, in a field comparison with memberlist v0.7.0 at its LAN
 * defaults, without partitions and cost runs. It takes about ten minutes per round on two cores, and exits with 1 unless
 * every target is met. Repeat the command to resume; after changing the agent, pass another `--out`.
 * `--from FIELD.JSON` evaluates a stored comparison without measuring.
 */
import { parseArgs } from 'node:util'
import { quantile, sum } from 'simple-statistics'
import { plainText } from '../../analysis/documents/document.ts'
import {
  estimateOf,
  estimateText,
  FIELD_METRICS,
  type Group,
  groupsOf,
  type Metric,
  runsOf,
  valueText,
} from '../../analysis/field/standings.ts'
import type { Entry, Field } from '../../analysis/records/field.ts'
import { measureField, readField, writeField } from '../../harness/field/measure-field.ts'
import { DESIGN } from '../../harness/field/scenarios.ts'

const { values: flags } = parseArgs({
  options: {
    preset: { type: 'string', default: 'resilient' },
    nodes: { type: 'string', default: '10,32' },
    rounds: { type: 'string', default: '3' },
    crashes: { type: 'string', default: '3' },
    out: { type: 'string', default: 'results/resilient-targets' },
    from: { type: 'string' },
  },
})

/** The highest allowed ratio to memberlist. Metrics with `null` are shown without a target. */
const TARGETS: Readonly<Partial<Record<Metric['key'], number | null>>> = {
  detectionS: 0.4,
  silentDetectionS: 1,
  lossDetectionS: 1,
  hungDetectionS: null,
  slowDeaths: 0.2,
  oneWayDeaths: 0.2,
  lossDeaths: 0.2,
  bytesPerS: 1,
  packetsPerS: null,
}

const field = flags.from === undefined ? await measure() : await readField(flags.from)
const ours = field.entries.find(({ name }) => name === `swimbench:${flags.preset}`)
const theirs = field.entries.find(({ name }) => name === 'memberlist')
if (ours === undefined || theirs === undefined)
  throw new Error(`an implementation is missing: ${JSON.stringify(field.unavailable)}`)
for (const group of groupsOf(field, ['defaults'])) judge(group, [ours, theirs])
const problems = field.runs.filter(({ problem }) => problem !== undefined).length
console.log(`\n${field.runs.length} of ${field.plannedRuns} runs, ${problems} with problems`)

async function measure(): Promise<Field> {
  const [nodes = 10, ...moreSizes] = flags.nodes.split(',').map(Number)
  const stop = new AbortController()
  process.once('SIGINT', () => stop.abort())
  const measured = await measureField({
    sides: [`swimbench:${flags.preset}`, 'memberlist@v0.7.0'],
    design: { ...DESIGN, nodes, crashes: Number(flags.crashes), partitionS: 0 },
    moreSizes,
    kinds: ['failures', 'accuracy', 'outages', 'join'],
    variants: ['defaults'],
    rounds: Number(flags.rounds),
    jobs: 'auto',
    timeLimitMs: undefined,
    resultsDir: flags.out,
    tracesDir: `${flags.out}/traces`,
    signal: stop.signal,
    observer: {
      progress() {},
      note: (text) => console.error([text].flat().map(plainText).join('')),
      step: ({ line }) => console.error(line),
    },
  })
  await writeField(measured, flags.out, undefined)
  return measured
}

function judge(group: Group, pair: readonly [Entry, Entry]): void {
  const { timeoutS, pauseS } = field.design
  console.log(`\n${group.nodes} members: ${pair[0].name} against ${pair[1].name}`)
  for (const metric of FIELD_METRICS) {
    const target = TARGETS[metric.key]
    if (target === undefined) continue
    const both = pair.map((entry) => estimateOf(field, entry, group, metric))
    const texts = both.map((estimate) => estimateText(estimate, metric, timeoutS))
    const [own, other] = both.map((estimate) => estimate?.value)
    const hasNoTarget = metric.estimator === 'rate' && other === 0
    report(`${metric.title} (${metric.unit})`, texts, [own, other], hasNoTarget ? null : target)
  }

  const times = pair.map((entry) => samplesOf(entry, group, 'detectionS'))
  const p95 = times.map((all) => (all.length === 0 ? undefined : quantile(all, 0.95)))
  const texts = times.map(
    (all, side) => `${valueText(p95[side] ?? 0, timeoutS)} (n = ${all.length})`,
  )
  report('Detection time, killed process, rough p95 of all crashes (seconds)', texts, p95, 1)

  const pauses = pair.map((entry) => samplesOf(entry, group, 'pauseRemovals'))
  const fatal = pauses.map((all) => sum(all.map((removals) => Math.sign(removals))))
  const counts = pauses.map((all, side) => `${fatal[side]} of ${all.length}`).join(' against ')
  const isMet = pauses[0]?.length === 0 ? undefined : fatal[0] === 0
  console.log(
    `  Pauses of ${pauseS} s that end in death\n    ${counts}; target none: ${verdict(isMet)}`,
  )
}

function samplesOf({ name }: Entry, group: Group, key: 'detectionS' | 'pauseRemovals'): number[] {
  return runsOf(field, group)
    .flatMap((run) => (run.name === name ? (run.values[key] ?? []) : []))
    .map((value) => value ?? Number.POSITIVE_INFINITY)
}

function report(
  title: string,
  texts: readonly string[],
  [own = Number.NaN, other = Number.NaN]: readonly (number | undefined)[],
  target: number | null,
): void {
  // memberlist's timeout is a lower bound, which makes the ratio an upper bound.
  const ratio = own / (other === Number.POSITIVE_INFINITY ? field.design.timeoutS : other)
  const isMet = Number.isNaN(ratio) || target === null ? undefined : ratio <= target
  const outcome = target === null ? 'no target' : `target ≤ ${target} ×: ${verdict(isMet)}`
  const shown = Number.isFinite(ratio) ? `${ratio.toFixed(2)} ×` : 'no ratio'
  console.log(`  ${title}\n    ${texts.join(' against ')}: ${shown}; ${outcome}`)
}

function verdict(isMet: boolean | undefined): string {
  if (!isMet) process.exitCode = 1
  if (isMet === undefined) return 'NOT MEASURED'
  return isMet ? 'met' : 'MISSED'
}
