/**
 * Looks for settings with which a simulated cluster does what somebody wants of it. It is a survey whose points are found
 * on the way, so what is finished is kept, and it goes on where it was interrupted.
 */
import { isDeepStrictEqual } from 'node:util'
import { nextTrial } from '../../../analysis/figures/advising/search.ts'
import type { Wish } from '../../../analysis/figures/advising/wish.ts'
import { measuredPoints } from '../../../analysis/figures/survey.ts'
import { ADVICE_RULE, standingText } from '../../../analysis/reports/advice.ts'
import { UserError } from '../../machine/errors.ts'
import {
  type StoredSurvey,
  type SurveyPlan,
  surveyedPoints,
  writeSurveyPlan,
} from '../../records/store/survey-store.ts'
import type { RunOptions } from '../../run/run-options.ts'
import { plannedScenario } from '../../run/scenarios/planned-scenario.ts'
import type { SurveyObserver } from '../survey/perform-survey.ts'
import { planSurvey } from '../survey/plan-survey.ts'
import { simulateSurvey } from '../survey/simulate-survey.ts'
import { type AdvisableSettings, candidatesFor } from './candidates.ts'
import { inOtherWords } from './in-other-words.ts'

export type Advice = { readonly survey: StoredSurvey; readonly problems: readonly string[] }
export interface AdviceObserver extends SurveyObserver {
  /** The rule, and then what came of each of the settings. */
  note(text: string): void
}
type Point = SurveyPlan['points'][number]

export async function planAdvice(
  asked: Pick<SurveyPlan, 'args' | 'seed' | 'rounds'> & { readonly wish: Wish },
  options: RunOptions,
): Promise<StoredSurvey> {
  const { wish, rounds } = asked
  const { nodes, resultsDir } = options
  const { name, crashMs } = await plannedScenario(options)
  if (crashMs === undefined) {
    throw new UserError(`scenario ${name} has no crashes to detect`, {
      suggestion: 'Omit --scenario, or use crash-and-starve.',
      exitCode: 2,
    })
  }
  const candidates = candidatesFor(nodes, wish.withinS * 1000)
  const first = nextTrial(candidates, () => [], wish, rounds)
  if (first === undefined) {
    throw new UserError(
      `no settings let all ${nodes} members detect a crash within the target time`,
      {
        suggestion: 'Allow more time, as in --advise 5s.',
        exitCode: 2,
      },
    )
  }
  const points = [pointOf(first.candidate, first.runs)]
  return planSurvey({ command: 'simulate', ...asked, points }, resultsDir)
}

/** `options`: of every run, but for the settings. */
export async function advise(
  begun: StoredSurvey,
  options: RunOptions,
  observer: AdviceObserver,
): Promise<Advice> {
  const { wish, rounds } = begun.plan
  if (wish === undefined) throw new Error(`${begun.plan.id} was not started with --advise`)
  const candidates = candidatesFor(options.nodes, wish.withinS * 1000)
  observer.note(`${ADVICE_RULE}.`)
  let survey = begun
  for (;;) {
    const { plan } = survey
    const runs = plan.points.map((point) => withSettings(options, settingsOf(candidates, point)))
    const problems = await simulateSurvey(survey, runs, options.signal, observer)
    if (problems.length > 0 || options.signal.aborted) return { survey, problems }
    const points = measuredPoints(await surveyedPoints(survey))
    const recordsOf = (candidate: AdvisableSettings) =>
      points.find((point) => isSame(candidate, point))?.records ?? []
    const next = nextTrial(candidates, recordsOf, wish, rounds)
    const last = points.at(-1)
    if (last !== undefined && !(next && isSame(next.candidate, last))) {
      observer.note(standingText(last, wish))
    }
    if (next === undefined) return { survey, problems }
    const trial = pointOf(next.candidate, next.runs)
    const isNew = !plan.points.some((point) => isSame(point, trial))
    const before = plan.points.map((point) => (isSame(point, trial) ? trial : point))
    survey = { ...survey, plan: { ...plan, points: isNew ? [...before, trial] : before } }
    await writeSurveyPlan(survey)
  }
}

function settingsOf(candidates: readonly AdvisableSettings[], point: Point): AdvisableSettings {
  const found = candidates.find((candidate) => isSame(candidate, point))
  if (found !== undefined) return found
  throw new UserError(
    'this search was started by another version of swimbench, which tried different settings',
    {
      suggestion: 'Start again without --resume.',
      exitCode: 2,
    },
  )
}

function withSettings(options: RunOptions, { preset, protocol }: AdvisableSettings): RunOptions {
  return { ...options, preset, protocol }
}

function isSame(one: Pick<Point, 'settings'>, other: Pick<Point, 'settings'>): boolean {
  return isDeepStrictEqual(one.settings, other.settings)
}

function pointOf(candidate: AdvisableSettings, rounds: number): Point {
  const { settings } = candidate
  return { side: 'swimbench', settings, rounds, inOtherWords: inOtherWords(candidate) }
}
