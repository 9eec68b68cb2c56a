/** Opens the process to inspect: a running one, a new agent that joins a cluster, or a member of a new cluster. */

import { isAbsolute, resolve } from 'node:path'
import type { ProtocolConfig } from '../../../agent/protocol/config.ts'
import { configFrom } from '../../../agent/protocol/presets.ts'
import { plural } from '../../../analysis/formatting/format.ts'
import { nodeIndex, type ToolLaunch, withNodeNamed } from '../../cluster/processes/tool-launch.ts'
import {
  announceUntimed,
  chooseNetwork,
  fallbackNote,
} from '../../cluster/recipe/choose-network.ts'
import { refuseUpdates, type UpdateLoad } from '../../cluster/workload/update-options.ts'
import { writeDuration } from '../../machine/duration.ts'
import { UserError } from '../../machine/errors.ts'
import { refuse } from '../../machine/option.ts'
import { readCommandLine } from '../../machine/process-info.ts'
import { refusePeersWith } from '../../peers/peer-options.ts'
import { defaultSize } from '../../subjects/cluster-size.ts'
import type { Implementation, MemberProgram, Setting } from '../../subjects/implementation.ts'
import { swimbench } from '../../subjects/own-agent.ts'
import { findImplementation } from '../../subjects/registry.ts'
import { sampleCommand } from '../../subjects/sample-command.ts'
import { chooseSettings, SETTING_FLAGS } from '../../subjects/settings.ts'
import { openSubject, type Subject } from '../../subjects/subject.ts'
import { type FaultRequest, NO_FAULTS, planFaults } from './capture-faults.ts'
import { findByAddress } from './find-process.ts'
import { isAgentCommand } from './probe-rate.ts'
import { REPORT_MS, startSubjectCluster } from './subject-cluster.ts'
import { findRunning, openTarget, type Target, type TargetRequest } from './target.ts'
import { isLoopback, parseTargetAddress } from './target-address.ts'

export type TargetOrClusterOptions = {
  readonly request: TargetRequest
  readonly join: readonly string[]
  /** The key of the cluster that is joined, if it has one. */
  readonly keyFile?: string | undefined
  /** Members to start, including the inspected one. */
  readonly nodes: number | undefined
  /** Scripted peers to add. Only for a new cluster. */
  readonly peers?: number | undefined
  /** The value that the user chose. It is an error if the subject does not have this setting. */
  readonly probeIntervalMs: number | undefined
  readonly load?: Load | undefined
  /** Application updates to publish. Only for a new cluster. */
  readonly updates?: UpdateLoad | undefined
  /** Faults to inject during the capture. Only for a new cluster. */
  readonly faults?: FaultRequest | undefined
  /** Shows the progress of a build, and what was started. */
  readonly note?: ((text: string) => void) | undefined
  /** A file for the output of the members that are started. */
  readonly outputPath?: string
  readonly signal: AbortSignal
}

/** A command's default cluster size and protocol settings. Settings that the subject does not support are ignored. */
export type Load = {
  readonly nodes?: number
  readonly probeIntervalMs?: number
  /** Raises the subject's default interval. */
  readonly probeIntervalMsMin?: number
  readonly settings?: Partial<ProtocolConfig>
}

/** A tool that needs members to be started in a special way. */
export interface MemberLauncher {
  readonly name: string
  /** Whether the tool can attach to a running process. If not, it starts a Node.js member as its child. */
  readonly attaches: boolean
  /** `folder`: where the tool may write files of its own. */
  launch(folder: string, program?: MemberProgram): ToolLaunch | Promise<ToolLaunch>
}

type ProfilerLaunch = { readonly tool: MemberLauncher; readonly folder: string }

const NODES = 4
/**
 * Profilers need a busy member to collect enough samples. Tracing needs replies that come well before the next probe,
 * even on a busy machine: otherwise cycles cannot be inferred, and timeouts add calls. Subjects that declare a warm-up,
 * such as a JVM, reply the slowest.
 */
const INTERVAL_MS = {
  profiling: { builtIn: 2, other: 10, slow: 10 },
  tracing: { builtIn: 10, other: 100, slow: 200 },
} as const
/** A probe interval must have room for a direct and an indirect probe, which are six delayed packets. */
const DELAYS_PER_INTERVAL = 10
/** Long enough that late acks on a busy machine do not get a member declared dead. */
const SUSPICION_MS = 5000
/** A longer interval, for subjects whose suspicion timeout shrinks with the probe interval and cannot be set. */
const CAUTIOUS_INTERVAL_MS = 50

