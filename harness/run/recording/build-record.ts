/** Builds a run record from the measurements. Reads no clock and no file. */

import type { ProtocolConfig } from '../../../agent/protocol/config.ts'
import { suspicionTimeoutMs } from '../../../agent/protocol/suspicion-timeout.ts'
import { isInjected } from '../../../analysis/judgement/failures/member-exits.ts'
import { crashSignature } from '../../../analysis/judgement/signatures/signature.ts'
import { METHOD_VERSION } from '../../../analysis/metrics/comparison/measurement-methods.ts'
import { AGENTS_MAX } from '../../../analysis/metrics/latency/cycle-figures.ts'
import { withCosts } from '../../../analysis/metrics/updates.ts'
import { clusterSizesOf } from '../../../analysis/metrics/views/cluster-sizes.ts'
import type { Environment } from '../../../analysis/records/environment.ts'
import type { RttSource } from '../../../analysis/records/round-trip.ts'
import {
  type AgentRecord,
  type ProbeCounts,
  type RunRecord,
  SCHEMA_VERSION,
  type Warning,
} from '../../../analysis/records/run-record.ts'
import type { Forwarding } from '../../../analysis/records/traffic.ts'
import { totalIfKnown, totalsByName } from '../../../analysis/statistics/totals.ts'
import { ownText } from '../../cluster/simulation/library/simulated-subject.ts'
import { byResource, type CostSampler } from '../../machine/process-sampler.ts'
import { fellBehind, type NetworkUsage } from '../../network/messages.ts'
import type { Setting } from '../../subjects/implementation.ts'
import type { RunOptions } from '../run-options.ts'
import type { PlannedScenario } from '../scenarios/planned-scenario.ts'
import type { AgentLife, Totals } from './agent-life.ts'
import { agentRecords } from './agent-records.ts'
import { type Measurement, UNKNOWN_COUNTS } from './measurement.ts'
import type { Parts } from './parts.ts'
import { runtimeUseOf } from './runtime-use.ts'
import type { Witnessed } from './witnessed.ts'

const UNKNOWN_ACCUSATIONS = { suspicions: null, deaths: null }

export type RunFacts = {
  readonly id: string
  readonly outcome: RunRecord['outcome']
  readonly startedAt: Date
  readonly options: RunOptions
  readonly scenario: PlannedScenario
  readonly addresses: readonly string[]
  readonly environment: Environment
  readonly hosts?: RunRecord['hosts']
  readonly commit: RunRecord['commit']
  readonly convergenceS: number | null
  readonly bareRtt: RunRecord['bareRtt']
  readonly measurement: Measurement
  readonly sampler: CostSampler
  readonly faults: RunRecord['faults']
  readonly spansReceived: number
  readonly forwarding?: Forwarding | undefined
  readonly networkUsage?: NetworkUsage | undefined
  readonly witnessed?: Witnessed | undefined
  readonly packetRtt?: RunRecord['packetRtt'] | undefined
  readonly rttWithheld?: string | undefined
  readonly updates?: RunRecord['updates'] | undefined
  readonly peers?: RunRecord['peers'] | undefined
  /** Set for a recovered run, which an earlier release may have measured. */
  readonly methodVersion?: number
  /** The facts were replayed from the journal of a killed run. */
  readonly isRecovered?: boolean
}

