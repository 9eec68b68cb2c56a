/** `compare`: its options, and the function that gives a verdict on two sides, or a sweep over more. */

import { randomInt } from 'node:crypto'
import { MARGINS } from '../../analysis/judgement/margins.ts'
import { needs } from '../../analysis/metrics/catalogue.ts'
import type { Comparison } from '../../analysis/records/comparison.ts'
import { readCommit } from '../machine/commit.ts'
import { UserError } from '../machine/errors.ts'
import { refuseUnwritable } from '../machine/files/writable.ts'
import { askGit, distrustIn } from '../machine/git.ts'
import {
  choice,
  duration,
  type Given,
  type Input,
  integer,
  type OptionTable,
  readOptions,
  refuse,
  text,
  toggle,
  type Values,
  withDefaults,
} from '../machine/option.ts'
import { isParallel, refuseParallel } from '../measurements/block-run-options.ts'
import { MeasurementHandle, type MeasurementKind } from '../measurements/measurement.ts'
import {
  interleavedOptions,
  interleavedRuns,
  methodOptions,
  sizingFrom,
} from '../measurements/options.ts'
import { flagWords, refuseChangedOptions } from '../measurements/recorded-command.ts'
import type { Session } from '../measurements/session.ts'
import { refuseScriptedMetrics } from '../peers/peer-options.ts'
import { withScenario } from '../run/options/scenario.ts'
import { foldersOf } from '../store/out-folders.ts'
import {
  BLOCKS_FILE,
  COST_FILE,
  COUNTED_FILE,
  findMeasurement,
  holding,
  SURVEY_FILE,
} from '../store/recorded-folders.ts'
import { swimbench } from '../subjects/own-agent.ts'
import { implementationNamed } from '../subjects/registry.ts'
import { chooseSettings } from '../subjects/settings.ts'
import { sweep, variationsOf } from '../sweep/options.ts'
import type { SweepPoint } from '../sweep/sweep.ts'
import type { SweepOutcome } from '../sweep/write-sweep.ts'
import type { ComparisonResult } from './compare.ts'
import { bisectFlagsFrom, costOption, costSubjectsFrom } from './cost-options.ts'
import {
  ALL_BUDGET_MS,
  DEFAULT_BLOCKS,
  type LaterStage,
  type Question,
  type Request,
  STEADY_SHARE,
  type Timing,
} from './plan.ts'

const FILE = { placeholder: '<file>' }
const SEE_HELP = 'See swimbench compare --help.'
const REMOVE_ONE = 'Remove one of the two flags.'
const OPEN = { state: 'open' } as const

export const explainOption = toggle(
  'Trace and profile both sides, to explain a change. This also finds leaks, new system calls and costlier functions. The tools attach after the timing, for a few seconds.',
  { default: true, negatable: true },
)

export const compareOptions = {
  measure: toggle(
    'Measure both sides now, interleaved. This is the default for two commits. --no-measure judges their stored results instead.',
    { char: 'm', negatable: true },
  ),
  aa: toggle(
    'Measure BASE against itself (A/A test) and save the result as this machine’s noise floor.',
  ),
  all: toggle('Judge round trips, failure detection, updates, resources, logged errors and cost.', {
    description:
      'Measures steady runs, crash runs and, if the subject can publish, runs with --updates (default: 20). The default --budget is 3m for all of them. The runs of --cost follow.',
  }),
  cost: costOption,
  blocks: integer('Number of blocks. A block is one run of BASE and one of CANDIDATE.', {
    description: `Without this flag, two sides in the steady scenario are measured until there is a verdict or --budget is spent. Other scenarios and sweeps have ${DEFAULT_BLOCKS}.`,
    default: () => DEFAULT_BLOCKS,
    min: 1,
    max: 1000,
  }),
  budget: duration('Stop at the first verdict, or after this much measuring.', {
    description:
      'Without it, the steady scenario ends after two rounds unless something hints at a change. With --margin or --fail-on the default is 4m, or 10 blocks if they take longer. Builds and the explanation are not counted, but the announced deadline covers the explanation.',
  }),
  primary: text(
    'One to three metrics that determine the verdict (default: rtt.p50,rtt.p99; detection times if members crash; update latency and CPU time with --updates).',
    { placeholder: '<metrics>' },
  ),
  by: text(
    'Columns that divide a table’s rows into series. Separate them by commas, or write none (default: guessed, and printed).',
    { placeholder: '<columns>' },
  ),
  normalize: choice(['bare-rtt'])("Divide RTT metrics by each run's baseline RTT."),
  explain: explainOption,
  sweep,
  html: text('Also write the HTML report to this file.', FILE),
  markdown: text('Write Markdown for a pull request to this file. Use - for stdout.', FILE),
  csv: text('Write one CSV row per metric to this file (- for stdout).', FILE),
  junit: text('Write the verdict and its parts as JUnit XML to this file (- for stdout).', FILE),
  ...interleavedOptions,
}

