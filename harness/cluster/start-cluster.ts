/**
 * The one way to start a cluster of processes. It opens the network, takes the addresses, makes the key, starts the
 * members and waits for them to converge. Disposing of the result undoes all of that. It follows a recipe, and guesses nothing.
 */

import { when } from '../../analysis/metrics/record-warnings.ts'
import type { Conduct } from '../../analysis/records/conduct.ts'
import type { Finding, FindingCode } from '../../analysis/records/findings/finding.ts'
import type { PeersJoin } from '../../analysis/records/peers.ts'
import type { Forwarding, Loopback } from '../../analysis/records/traffic.ts'
import { CpuDemand } from '../machine/cpu-demand.ts'
import { messageOf, UserError } from '../machine/errors.ts'
import { Capture } from '../machine/files/capture.ts'
import { removeLeftovers } from '../machine/files/write.ts'
import { DEFAULT_BASE_PORT } from '../machine/ports.ts'
import { pidsOfTree } from '../machine/process-tree.ts'
import { adviseRoot } from '../machine/rights/root-advice.ts'
import { NEVER } from '../machine/wait.ts'
import { LoopbackNetwork } from '../network/loopback-network.ts'
import type { ObservedNetwork } from '../network/observed-network.ts'
import type { SeenPacket } from '../network/packet-reader.ts'
import type { PacketOptions } from '../network/record-packets.ts'
import { type NetworkOptions, VirtualNetwork } from '../network/virtual-network.ts'
import {
  awaitFormation,
  convergenceDeadlineMs,
  type Formation,
  type Forming,
  formationWarnings,
} from './formation.ts'
import type { Hosts } from './hosts/hosts.ts'
import { loopbackPlace } from './members/loopback-place.ts'
import type { Peers } from './members/peers.ts'
import { loopbackEndingAt, type Place, virtualHosts } from './members/place.ts'
import { LiveObserver, type LiveObserverOptions } from './packets/live-observer.ts'
import { cycleOrigin, ProbeLog } from './packets/probe-log.ts'
import type { ClusterOptions } from './processes/cluster-options.ts'
import { adapterFailures, ConductLog } from './processes/conduct-log.ts'
import { DroppedMembers } from './processes/dropped-members.ts'
import { makeKeyFile } from './processes/key-file.ts'
import type { ProcessObserver } from './processes/launched-process.ts'
import { outputObserver } from './processes/member-output.ts'
import { unreachedMembers } from './processes/member-pid.ts'
import { PhantomMembers } from './processes/phantom-members.ts'
import { ProcessCluster, REPORT_MS_MAX } from './processes/process-cluster.ts'
import {
  launchedFor,
  type ToolLaunch,
  traceable,
  variablesFor,
  withHiddenInspector,
} from './processes/tool-launch.ts'
import { seedFindings } from './recipe/failure-text.ts'
import { addressingOf, type CompleteRecipe } from './recipe/recipe.ts'
import type { Trial } from './recipe/trial.ts'

type RequiredOption = 'program' | 'protocol' | 'nodes' | 'seed' | 'signal'
type DerivedOption =
  | 'place'
  | 'basePort'
  | 'addresses'
  | 'keyFile'
  | 'packetObserver'
  | 'environment'
  | 'scriptedPeers'
  | 'isRemote'
  | 'firstSeed'
  | 'toldPorts'

