/** `swimbench run`: benchmarks a cluster and records the results. */

import { Args } from '@oclif/core'
import { keepLastCommand, nearestRun } from '../../machine/last-command.ts'
import { withConfigFile } from '../../run/options/config-file.ts'
import { performRun, runOptions } from '../../run/perform-run.ts'
import { isBuiltInName } from '../../subjects/registry.ts'
import { subjectIn } from '../../subjects/typed-commands.ts'
import { sweep } from '../../sweep/options.ts'
import { LibraryCommand } from '../command-line/library-command.ts'
import { flagsOf, valuesOf } from '../flags/option-flags.ts'
import { failOnExit } from '../flags/run-gate.ts'
import { terminalOptions, uiFlags } from '../flags/terminal-options.ts'

const options = {
  ...runOptions,
  sweep: {
    ...sweep,
    description:
      'Each value gets three runs, of 10s by default. `compare SUBJECT --sweep` also takes --blocks and --resume.',
  },
}

export default class Run extends LibraryCommand {
  static override summary = 'Benchmark a cluster and record the results.'
  static override description =
    'Starts the members, waits until they all see each other, and measures. Writes results/<run>/ (record.json, report.html, report.md, charts) and traces/<run>/ (raw captures). Progress goes to stderr and the report to stdout. Ctrl-C ends the run early and keeps the results; a second Ctrl-C exits immediately.'
  static override usage = 'run [SUBJECT] [FLAGS]'
  static override args = {
    subject: Args.string({
      description:
        "The subject to measure: a name that doctor lists (NAME or NAME@version), a folder such as . (a library's checkout, or a project with swimbench.adapter.ts), an adapter file such as ./mine.ts, or a command such as './mine --bind {address} --join {seeds}'. Several commands start a member each, and the last is repeated if it has placeholders. Default: swimbench.adapter.ts, the program of the last run in this folder, or else the built-in agent.",
      multiple: true,
      ignoreStdin: true,
    }),
  }
  static override examples = [
    '<%= config.bin %> run --duration 30s',
    {
      description: 'Your own program. Each member gets its {port}, and a {seed} to join through',
      command: "<%= config.bin %> run './mine --port {port} --join {seed}'",
    },
    {
      description: 'Or a command for each member, as you type them',
      command: "<%= config.bin %> run './mine a.json' './mine b.json' './mine c.json'",
    },
    {
      description: 'What one member of Serf costs as the cluster grows',
      command: '<%= config.bin %> run serf --sweep peers=100,1000,10000',
    },
    {
      description: 'Twenty crashes among eight members, and how each was detected',
      command: '<%= config.bin %> run --scenario crash --nodes 8 --crashes 20',
    },
    {
      description: 'The same for Serf',
      command: '<%= config.bin %> run serf --scenario crash --nodes 8 --crashes 20',
    },
    {
      description: 'Many probes in a short time',
      command: '<%= config.bin %> run --probe-interval 10ms --suspicion 100ms',
    },
    {
      description: 'Measure a large cluster and print the record as JSON',
      command: '<%= config.bin %> run --nodes 200 --agents-per-process 50 --json',
    },
    {
      description: 'The protocol of the SWIM paper, with one setting changed',
      command: '<%= config.bin %> run --preset swim --relays 1',
    },
    {
      description: 'In a pipeline: exit code 99 when a threshold is missed',
      command:
        "<%= config.bin %> run --threshold 'rtt.p95<5ms' --threshold 'falsePositives.deaths==0'",
    },
  ]
  static mainFlags: readonly string[] = [
    'duration',
    'nodes',
    'probe-interval',
    'peers',
    'threshold',
    'sweep',
    'open',
    'json',
    'scenario',
  ]
  static override flags = {
    ...flagsOf({ ...options, ...failOnExit, ...terminalOptions }),
    ...uiFlags('Serve a live page for watching the cluster and injecting faults.'),
  }

  override async run(): Promise<unknown> {
    const { args, flags, input } = await this.parseOptions(options)
    const subject = subjectIn(args)
    // Read here, because the file may also set terminal options.
    const mergedInput = await withConfigFile({ ...options, ...terminalOptions }, input)
    const perform =
      mergedInput['sweep'] === undefined
        ? performRun
        : (await import('../../compare/run-sweep.ts')).performRunSweep
    const result = await this.performAndReport(
      mergedInput,
      (values, session) => perform(subject, values, session),
      valuesOf(failOnExit, flags).failOn,
    )
    // A command whose cluster did not form has thrown by now.
    if (subject !== undefined && !isBuiltInName(subject)) {
      await keepLastCommand('.', subject, mergedInput)
      const { keepMeasuredProgram } = await import('../../building/identity/measured-program.ts')
      await keepMeasuredProgram(process.cwd(), subject)
    }
    const { probe } = mergedInput
    const last = subject === undefined && probe !== undefined ? await nearestRun('.') : undefined
    if (last) await keepLastCommand(last.folder, last.command, { ...last.options, probe })
    return result
  }
}
