/**
 * The warnings that can be derived from a run's record, each with advice. The harness adds those that the record does
 * not show, such as unreadable lines from an agent.
 */

import {
  formatCount,
  formatDuration,
  formatNumber,
  formatPercent,
  plural,
} from '../formatting/format.ts'
import type { Finding, FindingCode } from '../records/findings/finding.ts'
import type { RunRecord } from '../records/run-record.ts'
import { totalIfKnown } from '../statistics/totals.ts'
import { cpuShortage } from './cpu-shortage.ts'
import { healthyDeaths, healthySuspicions } from './detection/healthy-members.ts'
import { omitsJoins, readsOnlyDeaths } from './detection/reported-states.ts'
import { BARE_RTT_MOVED_RATIO, bareRttMove } from './latency/bare-rtt.ts'
import { implausibleRtt } from './latency/claimed-rtt.ts'
import { timedNouns } from './latency/rtt-assumptions.ts'
import { processOf } from './process-of.ts'
import { updateWarnings } from './updates.ts'

type RecordWithoutWarnings = Omit<RunRecord, 'warnings'>
type Rule = (record: RecordWithoutWarnings) => readonly Finding[]

/** A busy machine skips a cycle now and then; above this share, the skipped cycles affect the result. */
const SKIPPED_SHARE_MAX = 0.01

/** During garbage collection the protocol thread can neither send nor answer. */
const PROTOCOL_GC_S_MAX = 0.005
/** The telemetry thread has no deadline, but if it has to wait this long, the machine is too busy. */
const TELEMETRY_DELAY_S_MAX = 0.1

/** Above this share of all cores, a member that wakes up often finds none idle. */
const OTHER_WORK_SHARE_MAX = 0.8
/** With less other work than this during a run, a high load average is from before it. */
const QUIET_SHARE_MAX = 0.15

/** If the hypervisor delays one wake-up in a hundred, the p99 RTT measures that delay. */
const STOLEN_SHARE_MAX = 0.01
/** The kernel counts steal time in hundredths of a second, and every run on a virtual machine has a few. */
const STOLEN_S_MIN = 0.05

/** In the order in which the warnings are shown. */
const RULES: readonly Rule[] = [
  incompleteRun,
  shortOfCpu,
  notConverged,
  hostsLost,
  agentsDied,
  falsePositives,
  missedCrashes,
  updateWarnings,
  timedOut,
  wrongRtt,
  unbalanced,
  skippedCycles,
  longGarbageCollection,
  networkBehind,
  bareRttMoved,
  delayedTelemetry,
  malformedMessages,
  busyMachine,
  stolenCpu,
  fewCores,
  dirtyTree,
]

export function recordWarnings(record: RecordWithoutWarnings): Finding[] {
  return RULES.flatMap((rule) => rule(record))
}

function incompleteRun({ outcome, durationS, config }: RecordWithoutWarnings): Finding[] {
  // A scenario can outlast --duration, and with --crashes the duration does not apply at all.
  const hasPlannedEnd =
    durationS < config.requestedDurationS && !('crashes' in config.scenarioOptions)
  const planned = hasPlannedEnd ? ` of ${formatNumber(config.requestedDurationS)}` : ''
  return when(
    outcome !== 'complete',
    outcome === 'failed' ? 'run-failed' : 'run-interrupted',
    `the run ${outcome === 'failed' ? 'failed' : 'was interrupted'} after ${formatNumber(durationS)}${planned} s`,
    durationS > 0
      ? 'The results cover the run up to that point. Run it again to its end for complete results.'
      : 'There are no results. Run it again.',
  )
}

function shortOfCpu(record: RecordWithoutWarnings): Finding[] {
  const reason = cpuShortage(record)
  return when(
    reason !== undefined,
    'short-of-cpu',
    `the run was short of CPU: ${reason}`,
    'Its results are unreliable. Use fewer --jobs or members, or stop other work on this machine.',
  )
}

/** False if convergence is unknown, and for simulated members, which know each other from the start. */
export function hasNotConverged(record: RecordWithoutWarnings): boolean {
  const { convergenceS, outcome, world, falsePositives } = record
  if (falsePositives.deaths === null || omitsJoins(record)) return false
  return convergenceS === null && outcome === 'complete' && world !== 'simulated'
}