export type ClusterSpec = Pick<ClusterOptions, RequiredOption> &
  Partial<Omit<ClusterOptions, RequiredOption | DerivedOption>> & {
    /** From `completeRecipe`. */
    readonly recipe: CompleteRecipe
    /** Set if the cluster tries a row of `withRecipe`. */
    readonly trial?: Trial | undefined
    /** For a virtual network. Default: the kernel if it can, and otherwise the switch. */
    readonly forwarding?: Forwarding | undefined
    readonly mutations?: NetworkOptions['mutations']
    readonly neighbourhood?: NetworkOptions['neighbourhood']
    /** Scripted peers, which are then `cluster.peers`. They need a virtual network, which then has no packet observer. */
    readonly peers?: PeersPlan | undefined
    /** Default: this machine. */
    readonly hosts?: Hosts | undefined
    /** The address of the last member. The others get free ports on the same host. Not for a virtual network. */
    readonly lastAddress?: { readonly host: string; readonly port: number } | undefined
    /** A key file for our agents, or false for none. Default: a new key. On `hosts` they always get one. */
    readonly key?: string | false | undefined
    /** Further environment variables. `reach` returns the address at which members find a local port of ours. */
    readonly environment?: (reach: Place['reach']) => Promise<Readonly<Record<string, string>>>
    /** Starts the members as a tool needs them. With `isForLastOnly`, the command of the others stays as it is. */
    readonly launch?: ToolLaunch & { readonly isForLastOnly?: boolean }
    /** Observes the members' packets, where they can be captured. */
    readonly packets?:
      | undefined
      | (Pick<
          LiveObserverOptions,
          'bestSource' | 'infers' | 'exporter' | 'isUnwatched' | 'timedChoice'
        > & {
          /** Where to save them. */
          readonly path?: string | undefined
          /** Start-up traffic can defeat inference, so it is ignored until `probes.isWarm`. Decoders still get it. */
          readonly skipsStartUp?: boolean
          /** Sees each packet first, and returns true to keep it from the observer. */
          readonly intercept?: (packet: SeenPacket) => boolean
          /** Pairs pings with their acks in `probes.exchanges`, even if the members report their own cycles. */
          readonly pairs?: boolean
        })
    /** Keeps every probe cycle in `probes`, which is only affordable for a short time. */
    readonly keepsCycles?: boolean
    /** A file for the members' output, without their probe cycles. */
    readonly outputPath?: string | undefined
  }

export type Joined = {
  readonly formation: Formation
  /** Undefined unless the members learnt every peer. */
  readonly join?: PeersJoin
  /** The warnings about the join, without the formation's own problem. */
  readonly warnings?: readonly Finding[]
}

/** Where the real members of a cluster with scripted peers will run. */
export type RealMembers = {
  readonly network: VirtualNetwork
  readonly addresses: readonly string[]
  readonly keyFile: string | undefined
}

/** The steps that scripted peers add to a cluster's start. `peersPlan` supplies them. */
export type PeersPlan = {
  refuseImpossible(spec: ClusterSpec): void
  /** Runs before the members start. `join` then replaces the wait for convergence. */
  start(
    spec: ClusterSpec,
    members: RealMembers,
    resources: AsyncDisposableStack,
  ): Promise<{
    readonly peers: Peers
    join(cluster: ProcessCluster, forming: Forming): Promise<Joined>
  }>
}

export type ClusterObserver = ProcessObserver & {
  /** All members listen, and the wait for convergence begins. */
  started?(cluster: ProcessCluster, deadlineMs: number, network: ObservedNetwork | undefined): void
}

export interface StartedCluster extends AsyncDisposable {
  /** The members, and the faults that can be injected. If the formation is `broken`, they have all been stopped. */
  readonly cluster: ProcessCluster
  readonly formation: Formation
  /** What it took the members to learn all scripted peers, if they did. */
  readonly peersJoin?: PeersJoin | undefined
  /** Problems during start-up, including a failure to converge. */
  readonly warnings: readonly Finding[]
  /** Undefined in a virtual network, and on other hosts. */
  readonly loopback: Loopback | undefined
  /** Undefined if the members' packets are not captured. */
  readonly network: ObservedNetwork | undefined
  readonly packetObserver: LiveObserver | undefined
  /** Empty without `keepsCycles`. */
  readonly probes: ProbeLog
  readonly keyFile: string | undefined
  /**
   * What has gone wrong with the members and our instruments so far, with times since the start. It is complete once the
   * cluster has stopped, because a member's last crash report is read when its process ends.
   */
  conduct(): Conduct
}

