/** The formation of a cluster with scripted peers: the real members learn all of them, and then come to rest. */

import { formatCount, formatNumber } from '../../analysis/formatting/format.ts'
import { when } from '../../analysis/metrics/record-warnings.ts'
import type { Finding } from '../../analysis/records/findings/finding.ts'
import type { JoinCost } from '../../analysis/records/peers.ts'
import { awaitFormation, brokenFormation, type Forming } from '../cluster/formation.ts'
import type { ProcessCluster } from '../cluster/processes/process-cluster.ts'
import type { Joined } from '../cluster/start-cluster.ts'
import { messageOf } from '../machine/errors.ts'
import { readTreeUsage } from '../machine/process-sampler.ts'
import type { WatchedMember } from './conduct-watch.ts'
import { UNKNOWN_KEY } from './formats/wire-format.ts'
import type { ScriptedPeers } from './scripted-peers.ts'

const POLL_MS = 100
/** A drain may take a minute, or this part of the time that a real joiner is busy if that is longer. */
const DRAIN = { limitS: 60, shareOfBusyTime: 0.1 }
const KEY_ADVICE =
  "The peers look for the key in the adapter's command, environment and files. Add it to one of them, for example environment: () => ({ GOSSIP_KEY: '<base64>' })."
const FORMAT_ADVICE =
  "The peers speak the format of the adapter's decoder, without TLS or a custom transport. Use --nodes for a cluster of real members."

export async function joinPeers(
  cluster: ProcessCluster,
  peers: ScriptedPeers,
  forming: Forming,
): Promise<Joined> {
  try {
    return await learnAndSettle(cluster, peers, forming)
  } catch (error) {
    return peersFailure(messageOf(error), null)
  }
}

async function learnAndSettle(
  cluster: ProcessCluster,
  peers: ScriptedPeers,
  forming: Forming,
): Promise<Joined> {
  const signal = AbortSignal.any([forming.signal, forming.networkLost])
  const isOver = (): boolean => signal.aborted || cluster.brokenBy !== undefined
  const hasLearnt = (): boolean => peers.missing === 0
  // A large cluster takes long to learn, so the deadline counts from the last progress.
  let progress = { known: 0, atMs: performance.now() }
  while (!hasLearnt() && !isOver() && performance.now() < progress.atMs + forming.deadlineMs) {
    if (await cluster.until(hasLearnt, POLL_MS, signal)) break
    if (peers.known > progress.known) progress = { known: peers.known, atMs: performance.now() }
    if (peers.known === 0 && (await peers.status()).unreadable !== null) break
  }
  const learntAtNs = cluster.nowNs()
  const untilLearnt = await spentSoFar(cluster, forming)
  const { contactedAtNs, unreadable, forecast } = await peers.status()
  if (peers.known === 0 && unreadable !== null) {
    const advice = unreadable.reason === UNKNOWN_KEY ? KEY_ADVICE : FORMAT_ADVICE
    return peersFailure(
      `the scripted peers cannot read the member's messages (${unreadable.reason})`,
      advice,
    )
  }
  if (isOver()) return { formation: await awaitFormation(cluster, forming) }
  if (contactedAtNs === null) {
    const reason = `no member contacted the scripted peers within ${formatNumber(forming.deadlineMs / 1000)} s`
    return {
      formation: brokenFormation(
        reason,
        'Every member, also the first, must join through its seeds, at their port.',
      ),
    }
  }
  if (!hasLearnt()) return { formation: { kind: 'partial', problem: unknownPeers(peers) } }

  const limitS = Math.max(DRAIN.limitS, DRAIN.shareOfBusyTime * (forecast?.joinerBusyS ?? 0))
  const isDrained = await drain(cluster, peers, limitS, signal)
  // Unless a joiner gossips what it has learnt, its work in the drain is only the answers to our pings.
  const whole = forecast?.gossipsLearntMembers ? await spentSoFar(cluster, forming) : untilLearnt
  const durationS = (learntAtNs - contactedAtNs) / 1e9
  const join = { durationS, cpuS: untilLearnt.cpuS, whole: isDrained ? whole : null }
  const warnings = when(
    !isDrained && !isOver(),
    'peers-unsettled',
    `a member was still gossiping ${Math.round(limitS)} s after it had learnt the cluster, so it was not at rest`,
    'Use a longer --warmup, or fewer --peers.',
  )
  peers.watch(() => watchedMembers(cluster))
  const formation = await awaitFormation(cluster, forming)
  if (formation.kind !== 'converged') return { formation, join, warnings }
  return { formation: { ...formation, atNs: Math.max(formation.atNs, learntAtNs) }, join, warnings }
}

/** The mean over the real members, since their start. */
async function spentSoFar({ pids }: ProcessCluster, { network }: Forming): Promise<JoinCost> {
  const members = Math.max(1, pids.length)
  const cpuS = readTreeUsage(pids).cpuS / members
  const traffic = await network?.traffic().catch(() => undefined)
  const bytes = traffic?.reduce((sum, { udp, tcp }) => sum + udp.bytes + tcp.bytes, 0)
  return { cpuS, sentBytes: bytes === undefined ? null : Math.round(bytes / members) }
}

/** Empties the members' broadcast queues. Returns whether that succeeded in time. */
async function drain(
  cluster: ProcessCluster,
  peers: ScriptedPeers,
  limitS: number,
  signal: AbortSignal,
): Promise<boolean> {
  const deadlineMs = performance.now() + 1000 * limitS
  peers.drain(true)
  while (performance.now() < deadlineMs && !signal.aborted && cluster.brokenBy === undefined) {
    await cluster.wait(POLL_MS, signal)
    if (!(await peers.status()).isDraining) return true
  }
  peers.drain(false)
  return false
}

function watchedMembers({ slots }: ProcessCluster): WatchedMember[] {
  return slots
    .filter(({ process, hasLeft }) => process.condition === 'running' && !hasLeft)
    .map(({ address, process }) => ({ address, pid: process.pid }))
}

function unknownPeers({ count, missing }: ScriptedPeers): Finding {
  return {
    code: 'peers-unknown',
    message: `a member learnt only ${formatCount(count - missing)} of ${formatCount(count)} peers`,
    advice:
      'Its costs are those of a smaller cluster. Look in its output for a limit or an error, or use fewer --peers.',
  }
}

/** The warning keeps the failure from counting against the subject. */
function peersFailure(message: string, advice: string | null): Joined {
  return {
    formation: brokenFormation(message, advice),
    warnings: [{ code: 'peers-failed', message, advice }],
  }
}
