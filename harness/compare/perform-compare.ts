/** `compare`: its options, and the function that gives a verdict on two sides, or a sweep over more. */

import { randomInt } from 'node:crypto'
import { needs } from '../../analysis/metrics/catalogue.ts'
import type { Comparison } from '../../analysis/records/comparison.ts'
import { currentName } from '../../analysis/records/former-names.ts'
import { UserError } from '../machine/errors.ts'
import { refuseUnwritable } from '../machine/files/writable.ts'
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
import type { CompareRequest, ComparisonResult } from './compare.ts'
import { bisectFlagsFrom, costOption, costSubjectsFrom } from './cost-options.ts'
import type { Criteria } from './judge-sides.ts'
import type { StageRequests } from './stages.ts'

const FILE = { placeholder: '<file>' }
const SEE_HELP = 'See swimbench compare --help.'

export const explainOption = toggle(
  'After measuring, trace and profile both sides in untimed trials (about 30 s), to explain a change or to cover a program that was not counted.',
  { default: true, negatable: true },
)

export const compareOptions = {
  measure: toggle(
    'Measure both sides now, interleaved. This is the default unless a stored result answers the question.',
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
    description:
      'Without this flag, two sides in the steady scenario are measured until there is a verdict or --budget is spent.',
    default: 10,
    min: 1,
    max: 1000,
  }),
  budget: duration('Stop at the first verdict, or after this much measuring.', {
    description:
      'The default in the steady scenario is 4m, or 10 blocks if they take longer. Builds, the warm-up and the explanation are not counted, but the announced deadline covers the last two.',
  }),
  primary: text(
    'One to three metrics that determine the verdict (default: rtt.p50,rtt.p99; detection times if members crash; update latency and CPU time with --updates).',
    { placeholder: '<metrics>' },
  ),
  by: text(
    'For tables: the columns that divide the rows into series, separated by commas, or none (default: guessed, and printed).',
    { placeholder: '<columns>' },
  ),
  normalize: choice(['bare-rtt'], currentName)("Divide RTT metrics by each run's baseline RTT."),
  explain: explainOption,
  sweep,
  html: text('Also write the HTML report to this file.', FILE),
  markdown: text('Write Markdown for a pull request to this file (- for stdout).', FILE),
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
  options: compareOptions,
  hasOwnPlan: true,
  async find(name, resultsDir) {
    const { holdsSurvey, findSurvey } = await import('../sweep/survey-store.ts')
    if (!(await holdsSurvey(name, resultsDir)))
      return findMeasurement(name, resultsDir, BLOCKS_FILE, COST_FILE, COUNTED_FILE)
    return (await findSurvey(name, resultsDir, 'compare')).folder
  },
}

export type ComparisonOutcome = ComparisonResult & { readonly result: Comparison }

/** `failOn` has the caller's gates. They rule out a sweep, and say how exact the timings must be. */
export async function performCompare(
  sides: readonly string[],
  callerInput: Input,
  session: Session,
  failOn: readonly string[] = [],
): Promise<ComparisonOutcome | SweepOutcome> {
  await using owner = await MeasurementHandle.open(COMPARE, sides, callerInput)
  const { input, resumed } = owner
  const table = await withScenario(compareOptions, input['scenario'])
  const given = readOptions(table, input)
  for (const format of ['html', 'markdown', 'csv', 'junit'] as const) {
    const path = given[format]
    if (path !== undefined && path !== '-') await refuseUnwritable(path, `--${format}`)
  }
  if (given.by !== undefined) {
    const { refuseByWithoutFiles } = await import('./samples/sample-source.ts')
    await refuseByWithoutFiles(sides)
  }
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
  const isStoredCost = resumed !== undefined && holding(COST_FILE)(resumed.folder)
  if (isStoredCost && resumed.input['cost'] !== true)
    refuse(
      'an earlier release made this --cost comparison, and it cannot be resumed',
      'Repeat its command without --resume.',
    )
  if (given.cost && !given.all) {
    if (resumed !== undefined && !isStoredCost)
      refuse('a comparison of runs cannot be resumed with --cost', 'Leave out --resume.')
    return await performCost(sides, owner, given, bisectFlagsFrom(table, input), session)
  }
  const { margin, seed, normalize: normalizeBy } = given
  const values = valuesFor(given)
  const conflict = given.blocks !== undefined ? 'blocks' : isParallel(values) ? 'jobs' : undefined
  if (given.budget !== undefined && conflict !== undefined)
    refuse(`--budget cannot be used with --${conflict}`, 'Remove one of the two flags.')
  if (given.budget === 0) refuse('--budget must be more than 0', 'Use a time such as 2m.')
  const primary = given.primary?.split(',').map((id) => currentName(id.trim()))
  if (given.peers !== undefined)
    refuseScriptedMetrics(normalizeBy ? ['bareRtt.p50'] : (primary ?? []))
  const stages = given.all ? await laterStages(given) : undefined
  const steady = stages ? withoutUpdates(given) : given
  const runs = await interleavedRuns(valuesFor(steady), steady)
  const baseline =
    normalizeBy !== undefined || primary?.some((id) => needs(id, 'baseline')) === true
  const request = {
    // Without `sides`, a resumed comparison keeps its stored commits, although their branches may have moved.
    ...questionFrom(sides, given),
    ...runs,
    sizing: sizingFrom(runs.runOptions, steady, { baseline, page: session.isLive }),
    stages,
    by: given.by,
    needsProof: failOn.includes('inconclusive') || 'margin' in given || 'budget' in given,
    failOn,
    isPlain: owner.args[0] !== owner.args[1] && !QUESTION_OPTIONS.some((name) => name in given),
    isSerial: given.serial,
    budget: given.blocks === undefined ? { ms: given.budget } : undefined,
    blocks: await plannedBlocks(owner, callerInput, values.blocks),
    seed,
    resumeFrom: resumed?.folder,
    // The untimed trials have no peers, so they would explain other work than was measured.
    explains: values.explain && given.peers === undefined,
    isParticular: Object.keys(given).some(affectsMeasurement),
    owner,
    ...(await session.experimentContext()),
  }
  return await compareTwo(request, { margin, primary, normalizeBy }, given)
}

