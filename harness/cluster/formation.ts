/** Waits until all members of a new cluster see each other, and explains why if they do not. */

import { availableParallelism } from 'node:os'
import { formatNumber, plural } from '../../analysis/formatting/format.ts'
import type { Finding } from '../../analysis/records/findings/finding.ts'
import type { CpuDemand, Saturation } from '../machine/cpu-demand.ts'
import { UserError } from '../machine/errors.ts'
import type { ObservedNetwork } from '../network/observed-network.ts'
import type { Hosts } from './hosts/hosts.ts'
import { describeViews } from './members/describe-views.ts'
import { readMemberSockets } from './members/member-sockets.ts'
import {
  diagnoseNetwork,
  doAllSend,
  localhostBinding,
  type NetworkEvidence,
  type NetworkProblem,
  otherPort,
  silentMembers,
  unreachableBinding,
} from './members/network-diagnosis.ts'
import { trafficAdvice } from './members/traffic-advice.ts'
import type { ClusterOptions } from './processes/cluster-options.ts'
import type { ProcessCluster } from './processes/process-cluster.ts'
import { isRunning } from './processes/slot.ts'
import { FORKED_ADVICE } from './processes/startup-advice.ts'

/**
 * `unobserved`: the members report no joins, so convergence is unknown. `contactMs` is roughly how long they took to send a packet.
 * `partial`: the members are running but have not converged, or the wait was interrupted. The problem describes their
 * views. `broken`: a member exited or never became ready, or the network failed. The problem gives the cause.
 */
export type Formation =
  | { readonly kind: 'converged'; readonly atNs: number; readonly problem?: undefined }
  | { readonly kind: 'unobserved'; readonly contactMs: number; readonly problem?: undefined }
  | {
      readonly kind: 'partial' | 'broken'
      readonly problem: Finding
      /** No member has sent a packet to another. */
      readonly isSilent?: boolean
    }

export type Forming = Pick<ClusterOptions, 'program' | 'protocol' | 'signal'> & {
  readonly deadlineMs: number
  /** The CPU use of the members since they became ready. */
  readonly cpu: CpuDemand
  readonly network: ObservedNetwork | undefined
  readonly hosts?: Hosts | undefined
  /** Aborted with the error if the network between the members fails. */
  readonly networkLost: AbortSignal
  readonly unresolved?: () => Formation | undefined
}

/** Allowed on top of the join timeout, because starting members costs CPU. */
const CONVERGENCE_SLACK_MS = 15_000
const CONVERGENCE_MS_PER_MEMBER = 200
const FIRST_SYNC_MS_MAX = 60_000
/** When the sockets of a cluster that has not converged are first read. Members whose packets cannot be seen get this long to join. */
export const FIRST_LOOK_MS = 1000
const CONTACT_POLL_MS = 500
/** The deadline for silent members whose host names are `unresolved`. Some programs probe only every ten seconds. */
const UNRESOLVED_MS = 10_000
const EXIT_MS_MAX = 1000
const REDUCE_LOAD =
  'Use fewer --nodes or --agents-per-process, a longer --probe-interval, --gossip-interval and --suspicion, or more machines (--hosts).'

/**
 * Gossip now and then misses a member, which learns of the join from its first state sync. memberlist makes that after one to two
 * intervals. A comparison starts enough clusters to meet this case, so it waits rather than count a failure against one side.
 */
export function convergenceDeadlineMs({
  protocol,
  nodes,
  program,
  phasePosition,
}: Pick<ClusterOptions, 'protocol' | 'nodes' | 'program' | 'phasePosition'>): number {
  const awaitsSync = phasePosition !== undefined && program.isBuiltIn && !program.isOurs
  const syncMs = awaitsSync ? Math.min(FIRST_SYNC_MS_MAX, 2 * protocol.antiEntropyMs) : 0
  return (
    Math.max(protocol.joinTimeoutMs, syncMs) +
    CONVERGENCE_SLACK_MS +
    nodes * CONVERGENCE_MS_PER_MEMBER
  )
}

