/** Records what the members' threads do during each round trip. It has no findings, because its failure costs only the explanation. */

import { sum } from 'simple-statistics'
import { lengthOf, type Period } from '../../../analysis/metrics/latency/cause-observations.ts'
import type { RunTrace, Undivided } from '../../../analysis/records/round-trip-steps.ts'
import { Divider } from '../../../analysis/round-trips/divider.ts'
import type { ExchangeLog, RoundTrip } from '../../../analysis/round-trips/legs.ts'
import { largeStates, restsOnMost, whyNotTypical } from '../../../analysis/round-trips/typical.ts'
import type { ProbeLog } from '../../cluster/packets/probe-log.ts'
import { memberPid } from '../../cluster/processes/member-pid.ts'
import { stepSpans } from '../../cluster/telemetry/step-spans.ts'
import { messageOf } from '../../machine/errors.ts'
import { readProcess } from '../../machine/process-info.ts'
import { pidsOfTree } from '../../machine/process-tree.ts'
import { remedyIfLacking } from '../../machine/rights/this-process.ts'
import {
  canRecordSwitches,
  type RecordedMember,
  SwitchRecorder,
} from '../../machine/switches/switch-recorder.ts'
import { NEVER, waitFor } from '../../machine/wait.ts'
import { RoundTripLog } from '../record/round-trip-log.ts'
import type { Run } from '../run-state.ts'
import type { PacketsRecorder } from './packets.ts'
import type { Members, Recorder } from './recorder.ts'

/** The list of recorders decides when it starts. */
export interface RoundTripsRecorder extends Recorder {
  readonly log: RoundTripLog
  start(members: Members): Promise<void>
}

const PASS_MS = 1000
/** Tracing takes about as long. */
const LEAD_RUN_MS_MIN = 5000
const LATE_PACKETS_MS = 5000
const PACKETS_POLL_MS = 50
const NO_PACKETS = 'the members’ packets were not captured'
const NO_MATCH: Undivided = {
  reason: 'no probe had both its packets and its context switches recorded',
  advice: null,
}

/**
 * Our own agent reports its segments. The trials of an experiment are only timed, a tracer stops threads itself, and a run among
 * scripted peers has no RTT.
 */
export function dividesRoundTrips({ plan: { options, scenario, monitor } }: Run): boolean {
  const isLocal = scenario.world !== 'simulated' && options.hosts === undefined
  const isPlain = !monitor && !options.tool && options.peers === undefined
  return isLocal && isPlain && !options.program.isOurs && canRecordSwitches()
}

export function roundTripsRecorder(
  run: Run,
  packets: PacketsRecorder | undefined,
): RoundTripsRecorder {
  const switches = new SwitchRecorder(() => runningMembers(run))
  const log = new RoundTripLog(run.measurement, new Divider(switches.log))
  let isRecording = false
  /** The reason to give if nothing is divided. A recovered run has none. */
  let obstacle: Undivided | undefined
  let trace: RunTrace = {}
  const pass = (exchanges: ExchangeLog, isEnd: boolean): void => {
    try {
      switches.read()
      const exporter = run.plan.options.spansOfPackets ? run.captures?.exporter : undefined
      for (const [probe, trip] of log.divideWaiting(exchanges, isEnd))
        exporter?.add(stepSpans(probe, trip, run.packetObserver?.epochNs ?? 0n))
    } catch (error) {
      obstacle = { reason: messageOf(error), advice: null }
    }
  }
  return {
    log,
    async start({ probes, network }) {
      obstacle = network
        ? NO_MATCH
        : { reason: NO_PACKETS, advice: (await remedyIfLacking('packets')) ?? null }
      if (probes === undefined || network === undefined) return
      await run.resources.use(switches).start()
      if (switches.failure !== undefined) return
      isRecording = true
      run.resources.defer(() => pass(probes.exchanges, true))
      run.resources.adopt(
        setInterval(() => pass(probes.exchanges, false), PASS_MS).unref(),
        clearInterval,
      )
    },
    take(event) {
      if (isRecording && event.event === 'probes') log.take(event)
    },
    end() {
      switches.read()
      switches[Symbol.dispose]()
    },
    async explain({ probes, formation }) {
      if (!isRecording || probes === undefined) return
      pass(probes.exchanges, true)
      if (formation?.kind === 'partial' && formation.isSilent) return
      trace = await traceMembers(run, log, packets, probes)
    },
    part: () => (trace.work ? { memberWork: trace.work } : {}),
    revise(record) {
      if (!record.rtt?.count) return record
      const typicalRoundTrip = log.typical.recorded
      const cause = switches.failure ?? switches.omission
      if (typicalRoundTrip === undefined) {
        const undivided = cause ?? obstacle
        return { ...record, ...(undivided && { undivided }) }
      }
      const traced = trace.sites
      const doubt = whyNotTypical(typicalRoundTrip, record.rtt)
      if (doubt === undefined)
        return { ...record, typicalRoundTrip: { ...typicalRoundTrip, ...(traced && { traced }) } }
      const reason = cause === undefined ? doubt : `${cause.reason}, and ${doubt}`
      return { ...record, undivided: { reason, advice: cause?.advice ?? null } }
    },
  }
}

