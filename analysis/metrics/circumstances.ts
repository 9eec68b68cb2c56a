/**
 * The conditions of a run, apart from its commit. Two runs that differ in any of them are not comparable. Keys and
 * values come from the run record, so that comparability never depends on display text.
 *
 * Values that change from run to run (seed, load) are excluded, and so are the versions of Node and the kernel. A
 * commit may upgrade Node, and a history that restarted at every system update would stay too short to be useful.
 * Instead, histories list a changed version beside the change point that it may explain.
 */

import { formatCount, formatDurationShort, plural } from '../formatting/format.ts'
import type { Circumstances } from '../records/comparison.ts'
import type { RunRecord } from '../records/run-record.ts'

export const DEFAULT_SETTING = 'default'

export function circumstancesOf(record: RunRecord): Circumstances {
  const { environment, implementation, measuredUnder } = record
  const ownDefaults = new Set(implementation.ownDefaults.map(settingKey))
  const forwarding = record.warnings.some(({ code }) => code === 'forwarding-changed')
    ? 'kernel then switch'
    : (measuredUnder.forwarding ?? 'switch')
  return {
    world: backendOf(record) + neighboursOf(record),
    ...(record.world === 'virtual-network' && { forwarding }),
    ...(record.hosts !== null && { hosts: record.hosts.length }),
    ...Object.fromEntries(
      Object.entries(settingsOf(record)).filter(([key]) => !ownDefaults.has(key)),
    ),
    // Earlier releases named a program after its launcher, and their runs stay comparable.
    implementation: implementation.formerName ?? implementation.name,
    ...(implementation.transport !== null && { transport: implementation.transport }),
    spans:
      measuredUnder.spans && measuredUnder.deferredTelemetry ? 'deferred' : measuredUnder.spans,
    realtime: measuredUnder.realtime,
    tool: measuredUnder.tool,
    host: environment.host,
    cpuModel: environment.cpuModel,
    cores: environment.cores,
    // Rounded to whole GiB, because the kernel reserves a slightly different amount at each boot.
    memoryGiB: Math.ceil(environment.memoryBytes / 2 ** 30),
    platform: environment.platform,
    arch: environment.arch,
  }
}

/** What else swimbench ran on the machine, as a suffix for the backend. */
function neighboursOf({ parallel, measuredUnder }: RunRecord): string {
  if (parallel) return ' (parallel)'
  if (measuredUnder.backgroundTraffic) return ' (duet-in-traffic)'
  return measuredUnder.duet ? ' (duet)' : ''
}

/** The value for an uncaptured loopback is that of earlier releases, which had no other. */
export function backendOf({ world, measuredUnder }: RunRecord): string {
  const { loopback = 'uncaptured' } = measuredUnder
  return loopback === 'uncaptured' ? world : `${loopback}-loopback`
}

/** The requested configuration of a run. The implementation's settings have keys such as `settings.probeIntervalS`. */
export function settingsOf({
  config,
  implementation,
  peers,
  updates: tracked,
  durationS,
}: RunRecord): Circumstances {
  const { scenario, nodes, agentsPerProcess, requestedDurationS, warmupS, preset } = config
  const updates = tracked ?? peers?.load
  const settings = Object.entries(implementation.settings)
  return {
    scenario,
    // One value, because a key that only one run has would not count as a contradiction.
    nodes: peers ? `${nodes} among ${plural(peers.count, 'scripted peer')}` : nodes,
    agentsPerProcess,
    requestedDurationS,
    warmupS,
    ...(preset !== null && { preset }),
    scenarioOptions: optionsText(config.scenarioOptions),
    // The workload of a run that was never measured is unknown.
    ...(durationS > 0 && {
      updates: updates ? `${updates.rate} per second of ${updates.bytes} B` : 'none',
    }),
    ...Object.fromEntries(settings.map(([name, value]) => [settingKey(name), value])),
  }
}

function settingKey(name: string): string {
  return `settings.${name}`
}

/** Joins the options into one value, such as `crashes 3`, so that an omitted option also counts as a difference. */
function optionsText(options: RunRecord['config']['scenarioOptions']): string {
  const texts = Object.entries(options).map(([name, value]) => `${name} ${value}`)
  return texts.length === 0 ? 'none' : texts.sort().join(', ')
}

