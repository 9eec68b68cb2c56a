/** The test of a row: each member exchanges packets with another, and they go on doing so. */
import { sum } from 'simple-statistics'
import { type MemberTraffic, UNKNOWN_MEMBER } from '../../../analysis/records/traffic.ts'
import { waitFor } from '../../machine/wait.ts'
import type { ObservedNetwork } from '../../network/observed-network.ts'
import { haveConverged, readNetworkEvidence } from '../formation.ts'
import { doAllSend } from '../members/network-diagnosis.ts'
import { UNKNOWN_SHARE_MIN } from '../packets/unknown-senders.ts'
import type { ProcessCluster } from '../processes/process-cluster.ts'

export type Tested = Parameters<typeof readNetworkEvidence>[1] & {
  readonly signal: AbortSignal
  readonly isOnOneHost: boolean
  /** One packet is then enough to judge. */
  isHurried(): boolean
}

const POLL_MS = 250
/** The packets of the joins are over by then. */
const JOINS_MS = 750
/** Members that see each other have passed, and are only watched this long for their sockets. */
const CONVERGED_MS = 2000

/** Undefined if the members pass, if their packets cannot be seen, or if the signal ends the test. */
export async function testTraffic(
  cluster: ProcessCluster,
  tested: Tested,
  patienceMs: number,
): Promise<'silent' | 'fell-silent' | 'anonymous' | undefined> {
  const { network, signal } = tested
  /** Polls are counted instead of time, so that a stall of the machine is not taken for silence. */
  const within = async (limitMs: number, condition: () => Promise<boolean>): Promise<boolean> => {
    for (let waitedMs = 0; waitedMs < limitMs; waitedMs += POLL_MS) {
      await waitFor(POLL_MS, signal)
      if (signal.aborted || (await condition())) return true
    }
    return false
  }
  await waitFor(JOINS_MS, signal)
  if (network === undefined || cluster.slots.length < 2 || signal.aborted) return undefined
  const evidence = () => readNetworkEvidence(cluster, tested)
  const haveMet = async () => haveConverged(cluster) || (doAllSend(await evidence()) ?? true)
  if (!(await within(patienceMs - JOINS_MS, haveMet))) return 'silent'
  if (signal.aborted) return undefined
  // Members that take each other for themselves, as those with one name do, answer a join and then fall silent.
  const before = await countPackets(network)
  const since = async (): Promise<Counts> => {
    const now = await countPackets(network)
    return { all: now.all - before.all, anonymous: now.anonymous - before.anonymous }
  }
  const isConverged = haveConverged(cluster)
  // One packet ends the silence, but a share needs a few. Only one host has packets of unknown members.
  const least = isConverged ? 0 : 1
  const needed = tested.isOnOneHost ? cluster.slots.length : least
  const isEnough = async () => (await since()).all >= (tested.isHurried() ? least : needed)
  await within(isConverged ? CONVERGED_MS : patienceMs, isEnough)
  if (signal.aborted) return undefined
  const { all, anonymous } = await since()
  if (all === 0) return haveConverged(cluster) ? undefined : 'fell-silent'
  return anonymous > UNKNOWN_SHARE_MIN * all ? 'anonymous' : undefined
}

type Counts = { readonly all: number; readonly anonymous: number }

async function countPackets(network: ObservedNetwork): Promise<Counts> {
  const count = (rows: readonly MemberTraffic[]): number =>
    sum(rows.map(({ udp, tcp }) => udp.packets + tcp.packets))
  const sent = await network.traffic()
  const anonymous = sent.filter(({ member }) => member === UNKNOWN_MEMBER)
  return { all: count(sent), anonymous: count(anonymous) }
}
