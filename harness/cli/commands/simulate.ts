/** `swimbench simulate`: the protocol of real agents, on virtual time. */
import type { RunRecord } from '../../../analysis/records/run-record.ts'
import type { SurveySummary } from '../../compare/survey/write-survey.ts'
import { interrupted, UserError } from '../../machine/errors.ts'
import type { StoredSurvey } from '../../records/store/survey-store.ts'
import type { RunOptions } from '../../run/run-options.ts'
import { listenForInterruption } from '../command-line/interruption.ts'
import { openLivePage, shownOn } from '../command-line/live-page.ts'
import { SurveyCommand } from '../command-line/survey-command.ts'
import { foldersOf } from '../flags/run-flags.ts'
import { flagsOfOwnScenario } from '../flags/scenario-flags.ts'
import {
  runsFrom,
  type SimulateFlags,
  SWEPT_IN_SIMULATIONS,
  simulateFlags,
  simulationFrom,
  wishFrom,
} from '../flags/simulate-flags.ts'
import { isGiven, variationsOf } from '../flags/sweep-flag.ts'

export default class Simulate extends SurveyCommand {
  static override summary = 'Simulate clusters of any size, in any weather.'
  static override description =
    'Runs the protocol of real agents on virtual time: minutes pass in a moment, and the same seed gives the same run. Takes the scenarios and settings of run; CPU time and latencies of this machine are no part of it. Leaves results/<id>/ with a page and a record of each run; a single run has its whole report. With several runs, the results so far are shown while the others go on; Ctrl-C keeps what is finished.'
  static override usage = 'simulate [FLAGS]'
  static override examples = [
    '<%= config.bin %> simulate --scenario crash --nodes 50 --runs 100 --duration 2m',
    {
      description: 'Take part in a cluster of 100 members that needs no processes',
      command: '<%= config.bin %> simulate --ui --nodes 100 --duration 10m',
    },
    {
      description: 'What one starved member does to the others, with and without Lifeguard',
      command:
        '<%= config.bin %> simulate --scenario starve --nodes 50 --preset lan --sweep no-lifeguard=no,yes',
    },
    {
      description: 'How soon, and how often wrong, by loss and by how long a suspicion lasts',
      command:
        '<%= config.bin %> simulate --scenario crash --nodes 20 --sweep loss=0,10%,25% --sweep suspicion=2s,4s',
    },
    {
      description:
        'Which settings to choose, so that all know of a crash within 5 s, and fewer than one healthy member a day is declared dead: takes minutes',
      command: '<%= config.bin %> simulate --nodes 20 --loss 5% --advise 5s',
    },
  ]
  static override flags = simulateFlags

  override async run(): Promise<RunRecord | SurveySummary> {
    let note = (text: string) => this.logToStderr(text)
    using interruption = listenForInterruption(() => note('Stopping; what is finished is kept.'))
    const { signal } = interruption
    const asked = await this.#read(this.argv)
    const { resultsDir } = foldersOf(asked.out)
    if (asked.resume !== undefined) refuseOthers(this.argv)
    const resumed =
      asked.resume === undefined ? undefined : await resume(asked.resume, resultsDir, asked.runs)
    const args = resumed?.plan.args ?? this.argv
    const { sweep } = await this.#read(args)
    const variations = variationsOf(sweep, SWEPT_IN_SIMULATIONS, args)
    const options: RunOptions[] = []
    for (const { args: more } of variations) {
      options.push(await simulationFrom(await this.#read([...args, ...more]), signal))
    }
    const [first, ...others] = options as [RunOptions, ...RunOptions[]]
    const wish = resumed === undefined ? wishFrom(asked) : resumed.plan.wish
    const plan = { args, seed: asked.seed, rounds: runsFrom(asked) }
    const isOne = (plan.rounds === 1 && wish === undefined) || asked.ui
    if (resumed === undefined && isOne && others.length === 0) {
      return await this.#one({ ...first, seed: plan.seed }, asked)
    }
    const { silentSimulation, simulationProgress } = await import(
      '../terminal/simulation-progress.ts'
    )
    const progressOf = (points: StoredSurvey['plan']['points']) => {
      if (asked.quiet) return silentSimulation
      const progress = simulationProgress(process.stderr, points)
      note = progress.note
      return progress
    }
    if (wish !== undefined) {
      const { advise, planAdvice } = await import('../../compare/advising/advise.ts')
      const begun = resumed ?? (await planAdvice({ ...plan, wish }, first))
      const found = await during(progressOf([]), (progress) => advise(begun, first, progress))
      return await this.conclude(found.survey, found.problems, asked, signal)
    }
    const { planSurvey } = await import('../../compare/survey/plan-survey.ts')
    const { simulateSurvey } = await import('../../compare/survey/simulate-survey.ts')
    const points = variations.map(({ settings }) => ({ side: 'swimbench', settings }))
    const survey =
      resumed ?? (await planSurvey({ command: 'simulate', ...plan, points }, resultsDir))
    const problems = await during(progressOf(survey.plan.points), (progress) =>
      simulateSurvey(survey, options, signal, progress),
    )
    return await this.conclude(survey, problems, asked, signal)
  }

  /** A single run is one as any other, with its whole report. */
  async #one(
    options: RunOptions,
    asked: Pick<SimulateFlags, 'open' | 'ui' | 'ui-at' | 'quiet'>,
  ): Promise<RunRecord> {
    const { simulateOne } = await import('../../run/simulation/simulate-one.ts')
    const { progressDisplay, silentProgress } = await import('../terminal/progress-display.ts')
    const display = asked.quiet ? silentProgress : progressDisplay(process.stderr)
    const live = { command: 'simulate', hasHands: true }
    await using page = await openLivePage(asked, live, display.note)
    const record = await simulateOne(options, shownOn(page, display))
    display.close()
    if (record === undefined) throw interrupted('interrupted before the run was finished')
    return await this.concludeRun(record, options, { page, open: asked.open })
  }

  async #read(args: string[]) {
    const shapes = { ...simulateFlags, ...(await flagsOfOwnScenario(args, simulateFlags)) }
    const { baseFlags, enableJsonFlag } = Simulate
    const command = { baseFlags, enableJsonFlag, flags: shapes }
    return this.aside(async () => (await this.parse(command, args)).flags)
  }
}

/** What is gone on with has the flags that it was begun with. */
function refuseOthers(argv: readonly string[]): void {
  const own: ReadonlySet<string> = new Set(['resume', 'runs', 'out', 'open', 'quiet'])
  const [other] =
    Object.entries(simulateFlags).find(
      ([name, flag]) => !own.has(name) && isGiven(name, flag, argv),
    ) ?? []
  if (other === undefined) return
  throw new UserError(`--${other} cannot be changed in what --resume goes on with`, {
    suggestion: 'Leave it out, or begin anew without --resume.',
    exitCode: 2,
  })
}

async function resume(
  argument: string,
  resultsDir: string,
  runs: number | undefined,
): Promise<StoredSurvey> {
  const { findSurvey } = await import('../../records/store/survey-store.ts')
  const { replanRuns } = await import('../../compare/survey/plan-survey.ts')
  const survey = await findSurvey(argument, resultsDir, 'simulate')
  return runs === undefined ? survey : await replanRuns(survey, runs)
}

/** What is shown on the way is gone before anything else is printed. */
async function during<D extends Disposable, T>(shown: D, work: (shown: D) => Promise<T>) {
  using display = shown
  return await work(display)
}
