/**
 * Opens the inspector of a running Node process with SIGUSR1, and finds it by the socket on which the process then
 * listens. That port stays open only where no other user can use it: in a member's own network namespace, or if only we know its id.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { messageOf, UserError } from '../../machine/errors.ts'
import { isRegular } from '../../machine/files/read.ts'
import { inspectorIdsIn, printedInspectorIds } from '../../machine/inspector-ids.ts'
import { portOwner } from '../../machine/port-owner.ts'
import { readText } from '../../machine/process-info.ts'
import type { BoundSocket } from '../../machine/socket-table.ts'
import { startUnhinderedClock, unhinderedTimeout } from '../../machine/unhindered-time.ts'
import { connectThroughBridge } from './bridge.ts'
import {
  type Connection,
  connectDirectly,
  type Endpoint,
  type Receive,
  type Route,
} from './connection.ts'
import {
  listeningSockets,
  localAddress,
  nextSocket,
  OPEN_MS_MAX,
  POLL_MS,
} from './listening-sockets.ts'
import { ANY_PORT, ownSigusr1Listener, requireNode } from './node-process.ts'
import {
  connectThroughRelay,
  isInOtherNetwork,
  requireEnterable,
  startCloser,
} from './relayed-connection.ts'

export type InspectorPort = {
  readonly pid: number
  /** The inspector was already open, so it must stay open afterwards. */
  readonly wasOpen: boolean
  /** It was open although the process has no `--inspect` option, as after a signal from a tool that did not close it. */
  readonly wasLeftOpen: boolean
  connect(receive: Receive, signal: AbortSignal): Promise<Connection>
  isOpen(): Promise<boolean>
  /** Waits until the inspector is closed. Returns false on timeout. */
  closed(): Promise<boolean>
  /** Ends the helper that would close the inspector if this process were killed. */
  dismissCloser?(): Promise<unknown>
}

/** The program handles SIGUSR1 itself, so that signal cannot open its inspector. */
export class NoInspectorError extends UserError {}

const CLOSE_MS_MAX = 15_000
/** Where /proc does not say which ports the system assigns. Other systems begin higher than Linux. */
const EPHEMERAL_PORT_MIN = 32_768
const USE_PERF = 'Use --backend perf, which does not need the inspector.'
const USE_OTHER_BACKEND = `${USE_PERF} For a member that swimbench starts, --backend 0x works too, and without root.`
const PICK_A_PORT = 'NODE_OPTIONS=--inspect-port=0'

/** `isOurs`: swimbench started the process, which therefore ends with it. */
export type InspectedProcess = { readonly pid: number; readonly isOurs: boolean }

type Access = Omit<Endpoint, 'pid'> & { readonly route: Route }

export async function openInspector(
  { pid, isOurs }: InspectedProcess,
  signal: AbortSignal,
): Promise<InspectorPort> {
  const { inspectorPort, opensOnSignal, opensAtStart, hidesId } = requireNode(pid)
  // This is checked before the signal, because an inspector that cannot be reached cannot be closed either.
  if (isInOtherNetwork(pid)) await requireEnterable(pid)
  const socketsBefore = await listeningSockets(pid)
  const alreadyOpen = (socket: BoundSocket): InspectorPort => ({
    ...portAt(pid, socket, accessToOpen(socket)),
    wasOpen: true,
    wasLeftOpen: !isOurs && !opensAtStart,
  })
  if (hidesId && !isOurs) {
    throw new UserError(`process ${pid} tells the id of its inspector only to its own stderr`, {
      suggestion: USE_PERF,
    })
  }
  const existingSocket =
    inspectorPort === ANY_PORT && opensAtStart
      ? await inspectorAmong(pid, socketsBefore, signal)
      : socketsBefore.find(({ port }) => port === inspectorPort)
  if (existingSocket !== undefined) return alreadyOpen(existingSocket)
  if (opensOnSignal === false) {
    throw new UserError(`process ${pid} does not open its inspector on a signal`, {
      suggestion: 'It was started with --disable-sigusr1. Use --backend perf.',
    })
  }
  refuseOwnListener({ pid, isOurs }, inspectorPort)
  const opened = await openBySignal(
    { pid, isOurs },
    hidesId,
    socketsBefore.map(localAddress),
    signal,
  )
  if (opened !== undefined) return opened
  // The signal also has no effect if an earlier one has opened the inspector.
  if (inspectorPort === ANY_PORT && !opensAtStart) {
    const leftOpen = await inspectorAmong(pid, socketsBefore, signal)
    if (leftOpen !== undefined) return alreadyOpen(leftOpen)
  }
  throw await openFailure(pid, inspectorPort)
}

/** Only a member that we started may be put at risk, because it is about to be stopped anyway. */
function refuseOwnListener({ pid, isOurs }: InspectedProcess, port: number): void {
  const listener = ownSigusr1Listener(pid)
  if (listener === undefined || (listener === 'unknown' && isOurs)) return
  if (listener !== 'found' && !isOurs) {
    const byHand = ` Or, if it does not handle that signal, open its inspector yourself and try again: kill -USR1 ${pid}`
    throw new UserError(
      `the memory of process ${pid} cannot be read, so it is unknown whether SIGUSR1 would end it`,
      {
        suggestion: `Use sudo.${port === ANY_PORT ? '' : byHand}`,
      },
    )
  }
  const handles = listener === 'found' ? 'handles' : 'probably handles'
  throw new NoInspectorError(
    `${isOurs ? 'the member' : `process ${pid}`} ${handles} SIGUSR1 itself, so swimbench did not send that signal to open its inspector`,
    { suggestion: USE_OTHER_BACKEND },
  )
}

