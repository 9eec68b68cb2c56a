/** `swimbench cluster`: starts a cluster with an interactive prompt. */

import { Args } from '@oclif/core'
import { listenForInterruption } from '../../machine/interruption.ts'
import { readOptions, withDefaults } from '../../machine/option.ts'
import { nodesFrom } from '../../peers/peer-options.ts'
import { protocolOptions } from '../../run/options/protocol.ts'
import { openMeasured } from '../../run/options/subject.ts'
import { directOptions } from '../../run/run-options.ts'
import { resolveSubject } from '../../subjects/default-subject.ts'
import { membersOf, subjectIn } from '../../subjects/typed-commands.ts'
import { BaseCommand } from '../command-line/base-command.ts'
import { exitAfter } from '../command-line/exit-codes.ts'
import { flagsOf, inputOf } from '../flags/option-flags.ts'

const { nodes, peers, basePort, transport, seed } = directOptions
const options = { nodes, peers, basePort, transport, seed, ...protocolOptions }

export default class ClusterCommand extends BaseCommand {
  static override summary = 'Start an interactive cluster: kill, pause and add members.'
  static override description =
    'State changes appear as the agents report them. Type help for a list of commands, and press ' +
    'Tab to complete them. You can also pipe commands in, one per line; use wait 2s to pause ' +
    'between them.'
  static override usage = 'cluster [SUBJECT] [FLAGS]'
  static override examples = [
    '<%= config.bin %> cluster',
    {
      description: 'Crash a member from a script and check which members detected it',
      command: "printf 'kill 1\\nwait 5s\\nstatus\\n' | <%= config.bin %> cluster --base-port 0",
    },
    {
      description: 'Eight members of Serf',
      command: '<%= config.bin %> cluster serf --nodes 8',
    },
  ]
  static mainFlags: readonly string[] = ['nodes', 'peers', 'base-port', 'preset', 'probe-interval']
  static override args = {
    subject: Args.string({
      description:
        'A name, a folder, an adapter file or a quoted command, as for run. Default: swimbench.adapter.ts, the program of the last run in this folder, or else the built-in agent.',
      multiple: true,
      ignoreStdin: true,
    }),
  }
  static override flags = flagsOf(options)

  override async run(): Promise<void> {
    const { args, flags } = await this.parse(ClusterCommand)
    const input = inputOf(options, flags)
    const note = (text: string): void => this.log(text)
    const subject = subjectIn(args.subject ?? [])
    const { spec, folder, cluster } = await resolveSubject(subject, input, note)
    const given = readOptions(options, { ...input, ...cluster })
    const values = withDefaults(options, given)
    const nodes = nodesFrom(given, membersOf(spec) ?? values.nodes)
    const { program, protocol } = await openMeasured(spec, { ...values, folder }, note)
    using interruption = listenForInterruption(() => this.log('\nStopping all agents.'))
    const { signal } = interruption
    const { runClusterPrompt } = await import('../interactive/cluster-prompt.ts')
    try {
      const failures = await runClusterPrompt({ ...values, nodes, program, protocol, signal })
      exitAfter({ hasFailed: failures > 0 && process.stdin.isTTY !== true })
    } catch (error) {
      if (!signal.aborted) throw error
    }
    if (signal.aborted) exitAfter({ isInterrupted: true })
  }
}
