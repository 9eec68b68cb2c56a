/** Resolves a run's scenario, its options and its backend, and refuses combinations that cannot work. */

import { suspicionTimeoutMs } from '../../../agent/protocol/suspicion-timeout.ts'
import type { RunRecord } from '../../../analysis/records/run-record.ts'
import type { Loopback } from '../../../analysis/records/traffic.ts'
import {
  completeRecipe,
  declaresLoopback,
  fallbackNote,
} from '../../cluster/recipe/choose-network.ts'
import type { CompleteRecipe, Needs, NetworkOption, Recipe } from '../../cluster/recipe/recipe.ts'
import { refusePacketSizes } from '../../cluster/simulation/agent/simulated-network.ts'
import { refuseUpdates } from '../../cluster/workload/update-options.ts'
import { refuse } from '../../machine/option.ts'
import { refuseOnWindows } from '../../machine/platform.ts'
import type { Missing } from '../../machine/rights/allowance.ts'
import { allowance } from '../../machine/rights/this-process.ts'
import { peerFormatOf, refusePeersWith } from '../../peers/peer-options.ts'
import { requireReports } from '../../subjects/membership-reports.ts'
import { requireCommandsFor } from '../../subjects/typed-commands.ts'
import type { RunOptions } from '../run-options.ts'
import { findScenario, scenarioName } from './find-scenario.ts'
import { refuseUnsupported } from './misconfiguration.ts'
import { neededReports } from './needed-reports.ts'
import { forPeers } from './peer-scenarios.ts'
import type { Need, Scenario } from './scenario.ts'

type Backend = {
  readonly world: RunRecord['world']
  /** Absent in a simulation. */
  readonly recipe?: CompleteRecipe
  /** Set if `world` is `local`. */
  readonly loopback?: Loopback
  /** Says what is lost, if the machine refuses the namespaces that the members would have had. */
  readonly networkNote?: string | undefined
  /** Set if the members fall back to this machine's loopback. */
  readonly missingRights?: Missing | undefined
}

export type PlannedScenario = Backend & {
  readonly name: string
  readonly scenario: Scenario
  /** Includes the defaults of options that were not given. */
  readonly options: Readonly<Record<string, number>>
  /** The run ends with the scenario, regardless of --duration. */
  readonly endsRun: boolean
  /** The run is of no use unless the members report their peers. */
  readonly needsMembership?: boolean
  /** Undefined if the cluster may choose. */
  readonly forwarding?: RunOptions['forwarding']
  /** The expected time between two crashes; undefined if the scenario has none. */
  readonly crashMs: number | undefined
}

const CONDITION_NEEDS: readonly Need[] = ['network', 'packet-sizes']
const PROCESS_NEEDS: readonly Need[] = ['processes', 'key', 'name', 'advertise']

/** `row` is the recipe that the run's cluster tries. */
export async function plannedScenario(run: RunOptions, row?: Recipe): Promise<PlannedScenario> {
  const scenario = await scenarioOf(run)
  const name = scenarioName(run.scenario)
  refuseImpossible(name, scenario, run)
  const reportNeeds = neededReports(name, scenario, run)
  // A quoted command without events fails at its start instead, which a comparison counts against that side.
  if (run.program.observed === undefined)
    for (const { reports, purpose } of reportNeeds) requireReports(run.program, reports, purpose)
  const backend = await backendOf(scenario, run, row)
  refuseSharedProcess(backend, run)
  const declaredOptions = Object.entries(scenario.options ?? {})
  const { nodes, protocol } = run
  return {
    name,
    scenario,
    options: Object.fromEntries(
      declaredOptions.map(([option, { default: defaultValue }]) => [
        option,
        run.scenarioOptions[option] ?? defaultValue,
      ]),
    ),
    endsRun: declaredOptions.some(
      ([option, { endsRun }]) => endsRun && option in run.scenarioOptions,
    ),
    ...backend,
    needsMembership: reportNeeds.length > 0,
    forwarding: hasConditions(scenario, run) ? 'switch' : run.forwarding,
    crashMs: scenario.crashMs?.({
      nodes,
      probeIntervalMs: protocol.probeIntervalMs,
      suspicionMs: suspicionTimeoutMs(protocol, nodes, 0),
    }),
  }
}

/** The options that are known before the subject is built. */
type Setup = Pick<
  RunOptions,
  'scenario' | 'scenarioOptions' | 'nodes' | 'peers' | 'forwarding' | 'hosts' | 'weather'