/** Returns the warning if the condition holds, and otherwise an empty list. */
export function when(
  holds: boolean,
  code: FindingCode,
  message: string,
  advice: string | null,
): Finding[] {
  return holds ? [{ code, message, advice }] : []
}

function notConverged(record: RecordWithoutWarnings): Finding[] {
  return when(
    hasNotConverged(record),
    'not-converged',
    'measurement started before every member saw every other member alive',
    'Use a longer --warmup or fewer members, and check the membership views in the report.',
  )
}

/** A lost host gets one warning, instead of one for each of its members. */
function hostsLost({ hosts }: RecordWithoutWarnings): Finding[] {
  return (hosts ?? []).flatMap(({ name, members, lostAtS }) =>
    when(
      lostAtS !== null,
      'host-lost',
      `host ${name} was lost after ${formatNumber(lostAtS ?? 0)} s, and ${plural(members.length, 'member')} with it`,
      'The run continued without them. Check that the host is up and reachable.',
    ),
  )
}

function agentsDied({ perAgent, hosts }: RecordWithoutWarnings): Finding[] {
  const lost = (hosts ?? []).filter(({ lostAtS }) => lostAtS !== null)
  const onSurvivingHosts = perAgent.filter(({ agent }) =>
    lost.every(({ members }) => !members.includes(agent)),
  )
  return [...Map.groupBy(onSurvivingHosts, processOf).values()].flatMap((agents) => {
    const died = agents.filter(({ outcome }) => outcome === 'died')
    const [first] = died
    if (first === undefined) return []
    const names =
      died.length > 3 ? plural(died.length, 'agent') : died.map((a) => a.agent).join(', ')
    const { exit, pid } = first
    const exitText =
      exit === null
        ? ''
        : ` ${exit.atS < 0 ? 'before the measurement' : `at ${formatNumber(exit.atS)} s`} with ${exit.signal ?? `code ${exit.code}`}`
    return when(
      true,
      'agent-died',
      `${names}${pid === null ? '' : ` (pid ${pid})`} exited unexpectedly${exitText}`,
      'Its results up to that point are in the record. The run continued without it.',
    )
  })
}

function falsePositives(record: RecordWithoutWarnings): Finding[] {
  const [suspicions, deaths] = [healthySuspicions(record), healthyDeaths(record)]
  return when(
    (suspicions ?? deaths ?? 0) > 0,
    'false-positives',
    `healthy members were ${suspicions === null ? '' : `suspected ${plural(suspicions, 'time')} and `}declared dead ${plural(deaths ?? 0, 'time')}`,
    'Check in the report whether the reporters were themselves late in sending their probes (scheduling lag), or raise --probe-timeout.',
  )
}

function missedCrashes(record: RecordWithoutWarnings): Finding[] {
  const { detection, falsePositives } = record
  const missed = detection.filter(({ allDeadS }) => allDeadS === null).length
  return when(
    missed > 0 && (falsePositives.deaths !== null || readsOnlyDeaths(record)),
    'crashes-missed',
    `${missed} of ${plural(detection.length, 'crash', 'crashes')} had not been detected by every survivor when the member restarted or the run ended`,
    'Leave more time between crash and restart, or run for longer.',
  )
}

function timedOut(record: RecordWithoutWarnings): Finding[] {
  const { probes, faults, peers } = record
  const { probe, countedProbe } = timedNouns(record)
  const { sent, timedOut: lost } = probes
  if (sent === null || lost === null) return []
  return when(
    lost > 0 && faults.length === 0 && peers === undefined,
    'probes-timed-out',
    `${plural(lost, countedProbe)} of running members timed out (${formatPercent(lost / sent)})`,
    `They have no RTT, so the percentiles cover answered ${probe}s only.`,
  )
}

function wrongRtt(record: RecordWithoutWarnings): Finding[] {
  const reason = implausibleRtt(record)
  return when(
    reason !== undefined,
    'rtt-implausible',
    reason ?? '',
    'Check the clock and the unit with which the members time their probes. It must resolve microseconds.',
  )
}

