/** `swimbench bare-rtt`: measures this machine's baseline RTT, without any protocol. */

import type { BareRttResult } from '../../../analysis/run/report/bare-rtt-document.ts'
import { writeDuration } from '../../machine/duration.ts'
import { listenForInterruption } from '../../machine/interruption.ts'
import { duration, refuse, type Values } from '../../machine/option.ts'
import { ReportCommand } from '../command-line/base-command.ts'
import { flagsOf, valuesOf } from '../flags/option-flags.ts'

/** All samples are kept in memory until the end. */
const ROUNDS_MAX = 1_000_000

export const bareRttOptions = {
  duration: duration('How long to measure.', { char: 'd', default: '10s' }),
  gap: duration('Idle time between round trips.', { default: '100ms' }),
}

export function bareRttPlanFrom(values: Values<typeof bareRttOptions>) {
  const { gap: gapMs, duration: durationMs } = values
  if (gapMs <= 0) refuse('--gap must be above zero')
  const count = Math.floor(durationMs / gapMs)
  if (count >= 1 && count <= ROUNDS_MAX) return { gapMs, count }
  const given = `--duration ${writeDuration(durationMs)} at --gap ${writeDuration(gapMs)}`
  refuse(
    count < 1
      ? `${given} is too short for one round trip`
      : `${given} gives ${count} round trips; the limit is ${ROUNDS_MAX}`,
    'The number of round trips is --duration divided by --gap.',
  )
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
  static override flags = flagsOf(bareRttOptions)

  override async run(): Promise<BareRttResult> {
    const { flags } = await this.parse(BareRtt)
    const values = valuesOf(bareRttOptions, flags)
    const plan = bareRttPlanFrom(values)
    using interruption = listenForInterruption(() => {})
    const { bareRttDocument } = await import('../../../analysis/run/report/bare-rtt-document.ts')
    const { summarizeLatency } = await import(
      '../../../analysis/metrics/latency/summarize-latency.ts'
    )
    const { measureBareRtt } = await import('../../run/bare-rtt/measure-bare-rtt.ts')
    this.logToStderr(`Measuring for ${writeDuration(values.duration)}. Press Ctrl-C to stop.`)
    const { rttS, lost } = await measureBareRtt({ ...plan, signal: interruption.signal })
    const result = { gapS: plan.gapMs / 1000, rtt: summarizeLatency([rttS]), lost }
    await this.show(bareRttDocument(result))
    return result
  }
}
