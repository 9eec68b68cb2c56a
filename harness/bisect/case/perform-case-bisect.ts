/** `bisect --case`: its options, and how each commit is opened for the case. */

import type { Schedule } from '../../../analysis/check/random/schedule.ts'
import { type CaseName, RANDOM } from '../../../analysis/conformance/guarantees.ts'
import type { Bisection } from '../../../analysis/records/bisection.ts'
import type { Revision } from '../../building/checkout/revision.ts'
import { planLoopback } from '../../check/loopback-cases.ts'
import {
  caseAmong,
  checkOptions,
  expectationsOf,
  NAMED_CASES,
  refuseImpossibleGuarantees,
} from '../../check/options.ts'
import {
  flagName,
  type Given,
  integer,
  readOptions,
  refuse,
  toggle,
  withDefaults,
} from '../../machine/option.ts'
import type { Context } from '../../measurements/experiment/engine.ts'
import type { MeasurementHandle } from '../../measurements/measurement.ts'
import { methodOptions, projectFrom } from '../../measurements/options.ts'
import type { Session } from '../../measurements/session.ts'
import { requireNetwork } from '../../measurements/sides/network-needs.ts'
import { protocolOptions, settingsRequest } from '../../run/options/protocol.ts'
import { foldersOf } from '../../store/out-folders.ts'
import type { CaseBisectRequest, CommitPlan } from './bisect-case.ts'

const RUNS = { real: 32, simulated: 256 }

const { detectionTime, repairTime, toleratedPause, retention, warmup, seed, jobs, resume, out } =
  checkOptions

/** The options that `bisect` has only for a case. */
export const caseOptions = {
  case: caseAmong(NAMED_CASES)(
    'Find the commit at which this conformance case starts or stops failing. random first searches BAD for a failure that GOOD lacks.',
    { placeholder: '<case>' },
  ),
  schedule: {
    ...checkOptions.schedule,
    summary: 'Follow the failure of a schedule that the random case has stored.',
  },
  budget: {
    ...checkOptions.budget,
    summary: 'With --case random: the longest search for a failure (default: 3m).',
  },
  simulate: toggle('With --case: run the case on virtual time. For memberlist and foca.'),
  runs: integer(
    `With --case: the most runs per commit (default: ${RUNS.real}, or ${RUNS.simulated} with --simulate). A rare failure needs more.`,
    { min: 8, max: 10_000 },
  ),
  detectionTime,
  repairTime,
  toleratedPause,
  retention,
}

const { build, start, network } = methodOptions
const allOptions = {
  ...caseOptions,
  ...protocolOptions,
  build,
  start,
  network,
  warmup,
  seed,
  jobs,
  resume,
  out,
}

export async function performCaseBisect(
  range: Pick<CaseBisectRequest, 'good' | 'bad' | 'repositoryFolder'>,
  owner: MeasurementHandle,
  session: Session,
): Promise<{ readonly result: Bisection; readonly folder: string }> {
  const conflict = Object.keys(owner.input).find((name) => !(name in allOptions))
  if (conflict !== undefined)
    refuse(
      `--${flagName(conflict)} cannot be used with --case`,
      'A case chooses its own members, faults and duration.',
    )
  const given = readOptions(allOptions, owner.input)
  const { case: _, ...commonOptions } = given
  const name = given.case ?? RANDOM
  if (name !== RANDOM && (given.schedule ?? given.budget) !== undefined)
    refuse(`--schedule and --budget do not apply to --case ${name}`, 'They are for --case random.')
  const random = name === RANDOM ? await import('../../check/random/plan-search.ts') : undefined
  const schedule =
    given.schedule === undefined ? undefined : await random?.readSchedule(given.schedule)
  refuseImpossibleGuarantees(commonOptions)
  if (given.simulate && given.jobs !== undefined) refuse('--jobs does not apply to --simulate')
  const { seed, jobs, out } = withDefaults(allOptions, given)
  owner.pin({ seed })
  const { bisectCase } = await import('./bisect-case.ts')
  const context = await session.experimentContext()
  const needsNamespaces = name === RANDOM || given.network === 'virtual'
  if (!given.simulate && context.executor === undefined && needsNamespaces) await requireNetwork()
  return await bisectCase({
    ...range,
    ...context,
    ...foldersOf(out),
    owner,
    name,
    runs: given.runs ?? RUNS[given.simulate ? 'simulated' : 'real'],
    resumed: owner.resumed?.folder,
    ...(random && { random: { schedule, budgetMs: given.budget ?? random.BUDGET_MS } }),
    planFor: (revision, followed = schedule) =>
      planFor(
        range.repositoryFolder,
        revision,
        name,
        { ...commonOptions, seed, jobs },
        context,
        followed,
      ),
  })
}

async function planFor(
  folder: string,
  revision: Revision,
  name: CaseName | typeof RANDOM,
  given: Omit<Given<typeof allOptions>, 'case'> &
    Pick<CommitPlan, 'jobs'> & { readonly seed: number },
  context: Context,
  followed: Schedule | undefined,
): Promise<CommitPlan> {
  const { buildCommit } = await import('../../check/open-base.ts')
  const { simulationOf } = await import('../../check/plan.ts')
  const { needsBothBuilds, randomSettings, randomSide } = await import(
    '../../check/random/plan-search.ts'
  )
  const requested = settingsRequest(given)
  const settings = {
    ...(name === RANDOM ? randomSettings(requested, followed) : requested),
    simulate: given.simulate,
  }
  const building = { ...context, project: projectFrom(given) }
  const { build, subject, run } = await buildCommit(folder, revision, settings, building)
  const simulation = run.simulator && simulationOf({ ...run.simulator, notes: [] }, 1)
  const unmodelled = name === RANDOM ? undefined : simulation?.unmodelled[name]
  if (unmodelled !== undefined)
    refuse(`${name} cannot be simulated. ${unmodelled}`, 'Leave out --simulate.')
  // The user asked about this case, so it is judged even if the subject is exempt from it.
  const guaranteed = name === RANDOM ? [] : [name]
  const { warmupMs, ...expectations } = expectationsOf({ ...given, guaranteed }, subject)
  const unchecked = needsBothBuilds(subject, followed)
    ? await buildCommit(folder, revision, { ...settings, checked: false }, building)
    : undefined
  const asked = { programs: [run.program], network: given.network, cases: [name], named: [name] }
  const isOnThisMachine = !given.simulate && context.executor === undefined
  const onLoopback = isOnThisMachine ? await planLoopback(asked, context.observer) : undefined
  const side = randomSide(run, subject, given, unchecked?.run)
  return {
    ...expectations,
    run: { ...run, seed: given.seed, warmupMs },
    simulation,
    onLoopback,
    jobs: given.jobs,
    build,
    side,
  }
}
