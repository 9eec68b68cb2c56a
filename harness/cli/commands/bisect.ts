/** `swimbench bisect`: which commit moved a metric. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { Args } from '@oclif/core'
import { BLOCKS_MIN } from '../../../analysis/metrics/comparison/judge.ts'
import { METRICS, type Metric, usualMetrics } from '../../../analysis/metrics/comparison/metrics.ts'
import type { Bisection } from '../../../analysis/records/bisection.ts'
import { currentName } from '../../../analysis/records/former-names.ts'
import { explainOption } from '../../library/compare.ts'
import {
  interleavedOptions,
  interleavedRuns,
  sizingFrom,
} from '../../library/options/interleaved.ts'
import { choice, type Input, integer, readOptions } from '../../machine/option.ts'
import type { BisectRequest } from '../../measurements/bisect/bisect.ts'
import { ableToMeasure, refuseParallel } from '../../measurements/blocks/block-run-options.ts'
import { findScenario } from '../../run/scenarios/find-scenario.ts'
import { ReportCommand } from '../command-line/base-command.ts'
import { bisectionExitCode } from '../command-line/exit-codes.ts'
import { flagsOf, inputOf, valuesOf } from '../flags/option-flags.ts'
import { terminalOptions } from '../flags/terminal-options.ts'

const metric = choice(
  METRICS.map(({ id }) => id),
  currentName,
)

const options = {
  metric: metric('Metric to bisect (default: rtt.p50, or detection.first if members crash).', {
    char: 'm',
    placeholder: '<metric>',
  }),
  // The default resolves 10 % at a usual spread, with the confidence that a whole bisection needs.
  blocks: integer(`Maximum number of blocks per commit. Each commit starts with ${BLOCKS_MIN}.`, {
    default: 24,
    min: BLOCKS_MIN,
    max: 1000,
  }),
  explain: {
    ...explainOption,
    summary: 'Trace and profile the commit that is found, and its parent, to name what changed.',
  },
  ...interleavedOptions,
  quiet: terminalOptions.quiet,
}

export async function bisectRequestFrom(
  flags: Input,
): Promise<Omit<BisectRequest, 'good' | 'bad' | 'signal' | 'observer'>> {
  const values = valuesOf(options, flags)
  const given = readOptions(options, inputOf(options, flags))
  const { margin, blocks, resume: resumeFrom, explain: explains } = values
  const { crashMs } = await findScenario(values.scenario)
  const [usual] = usualMetrics(crashMs !== undefined)
  const metric = METRICS.find(({ id }) => id === (values.metric ?? usual)) as Metric
  const runs = await interleavedRuns(values, given)
  const runOptions = ableToMeasure(runs.runOptions, [metric.id])
  await refuseParallel(runOptions, { metrics: [metric.id] })
  const sizing = sizingFrom(runOptions, given, { baseline: metric.id.startsWith('bareRtt.') })
  return {
    ...runs,
    runOptions,
    sizing,
    metric,
    margin,
    blocks,
    seed: given.seed,
    resumeFrom,
    explains,
  }
}

export default class Bisect extends ReportCommand {
  static override summary = 'Find the commit that changed a metric.'
  static override description =
    'Measures BAD against GOOD, then does a binary search over the commits between them. Each commit is built in its own worktree and run against GOOD in interleaved blocks, with more blocks added until the result is significant. A commit is bad if its metric is significantly closer to BAD than to GOOD. All verdicts together have 95 % confidence. Commits that do not build are skipped. Exits with 3 if the result is inconclusive.'
  static override usage = 'bisect GOOD BAD [FLAGS]'
  static override examples = [
    '<%= config.bin %> bisect v1.2 HEAD',
    {
      description: 'Bisect tail latency, which needs longer runs',
      command: '<%= config.bin %> bisect HEAD~20 HEAD --metric rtt.p99 --duration 30s',
    },
    {
      description: 'Continue after Ctrl-C',
      command: '<%= config.bin %> bisect v1.2 HEAD --resume latest',
    },
  ]
  static override args = {
    good: Args.string({
      description: 'A commit before the change.',
      required: true,
      ignoreStdin: true,
    }),
    bad: Args.string({
      description: 'A commit after the change.',
      required: true,
      ignoreStdin: true,
    }),
  }
  static override flags = flagsOf(options)

  override async run(): Promise<Bisection> {
    const { args, flags } = await this.parse(Bisect)
    const request = { ...args, ...(await bisectRequestFrom(flags)) }
    const { TerminalSession } = await import('../command-line/terminal-session.ts')
    const { bisect } = await import('../../measurements/bisect/bisect.ts')
    await using session = new TerminalSession('bisect', { quiet: flags['quiet'] === true })
    const bisection = await session.experiment((context) => bisect({ ...request, ...context }))
    const { bisectionDocument } = await import('../../../analysis/reports/bisection-document.ts')
    const page = join(request.runOptions.resultsDir, bisection.id, 'report.html')
    const files = existsSync(page) ? [{ label: 'report', path: page }] : []
    await this.show(bisectionDocument(bisection), files)
    process.exitCode = bisectionExitCode(bisection)
    return bisection
  }
}
