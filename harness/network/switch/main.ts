/**
 * The process that holds and observes networks: virtual ones (`serve-lan.ts`), or loopbacks (`serve-loopback.ts`). Its single
 * thread handles packets first, and then answers the harness's requests. When the harness exits, stdin closes and this process
 * exits too. The namespaces disappear once it and the members are gone.
 */
import { closeSync, readSync, writeSync } from 'node:fs'
import { getPriority } from 'node:os'
import { standBack } from '../../../agent/transport/linux/stand-back.ts'
import { serveLoopback } from '../loopback/serve-loopback.ts'
import type { NetworkUsage, ProcessRequest, Reply, SwitchProcessOptions } from '../messages.ts'
import { Poller } from './poller.ts'
import { serveLan } from './serve-lan.ts'
import type { ServedNetwork } from './served-network.ts'
import { SwitchClock } from './switch-clock.ts'
import { CLONE_NEWNET, checked, setns } from './system-calls.ts'

const REQUESTS_FD = 0
const REPLIES_FD = 1
/** Each network writes its packets to a pipe of its own, counted from this descriptor. */
const FIRST_PACKETS_FD = 3

const clock = new SwitchClock()
const networks = new Map<number, ServedNetwork>()
/** The namespace that this thread is in, once it has left its first one. */
let entered: number | undefined
let poller = new Poller(REQUESTS_FD)

function enter(network: ServedNetwork): ServedNetwork {
  const { namespace = entered } = network
  if (namespace !== undefined && namespace !== entered)
    checked(setns(namespace, CLONE_NEWNET), 'setns')
  entered = namespace
  return network
}

/** Called when a network has begun to forward, or has been added or closed. */
function updatePoller(): void {
  const descriptors = [...networks.values()].flatMap((one) => one.wakingDescriptors())
  poller = new Poller(REQUESTS_FD, ...descriptors)
}

function open(number: number, options: SwitchProcessOptions): null {
  // An observer must not preempt a member when its timer fires. A network that forwards raises the priority again.
  if (networks.size === 0) standBack(0, getPriority())
  const packetsFd = FIRST_PACKETS_FD + number
  // Opening may fail after it has left the present namespace.
  entered = undefined
  const network = options.loopback
    ? serveLoopback(options, clock, packetsFd)
    : serveLan(options, clock, packetsFd, updatePoller)
  entered = network.namespace
  networks.set(number, network)
  updatePoller()
  return null
}

function close(number: number, network: ServedNetwork): null {
  networks.delete(number)
  updatePoller()
  network.close()
  closeSync(FIRST_PACKETS_FD + number)
  return null
}

function answer({ network: number, ...request }: ProcessRequest): unknown {
  if (request.ask === 'open') return open(number, request.options)
  const network = networks.get(number)
  if (network === undefined) throw new Error(`there is no network ${number}`)
  enter(network).catchUp()
  if (request.ask === 'close') return close(number, network)
  const handler = network.handlers[request.ask]
  if (handler === undefined) throw new Error(`unknown request ${request.ask}`)
  const value = handler(request as never)
  return request.ask === 'usage' ? withShareOfCpu(value as NetworkUsage) : value
}

/** A network reads the CPU time of the whole process. */
function withShareOfCpu(usage: NetworkUsage): NetworkUsage {
  return { ...usage, cpuS: usage.cpuS / networks.size }
}

function replyTo(line: string): Reply<unknown> {
  try {
    return { ok: true, value: answer(JSON.parse(line)) }
  } catch (error) {
    return { ok: false, problem: (error as Error).message }
  }
}

/** Handles the pending packets, and sleeps until more are due. Returns whether a request has arrived. */
function servePackets(): boolean {
  let dueMs = Number.POSITIVE_INFINITY
  for (const network of networks.values()) dueMs = Math.min(dueMs, enter(network).serve())
  return poller.until(dueMs, clock.nowMs())
}

const chunk = Buffer.alloc(64 * 1024)
for (let partialLine = ''; ;) {
  if (!servePackets()) continue
  const sizeBytes = readSync(REQUESTS_FD, chunk)
  if (sizeBytes === 0) break
  const lines = (partialLine + chunk.toString('latin1', 0, sizeBytes)).split('\n')
  partialLine = lines.pop() ?? ''
  for (const line of lines) writeSync(REPLIES_FD, `${JSON.stringify(replyTo(line))}\n`)
}
for (const [network] of networks) answer({ network, ask: 'close' })
