/** The running members of a run, in the form in which the instruments profile, trace and count them. */

import { UNTYPED } from '../../../analysis/compare/changes/trial-changes.ts'
import type { MemberTrial, Period } from '../../../analysis/records/explanation.ts'
import type { RoundTrip } from '../../../analysis/round-trips/legs.ts'
import { readTraffic } from '../../cluster/members/read-traffic.ts'
import type { TimeWindow } from '../../cluster/packets/probe-log.ts'
import { memberPid } from '../../cluster/processes/member-pid.ts'
import type { StartedCluster } from '../../cluster/start-cluster.ts'
import { readProcess } from '../../machine/process-info.ts'
import { pidsOfTree } from '../../machine/process-tree.ts'

/** Cumulative counts of sent messages, as of `atNs`. */
type SentTotals = {
  readonly atNs: number
  readonly totals: NonNullable<MemberTrial['messages']>['sent']
}

export type TrialMember = {
  readonly address: string
  /** The process that holds the gossip port. */
  readonly pid: number
  /** The member's process tree, with the root first. */
  pids(): readonly number[]
  isAlive(): boolean
  /** Until the result is disposed of, nothing that this member does counts against it. */
  excuse(): Disposable
  /** The member's message totals. Call the cluster's `report` first to bring them up to date. */
  sent(): SentTotals | undefined
  /** The duration and probe cycles of a time window. The count is complete after the cluster's `settle`. */
  period(window: TimeWindow): Period
}

export type HeldCluster = {
  readonly members: readonly TrialMember[]
  /** The round trips of all members. */
  tripsIn(window: TimeWindow): Promise<RoundTrip[]>
  /** Until the result is disposed of, nothing that happens counts against a member. */
  excuse(): Disposable
  /** Updates the message counters. */
  report(): Promise<void>
  /** Waits until the members have reported the probe cycles up to now. */
  settle(signal: AbortSignal): Promise<unknown>
}

/** More would overload the machine, since strace is one process for each. */
export const MEMBERS_MAX = 8
const HEADER_BYTES = { udp: 28, tcp: 40 } as const

export async function heldCluster(started: StartedCluster): Promise<HeldCluster> {
  const { cluster, probes, packetObserver } = started
  let sent = new Map<string, SentTotals>()
  const members = await Promise.all(
    cluster.slots.slice(0, MEMBERS_MAX).map(async (slot): Promise<TrialMember> => {
      const pid = (await memberPid(slot)) ?? slot.process.pid
      return {
        address: slot.address,
        pid,
        pids: () => pidsOfTree(slot.process.pid),
        isAlive: () => slot.process.isRunning && readProcess(pid)?.isZombie === false,
        excuse: () => slot.process.excuse(),
        sent: () => sent.get(slot.address),
        period: (window) => ({
          durationS: (window.toNs - window.fromNs) / 1e9,
          cycles: probes.count(window, slot.address).count,
        }),
      }
    }),
  )
  return {
    members,
    tripsIn: (window) => probes.flush().then(() => probes.roundTrips(window)),
    excuse: () => cluster.excuse(),
    async report() {
      // The network counts the others without the observer.
      if (packetObserver?.hasDecoded || probes.counters.size > 0) await probes.flush()
      sent = new Map(await trafficOf(started))
    },
    settle: (signal) =>
      packetObserver?.source === 'inferred' || packetObserver?.source === 'decoder'
        ? probes.flush()
        : Promise.all(cluster.running.map((address) => probes.settle(address, signal))),
  }
}

/** What each member has sent, by message type if a decoder can read it. Where no packets are captured, our agents count their own. */
async function trafficOf(started: StartedCluster): Promise<[string, SentTotals][]> {
  const { cluster, packetObserver, probes } = started
  const reading = await readTraffic(cluster)
  if (reading === undefined) {
    const ours = cluster.processes.some(({ program }) => program.isOurs) ? probes.counters : []
    return [...ours].map(([agent, one]) => [agent, { atNs: one.timeNs, totals: one.messages.sent }])
  }
  return reading.members.map(({ member, udp, tcp }) => {
    const payload = ({ packets, bytes }: typeof udp, header: number) => ({
      count: packets,
      bytes: bytes - header * packets,
    })
    const datagrams = packetObserver?.hasDecoded
      ? packetObserver.statistics?.sentByContent(member)
      : { [UNTYPED]: payload(udp, HEADER_BYTES.udp) }
    const totals = { ...datagrams, TCP: payload(tcp, HEADER_BYTES.tcp) }
    return [member, { atNs: reading.atNs, totals }]
  })
}