/** The whole record except its warnings. */
export function buildRecord(
  facts: RunFacts,
  parts: Parts,
): Omit<RunRecord, 'warnings'> & { warnings: Warning[] } {
  const { options, measurement, addresses, faults } = facts
  const { durationS } = measurement
  const { figures, source: rttSource } = measurement.cycles
  const segments = parts.compute('the RTT breakdown', null, () => {
    measurement.cycles.segmentJoin.join()
    return figures.segments
  })
  const perAgent = parts.compute('per-agent metrics', [], () =>
    agentRecords(measurement, addresses, facts.sampler, facts.witnessed),
  )
  const { cycles, lag } = measurement.reportedData
  const { traffic, ...timeline } = measurement.timeline.recorded()
  const suspectReports = suspectReportsOf(facts)
  const ready = measurement.lives.find((life) => life.ready !== undefined)?.ready
  const record: RunRecord = {
    schemaVersion: SCHEMA_VERSION,
    id: facts.id,
    outcome: facts.outcome,
    startedAt: facts.startedAt.toISOString(),
    durationS,
    seed: options.seed,
    world: facts.scenario.world,
    ...(options.simulator && { simulation: { isRepeatable: options.simulator.isRepeatable } }),
    hosts: facts.hosts ?? null,
    network: facts.networkUsage === undefined ? null : networkUse(facts.networkUsage, measurement),
    witnessed: facts.witnessed?.figures ?? null,
    implementation: {
      name: ready?.implementation?.name ?? options.program.name,
      version: ready?.implementation?.version ?? options.program.version ?? null,
      ...(options.program.notes && { notes: [...options.program.notes] }),
      ...(ready?.updates && { updates: ready.updates }),
      transport: ready?.transport ?? null,
      ...settingsInForce(options, ready?.settings),
      ...(suspectReports && { suspectReports }),
    },
    commit: facts.commit,
    environment: facts.environment,
    measuredUnder: measuredUnder(facts, ready, rttSource),
    config: configOf(facts),
    convergenceS: facts.convergenceS,
    rtt: cycles ? { ...figures.rtt, segments, ...measurement.cycles.roughPercentiles() } : null,
    ...(cycles && facts.packetRtt && { packetRtt: facts.packetRtt }),
    ...(facts.rttWithheld !== undefined && { rttWithheld: facts.rttWithheld }),
    relayed: cycles && !measurement.cycles.isAnsweredOnly ? figures.relayed : null,
    bareRtt: facts.bareRtt,
    runtime: runtimeUseOf(measurement.lives),
    lag: lag ? figures.lag : null,
    // The journal of a killed run has only events.
    ...(!facts.isRecovered && measurement.loggedErrors()),
    ...measurement.conduct.recorded((atNs) => measurement.secondsAt(atNs)),
    ...expectedCrashesOf(measurement),
    ...(facts.peers && {
      peers: { ...facts.peers, ...(options.updates && { load: options.updates }) },
    }),
    ...resourcesOf(facts),
    ...membershipMetrics(facts, parts),
    ...sumsOf(perAgent, measurement, facts.sampler, durationS),
    telemetry: telemetryOf(measurement, facts.spansReceived),
    perAgent: perAgent.slice(0, AGENTS_MAX),
    slowest: parts.compute('the slowest cycles', [], () => figures.slowest),
    faults: [...faults],
    ...timeline,
    // Rates from incomplete counts would be too low, and could pass a threshold.
    ...(traffic && !facts.networkUsage?.uncounted && { traffic }),
    thresholds: [],
    warnings: [],
  }
  if (facts.updates === undefined) return record
  const usages = measurement.processes.map((process) => facts.sampler.usageOf(process))
  const cpuS = usages.reduce((sum, usage) => sum + (usage?.cpuS ?? 0), 0)
  return { ...record, updates: withCosts(facts.updates, record, cpuS) }
}

function expectedCrashesOf({ processes }: Measurement): Pick<RunRecord, 'expectedCrashes'> {
  const all = processes.flatMap(({ crashes }) => crashes?.expected ?? [])
  const expectedCrashes = [...Map.groupBy(all, ({ report }) => crashSignature(report))].map(
    ([signature, group]) => ({ signature, count: group.reduce((sum, one) => sum + one.count, 0) }),
  )
  return all.length === 0 ? {} : { expectedCrashes }
}

function resourcesOf({ measurement, sampler }: RunFacts): Pick<RunRecord, 'resources'> {
  const sampled = measurement.processes.flatMap(
    (process) => sampler.usageOf(process)?.resources ?? [],
  )
  const resources = byResource((name) => {
    const peaks = sampled.flatMap((one) => one[name].max ?? [])
    return {
      max: peaks.length === 0 ? null : Math.max(...peaks),
      growthPerS: meanOf(sampled.flatMap((one) => one[name].growthPerS ?? [])),
    }
  })
  return sampled.length === 0 ? {} : { resources }
}

/** The metrics that are derived from membership state changes. */
function membershipMetrics(
  facts: RunFacts,
  parts: Parts,
): Pick<RunRecord, 'detection' | 'interruptions' | 'falsePositives' | 'accusations' | 'sizes'> {
  const { measurement, addresses, faults } = facts
  const { durationS, endedAtNs = 0 } = measurement
  const { accusations, falsePositives, detection, interruptions } = parts.compute(
    'detection times and false positives',
    { accusations: [], falsePositives: UNKNOWN_ACCUSATIONS, detection: [], interruptions: [] },
    () => measurement.views.conclude(endedAtNs),
  )
  // Simulated members start converged, so a quiet run has no state change to report.
  const reportsStates = measurement.reportedData.members || facts.scenario.world === 'simulated'
  const areStatesKnown = reportsStates && measurement.beganAtNs !== undefined
  // Ignore deaths logged during shutdown: they are not evidence that the adapter's suspect pattern failed to match.
  const hasDeaths = falsePositives.deaths !== 0 || detection.length + interruptions.length > 0
  const omitsSuspicions =
    reportsOwnStates(facts) &&
    measurement.views.omitsSuspicions &&
    (suspectReportsOf(facts) === undefined || hasDeaths)
  const isMeasured = ({ goneAtS }: { readonly goneAtS: number }) =>
    goneAtS >= 0 && goneAtS < durationS
  return {
    // If all members crash at once, no survivor can detect it.
    detection: detection.filter(
      (crash) => isMeasured(crash) && crash.survivors > 0 && isInjected(crash, faults),
    ),
    interruptions: interruptions.filter(isMeasured),
    falsePositives: areStatesKnown
      ? { ...falsePositives, ...(omitsSuspicions && { suspicions: null }) }
      : UNKNOWN_ACCUSATIONS,
    accusations,
    sizes: areStatesKnown
      ? parts.compute('cluster size over time', null, () =>
          clusterSizesOf(measurement.views.table.rows, addresses, { durationS, faults }),
        )
      : null,
  }
}

