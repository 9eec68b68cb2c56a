/** A steady cluster of one side, started so that each of its members can be profiled, traced and counted. */
import { UNTYPED } from '../../../analysis/metrics/changes/trial-changes.ts'
import type { MemberTrial, Period } from '../../../analysis/records/explanation.ts'
import { loopback, virtualHosts } from '../../cluster/members/place.ts'
import { LiveObserver } from '../../cluster/packets/live-observer.ts'
import type { ClusterOptions } from '../../cluster/processes/cluster-options.ts'
import { ProcessCluster } from '../../cluster/processes/process-cluster.ts'
import { ProbeLog, type TimeWindow } from '../../inspect/target/probe-log.ts'
import { type AgentLaunch, REPORT_MS_MAX } from '../../inspect/target/started-member.ts'
import { cycleOrigin, isNodeCommand } from '../../inspect/target/subject-cluster.ts'
import { UserError } from '../../machine/errors.ts'
import { removeLeftovers } from '../../machine/files/write.ts'
import { nowNs } from '../../machine/now-ns.ts'
import { pidsOfTree } from '../../machine/process-tree.ts'
import { VirtualNetwork } from '../../network/virtual-network.ts'
import type { MemberProgram } from '../../subjects/implementation.ts'

export type TrialClusterOptions = Pick<
  ClusterOptions,
  'nodes' | 'protocol' | 'transport' | 'seed' | 'signal' | 'phasePosition'
> & {
  readonly program: MemberProgram
  /** Otherwise the members share loopback, and must report their own messages. */
  readonly isVirtual: boolean
  readonly launch: AgentLaunch
}

/** Cumulative counts, and the time for which they hold. */
type Sent = { readonly atNs: number; readonly totals: NonNullable<MemberTrial['messages']>['sent'] }

export type TrialMember = {
  readonly address: string
  /** Its process tree, the root first. */
  pids(): readonly number[]
  /** Current after the cluster's `report`. */
  sent(): Sent | undefined
  /** Complete after the cluster's `finish`. */
  period(window: TimeWindow): Period
}

export interface TrialCluster extends AsyncDisposable {
  readonly members: readonly TrialMember[]
  /** Updates the message counters. */
  report(): Promise<void>
  /** Collects the remaining probe cycles. Throws if a member has exited. */
  finish(): Promise<void>
}

const CONVERGENCE_MS = 15_000
const HEADER_BYTES = { udp: 28, tcp: 40 } as const

export async function startTrialCluster(options: TrialClusterOptions): Promise<TrialCluster> {
  const { program, isVirtual, launch, signal } = options
  await using opened = new AsyncDisposableStack()
  const packetObserver = isVirtual
    ? new LiveObserver({ decoder: program.decoder?.(), isOurs: program.isOurs })
    : undefined
  // The traffic of start-up can defeat inference, but decoders need the joins.
  let isObserved = program.decoder !== undefined
  const network =
    packetObserver &&
    opened.use(
      await VirtualNetwork.open({
        seed: options.seed,
        onPacket(packet) {
          if (isObserved) packetObserver.see(packet)
        },
      }),
    )
  const probes: ProbeLog = new ProbeLog(
    () => cluster.report(REPORT_MS_MAX, signal),
    () => cycleOrigin(packetObserver),
  )
  const sent = new Map<string, Sent>()
  const cluster: ProcessCluster = await ProcessCluster.start(
    {
      ...options,
      agentsPerProcess: 1,
      basePort: 0,
      spans: false,
      packetObserver,
      place: network ? virtualHosts(network) : loopback(0),
      environment: launch.environment ?? {},
      program: withNodeOptions(program, launch),
    },
    {
      line() {},
      ended() {},
      event(_, event) {
        probes.take(event)
        if (event.event === 'stats' && !isVirtual)
          sent.set(event.agent, { atNs: event.timeNs, totals: event.messages.sent })
      },
    },
  )
  opened.defer(async () => {
    const files = cluster.pids.flatMap(pidsOfTree).flatMap((pid) => launch.leftovers?.(pid) ?? [])
    await cluster.stop()
    await removeLeftovers(files)
  })
  const requireWhole = (): void => {
    signal.throwIfAborted()
    if (cluster.brokenBy !== undefined) throw new UserError(cluster.brokenBy)
  }
  const isDecided = (): boolean => (cluster.convergedAtNs ?? cluster.brokenBy) !== undefined
  const hasFormed = await cluster.until(isDecided, CONVERGENCE_MS, signal)
  requireWhole()
  if (!hasFormed) throw new UserError('the members never all saw each other')
  isObserved = true
  const kept = opened.move()
  return {
    members: cluster.slots.map(({ address, process }) => ({
      address,
      pids: () => pidsOfTree(process.pid),
      sent: () => sent.get(address),
      period: (window) => ({
        durationS: (window.toNs - window.fromNs) / 1e9,
        cycles: probes.count(window, address).count,
      }),
    })),
    async report() {
      await probes.flush()
      for (const { member, udp, tcp } of (await cluster.traffic?.()) ?? []) {
        const payload = ({ packets, bytes }: typeof udp, header: number) => ({
          count: packets,
          bytes: bytes - header * packets,
        })
        const datagrams = packetObserver?.hasDecoded
          ? packetObserver.statistics?.trafficOf(member).totals().sent
          : { [UNTYPED]: payload(udp, HEADER_BYTES.udp) }
        const totals = { ...datagrams, TCP: payload(tcp, HEADER_BYTES.tcp) }
        sent.set(member, { atNs: nowNs(), totals })
      }
    },
    async finish() {
      await Promise.all(cluster.addresses.map((address) => probes.settle(address, signal)))
      requireWhole()
    },
    [Symbol.asyncDispose]: () => kept.disposeAsync(),
  }
}

/** perf would name the caller of an inlined function, and V8 inlines differently in each process. */
function withNodeOptions(program: MemberProgram, { nodeOptions = [] }: AgentLaunch): MemberProgram {
  return {
    ...program,
    start(member) {
      const command = program.start(member)
      if (!isNodeCommand(command.file)) return command
      // Another Node may be older, and refuses options that it does not know.
      const hasMaglev =
        command.file === process.execPath && Number.parseInt(process.versions.node, 10) >= 22
      const inlining = ['--no-turbo-inlining', ...(hasMaglev ? ['--no-maglev-inlining'] : [])]
      return { ...command, args: [...nodeOptions, ...inlining, ...command.args] }
    },
  }
}
