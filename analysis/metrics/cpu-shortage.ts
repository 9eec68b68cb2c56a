/** Decides whether a run was short of CPU, by comparing the delays it suffered with its protocol's timeouts. */

import { formatDuration } from '../formatting/format.ts'
import type { CpuDelay, Delay } from '../records/cpu-delay.ts'

type Timeouts = {
  readonly probeTimeoutS: number
  /** The shortest suspicion timeout. */
  readonly suspicionS: number
}

/** Counters are read once a second, so a smaller increase is more likely many short waits than one stall. */
const STALL_S_MIN = 0.5

const LABELS: Readonly<Record<Delay['source'], string>> = {
  members: "a member's run-queue wait",
  steal: 'CPU steal',
  throttling: 'cgroup CPU throttling',
  switch: "the virtual switch's forwarding delay",
  harness: "swimbench's event-loop delay",
}

/**
 * The delays above which a run counts as short of CPU. A single stall matters if it can time out a probe or use up much
 * of the time available for a refutation. A sustained delay matters at half the probe timeout, because it affects both
 * the ping and the ack. A stall of the harness delays only timestamps and fault injection, so its limit is derived from
 * the suspicion timeout.
 */
export function delayLimits({ probeTimeoutS, suspicionS }: Timeouts): CpuDelay['limits'] {
  const peakS = Math.max(probeTimeoutS, Math.min(STALL_S_MIN, suspicionS / 2))
  const harnessPeakS = suspicionS / 4
  return { peakS, typicalS: probeTimeoutS / 2, ...(harnessPeakS > peakS && { harnessPeakS }) }
}

export function judgeCpuDelay(delays: readonly Delay[], limits: CpuDelay['limits']): CpuDelay {
  return { delays: [...delays], limits, isShort: excesses(delays, limits).length > 0 }
}

/** Why a run was short of CPU; undefined if it was not, or if its delays were not measured. */
export function cpuShortage(record: {
  readonly cpuDelay?: CpuDelay | undefined
}): string | undefined {
  if (!record.cpuDelay?.isShort) return undefined
  return excesses(record.cpuDelay.delays, record.cpuDelay.limits).join('; ')
}

function excesses(delays: readonly Delay[], limits: CpuDelay['limits']): string[] {
  return delays.flatMap(({ source, peakS, typicalS }) => {
    const describe = (verb: string, valueS: number, limitS: number) =>
      `${LABELS[source]} ${verb} ${formatDuration(valueS)} (limit ${formatDuration(limitS)})`
    const limitS = source === 'harness' ? (limits.harnessPeakS ?? limits.peakS) : limits.peakS
    if (peakS > limitS) return describe('reached', peakS, limitS)
    if (typicalS === null || typicalS <= limits.typicalS) return []
    return describe('was typically', typicalS, limits.typicalS)
  })
}