/** Asks members to time their own probes, because their packets cannot be captured. */
const REPORT_RTT = { SWIMBENCH_REPORT_RTT: '1' }

/** Throws if it is interrupted before all members listen, or if not even one process could be launched. */
export async function startCluster(
  spec: ClusterSpec,
  observer: ClusterObserver = {},
): Promise<StartedCluster> {
  spec.peers?.refuseImpossible(spec)
  const { program, recipe, hosts, trial } = spec
  await using resources = new AsyncDisposableStack()
  const probes: ProbeLog = new ProbeLog(
    () => cluster.report(REPORT_MS_MAX, NEVER),
    () => cycleOrigin(packetObserver),
    () => packetObserver?.assumptions ?? [],
  )
  const { place, loopback, network, packetObserver } = await openNetwork(spec, probes, resources)
  const isReachable = loopback !== undefined && loopback !== 'private'
  const launch = spec.launch && isReachable ? withHiddenInspector(spec.launch) : (spec.launch ?? {})
  const networkLost = new AbortController()
  network?.failed.catch((error) => networkLost.abort(error))
  const environment = {
    ...(spec.packets && loopback === 'uncaptured' && !program.isOurs && REPORT_RTT),
    ...(await spec.environment?.(place.reach)),
    ...variablesFor(launch),
  }
  const keyFile = await openKey(spec, resources)
  if (program.build !== undefined) await hosts?.copyBuild(program.build)
  await hosts?.copyFiles([...(keyFile === undefined ? [] : [keyFile]), ...(program.files ?? [])])
  const output = spec.outputPath && resources.use(new Capture(spec.outputPath))
  const addresses = await place.take(spec.nodes, spec.agentsPerProcess)
  const networkWarnings = await checkForwarding(spec, network)
  const virtualNetwork = network instanceof VirtualNetwork ? network : undefined
  const startedPeers =
    virtualNetwork &&
    (await spec.peers?.start(spec, { network: virtualNetwork, addresses, keyFile }, resources))
  const scriptedPeers = startedPeers?.peers

  using cpu = new CpuDemand()
  let isForming = true
  const conductLog = new ConductLog()
  const dropped = new DroppedMembers(spec.protocol.probeIntervalMs)
  const phantoms = new PhantomMembers()
  const ownObserver: ProcessObserver = {
    ended(process) {
      const exit = conductLog.takeEnd(process)
      if (exit !== undefined && !exit.memory && !isForming && !program.isOurs) adviseRoot('member')
    },
    event({ pid }, event) {
      if (event.event === 'error') conductLog.takeError(event)
      if (event.event === 'member' && !isForming) dropped.take(event, cluster)
      if (event.event === 'member' && (isForming || !cluster.isDisturbed)) phantoms.take(event)
      if (spec.keepsCycles) probes.take(event)
      if (isForming && event.event === 'ready' && hosts === undefined) cpu.watch(pid)
    },
  }
  const launched = launchedFor(program, launch, launch.isForLastOnly ? addresses.at(-1) : undefined)
  const cluster: ProcessCluster = await ProcessCluster.start(
    {
      ...spec,
      agentsPerProcess: spec.agentsPerProcess ?? 1,
      basePort: recipe.basePort,
      spans: spec.spans ?? false,
      transport: spec.transport ?? 'auto',
      program:
        spec.launch && !launch.isTimed && hosts === undefined ? traceable(launched) : launched,
      place,
      addresses,
      keyFile,
      packetObserver,
      environment,
      scriptedPeers,
      isRemote: hosts !== undefined,
      firstSeed: recipe.firstSeed,
      toldPorts: addressingOf(recipe).toldPorts,
    },
    ownObserver,
    observer,
    trial ?? {},
    output ? outputObserver(output) : {},
  )
  resources.defer(() => stopMembers(cluster, launch))

  const deadlineMs = convergenceDeadlineMs(spec)
  if (cluster.startError === undefined) observer.started?.(cluster, deadlineMs, network)
  const forming = {
    ...spec,
    deadlineMs,
    cpu,
    network,
    networkLost: networkLost.signal,
  }
  const joined = startedPeers && (await startedPeers.join(cluster, forming))
  const formation =
    joined?.formation ??
    (await (trial?.judge(cluster, forming) ?? awaitFormation(cluster, forming)))
  isForming = false
  const warnings = [
    ...networkWarnings,
    ...(formation.kind === 'broken' ? [] : seedFindings(spec, recipe, cluster)),
    ...(await checkTtl(network)),
    ...formationWarnings(formation, forming),
    ...(joined?.warnings ?? []),
  ]
  if (formation.kind === 'broken') await stopMembers(cluster, launch)
  else if (!program.isOurs && hosts === undefined) {
    warnings.push(...(await unreachedMembers(cluster.slots)))
  }
  if (formation.kind === 'broken' && !program.isOurs && !spec.signal.aborted) adviseRoot('member')
  const breakdowns: Finding[] = []
  const noteAs = (code: FindingCode) => (error: unknown) =>
    breakdowns.push({ code, message: messageOf(error), advice: null })
  network?.failed.catch(noteAs('network-lost'))
  scriptedPeers?.failed.catch(noteAs('peers-failed'))
  const ownedResources = resources.move()
  return {
    cluster,
    formation,
    peersJoin: joined?.join,
    warnings,
    loopback,
    network,
    packetObserver,
    probes,
    keyFile,
    conduct: () => ({
      config: { nodes: spec.nodes },
      ...conductLog.recorded((atNs) => (atNs - cluster.startedAtNs) / 1e9),
      warnings: [
        ...warnings,
        ...breakdowns,
        ...adapterFailures(cluster.processes),
        ...conductLog.findings(),
        ...dropped.warnings(),
        ...phantoms.findings(cluster.addresses),
        ...(scriptedPeers?.misconduct() ?? []),
      ],
    }),
    [Symbol.asyncDispose]: () => ownedResources.disposeAsync(),
  }
}