/** Each of these names a question of its own, which is answered without counting the cost first. */
const QUESTION_OPTIONS = [
  'primary',
  'normalize',
  'scenario',
  'updates',
  'peers',
  'hosts',
  'blocks',
  'aa',
]

type GivenOptions = Given<typeof compareOptions>

const COMPARE: MeasurementKind = {
  command: 'compare',
  async find(name, resultsDir) {
    const { holdsSurvey, findSurvey } = await import('../sweep/survey-store.ts')
    if (!(await holdsSurvey(name, resultsDir)))
      return findMeasurement(name, resultsDir, BLOCKS_FILE, COST_FILE, COUNTED_FILE)
    return (await findSurvey(name, resultsDir, 'compare')).folder
  },
}

export type ComparisonOutcome = ComparisonResult & {
  readonly result: Comparison
  /** The caller's gates, or else those of the comparison that was resumed. */
  readonly failOn: readonly string[]
}

/** `gates` are the values of `--fail-on`. They are stored with the options, and rule out a sweep. */
export async function performCompare(
  sides: readonly string[],
  callerInput: Input,
  session: Session,
  gates?: readonly string[],
): Promise<ComparisonOutcome | SweepOutcome> {
  await using owner = await MeasurementHandle.open(COMPARE, sides, {
    ...callerInput,
    failOn: gates,
  })
  const { resumed } = owner
  const { failOn = [], ...input }: Input & { failOn?: readonly string[] } = owner.input
  const table = await withScenario(compareOptions, input['scenario'])
  let given = readOptions(table, input)
  for (const format of ['html', 'markdown', 'csv', 'junit'] as const) {
    const path = given[format]
    if (path !== undefined && path !== '-') await refuseUnwritable(path, `--${format}`)
  }
  if (given.by !== undefined) {
    const { refuseByWithoutFiles } = await import('./samples/sample-source.ts')
    await refuseByWithoutFiles(sides)
  }
  if (sides.length === 0 && !resumed && !given.sweep) await refuseWithoutBase(given.aa === true)
  const isStoredSweep = resumed !== undefined && holding(SURVEY_FILE)(resumed.folder)
  if (isStoredSweep || sides.length > 2 || given.sweep !== undefined) {
    const conflict =
      ['aa', 'all', 'budget', 'primary', 'normalize', 'csv', 'junit', 'cost'].find(
        (name) => name in given,
      ) ?? (failOn.length > 0 ? 'fail-on' : undefined)
    if (conflict !== undefined) refuse(`--${conflict} requires exactly two sides and no --sweep`)
    if (given.measure === false)
      refuse('--no-measure cannot be used with --sweep or more than two sides')
    if (resumed !== undefined && !isStoredSweep)
      refuse('a comparison of two sides cannot be resumed as a sweep', 'Leave out --resume.')
    return await performSweep(owner, table, given, session)
  }
  given = await withLastRun(given, owner, session)
  const workload =
    given.cost && !given.all
      ? await countedWorkload(given, table, owner)
      : await timedWorkload(given, owner, session)
  const request: Request = {
    ...sidesFrom(sides, given),
    ...workload,
    criteria: { ...criteriaOf(given), bound: boundOf(given, sides, workload, failOn) },
    by: given.by,
    isSerial: given.serial === true,
    repositoryFolder: process.cwd(),
    owner,
    ...(await session.experimentContext()),
  }
  const { announceIfUntimed } = await import('./own-project.ts')
  await announceIfUntimed(request)
  const { compare } = await import('./compare.ts')
  const { html, markdown, csv, junit } = given
  const report = await compare(request, { html, markdown, csv, junit }, resumed?.folder)
  return { ...report, result: report.reportInput.comparison, failOn }
}

