/** `swimbench run`: the main job. */
import { Args } from '@oclif/core'
import type { RunRecord } from '../../../analysis/records/run-record.ts'
import { listenForInterruption } from '../command-line/interruption.ts'
import { networkToPlayWith, openLivePage, shownOn } from '../command-line/live-page.ts'
import { ReportCommand } from '../command-line/report-command.ts'
import { withConfigFile } from '../flags/config-file.ts'
import { runFlags, runOptionsFrom } from '../flags/run-flags.ts'
import { flagsOfOwnScenario } from '../flags/scenario-flags.ts'

/** Somebody who takes part wants time for it; Ctrl-C ends it sooner. */
const UI_DURATION_MS = 600_000

export default class Run extends ReportCommand {
  static override summary = 'Measure a cluster, and record what it did.'
  static override description =
    'Starts members on this machine, waits until all see each other, measures, and leaves results/<run>/ (record.json, report.html, report.md, charts) and traces/<run>/ (raw captures). Progress goes to stderr, the report to stdout. Ctrl-C ends the run early and keeps what was measured; a second one ends at once.'
  static override usage = 'run [WHAT] [FLAGS]'
  static override args = {
    what: Args.string({
      description:
        "Whose members: serf, memberlist, or a command such as './mine --bind {address} --join {seeds}'. Our own agents when left out.",
    }),
  }
  static override examples = [
    '<%= config.bin %> run --duration 30s',
    {
      description: 'Twenty crashes among eight members, and how each was detected',
      command: '<%= config.bin %> run --scenario crash --nodes 8 --crashes 20',
    },
    {
      description: 'The same of Serf',
      command: '<%= config.bin %> run serf --scenario crash --nodes 8 --crashes 20',
    },
    {
      description: 'Many probes in a short time',
      command: '<%= config.bin %> run --probe-interval 10ms --suspicion 100ms',
    },
    {
      description: 'A large cluster, its record on stdout',
      command: '<%= config.bin %> run --nodes 200 --agents-per-process 50 --json',
    },
    {
      description: 'The protocol of the SWIM paper, with one knob turned',
      command: '<%= config.bin %> run --preset swim --relays 1',
    },
    {
      description: 'In a pipeline: exit code 99 when a threshold is missed',
      command:
        "<%= config.bin %> run --threshold 'rtt.p95<5ms' --threshold 'falsePositives.deaths==0'",
    },
  ]
  static override flags = runFlags

  override async run(): Promise<RunRecord> {
    const shapes = { ...runFlags, ...(await flagsOfOwnScenario(this.argv, runFlags)) }
    const { baseFlags, enableJsonFlag } = Run
    const parsed = await this.parse({ ...Run, baseFlags, enableJsonFlag, flags: shapes })
    const flags = await withConfigFile(parsed, shapes)
    const { progressDisplay, silentProgress } = await import('../terminal/progress-display.ts')
    const display = flags.quiet ? silentProgress : progressDisplay(process.stderr)
    using interruption = listenForInterruption(() =>
      display.note('Stopping; what was measured is kept. Ctrl-C again ends at once.'),
    )
    const { measuredProgram } = await import('../flags/measured-program.ts')
    const measured = await measuredProgram(parsed.args.what, flags, (text) => display.note(text))
    const isTimed =
      parsed.metadata.flags['duration']?.setFromDefault !== true ||
      flags.duration !== parsed.flags['duration']
    const duration = flags.ui && !isTimed ? UI_DURATION_MS : flags.duration
    const options = await runOptionsFrom({ ...flags, duration }, interruption.signal, measured)
    const { recordRun } = await import('../../run/run.ts')
    await using page = await openLivePage(flags, { command: 'run', hasHands: true }, display.note)
    const network = flags.ui ? await networkToPlayWith(options) : options.network
    let record: RunRecord
    try {
      record = await recordRun({ ...options, network }, shownOn(page, display))
    } finally {
      display.close()
    }
    return await this.concludeRun(record, options, { page, open: flags.open })
  }
}