type Network = {
  readonly place: Place
  readonly loopback?: Loopback
  readonly network?: ObservedNetwork | undefined
  readonly packetObserver?: LiveObserver | undefined
}

/** Opens the path that the members' packets take: the hosts' own network, a virtual network, or loopback. */
async function openNetwork(
  spec: ClusterSpec,
  probes: ProbeLog,
  resources: AsyncDisposableStack,
): Promise<Network> {
  const { program, recipe, hosts, lastAddress, neighbourhood } = spec
  const { basePort, network: chosen } = recipe
  const portAt = portsOf(spec)
  if (hosts !== undefined && chosen === 'hosts') return { place: hosts.place(portAt?.(0)) }
  const loopback = chosen === 'virtual' || chosen === 'hosts' ? undefined : chosen
  const { step, ports = program.ports, hosts: ownHosts } = addressingOf(recipe)
  const onLoopback = {
    program: { name: program.name, ports },
    basePort: ownHosts ? 0 : basePort,
    step: basePort ? 1 : step,
    hosts: ownHosts,
  }
  if (loopback === 'uncaptured') {
    const place =
      lastAddress && program.isOurs
        ? loopbackEndingAt(lastAddress)
        : await loopbackPlace(onLoopback, undefined, resources)
    return { place, loopback }
  }
  const { packetObserver, ...capture } = observePackets(spec, probes)
  if (loopback !== undefined) {
    const network = resources.use(await LoopbackNetwork.open(loopback, capture, neighbourhood))
    const place = await loopbackPlace(onLoopback, network, resources)
    return { place, loopback, network, packetObserver }
  }
  const options: NetworkOptions = {
    ...capture,
    seed: spec.seed,
    mutations: spec.mutations,
    neighbourhood,
    // Only the switch can tunnel packets to other machines.
    forwarding: hosts === undefined ? (spec.forwarding ?? 'kernel') : 'switch',
  }
  const network = resources.use(await (hosts?.openNetwork(options) ?? VirtualNetwork.open(options)))
  const place = hosts?.place(portAt?.(0)) ?? virtualHosts(network, portAt)
  return { place, network, packetObserver }
}

