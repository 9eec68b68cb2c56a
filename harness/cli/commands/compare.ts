/** `swimbench compare`: did it get faster? */
import { Args } from '@oclif/core'
import type { Comparison } from '../../../analysis/records/comparison.ts'
import type { SurveySummary } from '../../compare/survey/write-survey.ts'
import type { StoredSurvey } from '../../records/store/survey-store.ts'
import { comparisonExitCode } from '../command-line/exit-codes.ts'
import { listenForInterruption } from '../command-line/interruption.ts'
import { openLivePage, shownOn } from '../command-line/live-page.ts'
import { SurveyCommand } from '../command-line/survey-command.ts'
import { settingsFrom } from '../flags/cluster-flags.ts'
import { compareFlags, judgingFrom, questionFrom } from '../flags/compare-flags.ts'
import { blockRunOptionsFrom, saysHow } from '../flags/measure-flags.ts'
import { foldersOf } from '../flags/run-flags.ts'
import { type CompareFlags, pointsFrom } from '../flags/survey-flags.ts'

/** Whoever did something to one side would compare that. */
const LOOK = { command: 'compare', hasHands: false }

const SIDE =
  'A commit (a git ref), an implementation (serf, memberlist or a command, as for run), a run (its id or record), a folder or a pattern of runs, or label=file for samples of another tool.'

export default class Compare extends SurveyCommand {
  static override summary = 'Say whether a commit made it faster or slower.'
  static override description =
    `Or that it cannot be said. Compares recorded runs, or measures both commits in turns when one has none. Each commit is built by itself outside the working tree; runs of both alternate in blocks, so that whatever the machine does reaches both. The verdict comes from the primary metrics alone: their 95 % interval over runs, held against the margin. Exit codes: 0 it compared, 99 a regression with --fail-on regression, 3 inconclusive with --fail-on inconclusive, 130 interrupted with finished blocks kept.`
  static override usage = 'compare BASE [CANDIDATE] [FLAGS]'
  static override examples = [
    {
      description: 'Did my changes make it faster?',
      command: '<%= config.bin %> compare HEAD',
    },
    {
      description: 'In a pipeline: measured anew, and a comment for the pull request',
      command:
        '<%= config.bin %> compare main HEAD --measure --fail-on regression --markdown comment.md',
    },
    {
      description: 'Runs that were recorded before',
      command: "<%= config.bin %> compare 'results/before-*' 'results/after-*'",
    },
    {
      description: 'Two commits of a project of your own, whatever it is written in',
      command:
        "<%= config.bin %> compare main my-branch --scenario crash --build 'cargo build --release' --start './target/release/mine --bind {address} --join {seeds}'",
    },
    {
      description: 'Who notices a crash sooner?',
      command: '<%= config.bin %> compare serf memberlist --scenario crash --duration 30s',
    },
    {
      description: 'How fast is each, and how often wrong, while some members are slow?',
      command:
        '<%= config.bin %> compare serf memberlist swimbench --scenario crash-and-starve --nodes 16 --duration 2m --blocks 4',
    },
    {
      description: 'What can this machine tell at all?',
      command: '<%= config.bin %> compare HEAD --aa',
    },
    {
      description: 'Results of another tool, a number a line',
      command: '<%= config.bin %> compare before:ms=before.txt after:ms=after.txt',
    },
  ]
  static override args = {
    sides: Args.string({
      description: `BASE, and what came later: by default the working tree as it is. More than two stand beside each other, measured in turns. ${SIDE}`,
      multiple: true,
      ignoreStdin: true,
    }),
  }
  static override flags = compareFlags