async function openBySignal(
  { pid, isOurs }: InspectedProcess,
  hidesId: boolean,
  knownAddresses: readonly string[],
  signal: AbortSignal,
): Promise<InspectorPort | undefined> {
  // It starts before the signal, so that there is no moment at which a kill would leave the inspector open.
  const closer = isOurs ? undefined : await startCloser(pid, knownAddresses)
  const dismissCloser = async () => await closer?.stop()
  // Node loads its HTTP client at the first request, which would otherwise happen while the port is open.
  await fetch('data:,')
  const earlierIds = new Set(hidesId ? hiddenAccesses(pid).map(({ id }) => id) : [])
  try {
    process.kill(pid, 'SIGUSR1')
    const socket = await nextSocket(pid, knownAddresses, signal)
    if (socket === undefined) {
      await dismissCloser()
      return undefined
    }
    const address = localAddress(socket)
    closer?.write(address)
    const route = isOurs && isInOtherNetwork(pid) ? 'port' : 'bridge'
    const access: Access = hidesId
      ? await nextAccess(pid, address, earlierIds, signal)
      : { address, route }
    return { ...portAt(pid, socket, access), dismissCloser }
  } catch (error) {
    // After Ctrl-C, the inspector may still be about to open.
    closer?.stdin?.end()
    await closer?.endWithin(CLOSE_MS_MAX)
    throw error
  }
}

function accessToOpen(socket: BoundSocket): Access {
  const address = localAddress(socket)
  return { address, id: printedInspectorIds().get(address), route: 'port' }
}

/** The inspectors whose ids members have printed. If this member's stderr is a file, others may read its id too. */
function hiddenAccesses(pid: number): Access[] {
  const stderr = `/proc/${pid}/fd/2`
  const logged = inspectorIdsIn(isRegular(stderr) ? readText(stderr) : '')
  return [
    ...[...printedInspectorIds()].map(([address, id]): Access => ({ address, id, route: 'port' })),
    ...[...logged].map(([address, id]): Access => ({ address, id, route: 'bridge' })),
  ]
}

/** An inspector gets a new id each time that it opens. */
async function nextAccess(
  pid: number,
  address: string,
  earlierIds: ReadonlySet<Access['id']>,
  signal: AbortSignal,
): Promise<Access> {
  const spentMs = startUnhinderedClock(pid)
  // Counting the looks allows for a stall of this process.
  for (let looks = 0; looks < OPEN_MS_MAX / POLL_MS || spentMs() < OPEN_MS_MAX; looks++) {
    const access = hiddenAccesses(pid).find(
      (one) => one.address === address && !earlierIds.has(one.id),
    )
    if (access !== undefined) return access
    await sleep(POLL_MS, undefined, { signal })
  }
  throw new NoInspectorError('the member discards its stderr, which has the id of its inspector', {
    suggestion: `Do not redirect its stderr. ${USE_PERF}`,
  })
}

/**
 * Finds an inspector whose port the system chose, by connecting to it. Only ports that the system can have chosen are
 * tried, so the program's own service ports get no request.
 */
async function inspectorAmong(
  pid: number,
  sockets: readonly BoundSocket[],
  signal: AbortSignal,
): Promise<BoundSocket | undefined> {
  const range = isInOtherNetwork(pid) ? '' : readText('/proc/sys/net/ipv4/ip_local_port_range')
  const portMin = Number.parseInt(range, 10) || EPHEMERAL_PORT_MIN
  for (const socket of sockets.filter(({ port }) => port >= portMin)) {
    using timeout = unhinderedTimeout(pid, OPEN_MS_MAX)
    const deadline = AbortSignal.any([signal, timeout.signal])
    try {
      const connection = await connect(pid, accessToOpen(socket), () => {}, deadline)
      connection.close()
      return socket
    } catch {
      signal.throwIfAborted()
    }
  }
  return undefined
}

function portAt(pid: number, socket: BoundSocket, access: Access): InspectorPort {
  const isOpen = async (): Promise<boolean> =>
    (await listeningSockets(pid)).some(({ inode }) => inode === socket.inode)
  return {
    pid,
    wasOpen: false,
    wasLeftOpen: false,
    connect: (receive, signal) => connect(pid, access, receive, signal),
    isOpen,
    async closed() {
      using timeout = unhinderedTimeout(pid, CLOSE_MS_MAX)
      while (await isOpen()) {
        if (timeout.signal.aborted) return false
        await sleep(POLL_MS)
      }
      return true
    },
  }
}

async function connect(
  pid: number,
  { address, id, route }: Access,
  receive: Receive,
  signal: AbortSignal,
): Promise<Connection> {
  const connectHere = route === 'bridge' ? connectThroughBridge : connectDirectly
  try {
    return isInOtherNetwork(pid)
      ? await connectThroughRelay(pid, address, route, receive, signal)
      : await connectHere({ pid, address, id }, receive, signal)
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
      suggestion: `A program that handles SIGUSR1 itself never does. ${USE_OTHER_BACKEND}`,
    })
  return new UserError(
    `process ${pid} could not open its inspector: port ${port} is held by process ${owner.pid} (${owner.command})`,
    { suggestion: `Free that port, start the agent with ${PICK_A_PORT}, or use --backend perf.` },
  )
}
