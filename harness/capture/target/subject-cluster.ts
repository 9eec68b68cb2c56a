/** Starts a cluster of a subject as `run` does, and makes its last member the target of a capture. */

import { randomInt } from 'node:crypto'
import { formatPercent, plural } from '../../../analysis/formatting/format.ts'
import { wrongViewIn } from '../../../analysis/judgement/failures/conduct.ts'
import { when } from '../../../analysis/metrics/record-warnings.ts'
import type { Finding } from '../../../analysis/records/findings/finding.ts'
import type { MemberExit } from '../../../analysis/records/member-exit.ts'
import type { Updates } from '../../../analysis/records/updates.ts'
import { endedMeanwhile } from '../../cluster/attach-instrument.ts'
import { formationError } from '../../cluster/formation.ts'
import { memberPid, unreachedWarning } from '../../cluster/processes/member-pid.ts'
import type { Slot } from '../../cluster/processes/slot.ts'
import type { ToolLaunch } from '../../cluster/processes/tool-launch.ts'
import { completeRecipe } from '../../cluster/recipe/choose-network.ts'
import { withRecipe } from '../../cluster/recipe/find-recipe.ts'
import type { Trial } from '../../cluster/recipe/trial.ts'
import { startTrialCluster, type TrialSpec } from '../../cluster/trial-cluster.ts'
import type { UpdateLoad } from '../../cluster/workload/update-options.ts'
import { UserError } from '../../machine/errors.ts'
import { readProcess, readThreads } from '../../machine/process-info.ts'
import { pidsOfTree } from '../../machine/process-tree.ts'
import { allowance } from '../../machine/rights/this-process.ts'
import { onAbort } from '../../machine/wait.ts'
import { peersPlan } from '../../peers/peers-plan.ts'
import { clusterNeeds } from '../../run/scenarios/planned-scenario.ts'
import { POLL_INTERVAL_MS } from '../../subjects/from-adapter.ts'
import type { MemberProgram } from '../../subjects/implementation.ts'
import { EVENT_WAIT_MS } from '../../subjects/observed-command.ts'
import type { Subject } from '../../subjects/subject.ts'
import { CaptureFaults, type FaultPlan, NO_FAULTS } from './capture-faults.ts'
import { CapturePeers } from './capture-peers.ts'
import { ClusterTraffic } from './replay/cluster-traffic.ts'
import { type MemberListener, observerOf, StartedMember } from './started-member.ts'
import { HOST, type Member, type Target, type TargetRequest, targetOf } from './target.ts'
import { isLoopback, type TargetAddress } from './target-address.ts'

export type SubjectClusterOptions = Pick<TargetRequest, 'basePort' | 'network' | 'probe'> & {
  readonly nodes: number
  readonly peers?: number | undefined
  readonly updates?: UpdateLoad | undefined
  readonly faults?: FaultPlan | undefined
  /** For the built-in agent: the address of the inspected member, and the cluster's key. */
  readonly address: TargetAddress | undefined
  readonly keyFile: string | undefined
  readonly launch: ToolLaunch
  /** The tool starts the inspected member as its child, so the target is the tool's own process. */
  readonly isUnderTool: boolean
  readonly outputPath: string | undefined
  readonly signal: AbortSignal
  readonly note?: ((text: string) => void) | undefined
}

export const REPORT_MS = 1000
const SEED_MAX = 2 ** 32 - 1
/**
 * Caps the warm-up. A subject's declared warm-up assumes its usual probe rate; captures probe much faster, so the JIT
 * compiler sees as many cycles in far less time.
 */
const WARM_UP_MS_MAX = 5000
const FAST_INTERVAL_MS = 250
/** The problems of a start that remain when the real members converge. */
const LASTING_WARNINGS = ['seed-changed', 'forwarding-refused', 'peers-unknown', 'peers-unsettled']
const MISSED_SHARE_MAX = 0.05

/**
 * Throws if the cluster fails. A cluster that is only slow to converge is inspected anyway, with a warning if it never
 * converges.
 */
export async function startSubjectCluster(
  subject: Subject,
  options: SubjectClusterOptions,
): Promise<Target> {
  const { faults, peers, nodes, basePort = 0, network, note } = options
  const request = faults?.request ?? { ...NO_FAULTS, network }
  const needs = await clusterNeeds({ ...request, peers, nodes, basePort })
  const { program, protocol } = subject
  return await withRecipe(
    { program, protocol, needs, note, signal: options.signal },
    async (trial) => {
      // Once the cluster has started, the capture goes on, and takes the events that come.
      const abandoned = new AbortController()
      using _abort = onAbort(trial.signal, () => abandoned.abort())
      const signal = AbortSignal.any([options.signal, abandoned.signal])
      const target = await startTarget(subject, { ...options, signal }, trial)
      if (!trial.signal.aborted) return target
      await target[Symbol.asyncDispose]()
      throw trial.signal.reason
    },
  )
}

