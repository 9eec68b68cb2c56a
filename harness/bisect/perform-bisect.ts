/** `bisect`: its options, and the function behind the command. */
import { randomInt } from 'node:crypto'
import { join, resolve } from 'node:path'
import { BLOCKS_MIN } from '../../analysis/compare/metrics/judge.ts'
import { COST_METRICS, costMetricNamed } from '../../analysis/cost/metrics/cost-metrics.ts'
import {
  METRICS,
  type Metric,
  needs,
  PEER_METRICS,
  usualMetrics,
} from '../../analysis/metrics/catalogue.ts'
import type { Bisection } from '../../analysis/records/bisection.ts'
import { TAIL_METRIC } from '../../analysis/records/tail.ts'
import { refuseUnmeasurable } from '../compare/blocks/refuse-metrics.ts'
import { costOption, costSubjectsFrom } from '../compare/cost-options.ts'
import { explainOption } from '../compare/perform-compare.ts'
import {
  choice,
  flagName,
  type Input,
  integer,
  readOptions,
  refuse,
  text,
  withDefaults,
} from '../machine/option.ts'
import { ableToMeasure, isParallel, refuseParallel } from '../measurements/block-run-options.ts'
import { MeasurementHandle, type MeasurementKind } from '../measurements/measurement.ts'
import { interleavedOptions, interleavedRuns, sizingFrom } from '../measurements/options.ts'
import type { Session } from '../measurements/session.ts'
import { refuseScriptedMetrics } from '../peers/peer-options.ts'
import { withScenario } from '../run/options/scenario.ts'
import { findScenario } from '../run/scenarios/find-scenario.ts'
import { foldersOf } from '../store/out-folders.ts'
import { BISECTION_FILE, findMeasurement } from '../store/recorded-folders.ts'
import type { BisectRequest } from './bisect.ts'
import type { CostBisectRequest } from './bisect-cost.ts'
import { caseOptions, performCaseBisect } from './case/perform-case-bisect.ts'

const metric = choice([...METRICS, { id: TAIL_METRIC }, ...COST_METRICS].map(({ id }) => id))

export const bisectOptions = {
  metric: metric(
    'Metric to bisect (default: rtt.p50, or else rtt.slow, the share of slow probes; detection.first if members crash; with --updates, update latency or else CPU time).',
    {
      char: 'm',
      placeholder: '<metric>',
    },
  ),
  error: text(
    'Find the commit at which members start or stop logging the error with this signature.',
    {
      placeholder: '<signature>',
    },
  ),
  cost: {
    ...costOption,
    summary: 'Follow the largest change that compare --cost finds between GOOD and BAD.',
    description: 'To follow another, name it: --metric cost.turnover.instructions.',
  },
  ...caseOptions,
  // With typical noise, the default resolves a change of 10 % at the confidence that a whole bisection needs.
  blocks: integer(`Maximum number of blocks per commit. Each commit starts with ${BLOCKS_MIN}.`, {
    default: 24,
    min: BLOCKS_MIN,
    max: 1000,
  }),
  explain: {
    ...explainOption,
    summary: 'Trace and profile the commit that is found, and its parent, to name what changed.',
  },
  ...interleavedOptions,
}

const COST_RUNS_MAX = 12

const BISECT: MeasurementKind = {
  command: 'bisect',
  find: (name, resultsDir) => findMeasurement(name, resultsDir, BISECTION_FILE),
}

/**
 * `ends` are GOOD, BAD and optionally the repository's folder. Without them, a resumed bisection keeps its commits, although their branches may have moved.
 */
