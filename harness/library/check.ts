/** `check`: its options, and the function behind both the command and the library. */
import { basename, dirname } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { CASE_MEMBERS, CASE_NAMES, RANDOM } from '../../analysis/conformance/guarantees.ts'
import { limitsOf, type StatedGuarantees } from '../../analysis/conformance/limits.ts'
import { shellWord } from '../../analysis/formatting/shell-word.ts'
import { junitXml } from '../../analysis/reports/check/junit.ts'
import type { WrittenCheck } from '../check/check.ts'
import type { CheckPlan } from '../check/plan.ts'
import type { RandomPlan } from '../check/random/random-case.ts'
import { closest } from '../machine/closest.ts'
import { maskCommand } from '../machine/credentials.ts'
import { refuseUnwritable } from '../machine/files/writable.ts'
import { writeWhole } from '../machine/files/write.ts'
import {
  duration,
  flagName,
  type Given,
  type Input,
  integer,
  type Option,
  optionType,
  readOptions,
  refuse,
  repeatable,
  text,
  toggle,
  withDefaults,
} from '../machine/option.ts'
import { foldersOf } from '../records/store/out-folders.ts'
import { CHECK_FILE, findMeasurement } from '../records/store/recorded-folders.ts'
import { directOptions } from '../run/run-options.ts'
import type { Adapter } from '../subjects/adapter.ts'
import { leaveSignalOf } from '../subjects/from-adapter.ts'
import { pinnedSpec } from '../subjects/pinned-spec.ts'
import type { SettingsRequest } from '../subjects/settings.ts'
import type { Subject } from '../subjects/subject.ts'
import { swimGuarantees } from '../subjects/swim-guarantees.ts'
import type { BuiltCommit, OpenedBase } from './check-base.ts'
import { MeasurementHandle, type MeasurementKind } from './measurement.ts'
import { jobs, out } from './options/common.ts'
import { protocolOptions, settingsRequest } from './options/protocol.ts'
import { flagWords } from './options/recorded-command.ts'
import type { Session } from './session.ts'
import { openMeasured } from './subject.ts'

const GUARANTEE = { group: 'guarantee' }
const SEEDS = 20
const NOT_REPEATED = 'case budget schedule seed jobs attempts simulate runs junit out resume'.split(
  ' ',
)
const SYNC_INTERVAL_MS = 10_000
const SWIM_EXEMPTIONS = {
  'udp-blocked': 'SWIM does not require a TCP fallback. --guaranteed udp-blocked requires it.',
  'long-partition':
    'SWIM does not reconnect to dead members. --guaranteed long-partition requires it.',
}

const NO_LEAVE_EXEMPTION = {
  'graceful-leave': "The adapter has no graceful leave (leave: 'none').",
}

const ALL = 'all'
export const NAMED_CASES = [...CASE_NAMES, RANDOM] as const

