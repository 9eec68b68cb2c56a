/** `swimbench watch`: what goes on in a cluster that is running, from its packets. */
import { join } from 'node:path'
import { Args } from '@oclif/core'
import type { Finding } from '../../../analysis/figures/explaining/finding.ts'
import { durationFlag } from '../../machine/duration.ts'
import { listenForInterruption } from '../command-line/interruption.ts'
import { openLivePage } from '../command-line/live-page.ts'
import { ReportCommand } from '../command-line/report-command.ts'
import { gossipKeyFlag, readGossipKeys } from '../flags/gossip-keys.ts'
import { foldersOf, outFlag } from '../flags/run-flags.ts'
import { prometheusFlag, uiAtFlag } from '../flags/server-flags.ts'
import { uiFlag } from '../flags/ui-flag.ts'

export default class Watch extends ReportCommand {
  static override summary = 'Watch who accuses whom in a cluster that is running.'
  static override description =
    'Reads the packets of members of Serf, Consul, Nomad, Docker Swarm, Alertmanager or swimbench on this host: nothing is attached to them, and nothing joins. Tells accusations as they happen; Ctrl-C ends it, and explains them. At least the last 256 MiB of packets are kept. Needs tcpdump, and the right to capture.'
  static override usage = 'watch ADDRESS [FLAGS]'
  static override examples = [
    { description: 'Consul, on its usual port', command: '<%= config.bin %> watch :8301' },
    { description: 'The same on a page', command: '<%= config.bin %> watch :8301 --ui' },
    {
      description: 'Docker Swarm encrypts; dockerd has the keys in its log',
      command: '<%= config.bin %> watch :7946 --key-file dockerd.log',
    },
    {
      description: 'For as long as the host is up, with metrics to alert on',
      command: '<%= config.bin %> watch :8301 --prometheus :9464',
    },
  ]
  static override args = {
    address: Args.string({
      description: 'The port that members gossip on, such as :8301 of Consul or :7946 of Serf.',
      required: true,
      ignoreStdin: true,
    }),
  }
  static override flags = {
    duration: durationFlag({ char: 'd', summary: 'How long to watch; until Ctrl-C by default.' }),
    'key-file': gossipKeyFlag,
    prometheus: prometheusFlag,
    ui: uiFlag,
    'ui-at': uiAtFlag,
    out: outFlag,
  }

  override async run(): Promise<{
    readonly findings: readonly Finding[]
    readonly paths: readonly string[]
  }> {
    const { args, flags } = await this.parse(Watch)
    const { parseTargetAddress } = await import('../../inspect/target/target-address.ts')
    const { port } = parseTargetAddress(args.address, false)
    const { prometheus } = flags
    const keys = await readGossipKeys(flags['key-file'])
    const { watchDisplay } = await import('../terminal/watch-display.ts')
    const { writePage } = await import('../../records/write-page.ts')
    const { watchPackets } = await import('../../inspect/explain/watch-packets.ts')
    const { explain } = await import('../../../analysis/figures/explaining/explain.ts')
    const { explanationDocument } = await import(
      '../../../analysis/reports/explanation-document.ts'
    )
    const { findingsOf } = await import('../../../analysis/figures/explaining/finding.ts')
    const { shellWord } = await import('../../../analysis/figures/shell-word.ts')
    using interruption = listenForInterruption(() => {})
    const time = flags.duration === undefined ? [] : [AbortSignal.timeout(flags.duration)]
    using display = watchDisplay(process.stderr, port)
    const live = { command: 'watch', hasHands: false }
    await using page = await openLivePage(flags, live, display.note)
    const { story, folder, paths } = await watchPackets({
      ...{ port, keys, prometheus, tracesDir: foldersOf(flags.out).tracesDir, ...display },
      spectator: page,
      signal: AbortSignal.any([interruption.signal, ...time]),
    })
    display[Symbol.dispose]()
    const explanation = explain(story)
    const keyFile =
      flags['key-file'] === undefined ? '' : ` --key-file ${shellWord(flags['key-file'])}`
    const again = `swimbench explain ${paths.map(shellWord).join(' ')}${keyFile}`
    const files = paths.map((path) => ({ label: 'packets', path }))
    const document = explanationDocument(explanation, { again })
    await this.show(document, files)
    if (page !== undefined) {
      const report = join(folder, 'report.html')
      await writePage(report, document)
      await page.end(report)
    }
    return { findings: findingsOf(explanation), paths }
  }
}