async function startTarget(
  subject: Subject,
  options: SubjectClusterOptions,
  trial: Trial,
): Promise<Target> {
  const { program } = subject
  const { updates } = options
  await using resources = new AsyncDisposableStack()
  const traffic = new ClusterTraffic()
  const scenario = options.faults?.scenario
  const ofScenario = scenario?.world === 'virtual-network' ? 'virtual' : 'loopback'
  const network = scenario ? ofScenario : options.network
  const request = {
    program,
    nodes: options.nodes,
    basePort: options.basePort ?? 0,
    hasOnePort: options.peers !== undefined,
  }
  const recipe = await completeRecipe({ ...request, network }, trial.recipe)
  const spec = { ...clusterSpec(subject, options, traffic), trial, recipe }
  const faults = options.faults && new CaptureFaults(options.faults)
  const started = resources.use(await startTrialCluster(spec, faults?.observer))
  const { cluster, formation, probes, conduct, loopback, workload } = started
  if (formation.kind === 'broken') {
    const { outputPath } = options
    throw formationError(
      formation.problem,
      outputPath ? `The members' output is in ${outputPath}` : '',
    )
  }
  await trial.tested
  options.signal.throwIfAborted()
  started.startWorkload()
  const peers = resources.use(
    cluster.peers && new CapturePeers(started, cluster.peers, { ...spec, updates }),
  )
  const lastingWarnings = started.warnings.filter(({ code }) => LASTING_WARNINGS.includes(code))
  let startProblems =
    formation.kind === 'partial' ? started.warnings.map(withCaptureCode) : lastingWarnings
  cluster.views.whenAgreed = (atNs) => {
    faults?.converged(atNs)
    startProblems = lastingWarnings
  }
  // The last member is inspected, because the seed also serves the joins of all others.
  const member = cluster.slots.at(-1) as Slot
  const { address, process } = member
  const pid = options.isUnderTool ? process.pid : await requirePid(member)
  const info = readProcess(pid)
  if (info === undefined) throw endedMeanwhile(pid)
  const listeners = new Set<MemberListener>()
  cluster.observe(observerOf(address, listeners))
  const target = await targetOf(
    { ...info, address },
    new StartedMember(process, listeners, { note: options.note }),
  )
  const pids = () => [...new Set([pid, ...pidsOfTree(process.pid)])]
  const mainIndex = pidsOfTree(process.pid).indexOf(pid)
  const members = (): Member[] => {
    const running = new Set(faults?.hasScenario ? [] : cluster.pids)
    const others = cluster.slots.filter((slot) => slot !== member && running.has(slot.process.pid))
    return [{ address, pid, pids: pids() }, ...others.map((slot) => memberIn(slot, mainIndex))]
  }
  const ofRights = loopback === 'uncaptured' && !program.isOurs ? await rightsWarnings() : []
  const hasOwnNetwork = loopback === undefined || loopback === 'private'
  if (hasOwnNetwork) traffic.begin(() => cluster.addresses)
  await faults?.enter(cluster, address)
  const cleanup = resources.move()
  return {
    ...target,
    program,
    probes,
    workload,
    faults,
    peers,
    pids,
    conduct,
    warmupMs: Math.min(subject.warmupMs, WARM_UP_MS_MAX),
    get cluster() {
      return {
        ...describeCluster(subject, cluster.addresses.length),
        world: loopback === undefined ? ('virtual-network' as const) : ('local' as const),
        ...(loopback && { loopback }),
        ...(cluster.peers && { peers: cluster.peers.count }),
      }
    },
    warnings: () => [
      ...startProblems,
      ...(peers?.warnings ?? []),
      ...(cluster.peers?.misconduct() ?? []),
      ...(faults?.warnings() ?? []),
      ...[wrongViewIn(conduct()) ?? []].flat(),
      ...exitedPeerWarnings(conduct().exits ?? [], address),
      ...pollingWarnings(program),
      ...ofRights,
      ...updateWarnings(workload?.result()),
    ],
    members,
    memberPids: () => members().map((one) => one.pids),
    traffic: hasOwnNetwork ? traffic : undefined,
    threads: () => pids().flatMap(readThreads),
    addMembers: (count, isEnough) => cluster.grow(count, isEnough),
    suspend() {
      // Scripted peers would report a silent member.
      if (peers !== undefined) return
      workload?.[Symbol.dispose]()
      for (const running of cluster.running) cluster.pause(running)
    },
    [Symbol.asyncDispose]: () => cleanup.disposeAsync(),
  }
}

