/** Builds a run record from what was planned and from the recorders' parts. */

import type { ProtocolConfig } from '../../../agent/protocol/config.ts'
import { suspicionTimeoutMs } from '../../../agent/protocol/suspicion-timeout.ts'
import { METHOD_VERSION } from '../../../analysis/metrics/measurement-methods.ts'
import type { Finding } from '../../../analysis/records/findings/finding.ts'
import { type RunRecord, SCHEMA_VERSION } from '../../../analysis/records/run-record.ts'
import { isShiftedSetting } from '../../cluster/processes/cluster-options.ts'
import { ownText } from '../../cluster/simulation/library/simulated-subject.ts'
import { commandDigest } from '../../subjects/fingerprint.ts'
import type { Setting } from '../../subjects/implementation.ts'
import type { RunOptions } from '../run-options.ts'
import type { Run, RunPlan } from '../run-state.ts'
import type { PlannedScenario } from '../scenarios/planned-scenario.ts'
import type { AgentLife } from './agent-life.ts'

/** The whole record except its findings and the results of its thresholds. */
export async function buildRecord(run: Run): Promise<RunRecord> {
  const parts = run.recorders.map((recorder) => recorder.part?.())
  let record: RunRecord = Object.assign(headOf(run), ...parts)
  for (const recorder of run.recorders) record = (await recorder.revise?.(record)) ?? record
  return record
}

export async function findingsOfRecorders(run: Run, record: RunRecord): Promise<Finding[]> {
  const found = await Promise.all(run.recorders.map((one) => one.findings?.(record) ?? []))
  return [...run.warnings, ...found.flat(), ...run.parts.missing]
}

function headOf(run: Run): Partial<RunRecord> {
  const { options, folders, startedAt, scenario, environment } = run.plan
  const ready = run.measurement.lives.find((life) => life.ready !== undefined)?.ready
  const [command, { formerName }] = [commandDigest(options.program), options.program]
  return {
    schemaVersion: SCHEMA_VERSION,
    id: folders.id,
    outcome: run.outcome ?? 'interrupted',
    startedAt: startedAt.toISOString(),
    durationS: run.measurement.durationS,
    seed: options.seed,
    world: scenario.world,
    hosts: null,
    network: null,
    witnessed: null,
    implementation: {
      name: ready?.implementation?.name ?? options.program.name,
      version: ready?.implementation?.version ?? options.program.version ?? null,
      ...(command && { command }),
      ...(formerName && !ready?.implementation?.name && { formerName }),
      ...(options.program.notes && { notes: [...options.program.notes] }),
      ...(options.program.isBuiltIn && { isBuiltIn: true }),
      ...(ready?.updates && { updates: ready.updates }),
      transport: ready?.transport ?? null,
      ...settingsInForce(options, ready?.settings),
    },
    commit: options.program.commit,
    environment,
    measuredUnder: measuredUnder(run, ready),
    config: configOf(run.plan),
    convergenceS: run.convergenceS,
    bareRtt: null,
    faults: run.faults,
    thresholds: [],
    warnings: [],
  }
}

function measuredUnder(run: Run, ready: AgentLife['ready']): RunRecord['measuredUnder'] {
  const { options, scenario } = run.plan
  const rttSource = run.measurement.cycles.source
  return {
    spans: options.spans,
    contextOnWire: options.protocol.contextOnWire,
    realtime: options.realtime === true,
    tool: options.tool ?? 'none',
    ...(options.partner !== undefined && { duet: true }),
    ...(options.defersTelemetry && { deferredTelemetry: true }),
    methodVersion: METHOD_VERSION,
    ...(ready?.rttMethod !== undefined &&
      (rttSource ?? 'events') === 'events' && { rttMethod: ready.rttMethod }),
    ...(rttSource !== undefined && { rttSource }),
    ...(scenario.loopback && { loopback: scenario.loopback }),
    ...(run.network && { forwarding: run.network.forwarding }),
  }
}

function configOf({ options, scenario }: RunPlan): RunRecord['config'] {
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

/** The settings that the implementation has. Values that its members report override the requested ones. */
export function settingsInForce(
  options: RunOptions,
  reported: Readonly<Record<string, number | boolean>> = {},
): Pick<RunRecord['implementation'], 'settings' | 'ownDefaults' | 'suspicion'> {
  const { protocol: requested, nodes: members, peers = 0, program, simulator } = options
  const reportedNames = (Object.keys(requested) as Setting[]).filter(
    (name) => typeof reported[name] === typeof requested[name],
  )
  const ofCluster = reportedNames.filter((name) => !isShiftedSetting(options, name))
  const protocol = {
    ...requested,
    ...Object.fromEntries(ofCluster.map((name) => [name, reported[name]])),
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