/** Whether state changes are known only from the members' own output, which may leave some states out. */
function reportsOwnStates({ options, witnessed }: RunFacts): boolean {
  return !options.program.isOurs && witnessed === undefined && options.simulator === undefined
}

function suspectReportsOf(facts: RunFacts): RunRecord['implementation']['suspectReports'] {
  if (!reportsOwnStates(facts)) return undefined
  if (facts.measurement.views.states.has('suspect')) return 'seen'
  return facts.options.program.adapted?.adapter.patterns?.suspect ? 'expected' : undefined
}

function measuredUnder(
  { options, forwarding, methodVersion = METHOD_VERSION }: RunFacts,
  ready: AgentLife['ready'],
  rttSource: RttSource | undefined,
): RunRecord['measuredUnder'] {
  return {
    spans: options.spans,
    contextOnWire: options.protocol.contextOnWire,
    realtime: options.realtime === true,
    tool: options.tool ?? 'none',
    ...(options.partner !== undefined && { duet: true }),
    methodVersion,
    ...(ready?.rttMethod !== undefined &&
      (rttSource ?? 'events') === 'events' && { rttMethod: ready.rttMethod }),
    ...(rttSource !== undefined && { rttSource }),
    ...(forwarding !== undefined && { forwarding }),
  }
}

function configOf({ options, scenario }: RunFacts): RunRecord['config'] {
  return {
    scenario: scenario.name,
    scenarioOptions: recordedScenarioOptions(scenario),
    nodes: options.nodes,
    agentsPerProcess: options.agentsPerProcess,
    requestedDurationS: options.durationMs / 1000,
    warmupS: options.warmupMs / 1000,
    preset: options.preset,
    ...(options.features && { features: options.features }),
  }
}

/** Probe counts, message load and resource use over all members. */
export function sumsOf(
  perAgent: readonly AgentRecord[],
  measurement: Measurement,
  sampler: CostSampler,
  durationS: number,
): Pick<RunRecord, 'probes' | 'messages' | 'cpu' | 'machineCpu' | 'memory'> {
  const agentsInProcess = (agent: string) =>
    measurement.livesOf(agent).at(-1)?.process.addresses.length ?? 1
  // Agents that share a process share its cost equally.
  const meanShare = (cost: 'cpuCores' | 'rssBytes') =>
    meanOf(
      perAgent.flatMap((one) => (one[cost] === null ? [] : one[cost] / agentsInProcess(one.agent))),
    )
  return {
    probes: sumProbeCounts(perAgent.map(({ probes }) => probes)),
    messages: messageLoad(perAgent, measurement, durationS),
    cpu: { perAgent: meanShare('cpuCores') },
    machineCpu: sampler.machine ?? null,
    memory: { rssBytesPerAgent: meanShare('rssBytes') },
  }
}

/** The settings that the implementation has. Values that its members report override the requested ones. */
export function settingsInForce(
  { protocol: requested, nodes: members, peers = 0, program, simulator }: RunOptions,
  reported: Readonly<Record<string, number | boolean>> = {},
): Pick<RunRecord['implementation'], 'settings' | 'ownDefaults' | 'suspicion'> {
  const reportedNames = (Object.keys(requested) as Setting[]).filter(
    (name) => typeof reported[name] === typeof requested[name],
  )
  const protocol = {
    ...requested,
    ...Object.fromEntries(reportedNames.map((name) => [name, reported[name]])),
  } as ProtocolConfig
  const supportedSettings = program.settings
  const ownDefaults = reportedNames.filter((name) => !supportedSettings.includes(name))
  const settings = [...supportedSettings, ...ownDefaults]
  const nodes = members + peers
  const programTimeoutMs = program.suspicionTimeoutMs?.(protocol, nodes)
  const suspicion = {
    leastS: (programTimeoutMs ?? suspicionTimeoutMs(protocol, nodes, nodes)) / 1000,
    mostS: (programTimeoutMs ?? suspicionTimeoutMs(protocol, nodes, 0)) / 1000,
  }
  const nativeSettings = Object.entries((simulator ?? program).own ?? {}).map(([name, setting]) => [
    name,
    ownText(setting),
  ])
  return {
    settings: { ...inBaseUnits(protocol, settings), ...Object.fromEntries(nativeSettings) },
    ownDefaults: Object.keys(inBaseUnits(protocol, ownDefaults)),
    suspicion: settings.includes('suspicionMs') ? suspicion : null,
  }
}