/** A user's program is traced for the function to change, unless the run is too short to wait for that. */
function seeksLead({ plan: { options } }: Run): boolean {
  const { isSingleRun, program, durationMs } = options
  return isSingleRun === true && !program.isBuiltIn && durationMs >= LEAD_RUN_MS_MIN
}

/** Empty if there is nothing to explain. */
async function traceMembers(
  run: Run,
  log: RoundTripLog,
  packets: PacketsRecorder | undefined,
  probes: ProbeLog,
): Promise<RunTrace> {
  // A fault changes what members do, so the time after it does not stand for the run.
  if (run.faults.length > 0 || run.stop.aborted) return {}
  const { measurement, plan, sampler } = run
  const { program, durationMs } = plan.options
  const { totalCount } = measurement.cycles.rtts
  const { recorded } = log.typical
  const typical = recorded && restsOnMost(recorded, totalCount) ? recorded : undefined
  if (!seeksLead(run) && (typical === undefined || largeStates(typical).length === 0)) return {}
  using _priority = run.comeForward()
  packets?.conclude()
  run.packetObserver?.stopReporting()
  const { traceRun } = await import('../../profiles/round-trips/for-run.ts')
  const members = await answeringMembers(run, log)
  const usages = measurement.processes.flatMap((process) => sampler.usageOf(process) ?? [])
  const memberS = (members.length * durationMs) / 1000
  const cpuS = sum(usages.map((usage) => usage.cpuS)) / memberS
  const tripsIn = (window: Period) => answersIn(probes, window, totalCount / durationMs)
  const cluster = { members, tripsIn }
  const options = {
    typical,
    timed: { ms: durationMs, answers: totalCount / memberS, cpuS },
    program,
    waitsAlone: typical !== undefined && log.typical.waitsAlone,
    earlier: log.divider,
    note: run.note,
    onPlanned: (plannedMs: number) => run.phases.enter('tracing', plannedMs),
    signal: run.stop,
  }
  return await run.whileTraced(() => traceRun(cluster, options))
}

/** On a busy machine, the packets reach us seconds late. */
async function answersIn(probes: ProbeLog, window: Period, perMs: number): Promise<RoundTrip[]> {
  const expected = (perMs * lengthOf(window)) / 1e6
  const endMs = performance.now() + LATE_PACKETS_MS
  for (;;) {
    await probes.flush()
    const trips = probes.exchanges.answersIn(window)
    if (trips.length >= Math.floor(expected / 2) || performance.now() >= endMs) return trips
    await waitFor(PACKETS_POLL_MS, NEVER)
  }
}

function runningMembers({ measurement }: Run): RecordedMember[] {
  return measurement.lives
    .filter(({ process }) => process.exit === undefined)
    .map(({ agent, process }) => ({ address: agent, pid: process.pid }))
}

/** `pid` is the process that answers, or else the one that holds the port. Behind a wrapper, that is not the member's first. */
function answeringMembers(
  run: Run,
  { answeringThreads }: RoundTripLog,
): Promise<(RecordedMember & { readonly tid?: number; readonly pids: number[] })[]> {
  const members = runningMembers(run).map(async ({ address, pid: root }) => {
    const tid = answeringThreads.get(address)
    const answering = tid && readProcess(tid)?.pid
    const pid = answering || (await memberPid({ address, process: { pid: root } })) || root
    return { address, pid, pids: [...new Set([pid, ...pidsOfTree(root)])], ...(tid && { tid }) }
  })
  return Promise.all(members)
}
