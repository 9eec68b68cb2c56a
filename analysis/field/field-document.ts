/**
 * The report of a field comparison (`swimbench field`), which ranks several implementations in the same scenarios. An
 * `Entry` is one implementation, and a `Variant` is its configuration: defaults or tuned.
 */

import {
  asideOf,
  type Block,
  chartsOf,
  type Document,
  listOf,
  part,
  presentOf,
  type ReportWarning,
  tableOf,
  textOf,
  unlessChartFails,
  warningsOf,
} from '../documents/document.ts'
import { ABSENT, formatNumber, plural } from '../formatting/format.ts'
import { invalidRunWarnings } from '../judgement/findings/invalid-runs.ts'
import type { Entry, Field, Variant } from '../records/field.ts'
import { conditionsOf, INTERVALS, limitsOf, variantTitle, versionOf } from './conditions.ts'
import { captionOf, fieldPanel, panelMetrics } from './field-panels.ts'
import {
  countedRuns,
  DETECTION,
  estimateOf,
  estimateText,
  FIELD_METRICS,
  type Group,
  groupsOf,
  hasValues,
  lossesOf,
  type Metric,
  metricsOf,
  placeIn,
  standings,
  targetRange,
  valueText,
  variantsOf,
} from './standings.ts'

/** Disables the terminal's row limit, which would hide the worst results at the end of a ranking. */
const ALL_ROWS = { rowsShort: Number.MAX_SAFE_INTEGER }

/** The metrics of each table, grouped so that every table fits the width of a page. The main tables come first. */
const TABLES: readonly (readonly Metric['key'][])[] = [
  ['detectionS', 'silentDetectionS', 'hungDetectionS', 'lossDetectionS'],
  ['slowDeaths', 'lossDeaths', 'oneWayDeaths', 'pauseDeaths'],
  ['recoveryS', 'joinS'],
  ['bytesPerS', 'packetsPerS', 'cpuCores', 'rssBytes'],
]
const MAIN_TABLES = TABLES.slice(0, 2)

const OTHER_ESTIMATORS: ReportWarning = {
  message:
    'this file has format 1, and its first report used other estimators: times were means and are now medians, and intervals are computed differently, so values and ranks can differ from that report',
  advice: 'The measurements are unchanged. Do not compare values between the two reports.',
}

/** A preset or version after a built-in name, as in `swimbench:resilient`. */
const NAME_SUFFIX = /(?<=^[a-z]+)[:@].*/

/** `isBrief` is for a page that has the charts beside it. Of the results, it keeps the main tables at default settings. */
export function fieldDocument(field: Field, isBrief = false): Document {
  const { machine, entries } = field
  const count = new Set(entries.map(({ name }) => name.replace(NAME_SUFFIX, ''))).size
  const configurations = count < entries.length ? ` in ${entries.length} configurations` : ''
  const adapters = entries.flatMap((entry) => adapterBlocks(field, entry))
  const versions = entries.map((entry) => `${entry.name} ${versionOf(field, entry)}`)
  const appendices = [
    predictionsPart(field),
    unrankedPart(field),
    part('detail', 'adapters', 'Versions, adapters and guarantees', adapters),
  ]
  const sizes = groupsOf(field, ['defaults']).map(({ nodes }) => nodes)
  return {
    command: 'field',
    title: `${plural(count, 'implementation')}${configurations}, ${sizes.join(' and ')} members`,
    about: [
      field.startedAt.slice(0, 10),
      `${machine.cpuModel}, ${plural(machine.cores, 'core')}`,
      `kernel ${machine.kernel}`,
      `Node ${machine.node}`,
      `swimbench ${machine.swimbench}`,
    ],
    blocks: presentOf<Block>([
      textOf(
        'Lower is better for every metric',
        INTERVALS,
        // The whole report has them in an appendix.
        isBrief ? `Versions: ${versions.join(', ')}` : undefined,
      ),
      // The reader of a report is not the one who can quieten the machine.
      warningsOf([
        ...coverageWarnings(field),
        ...invalidRunWarnings(field.invalidRuns).map(({ message }) => ({ message, advice: null })),
      ]),
      part('answer', 'limits', 'Limits of these results', [listOf(limitsOf(field))]),
      lossesPart(field),
      ...(isBrief
        ? [resultsPart(field, 'defaults', MAIN_TABLES)]
        : [...variantsOf(field).map((variant) => resultsPart(field, variant)), ...appendices]),
      part('detail', 'problems', 'Failed and incomplete runs', [problemList(field)]),
    ]),
  }
}

