/** `swimbench watch`: diagnoses a running cluster from its packets. */
import { join } from 'node:path'
import { Args, Flags } from '@oclif/core'
import type { ExplainResult } from '../../../analysis/explain/report/explain-result.ts'
import { readGossipKeys } from '../../explain/gossip-keys.ts'
import { gossipKeyFile } from '../../explain/options.ts'
import { listenForInterruption } from '../../machine/interruption.ts'
import { duration } from '../../machine/option.ts'
import { foldersOf } from '../../store/out-folders.ts'
import { ReportCommand } from '../command-line/base-command.ts'
import { openLivePage } from '../command-line/terminal-session.ts'
import { flagsOf, valuesOf } from '../flags/option-flags.ts'
import { outFlag } from '../flags/shared-flags.ts'
import { prometheus, terminalOptions, uiFlags } from '../flags/terminal-options.ts'

const options = {
  duration: duration('How long to watch; until Ctrl-C by default.', { char: 'd' }),
  keyFile: gossipKeyFile,
  prometheus,
}

export default class Watch extends ReportCommand {
  static override summary = 'Monitor and diagnose a running cluster from its packets.'
  static override description =
    'Captures the gossip of Serf, Consul, Nomad, Docker Swarm, Alertmanager, Loki or swimbench on this host, without attaching to a process or joining the cluster. Prints suspicions as they happen, and a diagnosis when it stops. Keeps at least the last 256 MiB of packets. Needs tcpdump and permission to capture.'
  static override usage = 'watch ADDRESS [FLAGS]'
  static override examples = [
    { description: 'Consul, on its usual port', command: '<%= config.bin %> watch :8301' },
    { description: 'With a live page', command: '<%= config.bin %> watch :8301 --ui' },
    {
      description: 'Docker Swarm encrypts; dockerd has the keys in its log',
      command: '<%= config.bin %> watch :7946 --key-file dockerd.log',
    },
    {
      description: 'As a service, with metrics for alerts',
      command: '<%= config.bin %> watch :8301 --prometheus :9464',
    },
  ]
  static mainFlags: readonly string[] = ['duration', 'key-file', 'prometheus', 'ui', 'json']
  static override args = {
    address: Args.string({
      description: 'The gossip port, such as :8301 for Consul or :7946 for Serf.',
      required: true,
      ignoreStdin: true,
    }),
  }
  static override flags = {
    ...flagsOf(options),
    local: Flags.string({
      summary:
        'A subnet of pods on this host, for the swim_side label; read from the routing table by default.',
      helpValue: 'CIDR',
      multiple: true,
      multipleNonGreedy: true,
    }),
    ...uiFlags(),
    out: outFlag,
  }

  override async run(): Promise<ExplainResult & { readonly paths: readonly string[] }> {
    const { args, flags } = await this.parse(Watch)
    const { parseTargetAddress } = await import('../../capture/target/target-address.ts')
    const { port } = parseTargetAddress(args.address, false)
    const values = valuesOf({ ...options, ...terminalOptions }, flags)
    const keys = await readGossipKeys(values.keyFile)
    const { WatchDisplay } = await import('../terminal/watch-display.ts')
    const { writePage } = await import('../../pages/write-report.ts')
    const { watchPackets } = await import('../../watch/watch-packets.ts')
    const { parseSubnet } = await import('../../watch/local-hosts.ts')
    const local = (flags.local ?? []).map(parseSubnet)
    const { diagnosisDocument } = await import(
      '../../../analysis/explain/report/diagnosis-document.ts'
    )
    const { explainResult } = await import('../../../analysis/explain/report/explain-result.ts')
    const { shellWord } = await import('../../../analysis/formatting/shell-word.ts')
    using interruption = listenForInterruption(() => {})
    const timeoutSignals =
      values.duration === undefined ? [] : [AbortSignal.timeout(values.duration)]
    using display = new WatchDisplay(process.stderr, port)
    const note = (text: string) => display.note(text)
    const pageOptions = { command: 'watch', hasHands: false }
    await using page = await openLivePage(values, pageOptions, note)
    const { diagnosis, folder, paths } = await watchPackets({
      port,
      keys,
      prometheus: values.prometheus,
      local,
      display,
      note,
      tracesDir: foldersOf(flags.out).tracesDir,
      spectator: page,
      signal: AbortSignal.any([interruption.signal, ...timeoutSignals]),
    })
    display[Symbol.dispose]()
    const keyFile = values.keyFile === undefined ? '' : ` --key-file ${shellWord(values.keyFile)}`
    const again = `swimbench explain ${paths.map(shellWord).join(' ')}${keyFile}`
    const files = paths.map((path) => ({ label: 'packets', path }))
    const document = diagnosisDocument(diagnosis, { label: `packets of port ${port}`, again })
    await this.show(document, files)
    if (page !== undefined) {
      const report = join(folder, 'report.html')
      await writePage(report, document)
      await page.end(report)
    }
    return { ...explainResult(diagnosis), paths }
  }
}