/** The ports of members that have a host each. Undefined for the default. */
function portsOf({ program, recipe }: ClusterSpec): ((index: number) => number) | undefined {
  const { ports, step, toldPorts } = addressingOf(recipe)
  if (toldPorts !== undefined) return ports
  const first = recipe.basePort || (ports?.(0) ?? program.port)
  if (recipe.ports?.step) return (index) => (first ?? DEFAULT_BASE_PORT) + step * index
  return first === undefined ? undefined : () => first
}

function observePackets(
  { program, packets, peers, hosts }: ClusterSpec,
  probes: ProbeLog,
): PacketOptions & Pick<Network, 'packetObserver'> {
  const decoder = packets && program.decoder?.()
  const { isOurs } = program
  const skipsStartUp = packets?.skipsStartUp === true && decoder === undefined
  const packetObserver =
    packets && peers === undefined
      ? new LiveObserver({
          ...packets,
          decoder,
          isOurs,
          isRemote: hosts !== undefined,
          onExchange: packets.pairs ? probes.exchanges.take : undefined,
        })
      : undefined
  return {
    packetObserver,
    packetsPath: packets?.path,
    onPacket: packetObserver?.readsPackets
      ? (packet) => {
          if (packets?.intercept?.(packet)) return
          if (probes.isWarm || !skipsStartUp) packetObserver.see(packet)
        }
      : undefined,
  }
}

/** Warns if the kernel has refused to forward, or throws if the caller insists on it. */
async function checkForwarding(
  spec: ClusterSpec,
  network: ObservedNetwork | undefined,
): Promise<Finding[]> {
  const fallback = network?.forwarding === 'kernel' ? (await network.usage()).fallback : undefined
  if (fallback?.cause !== 'refused') return []
  const problem = `the kernel refused to forward packets (${fallback.message})`
  if (spec.forwarding === 'kernel') {
    throw new UserError(problem, {
      suggestion: 'Leave out --forwarding, or use --forwarding switch.',
    })
  }
  return [
    {
      code: 'forwarding-refused',
      message: `${problem}, so the virtual switch forwarded them, which adds to every RTT`,
      advice:
        'Check for a sandbox that restricts routes in network namespaces. In run and compare, --forwarding switch avoids this warning.',
    },
  ]
}

/** Warns if the members' first packets have made the switch take over. */
async function checkTtl(network: ObservedNetwork | undefined): Promise<Finding[]> {
  if (network?.forwarding !== 'kernel') return []
  // The formation has already reported a failure of the network.
  const usage = await network.usage().catch(() => undefined)
  return when(
    usage?.fallback?.cause === 'ttl',
    'forwarding-refused',
    'the members send packets with a TTL of 1 or 255, which the kernel cannot forward unchanged, so the virtual switch forwarded them, which adds to every RTT',
    'In run and compare, --forwarding switch avoids this warning.',
  )
}

/** Only our agents read a key file. */
async function openKey(
  { program, key, hosts }: ClusterSpec,
  resources: AsyncDisposableStack,
): Promise<string | undefined> {
  if (!program.isOurs || (key === false && hosts === undefined)) return undefined
  return key || resources.use(await makeKeyFile()).path
}

async function stopMembers(cluster: ProcessCluster, { leftovers }: ToolLaunch): Promise<void> {
  const files = leftovers ? cluster.pids.flatMap(pidsOfTree).flatMap((pid) => leftovers(pid)) : []
  await cluster.stop()
  await removeLeftovers(files)
}
