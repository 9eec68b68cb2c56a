/**
 * Finds out whether an address in a command is its seed. In `./mine {port} 127.0.0.1:7000` it may as well belong to another
 * service, while the program expects its peers on the default ports. So two members are started on the default ports,
 * and only if they do not meet there, with the first one at that address.
 */
import { portOf } from '../../analysis/readers/packets/address.ts'
import { UserError } from '../machine/errors.ts'
import { canSeeSockets } from '../machine/port-owner.ts'
import { waitFor } from '../machine/wait.ts'
import type { ObservedNetwork } from '../network/observed-network.ts'
import type { NamedPorts } from '../subjects/observed-command.ts'
import { hasEventCode } from './adapted/event-code.ts'
import { CONTRACT_EVENT } from './adapted/event-watch.ts'
import { readMemberSockets } from './members/member-sockets.ts'
import type { ProcessObserver } from './processes/launched-process.ts'
import type { ProcessCluster } from './processes/process-cluster.ts'

/** What two members did. `hasEvents`: they printed an event, or have the code for one. */
export type Meeting = { readonly haveMet: boolean; readonly hasEvents: boolean }

/** Starts a cluster of one member, which is ready at once. */
type StartFirst = (observer: ProcessObserver) => Promise<
  AsyncDisposable & {
    readonly cluster: ProcessCluster
    readonly network: ObservedNetwork | undefined
  }
>

/** Most members contact their seed as they start, and the others within a probe interval. */
const CONTACT_MS = { prompt: 500, slow: 6500 }
const START_MS = 30_000
const POLL_MS = 100
const PEER_EVENT = /"event"\s*:\s*"members?"/

/** The port of the first member, or null for the default ports. */
export async function chooseSeedPort(
  { all, likely }: NamedPorts,
  tryAt: (firstPort: number | null, patienceMs: number) => Promise<Meeting>,
): Promise<number | null> {
  const onDefault = await tryAt(null, CONTACT_MS.prompt)
  if (onDefault.haveMet) return null
  for (const port of all) if ((await tryAt(port, CONTACT_MS.slow)).haveMet) return port
  // Programs with events have always run on the default ports, so they are moved only on proof.
  if (onDefault.hasEvents || likely === undefined) return null
  // The seed may never answer, or its packets may not be captured. Only then does the option's name decide.
  return (await tryAt(null, CONTACT_MS.slow)).haveMet ? null : likely
}

/** Members with events always get the longer patience. */
export async function watchMeeting(
  startFirst: StartFirst,
  patienceMs: number,
  signal: AbortSignal,
): Promise<Meeting> {
  const events: { readonly member: string; readonly text: string }[] = []
  const line: ProcessObserver['line'] = ({ name }, text, isDerived) => {
    if (!isDerived && CONTRACT_EVENT.test(text)) events.push({ member: name, text })
  }
  try {
    await using started = await startFirst({ line })
    const { cluster, network } = started
    const untilUp = (index: number, timeoutMs: number): Promise<boolean> =>
      poll(cluster, timeoutMs, signal, async () => {
        if (events.some(({ member }) => member === cluster.addresses[index])) return true
        if (!canSeeSockets()) return true
        const sockets = await readMemberSockets(cluster.slots.slice(index, index + 1))
        return sockets.some(({ listening }) => listening.length > 0)
      })
    if (!(await untilUp(0, START_MS))) return { haveMet: false, hasEvents: events.length > 0 }
    const startMs = (cluster.nowNs() - cluster.startedAtNs) / 1e6
    const [first = ''] = cluster.addresses
    const hasCode = (await Promise.all(cluster.pids.map(hasEventCode))).includes(true)
    const second = await cluster.join({ seeds: [first] })
    await untilUp(1, startMs + CONTACT_MS.slow)

    // The second member may list its seed unseen, and a client of another service also gets a TCP handshake from the first.
    const isReported = (): boolean =>
      events.some(
        ({ member, text }) =>
          member === first && PEER_EVENT.test(text) && text.includes(`:${portOf(second)}"`),
      )
    const hasEvents = hasCode || events.length > 0
    const waitMs = hasEvents ? CONTACT_MS.slow : network ? patienceMs : CONTACT_MS.prompt
    const haveMet = await poll(cluster, waitMs, signal, async () =>
      events.length > 0 || !network
        ? isReported()
        : await haveAllReceived(network, [first, second]),
    )
    return { haveMet, hasEvents: hasEvents || events.length > 0 }
  } catch (error) {
    // The port may be taken by the service that the command names. The real cluster reports any other failure.
    if (signal.aborted || !(error instanceof UserError)) throw error
    return { haveMet: false, hasEvents: events.length > 0 }
  }
}

/** Packets that go only to the first member may be meant for another service. */
async function haveAllReceived(
  network: ObservedNetwork,
  members: readonly string[],
): Promise<boolean> {
  const received = await network.received()
  return members.every((address) =>
    received.some(({ member, udp, tcp }) => member === address && udp.packets + tcp.packets > 0),
  )
}

/** False if the time is up, or a member has exited. */
async function poll(
  cluster: ProcessCluster,
  timeoutMs: number,
  signal: AbortSignal,
  condition: () => Promise<boolean>,
): Promise<boolean> {
  for (let leftMs = timeoutMs; leftMs > 0 && cluster.brokenBy === undefined; leftMs -= POLL_MS) {
    await waitFor(POLL_MS, signal)
    signal.throwIfAborted()
    if (await condition()) return true
  }
  return false
}
