/** The wording of the random case: each failure with its schedule, and what the runs covered. */

import { type Block, type Fact, presentOf } from '../../documents/document.ts'
import { plural } from '../../formatting/format.ts'
import { STEP_KINDS } from '../random/schedule.ts'
import { scheduleText } from '../random/schedule-text.ts'
import type { CaseResult, RandomFailure } from '../result.ts'
import { statusMeaning } from './case-text.ts'

type RandomResult = NonNullable<CaseResult['random']>

const NAMES: Readonly<Record<string, string>> = {
  calls: 'API calls',
  views: 'convergence',
  checks: 'run-time checks',
}

const UNJUDGED = {
  failed: 'ended by a failure',
  cpuShortage: 'short of CPU',
  incomplete: 'incomplete',
  outOfTime: 'cut off by the --budget',
} as const
const PURPOSES = {
  schedules: 'on new schedules',
  failures: 'comparing with the base',
  errors: 'comparing logged errors',
  shrinking: 'shrinking',
} as const

export function failureFacts(failure: RandomFailure): Fact[] {
  const { observed, location, schedule, isShrunk, against } = failure
  const meaning = statusMeaning(against)
  return presentOf<Fact>([
    ['Observed', observed],
    location ? ['Location', location] : undefined,
    [isShrunk ? 'Shortest schedule' : 'Schedule', scheduleText(schedule)],
    ['Repeats', repeatsText(failure)],
    meaning === undefined ? undefined : ['Status', meaning],
  ])
}

function repeatsText({ schedule, against }: RandomFailure): string {
  const { runs = 0, failed = 0 } = schedule.repeats ?? {}
  if (runs > 0) return `in ${failed} of ${plural(runs, 'run')}`
  return against?.base.failed
    ? 'not tried, because the base has it too'
    : 'this schedule was not repeated'
}

export function commandFacts({ repeat, bisect }: RandomFailure): Fact[] {
  return presentOf<Fact>([['Repeat', repeat], bisect === undefined ? undefined : ['Find', bisect]])
}

export function commandBlocks(failure: RandomFailure): Block[] {
  return commandFacts(failure).map(([label, text]) => ({
    kind: 'text',
    text: [label.padEnd('Timeline  '.length), { text, look: 'code' }],
    isUnbroken: true,
  }))
}

/** A pass claims no more than this. */
export function coverageFacts(random: RandomResult): Fact[] {
  const { schedules, judged, exercised, checks, rareErrors } = random
  const missing = [
    ...[...STEP_KINDS, 'views']
      .filter((kind) => !exercised[kind])
      .map((kind) => NAMES[kind] ?? kind),
    ...(checks === null ? ["the language's run-time checks"] : []),
  ]
  const rest = judged < schedules ? `; ${unjudgedText(random)}` : ''
  return presentOf<Fact>([
    ['Judged', `${judged} of ${plural(schedules, 'schedule')} in full${rest}`],
    checks === null ? undefined : ['Checks', checks],
    missing.length === 0 ? undefined : ['Not exercised', missing.join(', ')],
    rareErrors
      ? [
          'Not compared',
          `${plural(rareErrors, 'logged error')}, too rare to tell whether the base has the same`,
        ]
      : undefined,
  ])
}

/** How the runs were made and spent, which only the full report shows. */
export function runFacts({ exercised, features, spent, skippedSteps }: RandomResult): Fact[] {
  const faults = Object.entries(exercised)
    .sort(([, one], [, other]) => other - one)
    .map(([name, runs]) => `${NAMES[name] ?? name} ${runs}`)
  return presentOf<Fact>([
    ['Runs with', faults.join(', ') || 'none'],
    ['Settings', Object.keys(features).sort().join(', ') || 'only the defaults'],
    skippedSteps
      ? ['Skipped', `${plural(skippedSteps, 'step')}, for example because a member was not running`]
      : undefined,
    spent && ['Runs spent', countsText(spent, PURPOSES) || 'none'],
  ])
}

function unjudgedText({ unjudged }: RandomResult): string {
  if (unjudged === undefined) return 'the others crashed, were short of CPU or did not finish'
  return countsText(unjudged, UNJUDGED)
}

function countsText<Key extends string>(
  counts: Record<Key, number>,
  nouns: Record<Key, string>,
): string {
  return (Object.keys(nouns) as Key[])
    .filter((key) => counts[key] > 0)
    .map((key) => `${counts[key]} ${nouns[key]}`)
    .join(', ')
}