/**
 * Supplies `--start` where neither a flag nor an adapter does, with the options of that run's cluster. The build follows from it,
 * unless `--build` is given, now or earlier.
 */
async function withLastRun(
  given: GivenOptions,
  owner: MeasurementHandle,
  session: Session,
): Promise<GivenOptions> {
  const { args, resumed } = owner
  const { rememberBuild, rememberedBuild } = await import('../building/project/build-of-run.ts')
  if (given.start !== undefined && given.build !== undefined && !resumed)
    await rememberBuild('.', given.start, given.build)
  if (given.start !== undefined || given.measure === false || resumed) return given
  const { describeCommands, lastRunFor } = await import('./own-project.ts')
  const last = await lastRunFor(args)
  if (last === undefined) return given
  const start = last.command
  const hasOtherCluster = ['cost', 'peers', 'hosts', 'launcher'].some((name) => name in given)
  const cluster = Object.fromEntries(
    Object.entries(hasOtherCluster ? {} : last.options).filter(([name]) => !(name in given)),
  )
  if (given.build !== undefined) await rememberBuild(last.folder, start, given.build)
  const build = given.build ?? (await rememberedBuild(last.folder, start))
  const flags = flagWords(compareOptions, cluster)
  for (const line of await describeCommands({ start, build }, flags, last.folder))
    session.note(line)
  const supplied = { ...cluster, start, ...(build !== undefined && { build }) }
  owner.pin(supplied)
  return { ...given, ...readOptions(compareOptions, supplied) }
}

/** Without sides, the working tree is compared with HEAD. If that cannot be done, a BASE is missing. */
async function refuseWithoutBase(isNoiseFloor: boolean): Promise<void> {
  const { ok, problem } = await askGit(process.cwd(), ['rev-parse', '--git-dir'])
  if (!ok && distrustIn(problem) === undefined)
    refuse(
      'outside a git repository, compare needs a BASE: an implementation, runs or a file',
      SEE_HELP,
    )
  if (ok && !isNoiseFloor && (await isUnchanged(process.cwd())))
    refuse(
      'the working tree has no changes, so compare needs a BASE',
      'Name an older commit: swimbench compare HEAD~1',
    )
}

/** `readCommit` is quick, but overlooks new files that are not source code. The side that would be built has all of them. */
async function isUnchanged(folder: string): Promise<boolean> {
  if ((await readCommit(folder))?.dirty !== false) return false
  const { workingTree } = await import('../building/checkout/revision.ts')
  return !(await workingTree(folder)).commit.dirty
}

type Workload = Timing & Pick<Request, 'question' | 'settings' | 'seed' | 'explains'>

async function timedWorkload(
  given: GivenOptions,
  { args }: MeasurementHandle,
  session: Session,
): Promise<Workload> {
  const { seed, budget, normalize, peers } = given
  const values = valuesFor(given)
  if (budget !== undefined && isParallel(values))
    refuse('--budget cannot be used with --jobs', REMOVE_ONE)
  if (budget === 0) refuse('--budget must be more than 0', 'Use a time such as 2m.')
  const primary = primaryOf(given) ?? []
  if (peers !== undefined) refuseScriptedMetrics(normalize ? ['bareRtt.p50'] : primary)
  const question: Question = given.all
    ? { kind: 'all', stages: await laterStages(given), budgetMs: budget ?? ALL_BUDGET_MS }
    : { kind: isPlain(args, given) ? 'plain' : 'timed' }
  const steady = given.all ? withoutUpdates(given) : given
  const runs = await interleavedRuns(valuesFor(steady), steady)
  const baseline = normalize !== undefined || primary.some((id) => needs(id, 'baseline'))
  return {
    question,
    ...runs,
    sizing: sizingFrom(runs.runOptions, steady, { baseline, page: session.isLive }),
    limit: limitOf(given, question.kind === 'all' ? STEADY_SHARE * question.budgetMs : budget),
    design: OPEN,
    seed,
    // The untimed trials have no peers, so they would explain other work than was measured.
    explains: values.explain && peers === undefined,
  }
}

/** Whether the cost is counted first. The same name twice asks for an A/A test of the timings. */
export function isPlain([base, candidate]: readonly string[], given: GivenOptions): boolean {
  const isSelf = base !== undefined && base === candidate
  return !isSelf && !QUESTION_OPTIONS.some((name) => name in given)
}

