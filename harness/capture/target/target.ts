/**
 * The process that a capture inspects: one that was found by address or pid, or one that swimbench started.
 * Only started processes are ever stopped.
 */
import type { CaptureRecord } from '../../../analysis/records/capture-record.ts'
import type { Conduct } from '../../../analysis/records/conduct.ts'
import type { Finding } from '../../../analysis/records/findings/finding.ts'
import { endedMeanwhile } from '../../cluster/attach-instrument.ts'
import { ProbeLog } from '../../cluster/packets/probe-log.ts'
import type { Workload } from '../../cluster/workload/workload.ts'
import { refuse } from '../../machine/option.ts'
import { commandOf } from '../../machine/port-owner.ts'
import { isRunning, readProcess, readThreads } from '../../machine/process-info.ts'
import { addressOf } from '../../machine/socket-table.ts'
import type { SubjectSpec } from '../../subjects/registry.ts'
import type { Subject } from '../../subjects/subject.ts'
import type { CaptureFaults } from './capture-faults.ts'
import type { CapturePeers } from './capture-peers.ts'
import { type FoundProcess, findByAddress, findByPid } from './find-process.ts'
import { type StartAgent, startOwnAgent } from './own-agent.ts'
import type { ClusterTraffic } from './replay/cluster-traffic.ts'
import type { StartedMember } from './started-member.ts'
import { parseTargetAddress, type TargetAddress } from './target-address.ts'

/** Which process to inspect. An empty request starts a cluster of the built-in agent. */
export type TargetRequest = {
  /** `:9000`, `127.0.0.1:9000` or `[::1]:9000`. */
  readonly address?: string | undefined
  readonly pid?: number | undefined
  /** The implementation to start a cluster of. A `Subject` that was opened earlier keeps its settings. */
  readonly subject?: SubjectSpec | Subject | undefined
  /** If the subject is that of the last `run`: its folder, and the options of its cluster. */
  readonly folder?: string
  readonly nodes?: number | undefined
  readonly basePort?: number | undefined
  readonly probe?: string | undefined
  readonly network?: 'loopback' | 'virtual' | undefined
}

/** A running member of a started cluster. */
export type Member = {
  readonly address: string
  /** The process that has the same place in this member's process tree as the target's `pid` has in its own. */
  readonly pid: number
  readonly pids: readonly number[]
}

export interface Target extends AsyncDisposable {
  /** The process that holds the gossip port, which may be the child of a wrapper script. */
  readonly pid: number
  /** As in `127.0.0.1:9000`, where known. */
  readonly address: string | undefined
  /** Its command line, shortened. A process can write anything there: escape it before showing it. */
  readonly command: string
  /** Whether swimbench started the process. */
  readonly isOurs: boolean
  /** The inspected member, if swimbench started it. */
  readonly agent: StartedMember | undefined
  readonly program?: Subject['program']
  /** The probe cycles of all started members. */
  readonly probes?: ProbeLog
  /** Publishes updates in the started cluster, if that was requested. */
  readonly workload?: Workload | undefined
  /** Injects faults into the started cluster, if that was requested. */
  readonly faults?: CaptureFaults | undefined
  readonly peers?: CapturePeers | undefined
  /** The cluster that was started for the capture, including the inspected member. */
  readonly cluster?: CaptureRecord['target']['cluster']
  /** How long a started member needs before it is measured, if longer than usual. */
  readonly warmupMs?: number
  /** Problems with the started cluster so far. */
  warnings(): readonly Finding[]
  /** What has gone wrong with the started members so far. It is complete once the target is disposed of. */
  conduct(): Conduct
  isAlive(): boolean
  /** The member's whole process tree, `pid` first. Just `pid` for a process that was found. */
  pids(): readonly number[]
  /** The process tree of each running member, the inspected one first. In a scenario, only that one is sure to last, and is listed. */
  memberPids(): readonly (readonly number[])[]
  /** The same members with their addresses. Only for a started cluster. */
  members?(): readonly Member[]
  /** The messages of a started cluster that has a network of its own, where pings may be replayed. */
  readonly traffic?: ClusterTraffic | undefined
  /** The threads of all its `pids`. */
  threads(): readonly { readonly tid: number; readonly name: string }[]
  /** Starts more members of its cluster, without waiting for them to converge. */
  addMembers?(count: number, isEnough?: () => boolean): Promise<void>
  /**
   * Suspends a started cluster until it is disposed of, so that it takes no CPU time from the analysis. The members are not
   * stopped yet, because their symbols may go with them, as under `go run` or in a container.
   */
  suspend?(): void
}

/** The host that an agent binds to when the user gave only a port. */
export const HOST = '127.0.0.1'

export async function openTarget(request: TargetRequest, start: StartAgent): Promise<Target> {
  const targetAddress =
    request.address === undefined ? undefined : parseTargetAddress(request.address)
  const runningProcess = await findRunning(request.pid, targetAddress)
  if (runningProcess !== undefined) {
    if (start.join.length === 0) return targetOf(runningProcess)
    refuse(
      `--join starts a new agent, but process ${runningProcess.pid} is already running there`,
      'Omit --join, or choose a free port.',
    )
  }
  const address = addressOf({ host: targetAddress?.host ?? HOST, port: targetAddress?.port ?? 0 })
  const agent = await startOwnAgent(address, start)
  const info = readProcess(agent.process.pid)
  if (info !== undefined) {
    const probes = new ProbeLog(() => agent.report())
    agent.listen({ event: (event) => probes.take(event) })
    return { ...(await targetOf({ ...info, address }, agent)), probes }
  }
  await agent[Symbol.asyncDispose]()
  throw endedMeanwhile(agent.process.pid)
}

/** Undefined when nothing is bound at the address. */
export async function findRunning(
  pid: number | undefined,
  targetAddress: TargetAddress | undefined,
): Promise<FoundProcess | undefined> {
  if (pid !== undefined) return findByPid(pid, targetAddress)
  if (targetAddress !== undefined) return findByAddress(targetAddress)
  refuse('no process was specified', 'Pass an address such as :9000, or a process id with --pid.')
}

export async function targetOf(
  runningProcess: FoundProcess,
  agent?: StartedMember,
): Promise<Target> {
  const { pid, address } = runningProcess
  return {
    pid,
    address,
    command: await commandOf(pid),
    isOurs: agent !== undefined,
    agent,
    warnings: () => [],
    conduct: () => ({
      config: { nodes: 1 },
      exits: [agent?.process.unexpectedExit ?? []].flat(),
      warnings: [],
    }),
    isAlive: () => isRunning(runningProcess),
    pids: () => [pid],
    memberPids: () => [[pid]],
    threads: () => readThreads(pid),
    async [Symbol.asyncDispose]() {
      await agent?.[Symbol.asyncDispose]()
    },
  }
}

/** Members that swimbench has started, as the target of one profiler. Undefined if the first has exited. */
export async function targetOfAll(
  members: readonly { readonly pid: number; pids(): readonly number[] }[],
): Promise<Target | undefined> {
  const info = members[0] && readProcess(members[0].pid)
  if (info === undefined) return undefined
  return {
    ...(await targetOf({ ...info, address: undefined })),
    isOurs: true,
    memberPids: () => members.map((member) => member.pids()),
  }
}
