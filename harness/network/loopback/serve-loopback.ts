/**
 * Observes a private host, which it creates and holds, or the machine's own loopback interface. It speaks the virtual switch's
 * protocol, forwards nothing, and reads copies of the members' packets on a timer.
 */
import { isPrivileged } from '../../machine/sudo/sudo-user.ts'
import { addressBytes, FIRST_HOST, LOCALHOST } from '../lan.ts'
import type { HostNamespace, NetworkUsage, SwitchProcessOptions } from '../messages.ts'
import { makeHost, makeHostName, openNamespace } from '../switch/host-namespace.ts'
import { LOOPBACK_INDEX } from '../switch/netlink.ts'
import { PacketLog, WAIT_FOR_ROOM } from '../switch/packet-log.ts'
import { BATCH_PACKETS, FRAMES, PacketRing, readingDelayMs } from '../switch/packet-ring.ts'
import type { RequestOf, ServedNetwork } from '../switch/served-network.ts'
import type { SwitchClock } from '../switch/switch-clock.ts'
import { CLONE_NEWNET, checked, setns, unshare } from '../switch/system-calls.ts'
import { type Frame, LoopbackObserver } from './loopback-observer.ts'
import { portFilter } from './port-filter.ts'
import { PortOwners } from './port-owners.ts'

/** How often to look for further ports at which members listen. */
const LOOK_MS = 500
const ALL_INTERFACES = 0

/** A host of a virtual network, whose link ends in an empty namespace. The kernel itself delivers its broadcasts to its own sockets. */
function makePrivateHost(): HostNamespace {
  checked(unshare(CLONE_NEWNET), 'unshare')
  const address = addressBytes(FIRST_HOST)
  const hardwareAddress = Uint8Array.of(2, 0, ...address)
  const link = { address, hardwareAddress, blocks: [], switchIndex: 100, mtu: undefined }
  const descriptor = makeHost(link, openNamespace())
  checked(setns(descriptor, CLONE_NEWNET), 'setns')
  const nameDescriptor = makeHostName(LOCALHOST)
  return { pid: process.pid, descriptor, nameDescriptor, isRoot: isPrivileged() }
}

/** Leaves the thread in the new namespace, if there is one. */
export function serveLoopback(
  options: SwitchProcessOptions,
  clock: SwitchClock,
  packetsFd: number,
): ServedNetwork {
  const namespace = options.loopback === 'private' ? makePrivateHost() : undefined
  const owners = new PortOwners()
  let filter = portFilter([])
  const ring = new PacketRing({
    interfaceIndex: namespace ? ALL_INTERFACES : LOOPBACK_INDEX,
    filter,
  })
  const { packetBytesMax } = options
  const log =
    packetBytesMax === null ? undefined : new PacketLog(packetsFd, clock, packetBytesMax, options)
  const observer = new LoopbackObserver(owners, log)
  let observedMs = clock.nowMs()
  let lookedMs = observedMs
  let period = { sinceMs: observedMs, cpu: process.cpuUsage() }

  function updateFilter(): void {
    const wanted = portFilter(owners.listeningPorts)
    if (!wanted.equals(filter)) ring.setFilter(wanted)
    filter = wanted
  }

  /** Handles the packets that have passed since the last call. Returns when to call it again. */
  function observe(): number {
    const nowMs = clock.nowMs()
    let count = 0
    // A batch may read the socket tables, during which more packets arrive. Only a full batch is followed by another.
    while (count < FRAMES && count % BATCH_PACKETS === 0 && ring.hasNext) {
      const frames: Frame[] = []
      while (frames.length < BATCH_PACKETS && ring.hasNext) {
        ring.take()
        frames.push({ bytes: ring.wholePacket(), sentS: ring.sentS, sentNs: ring.sentNs })
      }
      observer.take(frames, nowMs)
      ring.release()
      count += frames.length
      log?.flush(nowMs, WAIT_FOR_ROOM)
    }
    if (nowMs - lookedMs >= LOOK_MS) {
      owners.refresh(nowMs, true)
      updateFilter()
      lookedMs = nowMs
    }
    const delayMs = readingDelayMs(count, nowMs - observedMs)
    observedMs = nowMs
    return nowMs + delayMs
  }

  function usage(): NetworkUsage {
    observe()
    const nowMs = clock.nowMs()
    const { user, system } = process.cpuUsage(period.cpu)
    const durationS = (nowMs - period.sinceMs) / 1000
    period = { sinceMs: nowMs, cpu: process.cpuUsage() }
    const { unrecorded = 0, unobserved = 0 } = log?.takeLosses() ?? {}
    const uncounted = ring.takeMissed()
    return {
      ...observer.takeCounts(),
      ...{ lost: 0, delayed: 0, unreachable: 0, overrun: 0, heldMs: { p50: 0, p99: 0, max: 0 } },
      forwarding: 'kernel',
      durationS,
      cpuS: (user + system) / 1e6,
      uncounted,
      unobserved: uncounted + unobserved,
      unrecorded,
    }
  }

  /** A reply must include every packet so far. */
  function afterObserving<Value>(read: () => Value): () => Value {
    return () => {
      observe()
      return read()
    }
  }

  let dueMs = 0
  return {
    namespace: namespace?.descriptor,
    handlers: {
      ...(namespace && { host: () => namespace }),
      commands() {
        observer.expectCommands()
        return null
      },
      member({ address, pids }: RequestOf<'member'>) {
        observer.setMember(address, pids)
        updateFilter()
        return null
      },
      traffic: afterObserving(() => observer.traffic),
      received: afterObserving(() => observer.received),
      contacts: afterObserving(() => observer.contacts),
      usage,
    },
    wakingDescriptors: () => [],
    serve() {
      if (clock.nowMs() >= dueMs) dueMs = observe()
      return dueMs
    },
    // A packet that is read before its sender is registered would belong to nobody, so only some requests catch up.
    catchUp() {},
    close() {
      observe()
      log?.close()
    },
  }
}
