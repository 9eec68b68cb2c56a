/** `swimbench bare-rtt`: what a round trip costs on this machine before any protocol. */
import type { Distribution } from '../../../analysis/records/run-record.ts'
import { writeDuration } from '../../machine/duration.ts'
import { listenForInterruption } from '../command-line/interruption.ts'
import { ReportCommand } from '../command-line/report-command.ts'
import { bareRttFlags, bareRttPlanFrom } from '../flags/bare-rtt-flags.ts'

type BareRttResult = {
  readonly gapS: number
  readonly rtt: Distribution
  /** Round trips that were not answered within a second. */
  readonly lost: number
}

export default class BareRtt extends ReportCommand {
  static override summary = "Measure this machine's baseline RTT, without any protocol."
  static override description =
    'Two processes exchange 15-byte datagrams over loopback, using only the system calls of the ' +
    'fast transport (epoll_pwait2, timerfd_settime, recvmmsg, sendto). The result shows how much ' +
    "of a run's RTT is due to the machine rather than the protocol. Longer gaps leave CPU caches " +
    'colder, so set --gap to the probe interval of the run you compare with. swimbench run ' +
    'measures the baseline for up to 1.5 s before and after each run, with a gap of 50 ms.'
  static override usage = 'bare-rtt [FLAGS]'
  static override examples = [
    '<%= config.bin %> bare-rtt',
    {
      description: 'Match agents that probe once a second',
      command: '<%= config.bin %> bare-rtt --gap 1s --duration 1m',
    },
    {
      description: 'Collect enough samples for a p99 and print it',
      command: '<%= config.bin %> bare-rtt --duration 40s --json | jq .rtt.p99',
    },
  ]
  static override flags = bareRttFlags

  override async run(): Promise<BareRttResult> {
    const { flags } = await this.parse(BareRtt)
    const plan = bareRttPlanFrom(flags)
    using interruption = listenForInterruption(() => {})
    const { bareRttDocument } = await import('../../../analysis/reports/bare-rtt-document.ts')
    const { summarizeLatency } = await import(
      '../../../analysis/figures/latency/summarize-latency.ts'
    )
    const { measureBareRtt } = await import('../../run/bare-rtt/measure-bare-rtt.ts')
    this.logToStderr(`Measuring for ${writeDuration(flags.duration)}. Press Ctrl-C to stop.`)
    const { rttS, lost } = await measureBareRtt({ ...plan, signal: interruption.signal })
    const result = { gapS: plan.gapMs / 1000, rtt: summarizeLatency([rttS]), lost }
    await this.show(bareRttDocument(result))
    return result
  }
}
