/**
 * Measures the baseline of a process before it is traced. A member that swimbench started reports its own RTTs, but
 * the RTTs of any other process show only in its system calls. strace inflates RTTs, so for its baseline, bpftrace
 * first records the same calls with little overhead.
 */
import { join } from 'node:path'
import type { CaptureCost } from '../../analysis/records/capture-record.ts'
import type { CallTiming, SyscallReport } from '../../analysis/records/syscall-report.ts'
import type { Capturing } from '../capture/record-capture.ts'
import type { Target } from '../capture/target/target.ts'
import type { WindowUsage } from '../capture/usage-window.ts'
import { thisMachine } from '../machine/doctor/examine.ts'
import { NETWORK_CALLS } from '../machine/tools/call-filter.ts'
import type { ToolName } from '../machine/tools/tool.ts'
import { analyzeFiles } from './files/analyze-files.ts'
import { bpftrace } from './tracers/bpftrace.ts'

export type Control = {
  readonly usage: WindowUsage
  /** The RTTs that bpftrace measured. */
  readonly rtt?: CallTiming | undefined
}

/** What the user asked of the capture. */
type BaselinePlan = {
  readonly durationMs: number
  readonly probeIntervalMs?: number | undefined
}

const CONTROL_NAME = 'control.txt'
const MS_MIN = 2000
/** CPU time is read in nanoseconds, so a few cycles are enough for it. */
const CPU_CYCLES = 2
/** The median RTT of this many cycles is within about a tenth. */
const CYCLES = 30
/** More than this is spent only to get `CYCLES_MIN`. */
const RTT_MS_USUAL = 6000
/** A median needs six samples, and the first and the last cycle of a period may be incomplete. */
const CYCLES_MIN = 8
/** The interval of most implementations. */
const INTERVAL_MS_ASSUMED = 1000
/** A user who asks for a long capture may have a process that seldom works, which a short baseline would miss. */
const SHARE_OF_CAPTURE = 1 / 5

/** How long the baseline takes at most. `timesCalls`: a tracer reads the RTTs of a process that reports none. */
export function baselineMs(
  { probes, cluster }: Pick<Target, 'probes' | 'cluster'>,
  timesCalls: boolean,
  { durationMs, probeIntervalMs }: BaselinePlan,
): number {
  const hasRtts = timesCalls || (probes !== undefined && cluster?.peers === undefined)
  const intervalMs = cluster?.probeIntervalMs ?? probeIntervalMs ?? INTERVAL_MS_ASSUMED
  const neededMs = hasRtts
    ? Math.max(CYCLES_MIN * intervalMs, Math.min(RTT_MS_USUAL, CYCLES * intervalMs))
    : CPU_CYCLES * intervalMs
  return Math.max(MS_MIN, neededMs, SHARE_OF_CAPTURE * durationMs)
}

export async function measureControl(
  capture: Capturing,
  target: Target,
  tool: ToolName,
  plan: BaselinePlan & { readonly signal: AbortSignal },
): Promise<Control> {
  const { signal } = plan
  const capturePath = join(capture.folders.traces, CONTROL_NAME)
  const needsBpftrace = target.agent === undefined && tool === 'strace'
  const options = { pids: [target.pid], calls: NETWORK_CALLS, capturePath, signal }
  // If bpftrace cannot be used, the baseline has no RTTs.
  await using attachment =
    needsBpftrace && (await bpftrace.availability(thisMachine())).ok
      ? await bpftrace.attach(options).catch(() => undefined)
      : undefined
  const msMax = baselineMs(target, attachment !== undefined, plan)
  const usage = await capture.measureBaseline(target, msMax)
  if (attachment === undefined) return { usage }
  await attachment.stop()
  const { report } = await analyzeFiles([capturePath])
  return { usage, rtt: roundTripsOf(report) }
}

/** For processes that report no RTTs themselves: adds the RTTs from system calls to the tool's overhead. */
export function withRoundTrips(
  cost: CaptureCost | null,
  baselineRtt: CallTiming | undefined,
  report: SyscallReport,
): CaptureCost | null {
  const watched = roundTripsOf(report)
  if (cost === null || cost.rttSource !== null) return cost
  if (baselineRtt === undefined || watched === undefined) return cost
  return {
    ...cost,
    rttP50S: { control: baselineRtt.p50S, watched: watched.p50S },
    rttSamples: { control: baselineRtt.count, watched: watched.count },
    rttSource: 'from system calls; baseline measured with bpftrace',
  }
}

/** The RTTs of probe cycles. If datagrams cannot be decoded, RTTs are inferred from their timing. */
function roundTripsOf({ protocol, inferred }: SyscallReport): CallTiming | undefined {
  return protocol?.cycles.rtt ?? inferred?.rtt
}
