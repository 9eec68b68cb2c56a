/**
 * The wire as a process. The links of all hosts end in its network namespace, and it does one thing after the
 * other in one thread: first packets, then what the harness asks for. When the harness is gone, its stdin ends,
 * and so does the process; with it and the members go the namespaces.
 */
import { readSync, writeSync } from 'node:fs'
import { nanoseconds } from '../../../agent/runtime/clock.ts'
import type { HostNamespace, Replies, Reply, Request, WireOptions } from '../messages.ts'
import { makeHost, openNamespace, setInterface } from './host-namespace.ts'
import { PacketLog } from './packet-log.ts'
import { PacketRing } from './packet-ring.ts'
import { linkAddress } from './send-batch.ts'
import { Switch } from './switch.ts'
import {
  CLONE_NEWNET,
  checked,
  PR_SET_TIMERSLACK,
  prctl,
  SCHED_FIFO,
  SCHED_RESET_ON_FORK,
  schedSetscheduler,
  unshare,
} from './system-calls.ts'
import { TUNNEL_MTU, Tunnel } from './tunnel.ts'
import { Waiting } from './waiting.ts'
import { WireClock } from './wire-clock.ts'

const REQUESTS = 0
const REPLIES = 1
const PACKETS = 3
/** Those below are the namespace's own. */
const FIRST_INTERFACE = 10
/** Sleeps end on time, and not up to 50 µs later. */
const TIMER_SLACK_NS = 1
/** Of real-time priorities: above all that have none. */
const LOWEST_PRIORITY = 1

const options = JSON.parse(process.argv[2] ?? '') as WireOptions
const { seed, packetBytesMax, listensAt } = options
// It stays in the network that this process comes from, and all else is in one of our own.
const tunnel = listensAt === null ? undefined : new Tunnel(listensAt)
checked(unshare(CLONE_NEWNET), 'unshare')
const namespace = openNamespace()
const clock = new WireClock()
const ring = new PacketRing()
const log =
  packetBytesMax === null ? undefined : new PacketLog(PACKETS, clock, packetBytesMax, options)
const wire = new Switch({ ring, clock, seed, log, tunnel })
const waiting = new Waiting(REQUESTS, ring.fd, tunnel?.fd)
let interfaceIndex = FIRST_INTERFACE
const hosts: { readonly address: string; readonly descriptor: number; isUp: boolean }[] = []

type Asked<Ask extends Request['ask']> = Extract<Request, { ask: Ask }>

const ANSWERS: { [Ask in Request['ask']]: (request: never) => Replies[Ask] } = {
  host({ address, isAside }: Asked<'host'>): HostNamespace {
    const bytes = Uint8Array.from(address.split('.'), Number)
    // Locally administered, and different for each host.
    const hardwareAddress = Uint8Array.of(2, 0, ...bytes)
    const switchIndex = interfaceIndex++
    const mtu = tunnel && TUNNEL_MTU
    const descriptor = makeHost({ address: bytes, hardwareAddress, switchIndex, mtu }, namespace)
    const link = linkAddress(switchIndex, hardwareAddress)
    wire.addHost({ address, interfaceIndex: switchIndex, link, isAside })
    if (!isAside) hosts.push({ address, descriptor, isUp: true })
    updateInterfaces()
    return { pid: process.pid, descriptor, isRoot: process.geteuid?.() === 0 }
  },
  join({ wires, own, key }: Asked<'join'>) {
    tunnel?.join(wires, own, Buffer.from(key, 'hex'))
    log?.shareBudget(wires.length)
    return null
  },
  neighbour({ address, wire: number }: Asked<'neighbour'>) {
    wire.addNeighbour(address, number)
    return null
  },
  begin({ conditions }: Asked<'begin'>) {
    const nowMs = clock.nowMs()
    const id = wire.conditions.begin(conditions, nowMs)
    updateInterfaces()
    return { id, atNs: nanoseconds(nowMs) }
  },
  end({ id }: Asked<'end'>) {
    const nowMs = clock.nowMs()
    wire.conditions.end(id, nowMs)
    updateInterfaces()
    return nanoseconds(nowMs)
  },
  counts: ({ id }: Asked<'counts'>) => wire.conditions.counts(id),
  traffic: () => wire.traffic,
  usage: () => wire.usage(),
}

function updateInterfaces(): void {
  for (const host of hosts) {
    const isUp = !wire.conditions.isInterfaceDown(host.address)
    if (isUp !== host.isUp) setInterface(host.descriptor, isUp, namespace)
    host.isUp = isUp
  }
}

function answer(line: string): Reply<unknown> {
  const request = JSON.parse(line) as Request
  try {
    return { ok: true, value: ANSWERS[request.ask](request as never) }
  } catch (error) {
    return { ok: false, problem: (error as Error).message }
  }
}

prctl(PR_SET_TIMERSLACK, TIMER_SLACK_NS)
// A network does not wait until its members have done their work. Only root may say so; others see what it costs
// them in `heldMs`.
schedSetscheduler(0, SCHED_FIFO | SCHED_RESET_ON_FORK, Uint8Array.of(LOWEST_PRIORITY, 0, 0, 0))
const chunk = Buffer.alloc(64 * 1024)
for (let text = ''; ; ) {
  wire.turn()
  if (!waiting.until(wire.nextMs(), clock.nowMs())) continue
  const sizeBytes = readSync(REQUESTS, chunk)
  if (sizeBytes === 0) break
  const lines = (text + chunk.toString('latin1', 0, sizeBytes)).split('\n')
  text = lines.pop() ?? ''
  for (const line of lines) writeSync(REPLIES, `${JSON.stringify(answer(line))}\n`)
}
log?.close()
