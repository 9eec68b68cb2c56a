/**
 * Reads the probe cycles of a stored run back from its members' output, each with its segments and, if it was slow, its
 * cause. The record keeps these only for the ten slowest.
 */
import { join } from 'node:path'
import type { AgentEvent, ProbesEvent } from '../../../agent/contract.ts'
import type { SlowProbe } from '../../../analysis/metrics/latency/cause-observations.ts'
import type { RunRecord } from '../../../analysis/records/run-record.ts'
import type { SlowCause } from '../../../analysis/records/slow-cause.ts'
import { causeOf } from '../../../analysis/run/slow-probes/cause-of.ts'
import { parseAgentLine } from '../../cluster/members/parse-agent-line.ts'
import { OUTPUT_FILE } from '../../cluster/processes/member-output.ts'
import { isRegular, linesIn } from '../../machine/files/read.ts'
import { jsonObject } from '../../machine/json-object.ts'
import { SegmentJoin } from './segment-join.ts'
import { observationsOf } from './slow-causes.ts'
import { ThreadLog } from './thread-log.ts'

export type StoredCycle = SlowProbe & {
  readonly intendedNs: number
  segmentsNs: readonly number[] | undefined
  /** Undefined unless it was slow, and the members reported their stalls. */
  cause: SlowCause | undefined
}

const WANTED_LINE = /"event": ?"(?:ready|probes|answers|stalls)"/

/** Includes the cycles of the warm-up. A damaged line is skipped. */
export async function readStoredCycles(
  tracesFolder: string,
  record: RunRecord,
): Promise<StoredCycle[]> {
  // The output of other hosts is stored with the times of their own clocks.
  if (record.hosts !== null) return []
  const cycles: StoredCycle[] = []
  const threads = new ThreadLog(() => [], Number.POSITIVE_INFINITY)
  const segmentJoin = new SegmentJoin((number, _prober, durationsS) => {
    const cycle = cycles[number] as StoredCycle
    cycle.segmentsNs = durationsS.map((durationS) => Math.round(durationS * 1e9))
  })
  let hasStalls = false
  for await (const { pid, event } of eventsIn(join(tracesFolder, OUTPUT_FILE))) {
    threads.place(event.agent, pid)
    if (event.event === 'probes') addCycles(event, cycles, segmentJoin)
    else if (event.event === 'answers') segmentJoin.takeAnswers(event, () => true)
    else if (event.event === 'stalls') {
      threads.takeStalls(pid, event)
      hasStalls = true
    }
  }
  segmentJoin.join()
  const observations = observationsOf(record, threads)
  if (hasStalls) for (const cycle of cycles) cycle.cause = causeOf(cycle, observations)
  return cycles
}

function addCycles(event: ProbesEvent, cycles: StoredCycle[], segmentJoin: SegmentJoin): void {
  const { agent: prober, targets, rows, arrivals } = event
  for (const [index, [, targetIndex, intendedNs, sentNs, ackNs, outcome]] of rows.entries()) {
    const target = targets[targetIndex] ?? ''
    const answerNs = ackNs === null ? undefined : ackNs - sentNs
    const number = cycles.length
    const notYetKnown = { segmentsNs: undefined, cause: undefined }
    cycles.push({ prober, target, outcome, intendedNs, sentNs, answerNs, ...notYetKnown })
    const arrival = arrivals?.[index]
    if (arrival && ackNs !== null && outcome === 'acked')
      segmentJoin.takeAck({ number, prober, target, sentNs, ackNs, arrival })
  }
}

async function* eventsIn(path: string): AsyncGenerator<{ pid: number; event: AgentEvent }> {
  if (!isRegular(path)) return
  for await (const text of linesIn(path)) {
    if (!WANTED_LINE.test(text)) continue
    const { pid, line = null } = jsonObject<{ pid?: unknown; line?: unknown }>(text) ?? {}
    const parsed = parseAgentLine(JSON.stringify(line))
    if (parsed.ok && typeof pid === 'number') yield { pid, event: parsed.event }
  }
}