>

/** Makes those refusals of `plannedScenario` that hold for every subject, so that nothing is built in vain. */
export async function refuseSetup(setup: Setup): Promise<void> {
  const scenario = await scenarioOf(setup)
  refuseSize(scenarioName(setup.scenario), scenario, setup)
  refuseKernelForwarding(scenario, setup)
}

async function scenarioOf({ scenario, peers }: Setup): Promise<Scenario> {
  const found = await findScenario(scenario)
  return peers === undefined ? found : forPeers(found, peers)
}

async function backendOf(scenario: Scenario, run: RunOptions, row?: Recipe): Promise<Backend> {
  if (run.isSimulated) return { world: 'simulated' }
  const { program, nodes, basePort, packets: savesPackets } = run
  const needs = {
    nodes,
    basePort,
    hasOnePort: hasOnePort(run),
    network: networkWanted(scenario, run),
  }
  const request = { ...needs, program, savesPackets, isRemote: run.hosts !== undefined }
  const { obstacle, ...recipe } = await completeRecipe(request, row)
  const { network: loopback } = recipe
  if (loopback === 'hosts') return { world: 'hosts', recipe }
  if (loopback === 'virtual') return { world: 'virtual-network', recipe }
  if (run.packets && loopback === 'uncaptured')
    refuse('--packets needs network namespaces or CAP_NET_RAW', obstacle?.advice)
  const missingRights = obstacle && (await allowance()).missing
  const networkNote = fallbackNote({ loopback, ...(obstacle && { obstacle }) }, !run.program.isOurs)
  return { world: 'local', recipe, loopback, networkNote, missingRights }
}

type NetworkSetup = Pick<
  RunOptions,
  'scenario' | 'network' | 'forwarding' | 'hosts' | 'peers' | 'packets' | 'weather'
>

/** What the user and the scenario ask of the search for a recipe. */
export async function clusterNeeds(
  run: NetworkSetup & Pick<Needs, 'nodes' | 'basePort'>,
): Promise<Needs> {
  const { nodes, basePort, forwarding } = run
  const network = forwarding ? 'virtual' : networkWanted(await findScenario(run.scenario), run)
  return { nodes, basePort, hasOnePort: hasOnePort(run), network }
}

function hasOnePort({ hosts, peers }: NetworkSetup): boolean {
  return hosts !== undefined || peers !== undefined
}

/** Undefined if neither the user nor the scenario decides it. */
function networkWanted(scenario: Scenario, run: NetworkSetup): NetworkOption {
  const capturesOnHosts = run.packets === true && run.hosts !== undefined
  const needsVirtual = run.peers !== undefined || capturesOnHosts || disturbsPackets(scenario, run)
  return run.network ?? (needsVirtual ? 'virtual' : undefined)
}

/** Whether the run needs a host for each member, and so cannot share a loopback interface. */
export function disturbsPackets(scenario: Scenario, run: Pick<RunOptions, 'weather'>): boolean {
  const advertises = scenario.needs?.includes('advertise') === true
  return hasConditions(scenario, run) || advertises
}

/** Whether the run declares network conditions, which only the virtual switch can apply. */
export function hasConditions({ needs = [] }: Scenario, run: Pick<RunOptions, 'weather'>): boolean {
  return run.weather !== undefined || needs.some((need) => CONDITION_NEEDS.includes(need))
}

function refuseImpossible(name: string, scenario: Scenario, run: RunOptions): void {
  const { needs = [] } = scenario
  if (run.peers !== undefined) refuseAmongPeers(run)
  if (name === 'pause' && !run.isSimulated) refuseOnWindows('pausing a member')
  if (needs.some((need) => PROCESS_NEEDS.includes(need)) && run.agentsPerProcess > 1) {
    refuse(
      `scenario ${name} needs a process for each agent: a fault would hit all ${run.agentsPerProcess} agents of a process`,
      'Leave out --agents-per-process, or set it to 1.',
    )
  }
  refuseSize(name, scenario, run)
  requireCommandsFor(run.nodes, run.program.typedCommand)
  refuseUpdates(run)
  refuseUnsimulated(needs, run)
  refuseMisconfiguration(scenario, run)
  refuseNetwork(name, scenario, run)
}

