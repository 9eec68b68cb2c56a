/** Opens the process to inspect: a running one, a new agent that joins a cluster, or a new agent with its own peers. */

import { resolve } from 'node:path'
import { configFrom } from '../../../agent/protocol/presets.ts'
import { makeKeyFile } from '../../cluster/key-file.ts'
import { UserError } from '../../machine/errors.ts'
import { takePorts } from '../../machine/ports.ts'
import { addressOf } from '../../machine/socket-table.ts'
import { localClusterKey } from './local-cluster-key.ts'
import type { AgentLaunch, StartAgent } from './own-agent.ts'
import { startPeers } from './peers.ts'
import { findRunning, HOST, openTarget, type Target, type TargetRequest } from './target.ts'
import { isLoopback, parseTargetAddress, type TargetAddress } from './target-address.ts'

export type TargetOrClusterOptions = {
  /** Empty: a cluster of ours. */
  readonly request: TargetRequest
  readonly join: readonly string[]
  /** Of the cluster that is joined, if it has a key. */
  readonly keyFile?: string | undefined
  /** Members of a cluster of ours, the one that is looked at among them. */
  readonly nodes: number
  /** How often agents of ours probe; what suits when left out. */
  readonly probeIntervalMs: number | undefined
  readonly signal: AbortSignal
}

/** A tool for which agents of ours are started in a way of their own. */
export interface AgentLauncher {
  readonly name: string
  /**
   * Whether it can watch a process that runs already. If not, it only watches agents that it starts itself.
   */
  readonly attaches: boolean
  /** `folder`: where the tool may write files of its own. */
  launch(folder: string): AgentLaunch
}

/** Profilers need a busy agent to collect enough samples. */
const PROFILING_INTERVAL_MS = 2
/** For tracing and counting: about 1,000 probe cycles in ten seconds, with time for each to finish under strace. */
const TRACING_INTERVAL_MS = 10
/** Long enough that late acks on a busy machine do not get a member declared dead. */
const SUSPICION_MS = 5000
const REPORT_MS = 1000

/** `profiler` is omitted for tools that need no special launch. It may write to `folder`. */
export async function openTargetOrCluster(
  options: TargetOrClusterOptions,
  profiler?: { readonly tool: AgentLauncher; readonly folder: string },
): Promise<Target> {
  const { request, join, nodes, probeIntervalMs, signal } = options
  const wanted = request.address === undefined ? undefined : parseTargetAddress(request.address)
  const isNamed = wanted !== undefined || request.pid !== undefined
  const running = isNamed ? await findRunning(request.pid, wanted) : undefined
  if (running !== undefined && profiler?.tool.attaches === false) {
    throw new UserError(
      `${profiler.tool.name} cannot attach to process ${running.pid}, which is already running`,
      {
        suggestion: 'Use swimbench flamegraph with --backend inspector or perf.',
        exitCode: 2,
      },
    )
  }
  // Absolute, because some profilers start the agent in another directory.
  const keyFile =
    options.keyFile === undefined ? await localClusterKey(join) : resolve(options.keyFile)
  const start = {
    join,
    keyFile,
    signal,
    reportMs: REPORT_MS,
    ...profiler?.tool.launch(profiler.folder),
  }
  if (running !== undefined || join.length > 0) {
    const protocol = configFrom('default', probeIntervalMs === undefined ? {} : { probeIntervalMs })
    return openTarget(request, { ...start, protocol })
  }
  const defaultMs = profiler === undefined ? TRACING_INTERVAL_MS : PROFILING_INTERVAL_MS
  return openClusterMember(wanted, { nodes, probeIntervalMs: probeIntervalMs ?? defaultMs }, start)
}

async function openClusterMember(
  wanted: TargetAddress | undefined,
  cluster: NonNullable<Target['cluster']>,
  start: StartAgent,
): Promise<Target> {
  const { nodes, probeIntervalMs } = cluster
  const protocol = configFrom('default', { probeIntervalMs, suspicionMs: SUSPICION_MS })
  const host = wanted?.host ?? HOST
  await using started = new AsyncDisposableStack()
  // A loopback address that the user chose needs no key, so that their own agents can join it.
  const needsKey = wanted === undefined || !isLoopback(host)
  const keyFile = start.keyFile ?? (needsKey ? started.use(await makeKeyFile()).path : undefined)
  const ports = new Set([...(wanted ? [wanted.port] : []), ...(await takePorts(HOST, 0, nodes))])
  const [address, ...peers] = [...ports].slice(0, nodes).map((port) => addressOf({ host, port }))
  started.use(await startPeers(peers, { keyFile, protocol, signal: start.signal }))
  const member = { ...start, join: peers.slice(0, 1), keyFile, protocol }
  const target = started.use(await openTarget({ address }, member))
  const kept = started.move()
  return { ...target, cluster, [Symbol.asyncDispose]: () => kept.disposeAsync() }
}
