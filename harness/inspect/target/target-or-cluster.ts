/**
 * What profilers and clinic look at: the process that somebody named or, when nobody was named, one agent of
 * a small cluster of ours that probes often, so that there is something to see.
 */
import { configFrom } from '../../../agent/protocol/presets.ts'
import { makeKeyFile } from '../../cluster/key-file.ts'
import { ProcessCluster } from '../../cluster/process-cluster.ts'
import { UserError } from '../../machine/errors.ts'
import { takePorts } from '../../machine/ports.ts'
import type { AgentLaunch } from './own-agent.ts'
import { openTarget, type Target, type TargetRequest } from './target.ts'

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

export type TargetAmongPeers = Target & {
  /** How many other members a cluster of ours has. */
  readonly peers: number
}

const HOST = '127.0.0.1'
/** Many datagrams a second, and still more silence than work. */
const BUSY_PROBE_INTERVAL_MS = 2
/** On a busy machine acks come late: nobody should be declared dead for it while an agent is looked at. */
const SUSPICION_MS = 5000
const REPORT_MS = 1000

export async function openTargetOrCluster(
  options: TargetOrClusterOptions,
  tool: AgentLauncher,
  folder: string,
): Promise<TargetAmongPeers> {
  const { request, join, keyFile, probeIntervalMs, signal } = options
  const start = { join, keyFile, signal, reportMs: REPORT_MS, ...tool.launch(folder) }
  if (request.address === undefined && request.pid === undefined) {
    return openClusterMember(options, start)
  }
  const protocol = configFrom('default', probeIntervalMs === undefined ? {} : { probeIntervalMs })
  const target = await openTarget(request, { ...start, protocol })
  if (target.isOurs || tool.attaches) return { ...target, peers: 0 }
  throw new UserError(`${tool.name} cannot attach to process ${target.pid}, which runs already`, {
    suggestion: 'swimbench flamegraph with --backend inspector or perf can.',
    exitCode: 2,
  })
}

async function openClusterMember(
  { nodes, probeIntervalMs = BUSY_PROBE_INTERVAL_MS, signal }: TargetOrClusterOptions,
  start: Parameters<typeof openTarget>[1],
): Promise<TargetAmongPeers> {
  const protocol = configFrom('default', { probeIntervalMs, suspicionMs: SUSPICION_MS })
  await using started = new AsyncDisposableStack()
  const { path: keyFile } = started.use(await makeKeyFile())
  const cluster = started.use(
    await ProcessCluster.start(
      {
        nodes: nodes - 1,
        keyFile,
        agentsPerProcess: 1,
        basePort: 0,
        protocol,
        seed: 1,
        spans: false,
        transport: 'auto',
        environment: {},
        signal,
      },
      { line() {}, event() {}, ended() {} },
    ),
  )
  const [port] = await takePorts(HOST, 0, 1)
  const join = cluster.addresses.slice(0, 1)
  const member = { ...start, join, keyFile, protocol }
  const target = started.use(await openTarget({ address: `${HOST}:${port}` }, member))
  const kept = started.move()
  return { ...target, peers: nodes - 1, [Symbol.asyncDispose]: () => kept.disposeAsync() }
}