const COST_OPTIONS = ['measure', 'blocks', 'budget', 'explain', 'html', 'markdown', 'csv', 'junit']

async function countedWorkload(
  given: GivenOptions,
  table: OptionTable,
  owner: MeasurementHandle,
): Promise<Workload> {
  const { size, project, network, settings = {} } = costSubjectsFrom(given, COST_OPTIONS)
  if (given.measure === false) refuse('--no-measure cannot be used with --cost', SEE_HELP)
  if (given.blocks === 1) refuse('--cost needs at least 2 --blocks', 'Leave out --blocks.')
  const seed = given.seed ?? randomInt(2 ** 32)
  owner.pin({ seed })
  const { explain, out } = valuesFor(given)
  // The counted runs choose their own workload, and each side checks the settings for itself.
  const { runOptions } = await interleavedRuns(valuesFor({ out }), {})
  return {
    question: { kind: 'cost', size, bisectFlags: bisectFlagsFrom(table, owner.input) },
    runOptions: { ...runOptions, project, ...(network && { network }) },
    settings,
    sizing: undefined,
    limit: limitOf(given, given.budget),
    design: OPEN,
    seed,
    explains: explain,
  }
}

function limitOf({ blocks, budget }: GivenOptions, ms?: number): Timing['limit'] {
  if (blocks === undefined) return { kind: 'time', ms }
  if (budget !== undefined) refuse('--budget cannot be used with --blocks', REMOVE_ONE)
  return { kind: 'blocks', count: blocks }
}

function criteriaOf(given: GivenOptions): Request['criteria'] {
  return { margin: given.margin, primary: primaryOf(given), normalizeBy: given.normalize }
}

/** Nobody waits for a gate, and an inconclusive answer passes it, so it has to rule out the margin. An A/A test measures the noise. */
function boundOf(
  { margin, aa, updates, peers }: GivenOptions,
  [base, candidate]: readonly string[],
  { question, sizing }: Workload,
  gates: readonly string[],
): number | undefined {
  const isSelf = aa || (base !== undefined && base === candidate)
  const isIdle = sizing !== undefined && question.kind !== 'all' && !updates && !peers
  const isStrict = margin !== undefined || gates.length > 0 || isSelf
  return isIdle && !isStrict ? MARGINS.rttBound.share : undefined
}

function primaryOf({ primary }: GivenOptions): string[] | undefined {
  return primary?.split(',').map((id) => id.trim())
}

/** Long enough for two crashes with the default timing of memberlist. */
const CRASH_RUN_MS = 15_000
const UPDATE_RUNS = { duration: 5000, updates: 20 }

/** The crash runs and the runs with updates of `--all`. Options that do not choose the kind of run apply to them too. */
async function laterStages(given: GivenOptions): Promise<Record<LaterStage, Timing>> {
  const conflict = ['scenario', 'primary', 'normalize', 'jobs', 'hosts', 'aa', 'peers'].find(
    (name) => name in given,
  )
  if (conflict !== undefined)
    refuse(
      `--all cannot be used with --${conflict}`,
      '--all chooses its own runs and metrics. Remove one of the two flags.',
    )
  if (given.measure === false) refuse('--no-measure cannot be used with --all', SEE_HELP)
  const stageOf = async (options: GivenOptions): Promise<Timing> => {
    const { runOptions } = await interleavedRuns(valuesFor(options), options)
    const sizing = sizingFrom(runOptions, options)
    return { runOptions, sizing, limit: limitOf(given), design: OPEN }
  }
  return {
    crash: await stageOf({
      ...withoutUpdates(given),
      scenario: 'crash',
      duration: CRASH_RUN_MS,
      jobs: given.serial ? 1 : 'auto',
    }),
    updates: await stageOf({
      ...UPDATE_RUNS,
      ...given,
      updates: given.updates || UPDATE_RUNS.updates,
    }),
  }
}

function withoutUpdates(given: GivenOptions): GivenOptions {
  const { updates: _rate, updateBytes: _bytes, ...idle } = given
  return idle
}

function valuesFor(given: GivenOptions): Values<typeof compareOptions> {
  return { ...given, ...withDefaults(compareOptions, given) }
}

