/** `swimbench simulate`: a library's own code, or the built-in agent's, on virtual time. */

import { Args } from '@oclif/core'
import { performSimulate, simulateOptions } from '../../sweep/perform-simulate.ts'
import { LibraryCommand } from '../command-line/library-command.ts'
import { flagsOf, valuesOf } from '../flags/option-flags.ts'
import { failOnExit } from '../flags/run-gate.ts'
import { terminalOptions, uiFlags } from '../flags/terminal-options.ts'

export default class Simulate extends LibraryCommand {
  static override summary = 'Simulate a cluster of any size on virtual time.'
  static override description =
    'Runs the code of memberlist, foca or the built-in agent on virtual time. The same seed gives the same run, except with memberlist. Accepts the scenarios and settings of run; CPU time and host latency are not modelled. Writes results/<id>/ with a report and a record of each run. Ctrl-C keeps the finished runs.'
  static override usage = 'simulate [SUBJECT] [FLAGS]'
  static override args = {
    subject: Args.string({
      description:
        'Library to simulate: memberlist or foca, optionally with @VERSION, or the folder of a checkout. Its simulator is built on first use, with Go or Rust. Default: the built-in agent.',
      ignoreStdin: true,
    }),
  }
  static override examples = [
    '<%= config.bin %> simulate --scenario crash --nodes 50 --runs 100 --duration 2m',
    {
      description: 'One crash among 1,000 members of unmodified memberlist',
      command:
        '<%= config.bin %> simulate memberlist@v0.7.0 --scenario crash --crashes 1 --nodes 1000 --runs 1',
    },
    {
      description: "Sweep a setting by the library's own name",
      command:
        '<%= config.bin %> simulate memberlist --scenario crash --nodes 32 --loss 25% --sweep SuspicionMult=3,4,6',
    },
    {
      description: 'Interact with 100 simulated members in the browser',
      command: '<%= config.bin %> simulate --ui --nodes 100 --duration 10m',
    },
    {
      description: 'The effect of one slow receiver, with and without Lifeguard',
      command:
        '<%= config.bin %> simulate --scenario starve --nodes 50 --preset lan --sweep no-lifeguard=no,yes',
    },
    {
      description: 'Detection time and false positives by packet loss and suspicion timeout',
      command:
        '<%= config.bin %> simulate --scenario crash --nodes 20 --sweep loss=0,10%,25% --sweep suspicion=2s,4s',
    },
    {
      description:
        'Find settings with full detection within 5 s and less than one false death a day (takes minutes)',
      command: '<%= config.bin %> simulate --nodes 20 --loss 5% --advise 5s',
    },
    {
      description: 'The same for memberlist, on its own code',
      command: '<%= config.bin %> simulate memberlist --nodes 100 --loss 5% --advise 15s',
    },
  ]
  static mainFlags: readonly string[] = [
    'nodes',
    'scenario',
    'duration',
    'runs',
    'loss',
    'sweep',
    'advise',
  ]
  static override flags = {
    ...flagsOf({ ...simulateOptions, ...failOnExit, ...terminalOptions }),
    ...uiFlags('Play one run in real time on a live page, where you can inject faults.', [
      'quiet',
      'runs',
      'sweep',
      'resume',
      'advise',
    ]),
  }

  override async run(): Promise<unknown> {
    const { args, flags, input } = await this.parseOptions(simulateOptions)
    return await this.performAndReport(
      input,
      (options, session) => performSimulate(options, session, args[0]),
      valuesOf(failOnExit, flags).failOn,
    )
  }
}