async function compareTwo(
  request: CompareRequest,
  criteria: Criteria,
  { html, markdown, csv, junit }: GivenOptions,
): Promise<ComparisonOutcome> {
  const { compare } = await import('./compare.ts')
  const report = await compare(request, criteria, { html, markdown, csv, junit })
  return { ...report, result: report.reportInput.comparison }
}

const COST_OPTIONS = ['measure', 'blocks', 'budget', 'explain', 'html', 'markdown', 'csv', 'junit']

async function performCost(
  sides: readonly string[],
  owner: MeasurementHandle,
  given: GivenOptions,
  bisectFlags: readonly string[],
  session: Session,
): Promise<ComparisonOutcome> {
  const { size, project, network, settings, isSerial } = costSubjectsFrom(given, COST_OPTIONS)
  if (given.measure === false) refuse('--no-measure cannot be used with --cost', SEE_HELP)
  if (given.blocks === 1) refuse('--cost needs at least 2 --blocks', 'Leave out --blocks.')
  if (given.budget !== undefined && given.blocks !== undefined)
    refuse('--budget cannot be used with --blocks', 'Remove one of the two flags.')
  const { base, candidate } = questionFrom(sides, given)
  const seed = given.seed ?? randomInt(2 ** 32)
  owner.pin({ seed })
  const { blocks, explain, out } = valuesFor(given)
  // The counted runs choose their own workload, and each side checks the settings for itself.
  const { runOptions } = await interleavedRuns(valuesFor({ out }), {})
  const request = {
    base,
    candidate,
    measure: 'always' as const,
    runOptions: { ...runOptions, project, ...(network && { network }) },
    settings,
    isSerial,
    blocks,
    budget: given.blocks === undefined ? { ms: given.budget } : undefined,
    cost: { size, seed, bisectFlags },
    resumeFrom: owner.resumed?.folder,
    explains: explain,
    owner,
    ...(await session.experimentContext()),
  }
  return await compareTwo(request, { margin: given.margin }, given)
}

/** Long enough for two crashes with the default timing of memberlist. */
const CRASH_RUN_MS = 15_000
const UPDATE_RUNS = { duration: 5000, updates: 20 }

/** The crash runs and the runs with updates of `--all`. Options that do not choose the kind of run apply to them too. */
async function laterStages(given: GivenOptions): Promise<StageRequests> {
  const conflict = ['scenario', 'primary', 'normalize', 'jobs', 'hosts', 'aa', 'peers'].find(
    (name) => name in given,
  )
  if (conflict !== undefined)
    refuse(
      `--all cannot be used with --${conflict}`,
      '--all chooses its own runs and metrics. Remove one of the two flags.',
    )
  if (given.measure === false) refuse('--no-measure cannot be used with --all', SEE_HELP)
  const stageOf = async (options: GivenOptions): Promise<StageRequests['crash']> => {
    const { runOptions } = await interleavedRuns(valuesFor(options), options)
    return { runOptions, sizing: sizingFrom(runOptions, options) }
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

/** Whether an option affects how the runs are measured. This includes every option of a user's scenario. */
function affectsMeasurement(name: string): boolean {
  return (
    ['all', 'blocks', 'budget', 'serial'].includes(name) ||
    name in methodOptions ||
    !(name in compareOptions)
  )
}

/** Unless the caller sets `blocks`, a resumed comparison has the number of blocks in its stored plan. */
async function plannedBlocks(
  { resumed }: MeasurementHandle,
  callerInput: Input,
  blocks: number,
): Promise<number> {
  const hasPlan = resumed !== undefined && holding(BLOCKS_FILE)(resumed.folder)
  if (!hasPlan || callerInput['blocks'] !== undefined) return blocks
  const { storedPlan } = await import('./blocks/block-set.ts')
  return (await storedPlan(resumed.folder, resumed.folder)).set.planned
}

/** Returns the two sides, and whether they are measured always, never or only if they have no recorded runs. */
export function questionFrom(
  [base, candidate]: readonly string[],
  { aa, all, resume, measure }: GivenOptions,
): Pick<CompareRequest, 'base' | 'candidate' | 'measure'> {
  const mustMeasure = aa || resume !== undefined
  if (measure === false && mustMeasure)
    refuse(`--no-measure cannot be used with ${aa ? '--aa' : '--resume'}`, SEE_HELP)
  if (aa && candidate !== undefined)
    refuse('--aa compares BASE with itself: omit CANDIDATE', SEE_HELP)
  if (aa) return { base: base ?? 'HEAD', candidate: base ?? 'HEAD', measure: 'always' }
  if (base === undefined && !mustMeasure)
    refuse('compare needs a BASE: a commit, runs, or label=file', SEE_HELP)
  if (base === '.' && candidate === undefined)
    refuse(
      '"." is the working tree, which is also the default candidate',
      'Name a commit to compare it with: swimbench compare main',
    )
  if (measure || all || mustMeasure) return { base, candidate, measure: 'always' }
  return { base, candidate, measure: measure === false ? 'never' : 'needed' }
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
