/** `swimbench agent`: one member in a terminal. */
import { Flags } from '@oclif/core'
import { listenForInterruption } from '../../machine/interruption.ts'
import { keyFile } from '../../run/options/common.ts'
import { protocolOptions, settingsRequest } from '../../run/options/protocol.ts'
import { directOptions } from '../../run/run-options.ts'
import { swimbench } from '../../subjects/own-agent.ts'
import { chooseSettings } from '../../subjects/settings.ts'
import { BaseCommand } from '../command-line/base-command.ts'
import { flagsOf, valuesOf } from '../flags/option-flags.ts'

const options = { transport: directOptions.transport, seed: directOptions.seed, ...protocolOptions }

export default class Agent extends BaseCommand {
  static override summary = 'Run a single SWIM agent and print its membership events.'
  static override description =
    'Prints membership changes, failed probes, and RTT statistics every 30 seconds. Ctrl-C leaves the cluster gracefully. Spans and metrics are exported if the OTEL_* variables configure an exporter.'
  static override usage = 'agent [FLAGS]'
  static override examples = [
    {
      description: 'Start a new cluster',
      command: '<%= config.bin %> agent --bind 127.0.0.1:9000',
    },
    {
      description: 'Join it from another terminal',
      command: '<%= config.bin %> agent --bind 127.0.0.1:9001 --join 127.0.0.1:9000',
    },
    {
      description: 'Print events as JSON Lines',
      command: '<%= config.bin %> agent --json | jq .event',
    },
  ]
  static mainFlags: readonly string[] = [
    'bind',
    'join',
    'key-file',
    'metadata',
    'preset',
    'probe-interval',
    'json',
  ]
  static override flags = {
    bind: Flags.string({
      summary: 'Listen address, which also identifies the member. Port 0 picks a free port.',
      default: '127.0.0.1:9000',
      helpValue: '<address>',
    }),
    join: Flags.string({
      summary: 'Address of an existing member to join. Repeatable.',
      multiple: true,
      multipleNonGreedy: true,
      helpValue: '<address>',
    }),
    cluster: Flags.string({
      summary: 'Cluster name. Messages from clusters with another name are rejected.',
      default: 'swimbench',
      helpValue: '<name>',
    }),
    ...flagsOf({ keyFile }),
    'without-key': Flags.boolean({
      summary:
        'Allow a non-loopback address without a key. Anyone who can reach the agent can join.',
      exclusive: ['key-file'],
    }),
    metadata: Flags.string({
      summary: 'Text published to the other members, at most 512 bytes.',
      helpValue: '<text>',
    }),
    json: Flags.boolean({ summary: 'Print events as JSON Lines.' }),
    ...flagsOf(options),
  }

  override async run(): Promise<void> {
    const { flags } = await this.parse(Agent)
    const { transport, seed, ...settings } = valuesOf(options, flags)
    const { protocol } = chooseSettings(swimbench, settingsRequest(settings))
    using interruption = listenForInterruption(() => {
      if (!flags.json) this.log('Leaving.')
    })
    const { showAgent } = await import('../interactive/show-agent.ts')
    await showAgent({
      ...flags,
      join: flags.join ?? [],
      ...valuesOf({ keyFile }, flags),
      isWithoutKey: flags['without-key'],
      protocol,
      transport,
      seed,
      signal: interruption.signal,
    })
  }
}
