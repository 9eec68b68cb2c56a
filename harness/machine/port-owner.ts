/**
 * Finds the process that holds a port, in /proc. Only root sees the processes of other users there, so a
 * port without an owner may still be taken.
 */
import { readdir, readFile, readlink } from 'node:fs/promises'
import { maskCommand, rememberSecrets } from './credentials.ts'
import { type BoundSocket, socketsIn } from './socket-table.ts'

export type PortOwner = {
  readonly pid: number
  readonly command: string
  readonly protocol: 'udp' | 'tcp'
}

/** A process, and those of the given sockets that it holds. */
export type Holder = {
  readonly pid: number
  readonly command: string
  readonly sockets: readonly BoundSocket[]
}

const TABLES = [
  ['udp', 'udp'],
  ['udp', 'udp6'],
  ['tcp', 'tcp'],
  ['tcp', 'tcp6'],
] as const
const COMMAND_CHARS_MAX = 120

/** Undefined if no process holds the port, or if this user may not inspect the one that does. */
export async function portOwner(port: number): Promise<PortOwner | undefined> {
  const [first] = await holdersOf((await boundSockets()).filter((one) => one.port === port))
  if (first === undefined) return undefined
  return { ...first, protocol: first.sockets[0]?.protocol ?? 'udp' }
}

/** Every socket that is bound to a port in a process's network namespace, by default this process's. */
export async function boundSockets(pid: number | 'self' = 'self'): Promise<BoundSocket[]> {
  const read = async ([protocol, table]: (typeof TABLES)[number]) =>
    socketsIn(await readFile(`/proc/${pid}/net/${table}`, 'utf8').catch(() => ''), protocol)
  return (await Promise.all(TABLES.map(read))).flat()
}

/** The bound sockets of all other network namespaces that this user may inspect, such as those of containers. */
export async function socketsElsewhere(): Promise<BoundSocket[]> {
  const namespaceOf = (pid: number | 'self') => readlink(`/proc/${pid}/ns/net`).catch(() => '')
  const visitedNamespaces = new Set(['', await namespaceOf('self')])
  const sockets: BoundSocket[] = []
  for (const pid of await allPids()) {
    const namespace = await namespaceOf(pid)
    if (!visitedNamespaces.has(namespace)) sockets.push(...(await boundSockets(pid)))
    visitedNamespaces.add(namespace)
  }
  return sockets
}

/** The processes that hold any of `sockets`, as far as this user may see them. */
export async function holdersOf(sockets: readonly BoundSocket[]): Promise<Holder[]> {
  if (sockets.length === 0) return []
  const holders = await holdersBy(processSocketInodes, sockets)
  // Threads usually share their descriptors, but not after the main thread has exited or a thread has unshared them.
  return holders.length > 0 ? holders : holdersBy(threadSocketInodes, sockets)
}

/** The sockets in `sockets` that a process holds. */
export async function heldBy(
  pid: number,
  sockets: readonly BoundSocket[],
): Promise<readonly BoundSocket[]> {
  const inodes = await threadSocketInodes(pid)
  return sockets.filter(({ inode }) => inodes.has(inode))
}

/** The command line of a process, on one line, shortened and without credentials. A process can write anything there. */
export async function commandOf(pid: number): Promise<string> {
  const text = await readFile(`/proc/${pid}/cmdline`, 'utf8').catch(() => '')
  const unmasked = text.replace(/[\0\s]+/g, ' ').trim()
  // A traced process may print its own arguments.
  rememberSecrets(unmasked)
  const command = maskCommand(unmasked)
  return command.length > COMMAND_CHARS_MAX
    ? `${command.slice(0, COMMAND_CHARS_MAX - 1)}…`
    : command
}

type InodeReader = (pid: number) => Promise<ReadonlySet<string>>

async function holdersBy(
  readInodes: InodeReader,
  sockets: readonly BoundSocket[],
): Promise<Holder[]> {
  const holders: Holder[] = []
  for (const pid of await allPids()) {
    const inodes = await readInodes(pid)
    const heldSockets = sockets.filter(({ inode }) => inodes.has(inode))
    if (heldSockets.length > 0)
      holders.push({ pid, command: await commandOf(pid), sockets: heldSockets })
  }
  return holders
}

async function allPids(): Promise<number[]> {
  const names = await readdir('/proc').catch(() => [])
  return names.filter((name) => /^\d+$/.test(name)).map(Number)
}

/** Inodes of the sockets that a process has open. */
function processSocketInodes(pid: number): Promise<ReadonlySet<string>> {
  return socketInodesIn(`/proc/${pid}/fd`)
}

async function threadSocketInodes(pid: number): Promise<ReadonlySet<string>> {
  const tids = await readdir(`/proc/${pid}/task`).catch(() => [])
  const sets = await Promise.all(tids.map((tid) => socketInodesIn(`/proc/${pid}/task/${tid}/fd`)))
  return new Set(sets.flatMap((inodes) => [...inodes]))
}

async function socketInodesIn(folder: string): Promise<ReadonlySet<string>> {
  const names = await readdir(folder).catch(() => [])
  const targets = await Promise.all(
    names.map((name) => readlink(`${folder}/${name}`).catch(() => '')),
  )
  return new Set(targets.flatMap((target) => /^socket:\[(\d+)\]$/.exec(target)?.[1] ?? []))
}
