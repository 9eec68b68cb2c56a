/** The wording of the random case: each failure with its schedule, and what the runs covered. */
import { STEP_KINDS } from '../../conformance/random/schedule.ts'
import { scheduleText } from '../../conformance/random/schedule-text.ts'
import type { CaseResult, RandomFailure } from '../../conformance/result.ts'
import { plural } from '../../formatting/format.ts'
import { type Block, type Fact, presentOf } from '../document.ts'

type RandomResult = NonNullable<CaseResult['random']>

const NAMES: Readonly<Record<string, string>> = {
  calls: 'API calls',
  views: 'convergence',
  checks: 'run-time checks',
}

export function failureFacts(failure: RandomFailure): Fact[] {
  const { observed, schedule, isShrunk } = failure
  const { runs = 0, failed = 0 } = schedule.repeats ?? {}
  return [
    ['Observed', observed],
    [isShrunk ? 'Shortest schedule' : 'Schedule', scheduleText(schedule)],
    [
      'Repeats',
      runs === 0 ? 'not tried within the budget' : `in ${failed} of ${plural(runs, 'run')}`,
    ],
  ]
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
  const { schedules, judged, exercised, features, checks } = random
  const counted = (counts: Readonly<Record<string, number>>): string =>
    Object.entries(counts)
      .sort(([, one], [, other]) => other - one)
      .map(([name, runs]) => `${NAMES[name] ?? name} ${runs}`)
      .join(', ') || 'none'
  const missing = [
    ...[...STEP_KINDS, 'views']
      .filter((kind) => !exercised[kind])
      .map((kind) => NAMES[kind] ?? kind),
    ...(checks === null ? ["the language's run-time checks"] : []),
  ]
  const rest = judged < schedules ? '; the others crashed, were short of CPU or did not finish' : ''
  return presentOf<Fact>([
    ['Judged', `${judged} of ${plural(schedules, 'schedule')} in full${rest}`],
    ['Runs with', counted(exercised)],
    [
      'Settings',
      Object.keys(features).length > 0
        ? Object.keys(features).sort().join(', ')
        : 'only the defaults',
    ],
    checks === null ? undefined : ['Checks', checks],
    missing.length === 0 ? undefined : ['Not exercised', missing.join(', ')],
  ])
}
