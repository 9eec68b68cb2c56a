/** Starts a cluster of a subject as `run` does, and makes its last member the target of a capture. */
import { randomInt } from 'node:crypto'
import { existsSync } from 'node:fs'
import { basename, resolve } from 'node:path'
import { formatPercent, plural } from '../../../analysis/formatting/format.ts'
import type { Warning } from '../../../analysis/records/run-record.ts'
import { loopback, type Place, virtualHosts } from '../../cluster/members/place.ts'
import { LiveObserver } from '../../cluster/packets/live-observer.ts'
import { inParallel } from '../../cluster/processes/in-parallel.ts'
import { makeKeyFile } from '../../cluster/processes/key-file.ts'
import type { LaunchedProcess, ProcessObserver } from '../../cluster/processes/launched-process.ts'
import { ProcessCluster } from '../../cluster/processes/process-cluster.ts'
import { UserError } from '../../machine/errors.ts'
import { removeLeftovers } from '../../machine/files/write.ts'
import { boundSockets, heldBy } from '../../machine/port-owner.ts'
import { takePorts } from '../../machine/ports.ts'
import { readProcess, readThreads } from '../../machine/process-info.ts'
import { pidsOfTree } from '../../machine/process-tree.ts'
import { addressOf } from '../../machine/socket-table.ts'
import { VirtualNetwork } from '../../network/virtual-network.ts'
import { unreachedMembers } from '../../run/unreached-members.ts'
import { POLL_INTERVAL_MS } from '../../subjects/from-adapter.ts'
import type { MemberProgram } from '../../subjects/implementation.ts'
import type { Subject } from '../../subjects/subject.ts'
import { endedMeanwhile } from './find-process.ts'
import { type CycleOrigin, ProbeLog } from './probe-log.ts'
import {
  type AgentLaunch,
  type MemberListener,
  REPORT_MS_MAX,
  StartedMember,
} from './started-member.ts'
import { HOST, type Target, targetOf } from './target.ts'
import { isLoopback, type TargetAddress } from './target-address.ts'

export type SubjectClusterOptions = {
  readonly nodes: number
  /** For the built-in agent: the address of the inspected member, and the cluster's key. */
  readonly address: TargetAddress | undefined
  readonly keyFile: string | undefined
  readonly launch: AgentLaunch
  /** The tool starts the inspected member as its child, so the target is the tool's own process. */
  readonly isUnderTool: boolean
  /** How long to wait for convergence once all members listen. */
  readonly convergenceMs: number
  readonly signal: AbortSignal
}

export const REPORT_MS = 1000
const SEED_MAX = 2 ** 32 - 1
/** A subject's own warm-up assumes its usual probe rate. The JIT compiler gets as many cycles in far less time here. */
const WARM_UP_MS_MAX = 5000
/** If inference worked for less of the time, too many cycles are missing to divide by their number. */
const COVERAGE_MIN = 0.95
const NOT_CONVERGED: Warning = {
  code: 'not-converged',
  message: 'the members never all saw each other, so the capture is not of a steady cluster',
  advice: 'Check the subject with swimbench doctor, or use fewer --nodes.',
}
const FAST_INTERVAL_MS = 250
const NEVER = new AbortController().signal

