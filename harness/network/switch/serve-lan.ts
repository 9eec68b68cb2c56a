/**
 * Serves a virtual network. The links of all hosts end in its network namespace. Either the kernel forwards the packets there, and
 * this process reads copies of them on a timer, or this process forwards them as a virtual switch.
 */

import { getPriority } from 'node:os'
import { nanoseconds } from '../../../agent/runtime/clock.ts'
import { comeForward } from '../../../agent/transport/linux/stand-back.ts'
import { isPrivileged } from '../../machine/sudo/sudo-user.ts'
import { addressBytes, PEER_BLOCKS, type Presence, VACANT_HOST } from '../lan.ts'
import type { Fallback, HostNamespace, Request, SwitchProcessOptions } from '../messages.ts'
import { makeHost, makeHostName, openNamespace, setInterface } from './host-namespace.ts'
import { PacketLog } from './packet-log.ts'
import { PacketRing, READING_MS } from './packet-ring.ts'
import { Router } from './router.ts'
import { linkAddress } from './send-batch.ts'
import type { Handlers, RequestOf, ServedNetwork } from './served-network.ts'
import { Switch } from './switch.ts'
import type { SwitchClock } from './switch-clock.ts'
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

/** Lower interface indexes are reserved for the namespace's own interfaces. */
const FIRST_INTERFACE = 10
/** Minimal timer slack. By default, the kernel may end a sleep up to 50 µs late. */
const TIMER_SLACK_NS = 1
/** The lowest real-time priority, which is still above every normal process. */
const LOWEST_PRIORITY = 1

