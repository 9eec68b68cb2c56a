/** `swimbench compare`: compares the performance of commits or implementations. */
import { Args } from '@oclif/core'
import { compareOptions, performCompare } from '../../compare/perform-compare.ts'
import { choice, repeatable } from '../../machine/option.ts'
import { LibraryCommand } from '../command-line/library-command.ts'
import { flagsOf, valuesOf } from '../flags/option-flags.ts'
import { terminalOptions, uiFlags } from '../flags/terminal-options.ts'

const exitOptions = {
  failOn: repeatable(
    choice(['regression', 'any-regression', 'inconclusive'])(
      'Turn on the gate. It exits 99 after a regression, and 1 if the sides could not be measured. With inconclusive, an inconclusive answer exits 3 too. any-regression means the same as regression.',
    ),
  ),
}

export default class Compare extends LibraryCommand {
  static override summary = 'Compare the performance of commits or implementations.'
  static override description =
    'Answers Regression, Improvement, No regression, Not measured or Inconclusive. Each commit is built outside the working tree. For the built-in agent and libraries, the cost of a member in a large cluster is counted first. Both sides are then timed together, so that machine noise affects them alike, and traced where needed to name the function or system call that changed. Two commits are measured anew each time, unless you pass --no-measure. Exit codes with --fail-on: 99 regression, 1 not measured, 3 inconclusive (only with --fail-on inconclusive). Otherwise 0, or 130 interrupted (finished blocks are kept).'
  static override usage = 'compare [BASE] [CANDIDATE] [FLAGS]'
  static override examples = [
    {
      description: 'Did my changes make anything worse?',
      command: '<%= config.bin %> compare',
    },
    {
      description: 'Does a member cost more in a large cluster?',
      command: '<%= config.bin %> compare main --cost',
    },
    {
      description: 'In a pipeline: write a comment for the pull request',
      command: '<%= config.bin %> compare main HEAD --fail-on regression --markdown comment.md',
    },
    {
      description: 'Runs that were recorded before',
      command: "<%= config.bin %> compare 'results/before-*' 'results/after-*'",
    },
    {
      description: 'Two commits of your own project, in any language',
      command:
        "<%= config.bin %> compare main my-branch --scenario crash --build 'cargo build --release' --start './target/release/mine --bind {address} --join {seeds}'",
    },
    {
      description: 'Compare crash detection times',
      command: '<%= config.bin %> compare serf memberlist --scenario crash --duration 30s',
    },
    {
      description: 'The same, with several clusters at once',
      command:
        '<%= config.bin %> compare serf memberlist --scenario crash --duration 30s --jobs auto',
    },
    {
      description: 'Detection time and false positives while some members are slow',
      command:
        '<%= config.bin %> compare serf memberlist swimbench --scenario crash-and-starve --nodes 16 --duration 2m --blocks 4',
    },
    {
      description: 'A/A test: the smallest change this machine can detect',
      command: '<%= config.bin %> compare HEAD --aa',
    },
    {
      description: 'Two files of Go benchmarks, tables or latencies',
      command: '<%= config.bin %> compare old.txt new.txt',
    },
  ]
  static mainFlags: readonly string[] = [
    'cost',
    'all',
    'build',
    'start',
    'margin',
    'budget',
    'probe-interval',
    'explain',
    'by',
    'fail-on',
    'markdown',
    'scenario',
  ]
  static override args = {
    sides: Args.string({
      description:
        'BASE (default: HEAD), CANDIDATE (default: the working tree) and any further sides. Each is a git ref, a subject (as for run), a run id or record, a folder or glob of runs, or a file of another tool’s samples.',
      multiple: true,
      ignoreStdin: true,
    }),
  }
  static override flags = {
    ...flagsOf({ ...compareOptions, ...exitOptions, ...terminalOptions }),
    ...uiFlags(),
  }

  override async run(): Promise<unknown> {
    const { args, flags, input } = await this.parseOptions(compareOptions)
    const { failOn } = valuesOf(exitOptions, flags)
    return await this.performAndReport(input, (options, session) =>
      performCompare(args, options, session, failOn),
    )
  }
}