export async function performBisect(
  ends: readonly string[],
  callerInput: Input,
  session: Session,
): Promise<{ readonly result: Bisection; readonly folder: string }> {
  await using owner = await MeasurementHandle.open(BISECT, ends, callerInput)
  const { bisect } = await import('./bisect.ts')
  const { readBisection } = await import('./search-commits.ts')
  const resumeFrom = owner.resumed?.folder
  const stored = resumeFrom && ends.length === 0 ? await readBisection(resumeFrom) : undefined
  const [good, bad] = stored ? [stored.good.sha, stored.bad.sha] : ends
  if (good === undefined || bad === undefined)
    refuse('bisect needs two commits, GOOD and BAD', 'Example: swimbench bisect v1.2 HEAD')
  const hasCase = (input: Input = {}): boolean => (input['case'] ?? input['schedule']) !== undefined
  if (resumeFrom && hasCase(callerInput) && !hasCase(owner.resumed?.input))
    refuse('the bisection of a metric cannot be resumed with --case', 'Leave out --resume.')
  const [, , repositoryFolder = '.'] = owner.args
  if (repositoryFolder !== '.' && 'build' in owner.input)
    owner.pin({ start: owner.input['start'] ?? repositoryFolder })
  const range = { good, bad, repositoryFolder: resolve(repositoryFolder) }
  if (hasCase(owner.input)) return await performCaseBisect(range, owner, session)
  const caseOption = Object.keys(caseOptions).find((name) => name in owner.input)
  if (caseOption !== undefined)
    refuse(`--${flagName(caseOption)} needs --case`, 'swimbench check --list shows the cases.')
  if (isForCost(owner.input)) {
    if (resumeFrom && !isForCost(owner.resumed?.input))
      refuse('the bisection of a metric cannot be resumed with --cost', 'Leave out --resume.')
    return await performCostBisect(range, owner, session)
  }
  const request = { ...(await bisectRequestFrom(owner.input)), ...range, resumeFrom, owner }
  if (resumeFrom === undefined) refuseUnmeasurable([request.metric.id], request.runOptions)
  const result = await bisect({ ...request, ...(await session.experimentContext()) })
  return { result, folder: resumeFrom ?? join(request.runOptions.resultsDir, result.id) }
}

function isForCost(input: Input = {}): boolean {
  return input['cost'] === true || costMetricNamed(String(input['metric'])) !== undefined
}

async function performCostBisect(
  range: Pick<CostBisectRequest, 'good' | 'bad' | 'repositoryFolder'>,
  owner: MeasurementHandle,
  session: Session,
): Promise<{ readonly result: Bisection; readonly folder: string }> {
  const given = readOptions(await withScenario(bisectOptions, owner.input['scenario']), owner.input)
  const subjects = costSubjectsFrom(given, ['metric', 'blocks', 'explain'])
  const followed = costMetricNamed(given.metric)
  if (given.metric !== undefined && followed === undefined) {
    refuse(
      `--cost cannot follow ${given.metric}`,
      'Name a phase and a measure, such as --metric cost.turnover.instructions.',
    )
  }
  const { margin, out } = withDefaults(bisectOptions, given)
  const seed = given.seed ?? randomInt(2 ** 32)
  owner.pin({ seed })
  const { bisectCost } = await import('./bisect-cost.ts')
  return await bisectCost({
    ...range,
    ...subjects,
    ...foldersOf(out),
    ...(await session.experimentContext()),
    owner,
    metric: followed,
    margin,
    runs: given.blocks ?? COST_RUNS_MAX,
    seed,
    resumed: owner.resumed?.folder,
  })
}

export async function bisectRequestFrom(
  input: Input,
): Promise<Omit<BisectRequest, 'good' | 'bad' | 'signal' | 'observer'>> {
  const given = readOptions(await withScenario(bisectOptions, input['scenario']), input)
  const values = { ...given, ...withDefaults(bisectOptions, given) }
  const { margin, blocks, explain: explains, error } = values
  if (error !== undefined && values.metric !== undefined)
    refuse('--error cannot be used with --metric')
  const { crashMs } = await findScenario(values.scenario)
  const runs = await interleavedRuns(values, given)
  const hasUpdates = runs.runOptions.updates !== undefined
  const hasPeers = values.peers !== undefined
  const defaultIds = hasPeers
    ? PEER_METRICS.slice(0, 1)
    : usualMetrics(crashMs !== undefined, hasUpdates).slice(0, hasUpdates ? 2 : 1)
  // Slow probes are counted in the same runs as the median.
  const named = values.metric === TAIL_METRIC ? 'rtt.p50' : values.metric
  const [metric, fallbackMetric] = (named ? [named] : defaultIds).map((id) =>
    METRICS.find((one) => one.id === id),
  ) as [Metric, Metric?]
  if (hasPeers) refuseScriptedMetrics([metric.id])
  const runOptions = ableToMeasure(runs.runOptions, [metric.id])
  await refuseParallel(runOptions, { metrics: [metric.id] })
  const sizing = sizingFrom(runOptions, given, { baseline: needs(metric.id, 'baseline') })
  return {
    ...runs,
    runOptions,
    sizing,
    metric,
    ...(fallbackMetric && !isParallel(runOptions) && { fallbackMetric }),
    ...(values.metric === TAIL_METRIC && { followsTail: 'always' }),
    ...(!named && metric.id === 'rtt.p50' && { followsTail: 'fallback' }),
    error,
    margin,
    blocks,
    seed: given.seed,
    isSerial: given.serial,
    // The untimed trials have no peers.
    explains: explains && !hasPeers,
  }
}
