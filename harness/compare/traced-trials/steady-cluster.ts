/** A steady cluster of one side, started so that each of its members can be profiled, traced and counted. */

import { UNTYPED } from '../../../analysis/compare/changes/trial-changes.ts'
import type { MemberTrial, Period } from '../../../analysis/records/explanation.ts'
import type { Finding } from '../../../analysis/records/findings/finding.ts'
import type { RoundTrip } from '../../../analysis/round-trips/legs.ts'
import { readTraffic } from '../../cluster/members/read-traffic.ts'
import type { TimeWindow } from '../../cluster/packets/probe-log.ts'
import { memberPid } from '../../cluster/processes/member-pid.ts'
import {
  startTrialCluster,
  type TrialCluster,
  type TrialSpec,
} from '../../cluster/trial-cluster.ts'
import { readProcess } from '../../machine/process-info.ts'
import { pidsOfTree } from '../../machine/process-tree.ts'
import { onAbort } from '../../machine/wait.ts'
import { EVENT_WAIT_MS } from '../../subjects/observed-command.ts'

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
  /** The duration and probe cycles of a time window. The count is complete after the cluster's `finish`. */
  period(window: TimeWindow): Period
}

export interface SteadyCluster
  extends AsyncDisposable,
    Pick<TrialCluster, 'startWorkload' | 'finish'> {
  /** Empty if the cluster has a `problem`. */
  readonly members: readonly TrialMember[]
  /** Why the cluster cannot be measured: it did not converge, or its members are out of reach. */
  readonly problem: Finding | undefined
  /** The round trips of all members. */
  tripsIn(window: TimeWindow): Promise<RoundTrip[]>
  /** Until the result is disposed of, nothing that happens counts against a member. */
  excuse(): Disposable
  /** Updates the message counters and the probe cycles. */
  report(): Promise<void>
}

/** A trial is not timed, so either network path will do. The first member's seed is the same on both sides. */
const HARMLESS_WARNINGS = ['forwarding-refused', 'seed-changed']
const HEADER_BYTES = { udp: 28, tcp: 40 } as const

/** Outside a virtual network, our agents report their own messages. `onListening` gets the members' processes before they converge. */
export async function startSteadyCluster(
  spec: TrialSpec,
  onListening: (pids: readonly number[]) => void = () => {},
): Promise<SteadyCluster> {
  const sent = new Map<string, SentTotals>()
  await using resources = new AsyncDisposableStack()
  const started = await startTrialCluster(
    {
      ...spec,
      // The other side may be a build of our agent that has no key.
      key: false,
      launch: { ...spec.launch, withoutInlining: true },
      packets: {
        timedChoice: spec.packets?.timedChoice,
        skipsStartUp: true,
        isUnwatched: true,
        pairs: spec.updates === undefined,
      },
      keepsCycles: true,
      eventWaitMs: EVENT_WAIT_MS.full,
    },
    {
      started: ({ pids }) => onListening(pids.flatMap(pidsOfTree)),
      event(_, event) {
        if (event.event === 'stats' && !spec.isVirtual && spec.program.isOurs)
          sent.set(event.agent, { atNs: event.timeNs, totals: event.messages.sent })
      },
    },
  )
  const { cluster, probes, warnings } = resources.use(started)
  // Traced members can starve the harness, so they stop before the instruments have wound down. `finish` reports any error.
  resources.use(onAbort(spec.signal, () => cluster.stop().catch(() => {})))
  probes.isWarm = true
  const problem = warnings.find(({ code }) => !HARMLESS_WARNINGS.includes(code))
  if (problem !== undefined) await cluster.stop()
  const members = await Promise.all(
    (problem === undefined ? cluster.slots : []).map(async (slot): Promise<TrialMember> => {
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
  const ownedResources = resources.move()
  return {
    members,
    problem,
    startWorkload: () => void (problem === undefined && started.startWorkload()),
    tripsIn: (window) => probes.flush().then(() => probes.roundTrips(window)),
    excuse: () => cluster.excuse(),
    async report() {
      await probes.flush()
      for (const [member, totals] of await trafficOf(started)) sent.set(member, totals)
    },
    finish: started.finish,
    [Symbol.asyncDispose]: () => ownedResources.disposeAsync(),
  }
}

/** What each member has sent, where packets are captured, by message type if a decoder can read it. */
async function trafficOf({
  cluster,
  packetObserver,
}: TrialCluster): Promise<[string, SentTotals][]> {
  const reading = await readTraffic(cluster)
  if (reading === undefined) return []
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
