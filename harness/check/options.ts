/** The options of `check`, and the deadlines and exemptions that follow from them. `bisect --case` shares some. */

import { limitsOf, type StatedGuarantees } from '../../analysis/check/limits.ts'
import { CASE_NAMES, RANDOM } from '../../analysis/conformance/guarantees.ts'
import { shellWord } from '../../analysis/formatting/shell-word.ts'
import { closest } from '../machine/closest.ts'
import { maskCommand } from '../machine/credentials.ts'
import {
  duration,
  flagName,
  type Given,
  type Input,
  integer,
  type Option,
  optionType,
  refuse,
  repeatable,
  text,
  toggle,
} from '../machine/option.ts'
import { flagWords } from '../measurements/recorded-command.ts'
import { jobs, out } from '../run/options/common.ts'
import { protocolOptions } from '../run/options/protocol.ts'
import { directOptions, localNetwork } from '../run/run-options.ts'
import type { Adapter } from '../subjects/adapter.ts'
import { leaveSignalOf } from '../subjects/from-adapter.ts'
import type { Subject } from '../subjects/subject.ts'
import { swimGuarantees } from '../subjects/swim-guarantees.ts'
import type { CheckPlan } from './plan.ts'

const GUARANTEE = { group: 'guarantee' }
export const SEEDS = 20
/** Repeating a single case replaces these options, or does not need them. */
const NOT_REPEATED = 'case budget schedule seed jobs attempts runs junit out resume'.split(' ')
const SYNC_INTERVAL_MS = 10_000
const SWIM_EXEMPTIONS = {
  'udp-blocked': 'SWIM does not require a TCP fallback. --guaranteed udp-blocked requires it.',
  'long-partition':
    'SWIM does not reconnect to dead members. --guaranteed long-partition requires it.',
}

const NO_LEAVE_EXEMPTION = {
  'graceful-leave': "The adapter has no graceful leave (leave: 'none').",
}

export const ALL = 'all'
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
  budget: duration(
    'The longest time to spend, without builds. With the random case it limits only that case (default: 3m). The fixed cases have no default limit.',
  ),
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
  network: localNetwork,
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

export type GivenOptions = Given<typeof checkOptions>

/** The shell command with these words and the options of `input`, except those `omitted`. */
export function commandLine(
  words: readonly (string | undefined)[],
  input: Input,
  omitted: readonly string[],
): string {
  const repeated = Object.entries(input).filter(
    ([name]) => ![...NOT_REPEATED, ...omitted].includes(name),
  )
  return ['swimbench', ...words, ...flagWords(checkOptions, Object.fromEntries(repeated))]
    .flatMap((word) => (word === undefined ? [] : shellWord(maskCommand(word))))
    .join(' ')
}

export function refuseContradictions(given: GivenOptions): void {
  if (given.budget === 0) refuse('--budget must be above zero')
  if (given.runs !== undefined && !given.simulate && given.schedule === undefined) {
    refuse('--runs needs --simulate', 'On real processes, --attempts repeats a failing case.')
  }
  if (given.simulate && given.network !== undefined)
    refuse('--network does not apply to --simulate')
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
