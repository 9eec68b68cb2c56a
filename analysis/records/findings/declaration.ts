/** What the declaration of a kind of finding says, and the policies that several kinds share. */
import type { FailedRun } from '../failures.ts'

/** Only the subject's findings count against it. `user` stands for the options, the input files and Ctrl-C. */
export type AtFault = 'subject' | 'machine' | 'swimbench' | 'user'

/** What a finding does to the result that has it: `fail` gives ✗, `deny` gives !, and `none` leaves the ✓. */
export type Effect = 'fail' | 'deny' | 'none'

/**
 * What the finding of one run does to a command that makes many runs.
 *
 * - `fail`: the run's values are not used, and it counts against the subject.
 * - `count`: its values are used, and it counts against the subject.
 * - `weigh`: it is ordinary, and counts only against a side that has it more often than the other. A plain comparison
 *   ignores it; `--all`, `--against` and `bisect --error` attribute it.
 * - `discard`: its values are not used. Its other findings still count.
 * - `void`: its values are not used, and the kinds that are declared after this one do not count, because it may have
 *   caused them. A crash report, a race and a violation always count.
 * - `deny`: its values are used, but the command's result gets no ✓.
 */
export type TrialEffect = Effect | 'count' | 'weigh' | 'discard' | 'void'

/** `check` stands for every conformance case, the random one included, and for their bisection. */
export const COMMANDS = ['run', 'compare', 'bisect', 'check', 'sweep', 'field'] as const
export type Command = (typeof COMMANDS)[number]

/**
 * How a report shows a finding.
 *
 * - `warning`: we saw something that undermines the result. It has a `!` and its remedy.
 * - `scope`: the command did not measure something. All of these share one line, without a mark.
 * - `machine`: a condition of the machine, without a mark. A summary has only the most telling one.
 * - `limit`: it could be said of any run, so only the full report has it.
 */
export type Display = 'warning' | 'scope' | 'machine' | 'limit'

export type Policy = {
  readonly effect: Effect
  /** The default is `warning`. */
  readonly display?: Display
  /** A command that is not listed takes `others`, and without that ignores the finding. */
  readonly inTrials?: Readonly<Partial<Record<Exclude<Command, 'run'> | 'others', TrialEffect>>>
  /** Why the default does not apply. */
  readonly because: string
}

export type Declaration = {
  readonly fault: AtFault
  /** One sentence for the manual. The code that finds it words the message, which has the figures. */
  readonly meaning: string
  readonly policy: Policy
  /** Further codes under which released files store this kind. `*` stands for any text. */
  readonly storedAs?: readonly string[]
  /** The clause for a headline, if the message is too long for one. */
  readonly summary?: string
  /** For a failure other than an exit: what a side did, as in `the candidate hung`. */
  readonly predicate?: string
  /** The group under which stored results count that failure. The default is `convergence`. */
  readonly countedAs?: FailedRun['name']
  /** The first words of a failure's signature. Stored schedules and checks contain them, so they never change. */
  readonly label?: string
  /** A process or one of its threads ended. */
  readonly isCrash?: true
  /** The member reports it and keeps running, so nothing else excuses it. */
  readonly isReported?: true
  /** The failure ends a run or takes a member out of it, so that other failures cannot appear. */
  readonly hidesOthers?: true
  /** Prefixes of the ids of the metrics that it leaves unknown in a run that is otherwise usable. */
  readonly spoils?: readonly string[]
}

/** The default. */
export const DENIES: Policy = {
  effect: 'deny',
  inTrials: { others: 'deny' },
  because: 'The result is not clean, which is the default for whatever was noticed',
}

export const FAILS: Policy = {
  effect: 'fail',
  inTrials: { others: 'fail' },
  because: 'The subject is broken or worse',
}

export const SCOPE: Policy = {
  effect: 'none',
  display: 'scope',
  because: 'It names something that was not measured, and that the headline does not claim',
}

export const LIMIT: Policy = {
  effect: 'none',
  display: 'limit',
  because: 'It is a limit of the method, and no fault of this measurement',
}

export const MACHINE_NOTE: Policy = {
  effect: 'none',
  display: 'machine',
  because: 'It is a note about the machine, and says nothing about the subject',
}

export const METHOD_NOTE: Policy = {
  effect: 'none',
  because: 'It says how to read the figures, which allow for it',
}

export const DETAILS_ONLY: Policy = {
  effect: 'none',
  because: 'It affects only raw data, pages or explanations, and no figure that is judged',
}

export const JUDGED_ELSEWHERE: Policy = {
  effect: 'none',
  because: 'It explains missing evidence or another finding, which has the effect',
}

type More = Omit<Declaration, 'fault' | 'meaning' | 'policy'>

/** Keeps the literal types of `storedAs`, from which the closed type of codes is derived. */
function declarerFor(fault: AtFault) {
  return <const Extra extends More = Record<never, never>>(
    meaning: string,
    policy: Policy = DENIES,
    more?: Extra,
  ): Omit<Declaration, keyof More> & NoInfer<Extra> => ({
    fault,
    meaning,
    policy,
    ...(more as Extra),
  })
}

export const ofSubject = declarerFor('subject')
export const ofMachine = declarerFor('machine')
export const ofSwimbench = declarerFor('swimbench')
export const ofUser = declarerFor('user')
