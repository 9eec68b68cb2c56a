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
  static override summary = 'Measure the round trip of this machine without any protocol.'
  static override description =
    "Two processes on loopback, fifteen bytes each way, with the system calls of the fast transport (epoll_pwait2, timerfd_settime, recvmmsg, sendto) and nothing else. An agent does all of this and more, so it tells what of a run's RTT is the machine's and what the protocol's; a bare round trip that moves tells that the machine did. The longer both ends sleep in between, the colder everything is: compare with a run at the same probe interval. run measures it for 1.5 s right before and after, at a gap of 50 ms."
  static override usage = 'bare-rtt [FLAGS]'
  static override examples = [
    '<%= config.bin %> bare-rtt',
    {
      description: 'As cold as agents that probe once a second',
      command: '<%= config.bin %> bare-rtt --gap 1s --duration 1m',
    },
    {
      description: 'Enough round trips for a p99, for a script',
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
    this.logToStderr(`Measuring for ${writeDuration(flags.duration)}. Ctrl-C ends it.`)
    const { rttS, lost } = await measureBareRtt({ ...plan, signal: interruption.signal })
    const result = { gapS: plan.gapMs / 1000, rtt: summarizeLatency([rttS]), lost }
    await this.show(bareRttDocument(result))
    return result
  }
}