function inBaseUnits(
  protocol: ProtocolConfig,
  settings: readonly Setting[],
): Record<string, number | boolean> {
  // An optional setting that is not set is off.
  const inUnits = settings.flatMap((setting) => {
    const value = protocol[setting]
    if (value === undefined) return []
    const isTime = typeof value === 'number' && setting.endsWith('Ms')
    return [isTime ? [`${setting.slice(0, -2)}S`, value / 1000] : [setting, value]]
  })
  return Object.fromEntries(inUnits)
}

function networkUse(usage: NetworkUsage, measurement: Measurement): RunRecord['network'] {
  const { packets, bytes, lost, delayed, overrun, unobserved, cpuS, heldMs } = usage
  const mutations = usage.mutations?.map(({ atMs, ...mutation }) => ({
    ...mutation,
    atS: measurement.secondsAt(1e6 * atMs),
  }))
  const held = heldMs && {
    p50S: heldMs.p50 / 1000,
    p99S: heldMs.p99 / 1000,
    maxS: heldMs.max / 1000,
  }
  return {
    packets,
    bytes,
    lost,
    delayed,
    overrun,
    ...(unobserved > 0 && { unobserved }),
    cpuS,
    held,
    fellBehind: fellBehind(usage),
    ...(mutations && { mutations }),
  }
}

/** The scenario's options in base units, without those that are unlimited. */
function recordedScenarioOptions({
  scenario,
  options,
}: PlannedScenario): RunRecord['config']['scenarioOptions'] {
  return Object.fromEntries(
    Object.entries(options)
      .filter(([, value]) => Number.isFinite(value))
      .map(([name, value]) =>
        scenario.options?.[name]?.unit === 'duration' ? [`${name}S`, value / 1000] : [name, value],
      ),
  )
}

/** A total is unknown if any agent's count is unknown. */
function sumProbeCounts(counts: readonly ProbeCounts[]): ProbeCounts {
  const total = (key: keyof ProbeCounts) => totalIfKnown(counts.map((one) => one[key]))
  const keys = Object.keys(UNKNOWN_COUNTS) as (keyof ProbeCounts)[]
  return Object.fromEntries(keys.map((key) => [key, total(key)])) as ProbeCounts
}

function messageLoad(
  perAgent: readonly AgentRecord[],
  measurement: Measurement,
  durationS: number,
): RunRecord['messages'] {
  if (perAgent.every(({ messages }) => messages === null)) return null
  const byType: NonNullable<RunRecord['messages']>['byType'] = {}
  const malformed = perAgent.flatMap(({ messages }) => Object.entries(messages?.malformed ?? {}))
  let [count, bytes] = [0, 0]
  for (const { messages } of perAgent) {
    for (const [kind, sent] of Object.entries(messages?.sent ?? {})) {
      const sum = byType[kind]
      byType[kind] = {
        count: (sum?.count ?? 0) + sent.count,
        bytes: (sum?.bytes ?? 0) + sent.bytes,
      }
      count += sent.count
      bytes += sent.bytes
    }
  }
  const memberSeconds = measurement.reportedData.totals
    ? measurement.lives.reduce((sum, life) => sum + life.measuredS, 0)
    : perAgent.length * durationS
  return {
    sentPerMemberPerSecond: memberSeconds > 0 ? count / memberSeconds : 0,
    bytesPerMemberPerSecond: memberSeconds > 0 ? bytes / memberSeconds : 0,
    byType,
    malformed: totalsByName(malformed),
  }
}

function meanOf(values: readonly number[]): number | null {
  if (values.length === 0) return null
  return values.reduce((sum, value) => sum + value, 0) / values.length
}

/** Agents in one process share these counters, so each process counts once, with its latest values. */
function telemetryOf(measurement: Measurement, received: number): RunRecord['telemetry'] {
  if (!measurement.reportedData.totals) return null
  const newest = new Map<unknown, Totals>()
  for (const { process, newest: totals } of measurement.lives) {
    if (totals === undefined) continue
    const previous = newest.get(process)
    if (previous === undefined || previous.timeNs <= totals.timeNs) newest.set(process, totals)
  }
  const sum = { spans: 0, exported: 0, dropped: 0, eventsDropped: 0, received }
  for (const { telemetry } of newest.values()) {
    sum.spans += telemetry.spansStarted
    sum.exported += telemetry.spansExported
    sum.dropped += telemetry.spansDropped
    sum.eventsDropped += telemetry.eventsDropped
  }
  return sum
}
