/** `check`: the function behind both the command and the library. */

import { isDeepStrictEqual } from 'node:util'
import { junitXml } from '../../analysis/check/report/junit.ts'
import { CASE_MEMBERS, CASE_NAMES, RANDOM } from '../../analysis/conformance/guarantees.ts'
import { findingsOfCommits } from '../../analysis/metrics/commit-settings.ts'
import { refuseUnwritable } from '../machine/files/writable.ts'
import { type Input, readOptions, refuse, withDefaults } from '../machine/option.ts'
import type { Context } from '../measurements/experiment/engine.ts'
import { MeasurementHandle, type MeasurementKind } from '../measurements/measurement.ts'
import type { Session } from '../measurements/session.ts'
import { requireNetwork } from '../measurements/sides/network-needs.ts'
import { exportTo } from '../pages/export-file.ts'
import { settingsRequest } from '../run/options/protocol.ts'
import { openMeasured } from '../run/options/subject.ts'
import { foldersOf } from '../store/out-folders.ts'
import { CHECK_FILE, findMeasurement } from '../store/recorded-folders.ts'
import { resolveSubject } from '../subjects/default-subject.ts'
import { ALL_REPORTS, requireReports } from '../subjects/membership-reports.ts'
import { pinnedSpec } from '../subjects/pinned-spec.ts'
import type { SettingsRequest } from '../subjects/settings.ts'
import type { Subject } from '../subjects/subject.ts'
import type { WrittenCheck } from './check.ts'
import { planLoopback } from './loopback-cases.ts'
import type { OpenedBase } from './open-base.ts'
import {
  ALL,
  checkOptions,
  commandLine,
  expectationsOf,
  type GivenOptions,
  NAMED_CASES,
  refuseContradictions,
  SEEDS,
} from './options.ts'
import type { CheckPlan } from './plan.ts'

type CheckedSubject = Subject & { readonly run: Omit<CheckPlan['run'], 'seed' | 'warmupMs'> }

const CHECK: MeasurementKind = {
  command: 'check',
  find: (name, resultsDir) => findMeasurement(name, resultsDir, CHECK_FILE),
}

export async function performCheck(
  subjectArgument: string | undefined,
  callerInput: Input,
  session: Session,
): Promise<WrittenCheck> {
  await using owner = await MeasurementHandle.open(
    CHECK,
    subjectArgument === undefined ? [] : [subjectArgument],
    callerInput,
  )
  const note = (text: string): void => session.note(text)
  const { input } = owner
  const given = readOptions(checkOptions, input)
  const spec =
    owner.resumed || given.simulate
      ? owner.subject(note)
      : (await resolveSubject(subjectArgument, input, note)).spec
  if (spec !== undefined) owner.args = [spec]
  const { junit, seed, jobs, attempts, out } = withDefaults(checkOptions, given)
  owner.pin({ seed })
  if (NAMED_CASES.some((name) => name === spec)) {
    refuse(`${spec} is a case, not an implementation`, `Did you mean --case ${spec}?`)
  }
  refuseContradictions(given)
  if (junit !== undefined) await refuseUnwritable(junit, '--junit')
  const context = { ...(await session.experimentContext()), owner }
  const isOnThisMachine = !given.simulate && context.executor === undefined
  const named = given.case ?? (given.schedule === undefined ? [ALL] : [])
  const cases = CASE_NAMES.filter((name) => named.includes(name) || named.includes(ALL))
  const hasRandom = named.includes(RANDOM) || given.schedule !== undefined
  if (isOnThisMachine && (hasRandom || given.network === 'virtual')) await requireNetwork()
  const random = hasRandom ? await import('./random/plan-search.ts') : undefined
  const schedule =
    given.schedule === undefined ? undefined : await random?.readSchedule(given.schedule)
  const open = (settings: SettingsRequest) => openSides(spec, given, settings, context, session)
  const plain = settingsRequest(given)
  const drawn = random?.randomSettings(plain, schedule) ?? plain
  const first = await open(cases.length === 0 ? drawn : plain)
  const { subject, simulation, base } = first
  requireReports(subject.program, ALL_REPORTS, 'check')
  if (base !== undefined) owner.pin({ against: base.sha })
  if (random && schedule) {
    // The random case comes last, and would refuse only after the other cases have run.
    const { refuseImpossibleSchedule } = await import('./random/runner.ts')
    const judge = base?.built?.subject ?? subject
    refuseImpossibleSchedule(schedule, random.randomSide(subject.run, judge, given))
  }
  const { warmupMs, ...expectations } = expectationsOf(given, subject)
  const realProcessSpec = spec && simulation ? pinnedSpec(spec, subject.program) : spec
  const programs = [subject, ...(base?.built ? [base.built.subject] : [])].map(
    ({ program }) => program,
  )
  const asked = {
    programs,
    network: given.network,
    named,
    cases: hasRandom ? ([...cases, RANDOM] as const) : cases,
  }
  const onLoopback = isOnThisMachine ? await planLoopback(asked, session) : undefined
  const plan = {
    cases: cases.filter((name) => !onLoopback?.loopback.leftOut.includes(name)),
    onLoopback,
    ...expectations,
    attempts,
    jobs,
    // Beside the random case the budget is that case's alone, as released workflows expect.
    budgetMs: hasRandom ? undefined : given.budget,
    simulation,
    run: { ...subject.run, seed, warmupMs },
    ...foldersOf(out),
    command: commandLine(['check', realProcessSpec], input, ['simulate']),
    resumed: owner.resumed?.folder,
    ...(base && againstPlan(base, given, expectations, seed)),
  }
  const suite = await import('./check.ts')
  const openRandom =
    random &&
    (async () => {
      const sides = cases.length === 0 ? first : await open(drawn)
      const request = { spec, input, given, seed, schedule }
      return await random.randomPlan(sides, () => open({ ...drawn, checked: false }), request)
    })
  const written = await suite.performCheck(plan, context, openRandom)
  if (junit !== undefined) await exportTo(junit, junitXml(written.result))
  return written
}

