/** A scenario together with what this run asks of it, once it is certain that the cluster can have it done to it. */
import { suspicionTimeoutMs } from '../../../agent/protocol/suspicion-timeout.ts'
import type { RunRecord } from '../../../analysis/records/run-record.ts'
import { UserError } from '../../machine/errors.ts'
import type { RunOptions } from '../run-options.ts'
import { findScenario, scenarioName } from './find-scenario.ts'
import type { Scenario } from './scenario.ts'

export type PlannedScenario = {
  readonly name: string
  readonly scenario: Scenario
  /** With defaults where nothing was asked for. */
  readonly options: Readonly<Record<string, number>>
  /** The run ends with the scenario, however long it was meant to last. */
  readonly endsRun: boolean
  readonly world: RunRecord['world']
  /** How long one crash takes until the next; undefined where nobody crashes. */
  readonly crashMs: number | undefined
}

export async function plannedScenario(run: RunOptions): Promise<PlannedScenario> {
  const scenario = await findScenario(run.scenario)
  const name = scenarioName(run.scenario)
  refuseImpossible(name, scenario, run)
  const known = Object.entries(scenario.options ?? {})
  const { nodes, protocol } = run
  return {
    name,
    scenario,
    options: Object.fromEntries(
      known.map(([option, { default: usual }]) => [option, run.scenarioOptions[option] ?? usual]),
    ),
    endsRun: known.some(([option, { endsRun }]) => endsRun && option in run.scenarioOptions),
    world: worldOf(scenario, run),
    crashMs: scenario.crashMs?.({
      nodes,
      probeIntervalMs: protocol.probeIntervalMs,
      suspicionMs: suspicionTimeoutMs(protocol, nodes, 0),
    }),
  }
}

function worldOf(scenario: Scenario, run: RunOptions): RunRecord['world'] {
  if (run.isSimulated) return 'simulated'
  if (isCarried(scenario, run)) return 'virtual-network'
  return run.hosts === undefined ? 'local' : 'hosts'
}

/** Whether members are in a virtual network, on this machine or across many hosts. */
function isCarried(scenario: Scenario, run: RunOptions): boolean {
  return run.network === undefined
    ? needsHosts(run) || disturbsPackets(scenario, run)
    : run.network === 'virtual'
}

function disturbsPackets({ needs = [] }: Scenario, { weather, packets }: RunOptions): boolean {
  return weather !== undefined || packets === true || needs.includes('network')
}

/** Members of other implementations want a host of their own, with the ports that they are used to. */
function needsHosts({ program }: RunOptions): boolean {
  return program?.isOurs === false
}

function refuseImpossible(name: string, scenario: Scenario, run: RunOptions): void {
  const { needs = [], membersMin = 2 } = scenario
  if (needs.includes('processes') && run.agentsPerProcess > 1) {
    throw new UserError(
      `scenario ${name} needs a process for each agent: what it does to one would befall ${run.agentsPerProcess}`,
      { suggestion: 'Leave out --agents-per-process, or set it to 1.', exitCode: 2 },
    )
  }
  if (run.nodes < membersMin) {
    throw new UserError(`scenario ${name} needs ${membersMin} agents, not ${run.nodes}`, {
      suggestion: `Add --nodes ${membersMin}.`,
      exitCode: 2,
    })
  }
  for (const [option, { isOfMembers }] of Object.entries(scenario.options ?? {})) {
    const count = run.scenarioOptions[option] ?? 0
    if (isOfMembers !== true || count < run.nodes) continue
    throw new UserError(`--${option} ${count} is too many for ${run.nodes} members`, {
      suggestion: `At most ${run.nodes - 1}: one has to be as it should.`,
      exitCode: 2,
    })
  }
  refuseNetwork(name, scenario, run)
}

function refuseNetwork(name: string, scenario: Scenario, run: RunOptions): void {
  const { network, hosts, program, agentsPerProcess } = run
  const refuse = (problem: string, suggestion: string) => {
    throw new UserError(problem, { suggestion, exitCode: 2 })
  }
  if (network === 'loopback' && hosts !== undefined) {
    refuse('many hosts have no loopback between them', 'Use --network real, or virtual.')
  }
  if (network === 'real' && hosts === undefined) {
    refuse('--network real is the one between --hosts', 'Say which hosts, or leave it out.')
  }
  if (network === 'loopback' && needsHosts(run)) {
    refuse(
      `members of ${program?.name} need a host each, and loopback is one`,
      'Leave out --network loopback.',
    )
  }
  if (!isCarried(scenario, run) && disturbsPackets(scenario, run)) {
    refuse(
      `with --network ${network} nobody can do anything to packets, or keep them`,
      `Leave it out: scenario ${name} with these options needs a virtual one.`,
    )
  }
  if (agentsPerProcess > 1 && isCarried(scenario, run)) {
    refuse(
      'in a virtual network each agent needs a process of its own',
      'Leave out --agents-per-process, or set it to 1.',
    )
  }
}