export function caseAmong<Name extends string>(names: readonly Name[]) {
  return optionType((quoted): Name => {
    const text = quoted.replace(/^(["'])(.*)\1$/, '$2')
    const name = names.find((one) => one === text)
    if (name !== undefined) return name
    const partialMatches = names.filter((one) => text.length > 2 && one.includes(text))
    const closestName = partialMatches.join(' or ') || closest(text, names)
    return refuse(
      `unknown case ${JSON.stringify(text)}`,
      closestName ? `Did you mean ${closestName}?` : `Cases: ${names.join(', ')}.`,
    )
  })
}

function cases<Name extends string>(
  names: readonly Name[],
  summary: string,
  details = {},
): Option<Name[]> {
  return repeatable(caseAmong(names)(summary, { placeholder: '<case>', ...details }), /\s*,\s*/)
}

export const checkOptions = {
  case: cases(
    [...NAMED_CASES, ALL],
    'Run only this case. Repeatable. The default is all, which is every case but random.',
  ),
  budget: duration('The longest time to spend on the random case, without builds (default: 3m).'),
  schedule: text('Repeat a schedule that the random case has stored.', { placeholder: '<file>' }),
  against: text(
    'Fail only for failures that this commit does not have. Its deadlines and exemptions apply.',
    { placeholder: '<commit>' },
  ),
  seed: directOptions.seed,
  jobs: { ...jobs, default: 'auto' },
  attempts: integer('Total runs of a failing case, to show how reproducible the failure is.', {
    default: 3,
    min: 1,
    max: 100,
  }),
  simulate: toggle(
    'Run each case on virtual time with many seeds, instead of on real processes. For memberlist, foca and the built-in agent.',
  ),
  runs: integer(`With --simulate: seeds per case (default: ${SEEDS}). With --schedule: its runs.`, {
    min: 1,
    max: 10_000,
  }),
  junit: text('Write the results as JUnit XML.', { placeholder: '<file>' }),
  resume: text('Continue an interrupted check: its id, or `latest`.', { placeholder: '<id>' }),
  out,
  detectionTime: duration('Deadline for all members to declare a silent member dead.', GUARANTEE),
  repairTime: duration('Deadline for views to converge after a join or a fault.', GUARANTEE),
  toleratedPause: duration(
    'Length of a pause that must not get a member declared dead.',
    GUARANTEE,
  ),
  retention: duration(
    'How long members keep contacting, or gossiping about, a departed member.',
    GUARANTEE,
  ),
  warmup: duration('Time that a new cluster needs before the first fault.', GUARANTEE),
  guaranteed: cases(CASE_NAMES, 'Require a case that is exempt by default. Repeatable.', GUARANTEE),
  notGuaranteed: cases(
    CASE_NAMES,
    'Exempt a case that the design does not promise to pass. Repeatable.',
    GUARANTEE,
  ),
  ...protocolOptions,
}

type CheckedSubject = Subject & { readonly run: Omit<CheckPlan['run'], 'seed' | 'warmupMs'> }
type GivenOptions = Given<typeof checkOptions>

const CHECK: MeasurementKind = {
  command: 'check',
  options: checkOptions,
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
  const spec = owner.subject((text) => session.note(text))
  const { input } = owner
  const given = readOptions(checkOptions, input)
  const { junit, seed, jobs, attempts, out } = withDefaults(checkOptions, given)
  owner.pin({ seed })
  if (NAMED_CASES.some((name) => name === spec)) {
    refuse(`${spec} is a case, not an implementation`, `Did you mean --case ${spec}?`)
  }
  refuseContradictions(given)
  if (junit !== undefined) await refuseUnwritable(junit, '--junit')
  const context = { ...(await session.experimentContext()), owner }
  const named = given.case ?? (given.schedule === undefined ? [ALL] : [])
  const cases = CASE_NAMES.filter((name) => named.includes(name) || named.includes(ALL))
  const hasRandom = named.includes(RANDOM) || given.schedule !== undefined
  const random = hasRandom ? await import('./random-case.ts') : undefined
  const schedule =
    given.schedule === undefined ? undefined : await random?.readSchedule(given.schedule)
  const open = async (isRandom: boolean) => {
    const settings =
      (isRandom && random?.randomSettings(settingsRequest(given))) || settingsRequest(given)
    const base =
      given.against === undefined
        ? undefined
        : await (await import('./check-base.ts')).openBase(
            spec,
            given.against,
            { ...settings, simulate: given.simulate },
            context,
          )
    const opened = await openSubjectToCheck(spec, given, settings, session)
    // The subject's build may have replaced a file that the base runs.
    await base?.built?.build.confirm?.()
    return { ...opened, base }
  }
  const first = await open(cases.length === 0)
  const { subject, simulation, base } = first
  if (base !== undefined) owner.pin({ against: base.sha })
  const { warmupMs, ...expectations } = expectationsOf(given, subject)
  const realProcessSpec = spec && simulation ? pinnedSpec(spec, subject.program) : spec
  const plan = {
    cases,
    ...expectations,
    attempts,
    jobs,
    simulation,
    run: { ...subject.run, seed, warmupMs },
    ...foldersOf(out),
    command: suiteCommand(realProcessSpec, input),
    resumed: owner.resumed?.folder,
    ...(base && againstPlan(base, given, expectations, seed)),
  }
  const suite = await import('../check/check.ts')
  const openRandom =
    random &&
    (async (): Promise<RandomPlan> => {
      const { subject: own, base: other } = cases.length === 0 ? first : await open(true)
      const judge = other?.built?.subject ?? own
      const sideOf = ({ run }: Pick<BuiltCommit, 'run'>) =>
        random.randomSide(run, judge, (one) => expectationsOf(given, one), given.warmup)
      const commit = sideOf(own)
      if (schedule) random.refuseImpossibleSchedule(schedule, commit)
      return {
        commit,
        base: other?.built && sideOf(other.built),
        seed,
        budgetMs: given.budget ?? random.BUDGET_MS,
        replay: schedule && { schedule, runs: given.runs ?? random.replaysOf(schedule) },
        commands: randomCommands(spec, input, given),
      }
    })
  const written = await suite.performCheck(plan, context, openRandom)
  if (junit !== undefined)
    await writeWhole(dirname(junit), basename(junit), junitXml(written.result))
  return written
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

/** The deadlines, exemptions and warm-up with which the subject's cases run. */
export function expectationsOf(
  given: GivenOptions,
  subject: Subject,
): Pick<CheckPlan, 'limits' | 'notGuaranteed'> & { readonly warmupMs: number } {
  const adapter = subject.program.adapted?.adapter
  const guarantees = statedGuarantees(given, subject, adapter)
  const leavesBySignal = adapter !== undefined && leaveSignalOf(adapter) !== undefined
  return {
    limits: limitsOf(guarantees, subject.protocol.probeIntervalMs, leavesBySignal),
    notGuaranteed: guarantees.notGuaranteed,
    warmupMs: given.warmup ?? guarantees.warmupMs ?? subject.warmupMs,
  }
}

async function openSubjectToCheck(
  spec: string | undefined,
  given: GivenOptions,
  settings: SettingsRequest,
  session: Session,
): Promise<Pick<CheckPlan, 'simulation'> & { readonly subject: CheckedSubject }> {
  const note = (text: string): void => session.note(text)
  if (!given.simulate) return { subject: await openMeasured(spec, given, note, settings) }
  const { simulationOf } = await import('../check/plan.ts')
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

/**
 * Returns the command that repeats this check. It omits the options that repeating a single case replaces or does not
 * need.
 */
function suiteCommand(spec: string | undefined, input: Input): string {
  return commandLine(['check', spec], input, NOT_REPEATED)
}

function randomCommands(
  spec: string | undefined,
  input: Input,
  { against, simulate }: GivenOptions,
): RandomPlan['commands'] {
  const omitted = [...NOT_REPEATED.filter((name) => !simulate || name !== 'simulate'), 'against']
  const start = spec === '.' || spec === undefined ? [] : ['--start', spec]
  const unknownToBisect = ['guaranteed', 'notGuaranteed']
  return {
    check: commandLine(['check', spec], input, omitted),
    bisect:
      against &&
      commandLine(['bisect', against, 'HEAD', ...start], input, [...omitted, ...unknownToBisect]),
  }
}

function commandLine(
  words: readonly (string | undefined)[],
  input: Input,
  omitted: readonly string[],
): string {
  const repeated = Object.entries(input).filter(([name]) => !omitted.includes(name))
  return ['swimbench', ...words, ...flagWords(checkOptions, Object.fromEntries(repeated))]
    .flatMap((word) => (word === undefined ? [] : shellWord(maskCommand(word))))
    .join(' ')
}

function refuseContradictions(given: GivenOptions): void {
  const hasRandom = given.case?.includes(RANDOM) === true || given.schedule !== undefined
  if (given.budget !== undefined && !hasRandom)
    refuse('--budget needs --case random', 'The other cases run until they are decided.')
  if (given.budget === 0) refuse('--budget must be above zero')
  if (given.runs !== undefined && !given.simulate && given.schedule === undefined) {
    refuse('--runs needs --simulate', 'On real processes, --attempts repeats a failing case.')
  }
  for (const name of ['attempts', 'jobs'] as const) {
    if (given.simulate && given[name] !== undefined)
      refuse(`--${name} does not apply to --simulate`, '--runs sets the number of seeds per case.')
  }
  if (given.against !== undefined && given.attempts !== undefined)
    refuse(
      '--attempts does not apply to --against',
      'A failure is repeated until it can be attributed.',
    )
  refuseImpossibleGuarantees(given)
}

export function refuseImpossibleGuarantees(given: GivenOptions): void {
  for (const name of ['detectionTime', 'repairTime', 'toleratedPause'] as const) {
    if (given[name] === 0) refuse(`--${flagName(name)} must be above zero`)
  }
  if ((given.toleratedPause ?? 0) >= (given.detectionTime ?? Number.POSITIVE_INFINITY)) {
    refuse('--tolerated-pause must be shorter than --detection-time')
  }
  const contradictoryCase = given.guaranteed?.find((name) => given.notGuaranteed?.includes(name))
  if (contradictoryCase !== undefined)
    refuse(`${contradictoryCase} cannot be both --guaranteed and --not-guaranteed`)
}

/** Options override the subject's guarantees, which replace the defaults. */
export function statedGuarantees(
  given: GivenOptions,
  { guarantees, protocol }: Pick<Subject, 'guarantees' | 'protocol'>,
  adapter?: Adapter,
): StatedGuarantees {
  const base: StatedGuarantees = guarantees ?? {
    ...swimGuarantees(protocol),
    toleratedOutageMs: undefined,
    syncIntervalMs: Math.min(SYNC_INTERVAL_MS, given.repairTime ?? SYNC_INTERVAL_MS),
    notGuaranteed: SWIM_EXEMPTIONS,
  }
  const cannotLeave = adapter !== undefined && leaveSignalOf(adapter) === 'none'
  const notGuaranteed = { ...(cannotLeave && NO_LEAVE_EXEMPTION), ...base.notGuaranteed }
  for (const name of given.guaranteed ?? []) delete notGuaranteed[name]
  for (const name of given.notGuaranteed ?? [])
    notGuaranteed[name] = 'Declared with --not-guaranteed.'
  return {
    ...base,
    detectionMs: given.detectionTime ?? base.detectionMs,
    repairMs: given.repairTime ?? base.repairMs,
    toleratedOutageMs: given.toleratedPause ?? base.toleratedOutageMs,
    retentionMs: given.retention ?? base.retentionMs,
    notGuaranteed,
  }
}