/** The main metrics without their intervals, narrow enough for a terminal. */
export function fieldSummary(field: Field): Document {
  const tables = groupsOf(field).map((group) => {
    const title = `${variantTitle(field, group.variant)}, ${group.nodes} members`
    const metrics = metricsOf(field, group).filter(({ heading }) => heading !== undefined)
    const columns = ['', ...metrics.map(({ heading = '' }) => heading)]
    const rows = standings(field, group, DETECTION).map(({ entry }) => [
      entry.name,
      ...metrics.map((metric) => {
        const estimate = estimateOf(field, entry, group, metric)
        return estimate ? valueText(estimate.value, field.design.timeoutS) : ABSENT
      }),
    ])
    const id = `${group.variant}-${group.nodes}`
    return metrics.length === 0
      ? undefined
      : part('answer', id, title, [tableOf(title, { columns, rows }, ALL_ROWS)])
  })
  const legend = [
    'Times are median seconds. False positives (FP) are removals per member-hour.',
    'Check the intervals in the report before relying on a difference.',
  ]
  const warnings = [...coverageWarnings(field), ...invalidRunWarnings(field.invalidRuns)]
  return {
    ...fieldDocument(field),
    blocks: presentOf<Block>([
      textOf(soonestText(field)),
      ...tables,
      warningsOf(warnings),
      ...legend.map(asideOf),
    ]),
  }
}

/** The first row of the first table, if it has a competitor and detected the crash in time. */
function soonestText(field: Field): string | undefined {
  const [group] = groupsOf(field, ['defaults'])
  const measured = group ? standings(field, group, DETECTION).filter((one) => one.estimate) : []
  const [first, second] = measured
  if (!first?.estimate || !second || first.estimate.value >= field.design.timeoutS) return undefined
  return `At default settings, ${first.entry.name} had the shortest median time to detect a killed process: ${formatNumber(first.estimate.value)} s`
}

/** Warnings about missing or failed runs, an older file format, and tuned settings that missed their target. */
function coverageWarnings(field: Field): ReportWarning[] {
  const { runs, plannedRuns, wholeRounds, unavailable, design } = field
  const warnings: ReportWarning[] = unavailable.map(({ name, reason }) => ({
    message: `could not measure ${name}: ${reason}`,
    advice: null,
  }))
  const isResumable = field.schemaVersion !== 1
  if (field.schemaVersion === 1) warnings.push(OTHER_ESTIMATORS)
  if (runs.length < plannedRuns) {
    const roundsNote = wholeRounds
      ? `; the results use the ${countedRuns(field).length} of ${plural(wholeRounds, 'whole round')}`
      : '; no round is whole yet, so slow runs are under-represented'
    warnings.push({
      message: `${runs.length} of ${plannedRuns} planned runs are finished${wholeRounds === undefined ? '' : roundsNote}`,
      advice: isResumable ? 'Repeat the command to continue.' : null,
    })
  }
  const failed = runs.filter(({ problem }) => problem !== undefined).length
  if (failed > 0) {
    const canRetry = isResumable && !runs.every(hasValues)
    warnings.push({
      message: `${failed} of ${runs.length} runs failed, ended early or were short of CPU`,
      advice: `The end of the report lists them.${canRetry ? ' Repeat the command to retry those without values.' : ''}`,
    })
  }
  const tuned = groupsOf(field).filter(({ variant }) => variant === 'tuned')
  for (const { entry, estimate } of tuned.flatMap((group) => standings(field, group, DETECTION))) {
    const place = placeIn(estimate, targetRange(design.targetS))
    if (entry.tuned === 'preset' || (place !== 'above' && place !== 'below')) continue
    warnings.push({
      message: `the tuned detection time of ${entry.name} is ${place} the target of ${design.targetS} s`,
      advice: 'Allow for this when comparing its false positives.',
    })
  }
  return warnings
}

