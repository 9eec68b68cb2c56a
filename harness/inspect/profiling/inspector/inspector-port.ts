/**
 * Opens the inspector of a running Node process with SIGUSR1, and finds it by the socket on which the process then
 * listens. While the inspector is open, every user in the process's network namespace can connect to it.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { messageOf, UserError } from '../../../machine/errors.ts'
import { boundSockets, heldBy, portOwner } from '../../../machine/port-owner.ts'
import { addressOf, type BoundSocket, isWildcard } from '../../../machine/socket-table.ts'
import { type Connection, connectDirectly, type Receive } from './connection.ts'
import { requireNode } from './node-process.ts'
import { connectThroughRelay, isInOtherNetwork, requireEnterable } from './relayed-connection.ts'

export type InspectorPort = {
  /** The inspector was already open, so it must stay open afterwards. */
  readonly wasOpen: boolean
  /** It was open although the process has no `--inspect` option, as after a signal from a tool that did not close it. */
  readonly wasLeftOpen: boolean
  connect(receive: Receive, signal: AbortSignal): Promise<Connection>
  /** Waits until the inspector is closed. Returns false on timeout. */
  closed(): Promise<boolean>
}

/** The signal opened no inspector. Nothing shows beforehand that a program handles SIGUSR1 itself. */
export class NoInspectorError extends UserError {}

const OPEN_MS_MAX = 5000
const CLOSE_MS_MAX = 15_000
const POLL_MS = 10
const USE_PERF = 'Use --backend perf, which does not need the inspector.'
const PICK_A_PORT = 'NODE_OPTIONS=--inspect-port=0'

/** `isOurs`: swimbench started the process, which therefore ends with it. */
export type InspectedProcess = { readonly pid: number; readonly isOurs: boolean }

export async function openInspector(
  { pid, isOurs }: InspectedProcess,
  signal: AbortSignal,
): Promise<InspectorPort> {
  const { inspectorPort, opensOnSignal, opensAtStart } = requireNode(pid)
  // This is checked before the signal, because an inspector that cannot be reached cannot be closed either.
  if (isInOtherNetwork(pid)) await requireEnterable(pid)
  const socketsBefore = await listeningSockets(pid)
  const existingSocket = socketsBefore.find(({ port }) => port === inspectorPort)
  if (existingSocket !== undefined)
    return {
      ...portAt(pid, existingSocket, false),
      wasOpen: true,
      wasLeftOpen: !isOurs && !opensAtStart,
    }
  // Only a process that we started may be put at risk.
  if (opensOnSignal === undefined && !isOurs) {
    throw new UserError(`without /proc, it is unknown whether SIGUSR1 would end process ${pid}`, {
      suggestion: `If it is Node.js, open its inspector on port ${inspectorPort} yourself, and try again: kill -USR1 ${pid}`,
    })
  }
  if (opensOnSignal === false) {
    throw new UserError(`process ${pid} does not open its inspector on a signal`, {
      suggestion: 'It was started with --disable-sigusr1. Use --backend perf.',
    })
  }
  process.kill(pid, 'SIGUSR1')
  const inodesBefore = new Set(socketsBefore.map(({ inode }) => inode))
  const deadlineMs = performance.now() + OPEN_MS_MAX
  // The last look comes after the deadline, because this process may have stalled until then.
  for (let isLate = false; !isLate; ) {
    isLate = performance.now() >= deadlineMs
    const newSocket = (await listeningSockets(pid)).find(({ inode }) => !inodesBefore.has(inode))
    if (newSocket !== undefined) return portAt(pid, newSocket, !isOurs)
    await sleep(POLL_MS, undefined, { signal })
  }
  throw await openFailure(pid, inspectorPort)
}

async function listeningSockets(pid: number): Promise<BoundSocket[]> {
  const sockets = await heldBy(pid, await boundSockets(pid))
  return sockets.filter(({ protocol, isListening }) => protocol === 'tcp' && isListening)
}

/** `closes`: the inspector must be closed even if this process is killed. */
function portAt(pid: number, { host, port, inode }: BoundSocket, closes: boolean): InspectorPort {
  const address = addressOf({ host: isWildcard(host) ? '127.0.0.1' : host, port })
  return {
    wasOpen: false,
    wasLeftOpen: false,
    connect: (receive, signal) => connect(pid, { address, closes }, receive, signal),
    async closed() {
      const deadlineMs = performance.now() + CLOSE_MS_MAX
      const isOpen = async () =>
        (await listeningSockets(pid)).some((socket) => socket.inode === inode)
      while (await isOpen()) {
        if (performance.now() > deadlineMs) return false
        await sleep(POLL_MS)
      }
      return true
    },
  }
}

async function connect(
  pid: number,
  { address, closes }: { readonly address: string; readonly closes: boolean },
  receive: Receive,
  signal: AbortSignal,
): Promise<Connection> {
  try {
    return closes || isInOtherNetwork(pid)
      ? await connectThroughRelay(pid, { address, closes }, receive, signal)
      : await connectDirectly(address, receive, signal)
  } catch (error) {
    signal.throwIfAborted()
    throw new UserError(
      `the inspector of process ${pid} does not answer on ${address}: ${messageOf(error)}`,
      { suggestion: USE_PERF, cause: error },
    )
  }
}

async function openFailure(pid: number, port: number): Promise<UserError> {
  const owner = isInOtherNetwork(pid) ? undefined : await portOwner(port)
  if (owner === undefined || owner.pid === pid)
    return new NoInspectorError(`process ${pid} did not open its inspector`, {
      suggestion: `A program that handles SIGUSR1 itself never does. ${USE_PERF} For a member that swimbench starts, --backend 0x works too, and without root.`,
    })
  return new UserError(
    `process ${pid} could not open its inspector: port ${port} is held by process ${owner.pid} (${owner.command})`,
    { suggestion: `Free that port, start the agent with ${PICK_A_PORT}, or use --backend perf.` },
  )
}