/** Leaves the thread in the new namespace. `onSwitching` is called when this process takes over the forwarding. */
export function serveLan(
  options: SwitchProcessOptions,
  clock: SwitchClock,
  packetsFd: number,
  onSwitching: () => void,
): ServedNetwork {
  const { seed, mutations, packetBytesMax, listensAt } = options
  // The tunnel is opened before the new namespace is created, so that its socket stays in the machine's real network.
  const tunnel = listensAt === null ? undefined : new Tunnel(listensAt)
  checked(unshare(CLONE_NEWNET), 'unshare')
  const namespace = openNamespace()
  const ring = new PacketRing()
  const log =
    packetBytesMax === null ? undefined : new PacketLog(packetsFd, clock, packetBytesMax, options)
  const vswitch = new Switch({ ring, clock, seed, mutations, log, tunnel })
  /** Undefined while the switch forwards. */
  let router: Router | undefined
  /** Why the switch forwards, although the kernel was asked to. */
  let fallback: Fallback | undefined
  let isResting = false
  let interfaceIndex = FIRST_INTERFACE
  const hosts: { readonly address: string; readonly descriptor: number; isUp: boolean }[] = []
  const peerInterfaces: Partial<Record<Presence, number>> = {}

  const handlers: Handlers<Exclude<Request['ask'], 'member' | 'commands'>> = {
    host({ address, isExempt, hasPeers = false }: RequestOf<'host'>): HostNamespace {
      const bytes = addressBytes(address)
      // Locally administered, and different for each host.
      const hardwareAddress = Uint8Array.of(2, 0, ...bytes)
      const switchIndex = interfaceIndex++
      const mtu = tunnel && TUNNEL_MTU
      const blocks = (hasPeers ? PEER_BLOCKS : []).map((block) => ({
        ...block,
        address: addressBytes(block.address),
      }))
      const descriptor = makeHost(
        { address: bytes, blocks, hardwareAddress, switchIndex, mtu },
        namespace,
      )
      const isVacant = address === VACANT_HOST
      if (hasPeers) peerInterfaces[isVacant ? 'vacant' : 'running'] = switchIndex
      withRouter(() => router?.addHost(switchIndex, bytes, hardwareAddress, isVacant ? [] : blocks))
      const link = linkAddress(switchIndex, hardwareAddress)
      vswitch.addHost({ address, interfaceIndex: switchIndex, link, isExempt, hasPeers })
      if (!isExempt) hosts.push({ address, descriptor, isUp: true })
      updateInterfaces()
      const nameDescriptor = makeHostName(address)
      return { pid: process.pid, descriptor, nameDescriptor, isRoot: isPrivileged() }
    },
    join({ wires, own, key }: RequestOf<'join'>) {
      tunnel?.join(wires, own, Buffer.from(key, 'hex'))
      log?.shareBudget(wires.length)
      return null
    },
    neighbour({ address, wire: number }: RequestOf<'neighbour'>) {
      vswitch.addNeighbour(address, number)
      return null
    },
    presence({ hosts: addresses, presence }: RequestOf<'presence'>) {
      for (const address of addresses) {
        withRouter(() => router?.reroute(addressBytes(address), peerInterfaces[presence]))
        vswitch.reroute(address, peerInterfaces[presence])
      }
      return null
    },
    begin({ conditions }: RequestOf<'begin'>) {
      if (router !== undefined) startSwitching({ cause: 'conditions' })
      const nowMs = clock.nowMs()
      const id = vswitch.conditions.begin(conditions, nowMs)
      updateInterfaces()
      return { id, atNs: nanoseconds(nowMs) }
    },
    end({ id }: RequestOf<'end'>) {
      const nowMs = clock.nowMs()
      vswitch.conditions.end(id, nowMs)
      updateInterfaces()
      return nanoseconds(nowMs)
    },
    counts: ({ id }: RequestOf<'counts'>) => vswitch.conditions.counts(id),
    traffic: () => vswitch.traffic,
    received: () => vswitch.received,
    contacts: () => vswitch.contacts,
    rest() {
      isResting = true
      return null
    },
    usage() {
      const reported = fallback && { fallback }
      if (fallback?.cause === 'ttl') fallback = undefined
      const forwarding = router === undefined ? 'switch' : 'kernel'
      return { ...vswitch.usage(router !== undefined), forwarding, ...reported }
    },
  }

  /** Performs a step of the router's set-up. If the kernel refuses it, the switch takes over. */
  function withRouter(step: () => void): void {
    try {
      step()
    } catch (error) {
      startSwitching({ cause: 'refused', message: (error as Error).message })
    }
  }

  /** A packet that is sent during the change from the router to the switch may arrive twice, but is not lost. */
  function startSwitching(reason?: Fallback): void {
    if (router !== undefined) {
      vswitch.observe()
      router.stop()
      router = undefined
      onSwitching()
    }
    comeForward(0, getPriority())
    fallback = reason
    prctl(PR_SET_TIMERSLACK, TIMER_SLACK_NS)
    // Request real-time priority, so that busy members do not delay packets, just as on a real network. This needs root.
    // Otherwise the call fails, and the added delay appears in `heldMs`.
    schedSetscheduler(0, SCHED_FIFO | SCHED_RESET_ON_FORK, Uint8Array.of(LOWEST_PRIORITY, 0, 0, 0))
  }

  function startRouting(): void {
    router = new Router()
    ring.listenBeforeRouting()
  }

  function serve(): number {
    if (router === undefined) {
      vswitch.turn()
      return vswitch.nextMs()
    }
    if (ring.isFillingUp) isResting = false
    const nextMs = isResting ? clock.nowMs() + READING_MS : vswitch.observe()
    if (!vswitch.hasSeenLinkLocalTtl) return nextMs
    startSwitching({ cause: 'ttl' })
    return 0
  }

  function updateInterfaces(): void {
    for (const host of hosts) {
      const isUp = !vswitch.conditions.isInterfaceDown(host.address)
      if (isUp !== host.isUp) setInterface(host.descriptor, isUp, namespace)
      host.isUp = isUp
    }
  }

  if (options.forwarding === 'kernel') withRouter(startRouting)
  else startSwitching()
  return {
    namespace,
    handlers,
    serve,
    wakingDescriptors: () => (router ? [] : [ring.fd, ...(tunnel ? [tunnel.fd] : [])]),
    catchUp() {
      if (router !== undefined) vswitch.observe()
      isResting = false
    },
    close: () => log?.close(),
  }
}