function unbalanced({ probes }: RecordWithoutWarnings): Finding[] {
  const { intended, skipped, sent, acked, ackedIndirect, timedOut: lost, inFlight } = probes
  const begun = totalIfKnown([sent, skipped])
  const ended = totalIfKnown([acked, ackedIndirect, lost, inFlight])
  return when(
    differ(intended, begun) || differ(sent, ended),
    'counts-do-not-balance',
    `of ${formatCount(intended)} intended probe cycles, ${formatCount(sent)} were sent and ${formatCount(skipped)} skipped; ${formatCount(ended)} have a known outcome`,
    'Percentiles may miss samples; this is a bug in the agent or in swimbench.',
  )
}

/** Whether two counts differ. False if either is unknown. */
function differ(one: number | null, other: number | null): boolean {
  return one !== null && other !== null && one !== other
}

function skippedCycles({ probes: { intended, skipped } }: RecordWithoutWarnings): Finding[] {
  return when(
    intended !== null && skipped !== null && skipped > intended * SKIPPED_SHARE_MAX,
    'cycles-skipped',
    `${formatCount(skipped)} of ${formatCount(intended)} probe cycles could not be started in time and were skipped`,
    'The machine is overloaded. Use fewer agents or a longer --probe-interval.',
  )
}

function longGarbageCollection({ runtime, config }: RecordWithoutWarnings): Finding[] {
  const longestS = runtime?.gc.protocol.measuredMaxS ?? 0
  return when(
    longestS > PROTOCOL_GC_S_MAX,
    'protocol-gc-pause',
    `garbage collection stopped a protocol thread for up to ${formatDuration(longestS)}; RTTs and the send times of probes may be affected`,
    `Check the slowest probe cycles in the report${config.agentsPerProcess > 1 ? ', or lower --agents-per-process' : ''}.`,
  )
}

function bareRttMoved({ bareRtt }: RecordWithoutWarnings): Finding[] {
  const ratio = bareRtt === null ? undefined : bareRttMove(bareRtt)
  return when(
    ratio !== undefined,
    'bare-rtt-moved',
    `the baseline RTT changed from ${formatDuration(bareRtt?.before?.p50)} before the run to ${formatDuration(bareRtt?.after?.p50)} after it, more than a factor of ${BARE_RTT_MOVED_RATIO}`,
    'Machine load changed during the run. Run again on a quiet machine.',
  )
}

function delayedTelemetry({ runtime, config }: RecordWithoutWarnings): Finding[] {
  const longestS = runtime?.telemetryDelay.measuredMaxS ?? 0
  return when(
    longestS > TELEMETRY_DELAY_S_MAX,
    'telemetry-delayed',
    `a telemetry thread was up to ${formatDuration(longestS)} late, which does not affect RTTs`,
    `The machine is busy or span export is slow. ${config.agentsPerProcess > 1 ? 'Lower --agents-per-process, or use' : 'Use'} --no-spans.`,
  )
}

function networkBehind({ network, parallel }: RecordWithoutWarnings): Finding[] {
  const addedDelayS = network?.held?.p99S
  return when(
    // A forwarding delay of a few milliseconds affects only RTTs, which parallel runs do not measure.
    network?.fellBehind === true && (parallel === undefined || network.overrun > 0),
    'network-behind',
    `the virtual network could not keep up: p99 added delay ${formatDuration(addedDelayS)}, ${formatCount(network?.overrun)} packets dropped`,
    'Use fewer members or a longer --probe-interval. Without network faults, the kernel forwards the packets and avoids this overhead.',
  )
}

/** The errors that a TCP ping's target records if the sender gave up, as after a pause or packet loss. */
const ABANDONED_STREAM = /^stream-(?:closed|deadline|ECONNRESET|EPIPE)$/