/** Returns the two sides, and whether they are measured. */
export function sidesFrom(
  [base, candidate]: readonly string[],
  { aa, all, cost, resume, measure }: GivenOptions,
): Pick<Request, 'base' | 'candidate' | 'measure'> {
  const mustMeasure = aa || resume !== undefined
  if (measure === false && mustMeasure)
    refuse(`--no-measure cannot be used with ${aa ? '--aa' : '--resume'}`, SEE_HELP)
  if (aa && candidate !== undefined)
    refuse('--aa compares BASE with itself: omit CANDIDATE', SEE_HELP)
  if (aa) return { base: base ?? 'HEAD', candidate: base ?? 'HEAD', measure: 'always' }
  if (base === '.' && candidate === undefined)
    refuse(
      '"." is the working tree, which is also the default candidate',
      'Name a commit to compare it with: swimbench compare main',
    )
  // A resumed comparison has its stored base.
  const sides = { base: resume === undefined ? (base ?? 'HEAD') : base, candidate }
  if (measure || all || cost || mustMeasure) return { ...sides, measure: 'always' }
  return { ...sides, measure: measure === false ? 'never' : 'if-possible' }
}

async function performSweep(
  owner: MeasurementHandle,
  table: OptionTable,
  given: GivenOptions,
  session: Session,
): Promise<SweepOutcome> {
  const { blocks, jobs, out } = valuesFor(given)
  const { readSurvey } = await import('../sweep/survey-store.ts')
  const resumed = owner.resumed && (await readSurvey(owner.resumed.folder))
  if (owner.resumed && resumed) {
    refuseChangedOptions(table, resumed.plan, owner.resumed, owner.invocation, ['jobs'])
    if (isParallel(readOptions(table, owner.resumed.input)) !== isParallel({ jobs })) {
      refuse(
        'a sweep cannot mix serial and parallel runs',
        'Resume it without --jobs, or start again without --resume.',
      )
    }
  }
  const points = await pointsFrom(owner.args, given, session)
  for (const { runOptions } of points)
    await refuseParallel(runOptions, { metrics: [], hasLivePage: session.isLive })
  const { measureSweep } = await import('../sweep/sweep.ts')
  const { finishSweep } = await import('../sweep/write-sweep.ts')
  const args = [...owner.args, ...flagWords(table, owner.input)]
  const plan = { args, seed: given.seed, rounds: blocks, resumed, owner, ...foldersOf(out) }
  const measured = await measureSweep(points, {
    ...plan,
    isSerial: given.serial,
    ...(await session.experimentContext()),
  })
  return await finishSweep(measured, { ...given, isInterrupted: session.signal.aborted })
}

/**
 * Combines every side with every combination of swept values. A value that a side does not support is skipped with a
 * note.
 */
async function pointsFrom(
  sides: readonly string[],
  given: GivenOptions,
  session: Session,
): Promise<SweepPoint[]> {
  if (sides.length === 0) {
    refuse(
      'there is nothing to measure: name a commit or an implementation',
      'Example: swimbench compare serf memberlist --sweep nodes=8,32',
    )
  }
  const { spans: _, realtime: _realtime, ...sweepable } = methodOptions
  // Points are keyed by their options, so that a default which is also given explicitly is measured only once.
  const points = new Map<string, SweepPoint>()
  const skipReasons = new Set<string>()
  for (const { settings, given: variedOptions } of variationsOf(
    await withScenario(sweepable, given.scenario),
    given,
  )) {
    for (const side of sides) {
      try {
        const { runOptions: sharedOptions, settings: request } = await interleavedRuns(
          valuesFor(variedOptions),
          variedOptions,
        )
        const { preset, protocol } = chooseSettings(implementationNamed(side) ?? swimbench, request)
        const runOptions = { ...sharedOptions, preset, protocol }
        const key = JSON.stringify([side, { ...runOptions, isDefaultWarmup: undefined }])
        if (!points.has(key)) points.set(key, { side, settings, runOptions, request })
      } catch (error) {
        const isSwept = Object.keys(variedOptions).length > Object.keys(given).length
        if (!(error instanceof UserError) || !isSwept) throw error
        skipReasons.add(error.message)
      }
    }
  }
  for (const message of skipReasons) session.note(`Skipped: ${message}.`)
  return [...points.values()]
}