/** For members whose packets could not be captured. */
async function rightsWarnings(): Promise<Finding[]> {
  const { missing } = await allowance()
  if (missing === undefined) return []
  const message = `no round trips were timed from packets, because ${missing.reason}`
  return [{ code: 'rights-missing', message, advice: missing.remedy }]
}

function memberIn({ address, process }: Slot, mainIndex: number): Member {
  const pids = pidsOfTree(process.pid)
  return { address, pid: pids[mainIndex] ?? process.pid, pids }
}

function clusterSpec(
  { program, protocol }: Subject,
  options: SubjectClusterOptions,
  traffic: ClusterTraffic,
): Omit<TrialSpec, 'recipe'> {
  const { nodes, address, keyFile, launch, isUnderTool, outputPath, signal, faults } = options
  const lastAddress = address && { host: address.host ?? HOST, port: address.port }
  const needsMembership =
    options.peers !== undefined || options.updates !== undefined || faults?.scenario.needsMembership
  return {
    program,
    protocol,
    nodes,
    peers: peersPlan(options.peers),
    // Scripted peers publish the updates themselves.
    updates: options.peers === undefined ? options.updates : undefined,
    signal,
    lastAddress,
    outputPath,
    seed: faults?.request.seed ?? randomInt(SEED_MAX),
    forwarding: faults?.scenario.forwarding,
    ...(!needsMembership && { eventWaitMs: EVENT_WAIT_MS.short }),
    reportMs: REPORT_MS,
    // A loopback address that the user chose needs no key, so that their own agents can join it.
    key: keyFile ?? (isLoopback(lastAddress?.host) ? false : undefined),
    launch: { ...launch, isForLastOnly: program.isOurs || isUnderTool || 'prefix' in launch },
    // Start-up packets are skipped only with fast probes: with slow ones, inferring cycles needs every packet.
    packets: {
      skipsStartUp: protocol.probeIntervalMs <= FAST_INTERVAL_MS,
      // Without a decoder, pairing would analyze every packet of a load.
      pairs: options.updates === undefined || program.decoder !== undefined,
      timedChoice: options.probe ?? program.adapted?.adapter.probe,
      intercept: (packet) => traffic.intercept(packet),
    },
    keepsCycles: true,
  }
}

/** Converts a run's `partial-views` warning into the `not-converged` warning that captures use. */
function withCaptureCode(warning: Finding): Finding {
  if (warning.code !== 'partial-views') return warning
  const message = `the capture is not of a steady cluster: ${warning.message}`
  const advice = warning.advice ?? 'Check the subject with swimbench doctor, or use fewer --nodes.'
  return { code: 'not-converged', message, advice }
}

async function requirePid(member: Slot): Promise<number> {
  const pid = await memberPid(member)
  if (pid !== undefined) return pid
  const { message, advice } = unreachedWarning(1)
  throw new UserError(message, { suggestion: advice ?? undefined })
}

function exitedPeerWarnings(exits: readonly MemberExit[], inspected: string): Finding[] {
  const exitedPeers = exits
    .flatMap(({ members }) => members)
    .filter((member) => member !== inspected)
  const message = `${plural(exitedPeers.length, 'other member')} exited during the capture: ${exitedPeers.join(', ')}`
  return exitedPeers.length === 0 ? [] : [{ code: 'peers-exited', message, advice: null }]
}

/** A capture does not wait for late deliveries, so only a clear shortfall is reported. */
function updateWarnings(updates: Updates | undefined): Finding[] {
  const isSaturated = updates?.verdict === 'saturated'
  return when(
    isSaturated || (updates?.missed ?? 0) > MISSED_SHARE_MAX,
    'updates-not-carried',
    `the cluster ${isSaturated ? 'was saturated' : `missed ${formatPercent(updates?.missed)} of deliveries`}, so the cost per update may be too low`,
    'Use a lower --updates rate. swimbench run with the same flags shows whether the tool is the cause.',
  )
}

function pollingWarnings({ adapted }: MemberProgram): Finding[] {
  const poll = adapted?.adapter.poll
  if (poll === undefined) return []
  const message = `the figures include answering the adapter, which polls the member list every ${poll.intervalMs ?? POLL_INTERVAL_MS} ms`
  return [{ code: 'member-polled', message, advice: null }]
}

function describeCluster(
  { program, protocol, changed }: Subject,
  nodes: number,
): NonNullable<Target['cluster']> {
  return {
    nodes,
    ...(program.settings.includes('probeIntervalMs') && {
      probeIntervalMs: protocol.probeIntervalMs,
    }),
    subject: program.name,
    ...(program.version !== undefined && { version: program.version }),
    settings: Object.fromEntries(changed.map((name) => [name, protocol[name] ?? false])),
  }
}