/** Display names for keys that are unclear on their own. No decision depends on them. */
const NAMES: Readonly<Record<string, string>> = {
  world: 'backend',
  nodes: 'agents',
  updates: 'workload',
  requestedDurationS: 'requested duration',
  warmupS: 'warm-up',
  realtime: 'real-time priority',
  host: 'machine',
  cpuModel: 'CPU',
  memoryGiB: 'memory',
  platform: 'system',
  arch: 'architecture',
}

/** `settings.probeIntervalS` → `probe interval`. */
export function circumstanceName(key: string): string {
  const known = Object.hasOwn(NAMES, key) ? NAMES[key] : undefined
  return (
    known ??
    key
      .replace(/^settings\./, '')
      .replace(/(?<=[a-z])S$/, '')
      .replace(/([a-z])([A-Z])/g, '$1 $2')
      .toLowerCase()
  )
}

export function circumstanceText(key: string, value: Circumstances[string]): string {
  if (typeof value === 'string') return key === 'world' ? backendText(value) : value
  if (key === 'spans') return value ? 'on' : 'off'
  if (typeof value === 'boolean') return value ? 'yes' : 'no'
  if (key === 'memoryGiB') return `${value} GiB`
  if (!/[a-z]S$/.test(key)) return formatCount(value)
  // An interval of zero disables the periodic task.
  return value === 0 && key.startsWith('settings.') ? 'off' : formatDurationShort(value)
}

const BACKEND_WORDS: ReadonlyMap<string, string> = new Map([
  ['local', 'loopback'],
  ['private-loopback', 'private loopback'],
  ['captured-loopback', 'loopback with packet capture'],
  ['virtual-network', 'virtual network'],
  ['simulated', 'simulation'],
  ['hosts', 'remote hosts'],
  ['(duet)', '(both sides at once)'],
  ['(duet-in-traffic)', '(both sides at once, with background traffic)'],
  ['(parallel)', '(beside other clusters)'],
])

/** The stored value is that of `backendOf`, followed by what else ran on the machine. */
function backendText(world: string): string {
  return world
    .split(' ')
    .map((word) => BACKEND_WORDS.get(word) ?? word)
    .join(' ')
}

export type Difference = {
  /** As in `Circumstances`. */
  readonly key: string
  /** Null if the run did not record the value. */
  readonly here: Circumstances[string] | null
  readonly there: Circumstances[string] | null
}

/**
 * Groups runs by their conditions, preserving order. An older run that lacks a newer setting joins the group it
 * does not contradict. If several groups fit, it stays with the runs that also lack the setting.
 */
export function groupComparable<R extends { readonly circumstances: Circumstances }>(
  runs: readonly R[],
): R[][] {
  const groups: { key: string; known: Circumstances; runs: R[] }[] = []
  const sizeOf = ({ circumstances }: R) => Object.keys(circumstances).length
  // Runs that record the most conditions go first, so that the groups exist when older runs with fewer are assigned.
  const fullestFirst = [...runs].sort((a, b) => sizeOf(b) - sizeOf(a))
  for (const run of fullestFirst) {
    const known = run.circumstances
    const key = JSON.stringify(Object.entries(known).sort())
    const compatibleGroups = groups.filter(
      (group) => contradictions(group.known, known).length === 0,
    )
    const group = groups.find((one) => one.key === key) ?? compatibleGroups[0]
    if (group === undefined || (group.key !== key && compatibleGroups.length > 1)) {
      groups.push({ key, known, runs: [run] })
    } else {
      group.runs.push(run)
      group.known = { ...group.known, ...known }
    }
  }
  const indexByRun = new Map(runs.map((run, index) => [run, index]))
  const indexOf = (run: R) => indexByRun.get(run) ?? 0
  return groups.map((group) => group.runs.sort((a, b) => indexOf(a) - indexOf(b)))
}

/** The conditions that differ between two runs. */
export function differences(here: Circumstances, there: Circumstances): Difference[] {
  return Object.keys({ ...here, ...there })
    .map((key) => ({ key, here: here[key] ?? null, there: there[key] ?? null }))
    .filter((difference) => difference.here !== difference.there)
}

/** Like `differences`, but ignores values that only one run recorded. */
export function contradictions(here: Circumstances, there: Circumstances): Difference[] {
  return differences(here, there).filter((each) => each.here !== null && each.there !== null)
}
