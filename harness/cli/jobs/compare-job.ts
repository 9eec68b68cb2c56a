/** `compare`, from arguments to a verdict on two sides, or to a sweep over more. */

import { Args } from '@oclif/core'
import { implementationNamed } from '../../cluster/implementations/registry.ts'
import { isParallel } from '../../compare/blocks/block-run-options.ts'
import { refuseParallel } from '../../compare/blocks/refuse-parallel.ts'
import { UserError } from '../../machine/errors.ts'
import type { StoredSurvey } from '../../records/store/survey-store.ts'
import { shownOn } from '../command-line/live-page.ts'
import { settingsFrom } from '../flags/cluster-flags.ts'
import { compareFlags, judgingFrom, questionFrom } from '../flags/compare-flags.ts'
import { blockRunOptionsFrom, saysHow } from '../flags/measure-flags.ts'
import { foldersOf } from '../flags/run-flags.ts'
import { flagsOfOwnScenario } from '../flags/scenario-flags.ts'
import { type CompareFlags, pointsFrom } from '../flags/survey-flags.ts'
import type { Frontend } from './frontend.ts'
import { type ComparisonOutcome, type SweepOutcome, sweepOutcome } from './outcome.ts'
import { parseArguments } from './parse-arguments.ts'

/** The live page is read-only: a fault injected into one side would bias the comparison. */
const READ_ONLY = { command: 'compare', hasHands: false }

export const compareArgs = {
  sides: Args.string({
    description:
      'BASE and CANDIDATE (default: the working tree), or more sides to measure interleaved. Each is a git ref, an implementation (as for run), a run id or record, a folder or glob of runs, or label=file for samples from another tool.',
    multiple: true,
    ignoreStdin: true,
  }),
}

export async function compareJob(
  argv: readonly string[],
  frontend: Frontend,
): Promise<ComparisonOutcome | SweepOutcome> {
  const { args, flags, metadata } = await parse(argv)
  const resumed = await sweepToResume(flags)
  const [base, candidate, ...others] = args.sides ?? []
  if (resumed !== undefined || others.length > 0 || flags.sweep !== undefined) {
    return await sweep(resumed?.plan.args ?? argv, flags, resumed, frontend)
  }
  const question = questionFrom({ base, candidate }, flags)
  const display = await frontend.blocksDisplay(flags)
  const page = await frontend.livePage(flags, READ_ONLY)
  const { compare } = await import('../../compare/comparison/compare.ts')
  const report = await compare(
    {
      ...question,
      blocks: flags.blocks,
      seed: flags.seed,
      runOptions: await blockRunOptionsFrom(flags),
      isParticular: saysHow(flags, metadata.flags),
      settingsFor: (implementation) => settingsFrom(flags, implementation),
      resumeFrom: flags.resume,
      signal: frontend.signal,
      observer: shownOn(page, display),
    },
    judgingFrom(flags),
    { html: flags.html, markdown: flags.markdown, csv: flags.csv },
  )
  return { kind: 'comparison', result: report.findings.comparison, flags, report }
}

/** `argv` started the sweep; `asked` are the flags of this call, which differ when it is resumed. */
async function sweep(
  argv: readonly string[],
  asked: CompareFlags,
  resumed: StoredSurvey | undefined,
  frontend: Frontend,
): Promise<SweepOutcome> {
  const { signal } = frontend
  const { args, flags } = await parse(argv)
  const read = async (more: readonly string[]) => (await parse([...argv, ...more])).flags
  const points = await pointsFrom(args.sides ?? [], flags, argv, read, (text) =>
    frontend.note(text),
  )
  const jobs = asked.jobs ?? flags.jobs
  if (isParallel({ jobs }) !== isParallel(flags)) {
    throw new UserError('a sweep cannot mix serial and parallel runs', {
      suggestion: 'Resume it without --jobs, or start again without --resume.',
      exitCode: 2,
    })
  }
  for (const { runOptions } of points)
    await refuseParallel(runOptions, { metrics: [], hasLivePage: asked.ui })
  const display = await frontend.sweepDisplay(asked, points)
  const { buildPoints, measureSurvey } = await import('../../compare/survey/measure-survey.ts')
  const { planSurvey, resumeSurvey } = await import('../../compare/survey/plan-survey.ts')
  const built = await buildPoints(points, signal, display)
  const plan = {
    command: 'compare' as const,
    args: [...argv],
    seed: flags.seed,
    rounds: flags.blocks,
    points: built.map(({ side, settings, build, unavailable }) => ({
      side,
      settings,
      checkout: build?.revision.checkout,
      unavailable,
    })),
  }
  const survey = resumed
    ? await resumeSurvey(resumed, plan.points)
    : await planSurvey(plan, foldersOf(asked.out).resultsDir)
  const page = await frontend.livePage(asked, READ_ONLY)
  const problems = await measureSurvey(survey, built, signal, shownOn(page, display), jobs)
  if (signal.aborted) display.note(`To continue: --resume ${survey.plan.id}`)
  return await sweepOutcome(survey, problems, asked, signal)
}

async function parse(argv: readonly string[]) {
  const shapes = { ...compareFlags, ...(await flagsOfOwnScenario(argv, compareFlags)) }
  const parsed = await parseArguments(argv, shapes, compareArgs)
  const { args, flags, metadata } = parsed
  if (metadata.flags['warmup']?.setFromDefault !== true) return parsed
  // All sides get the longest warm-up that any of them needs, so that their runs stay comparable.
  const needed = (args.sides ?? []).map((side) => implementationNamed(side)?.warmupMs ?? 0)
  return { ...parsed, flags: { ...flags, warmup: Math.max(flags.warmup, ...needed) } }
}

/** Undefined without --resume, and when it names a comparison of two sides. */
async function sweepToResume({ resume, out }: CompareFlags): Promise<StoredSurvey | undefined> {
  if (resume === undefined) return undefined
  const { holdsSurvey, findSurvey } = await import('../../records/store/survey-store.ts')
  const { resultsDir } = foldersOf(out)
  return (await holdsSurvey(resume, resultsDir))
    ? findSurvey(resume, resultsDir, 'compare')
    : undefined
}