/** `profiler` is omitted for tools that need no special launch. */
export async function openTargetOrCluster(
  options: TargetOrClusterOptions,
  profiler?: ProfilerLaunch,
): Promise<Target> {
  const { request, join, probeIntervalMs, load, updates, peers, note, signal } = options
  refusePeersOutside(options)
  const address = request.address === undefined ? undefined : parseTargetAddress(request.address)
  const hasAddressOrPid = address !== undefined || request.pid !== undefined
  const running = hasAddressOrPid ? await findRunning(request.pid, address) : undefined
  if (running !== undefined && profiler?.tool.attaches === false) {
    refuse(
      `${profiler.tool.name} cannot attach to process ${running.pid}, which is already running`,
      'Use swimbench flamegraph with --backend inspector or perf.',
    )
  }
  if (updates !== undefined && (running !== undefined || join.length > 0)) {
    refuse(
      `--updates needs a cluster that swimbench starts, and cannot publish in ${running ? `process ${running.pid}, which is already running` : 'one that it joins'}`,
      'Omit --updates, or pass an implementation instead of an address or --pid.',
    )
  }
  if (options.faults !== undefined && (running !== undefined || join.length > 0)) {
    const flag = faultFlag(options.faults)
    refuse(
      `${flag} needs a cluster that swimbench starts, and never touches ${running ? `process ${running.pid}, which is already running` : 'one that it joins'}`,
      `Omit ${flag}, or pass an implementation instead of an address or --pid.`,
    )
  }
  // Absolute, because some profilers start the agent in another directory.
  const keyFile =
    options.keyFile === undefined ? await localClusterKey(join) : resolve(options.keyFile)
  if (running !== undefined || join.length > 0) {
    const protocol = configFrom('default', probeIntervalMs === undefined ? {} : { probeIntervalMs })
    const launch = await profiler?.tool.launch(profiler.folder)
    const start = { join, keyFile, signal, protocol, reportMs: REPORT_MS, ...launch }
    const target = await openTarget(request, start)
    if (target.isOurs) note?.(`Started an agent on ${target.address}, pid ${target.pid}.`)
    return target
  }
  if (note !== undefined && !isOurAgent(request))
    await announceUntimed({ note }, 'There will be no RTT from packets')
  const subject = await subjectOf(options, profiler === undefined ? 'tracing' : 'profiling')
  const isUnderTool = profiler?.tool.attaches === false
  if (isUnderTool) requireNode(subject, profiler.tool.name)
  const nodes = options.nodes ?? defaultSize(subject.program, load?.nodes ?? NODES)
  refuseUpdates({ ...subject, updates, nodes, durationMs: 0 })
  const size = { nodes, peers, updates }
  // A plan also refuses what peers cannot do.
  if (peers !== undefined) await planFaults(NO_FAULTS, subject, size)
  const faults = options.faults && (await planFaults(options.faults, subject, size))
  if (faults?.scenario.world === 'virtual-network' && address !== undefined) {
    refuse(
      `${faultFlag(faults.request)} needs the virtual network, where a member cannot have the address ${request.address}`,
      'Omit the address.',
    )
  }
  const networkNote = faults
    ? faults.scenario.networkNote
    : fallbackNote(await chooseNetwork({ program: subject.program }), true)
  if (networkNote !== undefined) note?.(networkNote)
  if (address !== undefined && address.port !== 0) {
    note?.(`Nothing is listening on ${request.address}, so swimbench starts a cluster there.`)
  }
  const target = await startSubjectCluster(subject, {
    faults,
    peers,
    basePort: request.basePort,
    network: request.network,
    probe: request.probe,
    address,
    keyFile,
    isUnderTool,
    signal,
    nodes,
    updates,
    launch: (await profiler?.tool.launch(profiler.folder, subject.program)) ?? {},
    outputPath: options.outputPath,
    note,
  })
  note?.(startedText(subject, target))
  return target
}

function isOurAgent({ subject = swimbench, folder }: TargetRequest): boolean {
  if (typeof subject === 'object' && 'program' in subject) return subject.program.isOurs
  return findImplementation(subject, folder) === swimbench
}

/** Refuses peers for anything but a new cluster in the virtual network, before any process is looked up. */
export function refusePeersOutside({ peers, request, join }: TargetOrClusterOptions): void {
  if (peers === undefined) return
  if (request.pid !== undefined) refusePeersWith('--pid')
  if (join.length > 0) refusePeersWith('--join')
  if (request.address !== undefined) refusePeersWith('an address')
}

/** The flag that asked for faults, for messages. */
function faultFlag({ scenario, weather }: FaultRequest): string {
  if (weather === undefined && scenario === 'steady') return '--network'
  if (weather === undefined) return `--scenario ${scenario}`
  return weather.loss === undefined ? '--delay' : '--loss'
}

