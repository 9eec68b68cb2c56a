/**
 * An agent that runs in the caller's own process and event loop, for programs that embed one. It behaves like an agent
 * process, but has no worker thread or telemetry.
 */
import { randomInt } from 'node:crypto'
import { pid } from 'node:process'
import { type AgentEvent, CONTRACT_VERSION } from '../contract.ts'
import type { ProtocolConfig } from '../protocol/config.ts'
import type { Address, MemberUpdate } from '../protocol/message.ts'
import { assertMetadata } from '../protocol/metadata.ts'
import { PRESETS } from '../protocol/presets.ts'
import { configProblems } from '../protocol/validate-config.ts'
import { formatAddress, type ParsedAddress, parseAddress } from '../wire/address.ts'
import { AgentHost, type StopReason } from './agent-host.ts'
import { monotonicClock, nanoseconds } from './clock.ts'
import { ContractLines } from './contract-lines.ts'
import { nodeDriver } from './driver.ts'
import { isExposed } from './exposure.ts'
import { implementation } from './implementation.ts'
import { seededRandom } from './random.ts'

export type AgentOptions = {
  /** Numeric host and port to listen on. Port 0 selects a free port. */
  readonly bind: Address
  /** Seed addresses. Without any, the agent starts a new cluster. */
  readonly join?: readonly Address[]
  /** How peers reach this agent, when it binds to all interfaces. */
  readonly advertise?: Address
  /** The cluster name. Messages from clusters with another name are rejected. */
  readonly cluster?: string
  /** The shared secret, as in the cluster's key file. Required unless the agent binds to loopback. */
  readonly key?: string
  /** Allow a non-loopback address without a key. Anyone who can reach the agent can then join. */
  readonly withoutKey?: boolean
  readonly config?: ProtocolConfig
  /** Text published to the other members, at most 512 bytes. */
  readonly metadata?: string
  readonly seed?: number
  /** Receives the events of the agent contract, with one `probes` event per probe cycle. */
  readonly onEvent?: (event: AgentEvent) => void
}

export interface Agent {
  readonly address: Address
  /** This agent's member list, starting with itself. */
  members(): readonly MemberUpdate[]
  setMetadata(metadata: string): void
  /** Announces a graceful leave, gossips it for up to `leaveMs`, and closes. */
  leave(): Promise<void>
  /** Closes at once, as a crash would. */
  close(): Promise<void>
}

/** Binds and starts; rejects if the address is unavailable or an option is invalid. */
export async function createAgent(options: AgentOptions): Promise<Agent> {
  const config = options.config ?? PRESETS.default
  const problems = configProblems(config)
  if (problems.length > 0) throw new RangeError(`config: ${problems.join('; ')}`)
  const endpoint = endpointOf('bind', options.bind)
  if (options.key === undefined && options.withoutKey !== true && isExposed(endpoint.host)) {
    throw new RangeError(
      `bind ${options.bind} can be reached from other machines: set key, or withoutKey to allow unauthenticated members`,
    )
  }
  const seeds = (options.join ?? []).map((text) => canonicalAddress('join', text))
  const advertise =
    options.advertise === undefined ? undefined : canonicalAddress('advertise', options.advertise)
  assertMetadata(options.metadata ?? '')
  const clock = monotonicClock()
  const stopped = Promise.withResolvers<StopReason>()
  const emit = options.onEvent ?? (() => {})
  const host = await AgentHost.open({
    host: endpoint.host,
    port: endpoint.port,
    advertise,
    cluster: options.cluster ?? 'swimbench',
    secret: options.key?.trim(),
    config,
    metadata: options.metadata,
    random: seededRandom(options.seed ?? randomInt(2 ** 32), 0),
    driver: nodeDriver(clock, config.datagramBytesMax),
    report: (event) => {
      const line = lines.take(event) ?? lines.takeProbes(clock.nowMs())
      if (line !== undefined) emit(line)
    },
    stopped: (why) => {
      const agentAndTime = { agent: host.address, timeNs: nanoseconds(clock.nowMs()) }
      if (why === 'left') emit({ event: 'left', ...agentAndTime })
      if (why === 'join-failed') {
        const message = 'no seed answered before the deadline'
        emit({ event: 'error', ...agentAndTime, code: why, message, fatal: true })
      }
      stopped.resolve(why)
    },
  })
  const lines = new ContractLines(host.address)
  emit({
    event: 'ready',
    agent: host.address,
    timeNs: nanoseconds(clock.nowMs()),
    contract: CONTRACT_VERSION,
    pid,
    implementation: implementation(),
    transport: host.transport,
  })
  host.start(seeds)
  return {
    address: host.address,
    members: () => host.members(),
    setMetadata: (metadata) => host.setMetadata(metadata),
    leave: async () => {
      host.leave()
      await stopped.promise
    },
    close: () => host.close(),
  }
}

function endpointOf(option: string, text: string): ParsedAddress {
  const parsed = parseAddress(text)
  if (parsed !== undefined) return parsed
  throw new RangeError(`${option} ${text} is not a numeric address, such as 127.0.0.1:9000`)
}

function canonicalAddress(option: string, text: string): Address {
  const { host, port } = endpointOf(option, text)
  return formatAddress(host, port)
}