export async function startSubjectCluster(
  subject: Subject,
  options: SubjectClusterOptions,
): Promise<Target> {
  const { program, protocol } = subject
  const { nodes, launch, signal } = options
  await using opened = new AsyncDisposableStack()
  const probes: ProbeLog = new ProbeLog(
    () => cluster.report(REPORT_MS_MAX, NEVER),
    () => cycleOrigin(network.packetObserver),
  )
  // The timeouts and gossip of start-up can defeat inference. Decoders need the joins, and slow probers every packet.
  const skipsStartUp = program.decoder === undefined && protocol.probeIntervalMs <= FAST_INTERVAL_MS
  const isObserved = (): boolean => probes.isWarm || !skipsStartUp
  const network = await openNetwork(program, { ...options, isObserved }, opened)
  const addresses = await network.place.take(nodes)
  // Not the seed, which also serves the joins of all others.
  const address = addresses.at(-1) ?? ''
  const untaken = [addresses]
  const place = {
    ...network.place,
    take: async (count: number) => untaken.pop() ?? network.place.take(count),
  }
  const listeners = new Set<MemberListener>()
  const cluster: ProcessCluster = await ProcessCluster.start(
    {
      ...network,
      place,
      nodes,
      protocol,
      signal,
      agentsPerProcess: 1,
      basePort: 0,
      seed: randomInt(SEED_MAX),
      spans: false,
      transport: 'auto',
      environment: launch.environment ?? {},
      program: launchedFor(program, address, options),
    },
    observerOf(address, listeners, probes),
  )
  opened.defer(async () => {
    const files = cluster.pids.flatMap(pidsOfTree).flatMap((pid) => launch.leftovers?.(pid) ?? [])
    await cluster.stop()
    await removeLeftovers(files)
  })
  const hasConverged = await converge(cluster, options)
  const [process] = cluster.processes.filter((one) => one.addresses.includes(address))
  if (process === undefined) throw new Error(`member ${address} was not started`)
  const pid = options.isUnderTool ? process.pid : await portHolder(process, address)
  const info = readProcess(pid)
  if (info === undefined) throw endedMeanwhile(pid)
  const agent = new StartedMember(process, listeners)
  const target = await targetOf({ ...info, address }, agent)
  const pids = () => [...new Set([pid, ...pidsOfTree(process.pid)])]
  const kept = opened.move()
  return {
    ...target,
    program,
    probes,
    pids,
    warmupMs: Math.min(subject.warmupMs, WARM_UP_MS_MAX),
    get cluster() {
      return describeCluster(subject, cluster.addresses.length)
    },
    warnings: () => [
      ...(hasConverged() ? [] : [NOT_CONVERGED]),
      ...lostPeers(cluster, process),
      ...polling(program),
    ],
    memberPids: () => [
      pids(),
      ...cluster.pids.filter((one) => one !== process.pid).map(pidsOfTree),
    ],
    threads: () => pids().flatMap(readThreads),
    addMembers: (count) =>
      inParallel(
        Array.from({ length: count }),
        program.takesPeers ? 1 : place.startsAtOnce,
        async () => {
          await cluster.join()
        },
      ),
    [Symbol.asyncDispose]: () => kept.disposeAsync(),
  }
}

type Network = {
  readonly place: Place
  readonly keyFile?: string | undefined
  readonly packetObserver?: LiveObserver | undefined
}

/** The built-in agent shares loopback. Any other program gets a host per member, in the virtual network. */
async function openNetwork(
  program: MemberProgram,
  { address, keyFile, isObserved }: SubjectClusterOptions & { isObserved(): boolean },
  opened: AsyncDisposableStack,
): Promise<Network> {
  if (program.isOurs) {
    // A loopback address that the user chose needs no key, so that their own agents can join it.
    const needsKey = address === undefined || !isLoopback(address.host ?? HOST)
    return {
      place: address === undefined ? loopback(0) : endingAt(address),
      keyFile: keyFile ?? (needsKey ? opened.use(await makeKeyFile()).path : undefined),
    }
  }
  const packetObserver = new LiveObserver({ decoder: program.decoder?.(), isOurs: false })
  const network = await VirtualNetwork.open({
    seed: 0,
    onPacket(packet) {
      if (isObserved()) packetObserver.see(packet)
    },
  })
  return { place: virtualHosts(opened.use(network)), packetObserver }
}

/** Free ports on the same host. The last address of the first batch is the wanted one. */
function endingAt({ host = HOST, port: wanted }: TargetAddress): Place {
  const pending = [wanted]
  return {
    ...loopback(0),
    async take(count) {
      const free = (await takePorts(HOST, 0, count + 1)).filter((port) => port !== wanted)
      return [...free, ...pending.splice(0)].slice(-count).map((port) => addressOf({ host, port }))
    },
  }
}