/** A row per implementation and size. Undefined if none of the metrics was measured. */
function metricTable(
  field: Field,
  groups: readonly Group[],
  metrics: readonly Metric[],
): Block | undefined {
  const rows = groups.flatMap((group) =>
    standings(field, group, metrics[0] ?? DETECTION).flatMap(({ entry }) => {
      const estimates = metrics.map((metric) => estimateOf(field, entry, group, metric))
      if (!estimates.some(Boolean)) return []
      const texts = metrics.map((one, at) =>
        estimateText(estimates[at], one, field.design.timeoutS),
      )
      const runs = estimates.map((estimate) => estimate?.runs.length ?? 0).join('/')
      return [[entry.name, String(group.nodes), ...texts, runs]]
    }),
  )
  const titles = metrics.map(({ title, unit }) => `${title} (${unit})`)
  const columns = ['Implementation', 'Members', ...titles, 'Runs']
  return tableOf(titles.join('; '), { columns, rows }, ALL_ROWS)
}

function resultsPart(field: Field, variant: Variant, tables = TABLES): Block | undefined {
  const sameRuns = 'and shown with the same runs'
  const measured = panelMetrics(field, variant)
  const inWords = tables.flatMap((keys) => {
    const metrics = measured.filter(({ key }) => keys.includes(key))
    const captions = metrics.map((metric) => {
      const { causes } = captionOf(field, variant, metric)
      const conditions = `${metric.title}: ${conditionsOf(field.design, metric)}`
      return [conditions, ...causes.map((cause) => `${cause}.`)].join(' ')
    })
    return [metricTable(field, groupsOf(field, [variant]), metrics), listOf(captions)]
  })
  const tuningNote = (label: string, tuning: Entry['tuned']): string | undefined => {
    const names = field.entries.flatMap(({ name, tuned }) => (tuned === tuning ? name : []))
    return variant === 'tuned' && names.length > 0 ? `${label}: ${names.join(', ')}` : undefined
  }
  return part('answer', variant, variantTitle(field, variant), [
    textOf(
      tuningNote(`Predicted to meet the target at their defaults, ${sameRuns}`, 'on-target'),
      tuningNote(`Presets that are not tuned (†), ${sameRuns}`, 'preset'),
      tuningNote('No setting is known to reach the target', 'untunable'),
    ),
    unlessChartFails(() =>
      chartsOf(
        measured.map((metric) => fieldPanel(field, variant, metric)),
        inWords,
      ),
    ),
  ])
}

function unrankedPart(field: Field): Block | undefined {
  const blocks = FIELD_METRICS.filter(({ isUnranked }) => isUnranked).flatMap((metric) =>
    variantsOf(field).flatMap((variant) => {
      const values = metricTable(field, groupsOf(field, [variant]), [metric])
      const text = `${variantTitle(field, variant)}. ${conditionsOf(field.design, metric)}`
      return values ? [{ kind: 'text' as const, text }, values] : []
    }),
  )
  return part('detail', 'unranked', 'How long false removals lasted (not ranked)', blocks)
}

