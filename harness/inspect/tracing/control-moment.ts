/**
 * How a process does without the tool. An agent of ours reports its round trips itself; those of any other
 * process only show in its system calls. So before strace, which makes them longer, bpftrace watches the
 * same calls, at little cost.
 */
import { join } from 'node:path'
import type { CaptureCost } from '../../../analysis/records/capture-record.ts'
import type { CallTiming, SyscallReport } from '../../../analysis/records/syscall-report.ts'
import { thisMachine } from '../../machine/doctor/examine.ts'
import { bpftrace } from '../../machine/tools/bpftrace.ts'
import { NETWORK_CALLS } from '../../machine/tools/call-filter.ts'
import type { Attachment, ToolName } from '../../machine/tools/tool.ts'
import { analyzeFiles } from '../../records/syscalls/analyze-files.ts'
import type { Capturing } from '../capture/record-capture.ts'
import type { Moment } from '../capture/watched-moment.ts'
import type { Target } from '../target/target.ts'

export type Control = {
  readonly moment: Moment
  /** Round trips as bpftrace saw them. */
  readonly rtt?: CallTiming | undefined
}

const CONTROL_NAME = 'control.txt'

export async function measureControl(
  capture: Capturing,
  target: Target,
  tool: ToolName,
  signal: AbortSignal,
): Promise<Control> {
  const capturePath = join(capture.folders.traces, CONTROL_NAME)
  const isTold = target.agent !== undefined || tool !== 'strace'
  await using watching = isTold ? undefined : await watchLightly(target, capturePath, signal)
  const moment = await capture.leaveAlone(target)
  if (watching === undefined) return { moment }
  await watching.stop()
  const { report } = await analyzeFiles([capturePath])
  return { moment, rtt: roundTripsOf(report) }
}

/** Undefined where bpftrace cannot be used. */
async function watchLightly(
  { pid }: Target,
  capturePath: string,
  signal: AbortSignal,
): Promise<Attachment | undefined> {
  const available = await bpftrace.availability(thisMachine())
  if (!available.ok) return undefined
  const options = { pids: [pid], calls: NETWORK_CALLS, capturePath, signal }
  return bpftrace.attach(options).catch(() => undefined)
}

/** For processes that report no round trips themselves: adds to the cost those that system calls show. */
export function withRoundTrips(
  cost: CaptureCost | null,
  before: CallTiming | undefined,
  report: SyscallReport,
): CaptureCost | null {
  const watched = roundTripsOf(report)
  if (cost === null || cost.rttSource !== null) return cost
  if (before === undefined || watched === undefined) return cost
  return {
    ...cost,
    rttP50S: { control: before.p50S, watched: watched.p50S },
    rttSamples: { control: before.count, watched: watched.count },
    rttSource: 'from system calls; baseline measured with bpftrace',
  }
}

/**
 * Those of probe cycles. Where datagrams cannot be read, round trips are guessed from when they came and
 * went.
 */
function roundTripsOf({ protocol, inferred }: SyscallReport): CallTiming | undefined {
  return protocol?.cycles.rtt ?? inferred?.rtt
}