/** The same program, with the tool's options. Those of the built-in agent's peers stay as they are. */
function launchedFor(
  program: MemberProgram,
  address: string,
  { launch, isUnderTool }: SubjectClusterOptions,
): MemberProgram {
  const isForAll = !program.isOurs && !isUnderTool
  const { nodeOptions = [], agentOptions = [], cwd } = launch
  return {
    ...program,
    start(member) {
      const command = program.start({ ...member, reportMs: REPORT_MS })
      const isWatched = isForAll || member.addresses.includes(address)
      if (!isWatched || !isNodeCommand(command.file)) return command
      // In another working directory, relative paths would no longer find their files.
      const located = (word: string): string => {
        const path = resolve(command.cwd ?? '.', word)
        return cwd !== undefined && /[./]/.test(word) && existsSync(path) ? path : word
      }
      const args = [...nodeOptions, ...command.args.map(located)]
      return {
        ...command,
        args: program.isOurs ? [...args, ...agentOptions] : args,
        ...(cwd !== undefined && { cwd }),
      }
    },
  }
}

export function isNodeCommand(file: string): boolean {
  return file === process.execPath || /^node(?:js)?$/.test(basename(file))
}

/** The built-in agent needs no observer: it reports its own cycles. */
export function cycleOrigin(observer: LiveObserver | undefined): CycleOrigin {
  if (observer === undefined) return { source: 'events', reason: null }
  const { source = null, withheld = null, coverage } = observer
  if (source !== 'inferred' || coverage >= COVERAGE_MIN) return { source, reason: withheld }
  const reason = `cycles could be inferred for only ${formatPercent(coverage)} of the time`
  return { source: null, reason }
}

function observerOf(
  address: string,
  listeners: ReadonlySet<MemberListener>,
  probes: ProbeLog,
): ProcessObserver {
  return {
    line({ addresses }, text) {
      if (addresses.includes(address)) for (const one of listeners) one.line?.(text)
    },
    event(_, event) {
      probes.take(event)
      if (event.agent === address) for (const one of listeners) one.event?.(event)
    },
    ended() {},
  }
}

/** Throws if a member has exited. A cluster that is merely late is inspected anyway; the result says if it has converged. */
async function converge(
  cluster: ProcessCluster,
  { convergenceMs, signal }: SubjectClusterOptions,
): Promise<() => boolean> {
  let hasConverged = cluster.convergedAtNs !== undefined
  cluster.views.whenAgreed = () => {
    hasConverged = true
  }
  const isDecided = (): boolean => hasConverged || cluster.brokenBy !== undefined
  await cluster.until(isDecided, convergenceMs, signal)
  signal.throwIfAborted()
  if (cluster.brokenBy !== undefined) {
    throw new UserError(`the cluster did not form: ${cluster.brokenBy}`, {
      suggestion: "swimbench run with the same subject keeps the members' output.",
    })
  }
  return () => hasConverged
}

/** The last such process, because a wrapper that opened the port has passed it on to its child. */
async function portHolder({ pid: root }: LaunchedProcess, address: string): Promise<number> {
  const port = Number(address.split(':').at(-1))
  const sockets = (await boundSockets(root)).filter((one) => one.port === port)
  for (const pid of [...pidsOfTree(root)].reverse()) {
    if ((await heldBy(pid, sockets)).length > 0) return pid
  }
  const [outside] = await unreachedMembers({ pids: [root], addresses: [address] })
  if (outside === undefined) return root
  throw new UserError(outside.message, { suggestion: outside.advice ?? undefined })
}

function lostPeers({ processes }: ProcessCluster, inspected: LaunchedProcess): Warning[] {
  const lost = processes.filter((one) => one !== inspected && one.condition === 'died')
  return lost.slice(0, 1).map((first) => ({
    code: 'peers-exited',
    message: `${plural(lost.length, 'other member')} exited during the capture: ${first.name} (${first.describeEnd()})`,
    advice: null,
  }))
}

function polling({ adapted }: MemberProgram): Warning[] {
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