/** Lists the metrics in which another implementation beats the built-in agent (`isOurs`). */
function lossesPart(field: Field): Block | undefined {
  if (field.entries.every(({ isOurs }) => isOurs)) return undefined
  const text = (value: number): string => valueText(value, field.design.timeoutS)
  const blocks = field.entries
    .filter(({ isOurs }) => isOurs)
    .map((ownEntry) => {
      const rows = lossesOf(field, ownEntry).map(({ group, metric, estimate, ahead }) => {
        const names = (isSignificant: boolean): string =>
          ahead
            .filter(({ isClear }) => isClear === isSignificant)
            .map((other) => `${other.name} ${text(other.estimate.value)}`)
            .join(', ') || ABSENT
        const cluster = `${group.nodes}${group.variant === 'tuned' ? ', tuned' : ''}`
        const title = `${metric.title} (${metric.unit})`
        return [title, cluster, text(estimate.value), names(true), names(false)]
      })
      const columns = ['Metric', 'Members', ownEntry.name, 'Clearly better', 'Ahead, inconclusive']
      return (
        tableOf(
          `Where ${ownEntry.name} loses`,
          { columns, rows },
          { ...ALL_ROWS, texts: [0, 1, 3, 4] },
        ) ?? textOf(`No implementation is ahead of ${ownEntry.name} in the finished runs`)
      )
    })
  const rule = textOf(
    'Every case in which both were measured and another implementation is more than 5 % lower',
    ...(variantsOf(field).includes('tuned')
      ? ['Tuned rows do not repeat the cases in which both kept their defaults']
      : []),
    'It is clearly better if a rank-sum test on the runs gives p ≤ 0.05',
  )
  return blocks.length === 0
    ? undefined
    : part('answer', 'losses', 'Where the swimbench agent loses', [rule, ...blocks])
}

function predictionsPart(field: Field): Block | undefined {
  const { nodes, timeoutS } = field.design
  const rows = field.entries.flatMap((entry) =>
    variantsOf(field).flatMap((variant) => {
      const configuration = entry[variant]
      if (typeof configuration === 'string') return []
      const { settings, predictedS } = configuration
      const changes = Object.entries(settings)
        .filter(([name, value]) => value !== entry.defaults.settings[name])
        .map(([name, value]) => `${name} ${entry.defaults.settings[name]} → ${value}`)
      const estimate = estimateOf(field, entry, { variant, nodes }, DETECTION)
      return [
        [
          entry.name,
          changes.join(', ') || variant,
          predictedS?.map(formatNumber).join(' … ') ?? ABSENT,
          estimateText(estimate, DETECTION, timeoutS),
          predictedS === null ? 'no prediction' : placeIn(estimate, predictedS),
        ],
      ]
    }),
  )
  const columns = ['Implementation', 'Settings', 'Predicted (s)', 'Measured (s)', 'Result']
  const title = `Predicted and measured detection time, killed process, ${nodes} members`
  return part('answer', 'predictions', title, [
    tableOf(title, { columns, rows }, { ...ALL_ROWS, texts: [0, 1, 4] }),
  ])
}

function adapterBlocks(field: Field, entry: Entry): Block[] {
  const { name, version, warmupS, notes, notGuaranteed } = entry
  const byReason = Map.groupBy(Object.keys(notGuaranteed), (key) => notGuaranteed[key])
  const lines = [
    `Warm-up: ${warmupS} s.`,
    ...notes,
    ...[...byReason].map(([reason, cases]) => `Not guaranteed (${cases.join(', ')}): ${reason}`),
  ]
  const heading = [
    { text: name, look: 'strong' },
    ` ${version ?? versionOf(field, entry)}`,
  ] as const
  return presentOf([{ kind: 'text', text: heading }, listOf(lines)])
}

function problemList({ runs, design }: Field): Block | undefined {
  const items = runs.flatMap((run) => {
    const { name, variant, kind, nodes = design.nodes, round, problem } = run
    if (problem === undefined) return []
    const partialNote = hasValues(run) ? ' (its earlier phases count)' : ''
    return `${name}, ${variant}, ${nodes} members, ${kind} run ${round}${partialNote}: ${problem}`
  })
  return listOf(items)
}
