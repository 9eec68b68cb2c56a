/**
 * What a run was made under, apart from the commit: two runs that differ in any of it cannot be held against
 * each other. Keys and values are those of the run record, so that no wording decides what is comparable.
 *
 * Left out is what changes from run to run (seed, load), and versions of Node and the kernel: a commit may bring
 * a new Node with it, and a history that began anew with every update of the machine would never grow long. Histories
 * name a changed version beside the step that it may explain.
 */
import type { Circumstances } from '../../records/comparison.ts'
import type { RunRecord } from '../../records/run-record.ts'

export function circumstancesOf(record: RunRecord): Circumstances {
  const { environment, implementation, measuredUnder } = record
  const ownDefaults = new Set(implementation.ownDefaults.map(settingKey))
  return {
    world: record.parallel ? `${record.world} (parallel)` : record.world,
    ...(record.hosts !== null && { hosts: record.hosts.length }),
    ...Object.fromEntries(
      Object.entries(settingsOf(record)).filter(([key]) => !ownDefaults.has(key)),
    ),
    implementation: implementation.name,
    ...(implementation.transport !== null && { transport: implementation.transport }),
    spans: measuredUnder.spans,
    realtime: measuredUnder.realtime,
    tool: measuredUnder.tool,
    host: environment.host,
    cpuModel: environment.cpuModel,
    cores: environment.cores,
    // Whole GiB: the kernel keeps a little more or less of it for itself at each boot.
    memoryGiB: Math.ceil(environment.memoryBytes / 2 ** 30),
    platform: environment.platform,
    arch: environment.arch,
  }
}

/** What the run was asked for; settings of the implementation as `settings.probeIntervalS`. */
export function settingsOf({ config, implementation }: RunRecord): Circumstances {
  const { scenario, nodes, agentsPerProcess, requestedDurationS, warmupS, preset } = config
  const settings = Object.entries(implementation.settings)
  return {
    ...{ scenario, nodes, agentsPerProcess, requestedDurationS, warmupS },
    ...(preset !== null && { preset }),
    scenarioOptions: optionsText(config.scenarioOptions),
    ...Object.fromEntries(settings.map(([name, value]) => [settingKey(name), value])),
  }
}

function settingKey(name: string): string {
  return `settings.${name}`
}

/** `crashes 3`: one value, since a scenario without an option differs from one with it. */
function optionsText(options: RunRecord['config']['scenarioOptions']): string {
  const texts = Object.entries(options).map(([name, value]) => `${name} ${value}`)
  return texts.length === 0 ? 'none' : texts.sort().join(', ')
}