async function openSides(
  spec: string | undefined,
  given: GivenOptions,
  settings: SettingsRequest,
  context: Context,
  session: Session,
): Promise<
  Awaited<ReturnType<typeof openSubjectToCheck>> & { readonly base: OpenedBase | undefined }
> {
  const { against, simulate } = given
  const openInPlace = () => openSubjectToCheck(spec, given, settings, session)
  if (against === undefined) return { ...(await openInPlace()), base: undefined }
  const { openBase, openWorkingTree } = await import('./open-base.ts')
  const request = { ...settings, simulate }
  const base = await openBase(spec, against, request, context)
  const opened = await openInPlace()
  const { subject, own } = await openWorkingTree(spec, opened.subject, base, request, context)
  // The random case chooses the timers, and draws most other settings.
  const exercisesDefaults = !given.case?.includes(RANDOM) && given.schedule === undefined
  const findings = findingsOfCommits(base.built?.build.executed, own, { exercisesDefaults })
  return { ...opened, subject, base: { ...base, findings } }
}

/** The base's deadlines and exemptions apply to both sides, so that a commit cannot exempt itself. */
function againstPlan(
  { built, ...commit }: OpenedBase,
  given: GivenOptions,
  own: Pick<CheckPlan, 'limits' | 'notGuaranteed'>,
  seed: number,
): Partial<Pick<CheckPlan, 'limits' | 'notGuaranteed' | 'attempts' | 'against'>> {
  if (built === undefined) return { against: commit }
  const { warmupMs, notGuaranteed, ...base } = expectationsOf(given, built.subject)
  const limits = { ...base.limits, leavesBySignal: own.limits.leavesBySignal }
  const exempt = [notGuaranteed, own.notGuaranteed].map((one) => Object.keys(one ?? {}).sort())
  const hasOtherGuarantees = !isDeepStrictEqual([limits, exempt[0]], [own.limits, exempt[1]])
  const { fingerprint } = built.build
  const run = { ...built.run, seed, warmupMs }
  const against = { ...commit, hasOtherGuarantees, base: { ...base, run, fingerprint } }
  return { limits, notGuaranteed, attempts: 1, against }
}

async function openSubjectToCheck(
  spec: string | undefined,
  given: GivenOptions,
  settings: SettingsRequest,
  session: Session,
): Promise<Pick<CheckPlan, 'simulation'> & { readonly subject: CheckedSubject }> {
  const note = (text: string): void => session.note(text)
  if (!given.simulate) return { subject: await openMeasured(spec, given, note, settings) }
  const { simulationOf } = await import('./plan.ts')
  const runs = given.runs ?? SEEDS
  if (spec === undefined || spec === 'swimbench') {
    const agent = await openMeasured(spec, given, note, settings)
    const run = { ...agent.run, isSimulated: true }
    return { subject: { ...agent, run }, simulation: simulationOf(undefined, runs) }
  }
  const { openSimulated } = await import('../cluster/simulation/library/simulated-subject.ts')
  const subject = await openSimulated(spec, {
    ...settings,
    nodes: CASE_MEMBERS,
    note,
  })
  return {
    subject,
    simulation: simulationOf(
      { ...subject.run.simulator, notes: subject.program.notes ?? [] },
      runs,
    ),
  }
}