export async function awaitFormation(
  cluster: ProcessCluster,
  forming: Forming,
): Promise<Formation> {
  const { deadlineMs, signal, networkLost, program } = forming
  // Members whose `ready` was only a log line turn out to report none while we wait.
  const reportsJoins = (): boolean => cluster.slots.length < 2 || cluster.awaitsJoins
  let atNs: number | undefined
  const isDecided = (): boolean => {
    // Saved at once, because the next update in the same line may undo it.
    if (reportsJoins()) atNs ??= cluster.views.agreedSinceNs
    return atNs !== undefined || cluster.brokenBy !== undefined
  }
  const stop = AbortSignal.any([signal, networkLost])
  const endsWithin = async (waitMs: number): Promise<boolean> =>
    (await cluster.until(isDecided, waitMs, stop)) || stop.aborted
  if (!(await endsWithin(FIRST_LOOK_MS))) {
    const binding = unreachableBinding(await readSockets(cluster, forming))
    if (binding !== undefined && !isDecided()) return unreachable(binding)
    const leftMs = deadlineMs - FIRST_LOOK_MS
    for (let waitedMs = 0; waitedMs < leftMs; waitedMs += CONTACT_POLL_MS) {
      const haveMet =
        !reportsJoins() &&
        (haveConverged(cluster) || (doAllSend(await readNetworkEvidence(cluster, forming)) ?? true))
      if (haveMet && !isDecided())
        return { kind: 'unobserved', contactMs: waitedMs + CONTACT_POLL_MS }
      if (await endsWithin(CONTACT_POLL_MS)) break
      const unresolved = waitedMs >= UNRESOLVED_MS && forming.unresolved?.()
      const isolated = unresolved && (await withoutContact(cluster, forming))
      if (isolated && isolated.kind === 'partial' && isolated.isSilent) return isolated
    }
  }
  if (networkLost.aborted)
    return brokenFormation(networkLost.reason.message, networkLost.reason.suggestion)
  if (cluster.brokenBy !== undefined && !signal.aborted) {
    // A member that reported a fatal error is about to exit. Stopping it now would hide its exit code.
    const hasEnded = (): boolean => cluster.failure?.process.condition !== 'running'
    await cluster.until(hasEnded, EXIT_MS_MAX, signal)
    return await explainFailure(cluster, forming)
  }
  if (atNs !== undefined) return { kind: 'converged', atNs }
  if (!reportsJoins()) return await withoutContact(cluster, forming)
  const { views, running } = cluster
  const { description, advice: viewsAdvice = null } = describeViews(views, running)
  const advice = (await diagnoseCluster(cluster, forming)) ?? viewsAdvice
  const message = `after ${formatNumber(deadlineMs / 1000)} s, ${description}`
  return {
    kind: 'partial',
    problem: { code: 'partial-views', message, advice: program.isOurs ? null : advice },
  }
}

/** For members that are not awaited until they see each other, but may. */
export function haveConverged({ views }: ProcessCluster): boolean {
  return views.agreedSinceNs !== undefined
}

function unreachable({ cause, remedy }: NetworkProblem): Formation {
  return brokenFormation('its members cannot reach each other', `${cause}. ${remedy}`)
}

/** Members that report no joins have not all sent a packet. Their own cost can still be measured. */
async function withoutContact(cluster: ProcessCluster, forming: Forming): Promise<Formation> {
  const message = `after ${formatNumber(forming.deadlineMs / 1000)} s, not every member had sent a packet to another`
  const advice = (await diagnoseCluster(cluster, forming)) ?? null
  const evidence = await readNetworkEvidence(cluster, forming)
  const isSilent =
    doAllSend(evidence) === false && silentMembers(evidence).length === evidence.sockets.length
  return { kind: 'partial', problem: { code: 'members-isolated', message, advice }, isSilent }
}

type Observable = Pick<Forming, 'program' | 'network' | 'hosts'>

/** What the members' sockets and packets say about a cluster that has not converged. Undefined if they say nothing. */
async function diagnoseCluster(
  cluster: ProcessCluster,
  forming: Observable,
): Promise<string | undefined> {
  const evidence = await readNetworkEvidence(cluster, forming)
  const problem = diagnoseNetwork(evidence)
  if (problem !== undefined) return `${problem.cause}. ${problem.remedy}`
  // Only a virtual network shows who sent each packet.
  if (forming.network?.forwarding === undefined) return undefined
  return trafficAdvice(evidence.contacts, cluster.views, cluster.running)
}