function refuseSize(name: string, scenario: Scenario, run: Setup): void {
  const { membersMin = 2 } = scenario
  const size = run.nodes + (run.peers ?? 0)
  if (size < membersMin) {
    refuse(`scenario ${name} needs ${membersMin} agents, not ${size}`, `Add --nodes ${membersMin}.`)
  }
  for (const [option, { isOfMembers }] of Object.entries(scenario.options ?? {})) {
    const count = run.scenarioOptions[option] ?? 0
    if (isOfMembers !== true || count < size) continue
    refuse(
      `--${option} ${count} is too many for ${size} members`,
      `Use at most ${size - 1}: one member must stay healthy.`,
    )
  }
}

function refuseKernelForwarding(scenario: Scenario, run: Setup): void {
  const { hosts } = run
  if (run.forwarding === 'kernel' && (hosts !== undefined || hasConditions(scenario, run))) {
    refuse(
      `--forwarding kernel cannot ${hosts ? 'connect several hosts' : 'inject network faults'}`,
      'Leave it out, so that the virtual switch forwards.',
    )
  }
}

function refuseAmongPeers({ hosts, network = 'virtual', program, updates }: RunOptions): void {
  if (hosts !== undefined) refusePeersWith('--hosts')
  if (network !== 'virtual') refusePeersWith(`--network ${network}`)
  peerFormatOf(program)
  if (updates !== undefined && !program.isOurs && !program.isBuiltIn) {
    refuse(
      `scripted peers cannot publish updates for ${program.name}: they do not know the format of its messages`,
      'Leave out --updates, or use --nodes instead of --peers.',
    )
  }
}

function refuseUnsimulated(needs: readonly Need[], { isSimulated, simulator }: RunOptions): void {
  if (!isSimulated || simulator !== undefined) return
  if (needs.includes('packet-sizes')) refusePacketSizes()
  refuseUnsupported(needs, [], 'simulated members')
}

function refuseMisconfiguration({ needs = [] }: Scenario, run: RunOptions): void {
  const { name, overridable, isOurs } = run.program
  refuseUnsupported(needs, overridable, `${name} members`)
  // Our agents read their key from a file, which exists on this machine only.
  if (isOurs && run.hosts !== undefined) refuseUnsupported(needs, [], `${name} members on --hosts`)
}

function refuseNetwork(name: string, scenario: Scenario, run: RunOptions): void {
  const { network, hosts, program } = run
  if (network === 'loopback' && hosts !== undefined) {
    refuse('--network loopback cannot connect several hosts', 'Use --network real, or virtual.')
  }
  if (hosts !== undefined && program.localOnly) {
    refuse(
      `${program.name} cannot run on --hosts: its adapter uses ${program.localOnly}`,
      'Leave out --hosts.',
    )
  }
  if (network === 'real' && hosts === undefined) {
    refuse('--network real needs --hosts', 'Add --hosts, or remove --network real.')
  }
  const needsHosts = disturbsPackets(scenario, run)
  if (network === 'real' && (needsHosts || run.packets)) {
    refuse(
      '--network real cannot inject network faults or capture packets',
      `Remove it: scenario ${name} with these options needs the virtual network.`,
    )
  }
  if (network === 'loopback' && needsHosts) {
    refuse(
      '--network loopback cannot inject network faults',
      `Scenario ${name} with these options needs the virtual network.`,
    )
  }
  if (declaresLoopback(program) && network === undefined && !run.isSimulated) {
    const need = hosts
      ? '--hosts'
      : run.peers !== undefined
        ? '--peers'
        : needsHosts && 'network faults'
    if (need)
      refuse(
        `members of ${program.name} share a loopback interface, which rules out ${need}`,
        'If the program can listen on {address} and join {seeds}, add --network virtual.',
      )
  }
  if (run.forwarding !== undefined && network !== undefined && network !== 'virtual') {
    refuse(`--forwarding does not apply to --network ${network}`, 'Remove one of the two flags.')
  }
  refuseKernelForwarding(scenario, run)
}

function refuseSharedProcess({ world }: Backend, { agentsPerProcess, program }: RunOptions): void {
  const remedy = 'Leave out --agents-per-process, or set it to 1.'
  if (agentsPerProcess === 1) return
  if (world === 'virtual-network')
    refuse('in a virtual network each agent needs a process of its own', remedy)
  if (world === 'local' && !program.isOurs)
    refuse(`each member of ${program.name} needs a process of its own`, remedy)
}
