/** The plan of a new survey, on disk before anything runs. */

import { join } from 'node:path'
import { maskCommand } from '../../machine/credentials.ts'
import { UserError } from '../../machine/errors.ts'
import { newId } from '../../records/store/run-id.ts'
import {
  type StoredSurvey,
  type SurveyPlan,
  writeSurveyPlan,
} from '../../records/store/survey-store.ts'

export async function planSurvey(
  plan: Omit<SurveyPlan, 'schemaVersion' | 'id' | 'startedAt'>,
  resultsDir: string,
): Promise<StoredSurvey> {
  const startedAt = new Date()
  const id = newId(plan.command === 'simulate' ? 'simulate' : 'survey', startedAt, Math.random)
  const survey: StoredSurvey = {
    folder: join(resultsDir, id),
    plan: {
      schemaVersion: 1,
      id,
      startedAt: startedAt.toISOString(),
      ...plan,
      args: plan.args.map(maskCommand),
      points: plan.points.map((point) => ({ ...point, side: maskCommand(point.side) })),
    },
  }
  await writeSurveyPlan(survey)
  return survey
}

/** To go on with it, and have so many runs of each point; where settings are looked for, at most so many of those that come. */
export async function replanRuns(survey: StoredSurvey, runs: number): Promise<StoredSurvey> {
  const { id, rounds, wish } = survey.plan
  if (wish === undefined && runs < rounds) {
    throw new UserError(`${id} was started with ${rounds} runs, and cannot have fewer`, {
      suggestion: 'Leave out --runs, or ask for more.',
      exitCode: 2,
    })
  }
  const more = { ...survey, plan: { ...survey.plan, rounds: runs } }
  await writeSurveyPlan(more)
  return more
}

/**
 * Updates which sides are available. All runs of a point must be of one source, so a branch that has moved or a
 * version that was upgraded is refused.
 */
export async function resumeSurvey(
  { folder, plan }: StoredSurvey,
  now: SurveyPlan['points'],
): Promise<StoredSurvey> {
  const points = plan.points.map((point, index) => {
    const { checkout, unavailable } = now[index] ?? {}
    if (unavailable !== undefined || point.checkout === undefined || point.checkout === checkout) {
      return { ...point, checkout: point.checkout ?? checkout, unavailable }
    }
    throw new UserError(`${point.side} has changed since ${plan.id} was started`, {
      suggestion: `It was ${point.checkout}. Restore that version, or start again without --resume.`,
      exitCode: 2,
    })
  })
  const survey = { folder, plan: { ...plan, points } }
  await writeSurveyPlan(survey)
  return survey
}