export async function readNetworkEvidence(
  cluster: ProcessCluster,
  forming: Observable,
): Promise<NetworkEvidence> {
  const { program, network } = forming
  const { poll, join } = program.adapted?.adapter ?? {}
  return {
    sockets: await readSockets(cluster, forming),
    // An interrupt may already have ended the network.
    contacts: (await network?.contacts().catch(() => undefined)) ?? [],
    isCalledLocally: poll !== undefined || join !== undefined,
  }
}

async function readSockets(
  cluster: ProcessCluster,
  { program, hosts }: Observable,
): Promise<NetworkEvidence['sockets']> {
  if (program.isOurs || hosts !== undefined) return []
  return cluster.socketsAtStartError ?? (await readMemberSockets(cluster.slots.filter(isRunning)))
}

/** The problem of a cluster that has not converged, and the CPU shortage that may have caused it. */
export function formationWarnings({ problem }: Formation, { cpu, signal }: Forming): Finding[] {
  if (problem === undefined || signal.aborted) return []
  if (cpu.saturation === undefined) return [problem]
  const message = `CPU saturation while the cluster was forming: ${describeLoad(cpu.saturation)}`
  return [problem, { code: 'cpu-saturated', message, advice: REDUCE_LOAD }]
}

/** The error for a cluster that did not form. `files` says where its output is. */
export function formationError(
  { message, advice }: Omit<Finding, 'code'>,
  files: string,
): UserError {
  // Advice of several lines ends in code that is meant to be copied.
  const parts = advice?.includes('\n') ? `${files}\n${advice}` : `${advice ?? ''} ${files}`
  return new UserError(message, { suggestion: parts.trim() })
}

async function explainFailure(cluster: ProcessCluster, forming: Forming): Promise<Formation> {
  const { program, protocol, cpu } = forming
  const { failure, brokenBy = '' } = cluster
  if (!program.isOurs) return brokenFormation(brokenBy, await exitAdvice(cluster, forming))
  if (failure?.code !== 'join-failed')
    return brokenFormation(brokenBy, cluster.startError?.suggestion)
  // The agent's own message suggests a wrong name or key, but all agents of a cluster get the same ones.
  const timeout = `agent ${failure.agent} could not join within ${protocol.joinTimeoutMs / 1000} s`
  if (cpu.saturation === undefined) {
    const advice = 'Raise --join-timeout, and check that members reach each other over TCP and UDP.'
    return brokenFormation(timeout, advice)
  }
  const load = describeLoad(cpu.saturation)
  return brokenFormation(`${timeout}, probably because of CPU saturation (${load})`, REDUCE_LOAD)
}

/** A member may exit, or be stopped because it reports no peer, only because it cannot reach its seed. */
async function exitAdvice(cluster: ProcessCluster, forming: Forming): Promise<string | undefined> {
  if (cluster.processes.some(({ condition, exit }) => condition === 'died' && exit?.hasForked))
    return FORKED_ADVICE
  if (cluster.failure?.code === 'adapter') return diagnoseCluster(cluster, forming)
  // After an early exit, the members had too little time for their silence to mean anything.
  const sockets = await readSockets(cluster, forming)
  const binding =
    localhostBinding(sockets) ?? (cluster.slots.length === 1 ? otherPort(sockets) : undefined)
  const advice = [binding && `${binding.cause}. ${binding.remedy}`, cluster.startError?.suggestion]
  return advice.filter(Boolean).join(' ') || undefined
}

export function brokenFormation(reason: string, advice: string | null = null): Formation {
  const message = `the cluster did not form: ${reason}`
  return { kind: 'broken', problem: { code: 'cluster-not-formed', message, advice } }
}

function describeLoad({ usedCores, waitingCores }: Saturation): string {
  return `the busiest process used ${formatNumber(usedCores)} cores and was waiting for ${formatNumber(waitingCores)} more; this machine has ${plural(availableParallelism(), 'core')}`
}