  override async run(): Promise<Comparison | SurveySummary> {
    const { args, flags, metadata } = await this.parse(Compare)
    const resumed = await surveyToResume(flags)
    const [base, candidate, ...others] = args.sides ?? []
    if (resumed !== undefined || others.length > 0 || flags.sweep !== undefined) {
      return this.#survey(flags, resumed)
    }
    const question = questionFrom({ base, candidate }, flags)
    const { blocksProgress, silentBlocks } = await import('../terminal/blocks-progress.ts')
    const display = flags.quiet ? silentBlocks : blocksProgress(process.stderr)
    using interruption = listenForInterruption(() =>
      display.note('Stopping; what is measured is kept. Ctrl-C again ends at once.'),
    )
    const judging = judgingFrom(flags)
    await using page = await openLivePage(flags, LOOK, display.note)
    const { compare } = await import('../../compare/comparison/compare.ts')
    try {
      const compared = await compare(
        {
          ...question,
          blocks: flags.blocks,
          seed: flags.seed,
          runOptions: await blockRunOptionsFrom(flags),
          isParticular: saysHow(flags, metadata.flags),
          settingsFor: (implementation) => settingsFrom(flags, implementation),
          resumeFrom: flags.resume,
          signal: interruption.signal,
          observer: shownOn(page, display),
        },
        judging,
        { html: flags.html, markdown: flags.markdown, csv: flags.csv },
      )
      display.close()
      if (compared.output !== undefined) this.log(compared.output.trimEnd())
      else await this.show(compared.document, compared.files)
      const { comparison } = compared.findings
      process.exitCode = comparisonExitCode(
        comparison,
        compared.isInterrupted,
        flags['fail-on'] ?? [],
      )
      await page?.end(compared.page)
      if (flags.open) await this.openPage(compared.page)
      return comparison
    } finally {
      display.close()
    }
  }

  /** More than two sides, or several settings: no verdict on a change, but how each does. */
  async #survey(asked: CompareFlags, resumed: StoredSurvey | undefined): Promise<SurveySummary> {
    const argv = resumed?.plan.args ?? this.argv
    const { args, flags } = await this.aside(() => this.parse(Compare, argv))
    const read = (more: readonly string[]) =>
      this.aside(async () => (await this.parse(Compare, [...argv, ...more])).flags)
    const points = await pointsFrom(args.sides ?? [], flags, argv, read, (text) =>
      this.logToStderr(text),
    )
    const { silentSurvey, surveyProgress } = await import('../terminal/survey-progress.ts')
    const display = asked.quiet ? silentSurvey : surveyProgress(process.stderr, points)
    using interruption = listenForInterruption(() =>
      display.note('Stopping; what is measured is kept. Ctrl-C again ends at once.'),
    )
    const { signal } = interruption
    const { buildPoints, measureSurvey } = await import('../../compare/survey/measure-survey.ts')
    const { planSurvey, refuseOthers } = await import('../../compare/survey/plan-survey.ts')
    try {
      const built = await buildPoints(points, signal, display)
      const plan = {
        ...{ command: 'compare' as const, args: argv, seed: flags.seed, rounds: flags.blocks },
        points: built.map(({ side, settings, build }) => {
          return { side, settings, checkout: build.revision.checkout }
        }),
      }
      if (resumed !== undefined) refuseOthers(resumed.plan, plan.points)
      const survey = resumed ?? (await planSurvey(plan, foldersOf(asked.out).resultsDir))
      await using page = await openLivePage(asked, LOOK, display.note)
      const problems = await measureSurvey(survey, built, signal, shownOn(page, display))
      if (signal.aborted) display.note(`To go on: --resume ${survey.plan.id}`)
      display.close()
      return await this.conclude(survey, problems, asked, signal, page)
    } finally {
      display.close()
    }
  }
}

/** Undefined where none is to be gone on with, or a comparison of two sides. */
async function surveyToResume({ resume, out }: CompareFlags): Promise<StoredSurvey | undefined> {
  if (resume === undefined) return undefined
  const { holdsSurvey, findSurvey } = await import('../../records/store/survey-store.ts')
  const { resultsDir } = foldersOf(out)
  return (await holdsSurvey(resume, resultsDir))
    ? findSurvey(resume, resultsDir, 'compare')
    : undefined
}