/**
 * Lets `--join` work against `swimbench cluster`, which makes a new key each time. Returns the key file of a seed, if
 * all seeds are on loopback and it is this user's swimbench agent.
 */
async function localClusterKey(seeds: readonly string[]): Promise<string | undefined> {
  try {
    const addresses = seeds.map((seed) => parseTargetAddress(seed))
    if (!addresses.every(({ host }) => isLoopback(host))) return undefined
    for (const address of addresses) {
      const owner = await findByAddress(address)
      if (owner === undefined || owner.uid !== process.getuid?.()) continue
      const words = readCommandLine(owner.pid)
      const path = words.find((_, index) => words[index - 1] === '--key-file')
      if (path !== undefined && isAgentCommand(words))
        return isAbsolute(path) ? path : `/proc/${owner.pid}/cwd/${path}`
    }
  } catch (error) {
    // A seed that cannot be inspected may still be joined without a key.
    if (!(error instanceof UserError)) throw error
  }
  return undefined
}

/** Opens the subject with the settings of a capture. */
export async function subjectOf(
  {
    request: { subject = swimbench, folder },
    probeIntervalMs,
    load,
    updates,
    faults,
    peers,
    note,
  }: TargetOrClusterOptions,
  purpose: keyof typeof INTERVAL_MS,
): Promise<Subject> {
  if (typeof subject === 'object' && 'program' in subject) return subject
  const implementation = findImplementation(subject, folder)
  const kind = implementation === swimbench ? 'builtIn' : implementation.warmupMs ? 'slow' : 'other'
  const { delayMs = 0, jitterMs = 0 } = faults?.weather ?? {}
  const defaultIntervalMs = Math.max(
    INTERVAL_MS[purpose][kind],
    load?.probeIntervalMsMin ?? 0,
    Math.ceil(DELAYS_PER_INTERVAL * (delayMs + jitterMs)),
  )
  const busyDefaults = busySettings(
    implementation,
    probeIntervalMs ?? load?.probeIntervalMs ?? defaultIntervalMs,
    purpose,
  )
  return openSubject(implementation, {
    changed: probeIntervalMs === undefined ? {} : { probeIntervalMs },
    // Fast probes would hide the cost of the updates, or of the cluster's size.
    preferred: {
      ...((updates || peers) && probeIntervalMs === undefined ? {} : busyDefaults),
      ...load?.settings,
    },
    note,
  })
}

/** Settings that keep members busy without getting any declared dead. */
export function busySettings(
  implementation: Implementation,
  intervalMs: number,
  purpose: keyof typeof INTERVAL_MS,
): Partial<ProtocolConfig> {
  const { knobs } = implementation
  if (!knobs.includes('probeIntervalMs')) {
    const preferred = { gossipIntervalMs: Math.max(intervalMs, CAUTIOUS_INTERVAL_MS) }
    // If the probe interval is fixed, faster gossip would inflate the per-cycle metrics.
    const { probeIntervalMs } = chooseSettings(implementation, { preferred }).protocol
    const isGossipTheCycle = probeIntervalMs === preferred.gossipIntervalMs
    return isGossipTheCycle || purpose === 'profiling' ? preferred : {}
  }
  if (!knobs.includes('suspicionMs')) {
    return { probeIntervalMs: Math.max(intervalMs, CAUTIOUS_INTERVAL_MS) }
  }
  // Some libraries take the suspicion timeout as a whole number of intervals.
  const suspicionMs = Math.max(4, Math.ceil(SUSPICION_MS / intervalMs)) * intervalMs
  return { probeIntervalMs: intervalMs, suspicionMs }
}

function requireNode({ program, protocol }: Subject, tool: string): void {
  const { file, args, cwd } = withNodeNamed(sampleCommand(program, protocol))
  if (nodeIndex([file, ...args], cwd) >= 0) return
  refuse(
    `${tool} profiles Node.js only, and ${program.name} is not started with node`,
    'Start a Node.js member with node itself instead of a wrapper, or use swimbench flamegraph with its default backend.',
  )
}

function startedText({ program, protocol, changed }: Subject, target: Target): string {
  const flagOf = (name: Setting): string => {
    const value = protocol[name]
    return `--${SETTING_FLAGS[name]} ${name.endsWith('Ms') ? writeDuration(Number(value)) : value}`
  }
  const name = [program.name, program.version ?? []].flat().join(' ')
  const settings = changed.length === 0 ? 'its own settings' : changed.map(flagOf).join(' ')
  const members = plural(target.cluster?.nodes ?? 1, 'member')
  const peers = target.cluster?.peers
  const among = peers === undefined ? '' : ` among ${plural(peers, 'scripted peer')}`
  return `Started ${members} of ${name}${among} with ${settings}. Inspecting ${target.address}, pid ${target.pid}.`
}