function malformedMessages({ messages, implementation }: RecordWithoutWarnings): Finding[] {
  const malformed = Object.entries(messages?.malformed ?? {}).filter(
    ([reason]) => !(implementation.settings['tcpPing'] === true && ABANDONED_STREAM.test(reason)),
  )
  const count = malformed.reduce((sum, [, each]) => sum + each, 0)
  const reasons = malformed
    .filter(([, each]) => each > 0)
    .map(([reason, each]) => `${formatCount(each)} ${reason}`)
  return when(
    count > 0,
    'malformed-datagrams',
    `${plural(count, 'datagram')} or streams were malformed or from another cluster (${reasons.join(', ')})`,
    'Another program may be sending to these ports. Use --base-port 0 for random ports.',
  )
}

function busyMachine(record: RecordWithoutWarnings): Finding[] {
  const { environment, world, parallel, measuredUnder, hosts } = record
  // Other work does not delay a simulation, which runs on virtual time, nor members with real-time priority.
  if (world === 'simulated' || parallel !== undefined || measuredUnder.realtime) return []
  const { loadAverage1m, cores, platform } = environment
  const otherCores = coresOfOtherWork(record)
  const wasQuiet = otherCores !== undefined && otherCores < QUIET_SHARE_MAX * cores
  const isLoaded = loadAverage1m > cores && !wasQuiet
  const canShield = platform === 'linux' && hosts === null
  return when(
    isLoaded || (otherCores ?? 0) > OTHER_WORK_SHARE_MAX * cores,
    'busy-machine',
    isLoaded
      ? `the load was ${loadAverage1m.toFixed(1)} on ${plural(cores, 'core')} when the run began`
      : `other work kept ${otherCores?.toFixed(1)} of ${plural(cores, 'core')} busy`,
    canShield
      ? 'Run on an idle machine, or shield the members with --realtime (as root).'
      : 'Run on an idle machine for comparable results.',
  )
}

/**
 * The load average misses work that has just begun, and still shows a build that has just ended. Undefined if swimbench
 * itself may have kept cores busy.
 */
function coresOfOtherWork(record: RecordWithoutWarnings): number | undefined {
  const { machineCpu, durationS, cpu, config, measuredUnder, updates, peers, hosts } = record
  const isAlone = !measuredUnder.duet && measuredUnder.tool === 'none' && !updates && !peers
  if (!isAlone || hosts || !machineCpu?.usedS || cpu.perAgent === null || durationS < 1)
    return undefined
  const usedCores = machineCpu.usedS / durationS
  // Beyond our cores, the figure includes some on which the members may not run.
  if (usedCores > record.environment.cores + 0.5) return undefined
  return usedCores - cpu.perAgent * config.nodes
}

function stolenCpu({ machineCpu }: RecordWithoutWarnings): Finding[] {
  const { usedS, stolenS } = machineCpu ?? { usedS: 0, stolenS: 0 }
  const share = stolenS / (usedS + stolenS)
  return when(
    stolenS >= STOLEN_S_MIN && share > STOLEN_SHARE_MAX,
    'cpu-stolen',
    `CPU steal: ${formatDuration(stolenS)} (${formatPercent(share)} of demand)`,
    'This inflates the slowest RTTs. Run when the hypervisor is less busy, or on dedicated cores.',
  )
}

/** Processes that mostly sleep can share cores; busy ones cannot. */
function fewCores({ environment, hosts, perAgent }: RecordWithoutWarnings): Finding[] {
  const machines = hosts?.map((host) => host.environment) ?? [environment]
  const cores = machines.reduce((sum, machine) => sum + machine.cores, 0)
  const byProcess = new Map(perAgent.map((agent) => [processOf(agent), agent.cpuCores ?? 0]))
  const busyCores = [...byProcess.values()].reduce((sum, cores) => sum + cores, 0)
  return when(
    busyCores > cores * 0.8,
    'cores-exhausted',
    `${plural(byProcess.size, 'agent process', 'agent processes')} kept ${formatNumber(busyCores)} of ${plural(cores, 'core')} busy`,
    'RTTs include waiting for a core. Use fewer agents, a longer --probe-interval or a larger machine.',
  )
}

function dirtyTree({ commit }: RecordWithoutWarnings): Finding[] {
  return when(
    commit?.dirty === true,
    'dirty-tree',
    'the working tree had uncommitted changes',
    'A commit alone cannot reproduce this run.',
  )
}
