/**
 * Finds the process that holds a port, in /proc or else with `lsof`. Only root sees the processes of other users, so a
 * port without an owner may still be taken.
 */

import { open, readdir, readFile, readlink } from 'node:fs/promises'
import { findProgram } from './command.ts'
import { maskCommand, rememberSecrets } from './credentials.ts'
import { listSockets } from './lsof.ts'
import { hasProc, listPids, readCommandLine } from './process-info.ts'
import { type BoundSocket, hasConnection, socketsIn } from './socket-table.ts'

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

const TABLES = ['udp', 'udp6', 'tcp', 'tcp6']
/** A table of TCP sockets takes milliseconds to read, even an empty one, because the kernel searches those of all namespaces. */
const WITHOUT_TCP = /^sockets: used [1-9].*^TCP: inuse 0 orphan \d+ tw 0 .*^TCP6: inuse 0$/ms
const TABLE_CHUNK_BYTES = 1024
const COMMAND_CHARS_MAX = 120
const SWITCH_ENTRY = /\/harness\/network\/switch\/main\.[jt]s\0(?!loopback)/

/** Undefined if no process holds the port, or if this user may not inspect the one that does. */
export async function portOwner(port: number): Promise<PortOwner | undefined> {
  const [first] = await holdersOf((await boundSockets()).filter((one) => one.port === port))
  if (first === undefined) return undefined
  return { ...first, protocol: first.sockets[0]?.protocol ?? 'udp' }
}

export function canSeeSockets(): boolean {
  return hasProc() || findProgram('lsof') !== undefined
}

/** Every socket that is bound to a port in a process's network namespace, by default this process's. */
export function boundSockets(pid: number | 'self' = 'self'): Promise<BoundSocket[]> {
  return readTables(pid, (path) => readFile(path, 'utf8'))
}

/** Those without TCP's connections. Members that open one for each message leave thousands, which take seconds to list. */
export async function listenersOf(pid: number | 'self'): Promise<BoundSocket[]> {
  return (await readTables(pid, untilConnections)).filter(({ isListening }) => isListening)
}

async function readTables(
  pid: number | 'self',
  readTcp: (path: string) => Promise<string>,
): Promise<BoundSocket[]> {
  if (!hasProc()) return listSockets()
  const textOf = (file: string): Promise<string> => {
    const path = `/proc/${pid}/net/${file}`
    return (file.startsWith('tcp') ? readTcp(path) : readFile(path, 'utf8')).catch(() => '')
  }
  const counts = (await Promise.all(['sockstat', 'sockstat6'].map(textOf))).join('')
  const tables = WITHOUT_TCP.test(counts) ? TABLES.filter((one) => one.startsWith('udp')) : TABLES
  const read = async (table: string): Promise<BoundSocket[]> =>
    socketsIn(await textOf(table), table.startsWith('udp') ? 'udp' : 'tcp')
  return (await Promise.all(tables.map(read))).flat()
}

/** The kernel lists the listeners first. */
async function untilConnections(path: string): Promise<string> {
  await using file = await open(path)
  const buffer = Buffer.alloc(TABLE_CHUNK_BYTES)
  let text = ''
  while (!hasConnection(text)) {
    const { bytesRead } = await file.read(buffer)
    if (bytesRead === 0) break
    text += buffer.toString('latin1', 0, bytesRead)
  }
  return text
}

/** A network namespace, and one of the processes in it. */
export type OtherNetwork = {
  readonly pid: number
  /** Whether it is a host in a virtual network of any swimbench process. */
  readonly isVirtual: boolean
}

/** All other network namespaces that this user may inspect, such as those of containers. */
export async function otherNetworks(): Promise<OtherNetwork[]> {
  const namespaceOf = (pid: number | 'self') => readlink(`/proc/${pid}/ns/net`).catch(() => '')
  const pidsByNamespace = new Map<string, number>()
  const virtualNamespaces = new Set<string>()
  for (const pid of listPids()) {
    const namespace = await namespaceOf(pid)
    if (!pidsByNamespace.has(namespace)) pidsByNamespace.set(namespace, pid)
    // A virtual switch holds the namespaces of its hosts open.
    if (SWITCH_ENTRY.test(await readFile(`/proc/${pid}/cmdline`, 'utf8').catch(() => '')))
      for (const target of await linksIn(`/proc/${pid}/fd`)) virtualNamespaces.add(target)
  }
  for (const namespace of ['', await namespaceOf('self')]) pidsByNamespace.delete(namespace)
  return [...pidsByNamespace].map(([namespace, pid]) => ({
    pid,
    isVirtual: virtualNamespaces.has(namespace),
  }))
}

/** Whether an interface in a process's network namespace has this IPv4 address. */
export async function hasAddress(pid: number | 'self', host: string): Promise<boolean> {
  const routes = await readFile(`/proc/${pid}/net/fib_trie`, 'utf8').catch(() => '')
  return routes
    .split('-- ')
    .some((leaf) => leaf.startsWith(`${host}\n`) && leaf.includes('/32 host LOCAL'))
}

/** The processes that hold any of `sockets`, as far as this user may see them. */
export async function holdersOf(sockets: readonly BoundSocket[]): Promise<Holder[]> {
  if (sockets.length === 0) return []
  if (!hasProc()) {
    const byPid = Map.groupBy(await listSockets(), ({ pid }) => pid)
    return holdersBy(async (pid) => new Set(byPid.get(pid)?.map(({ inode }) => inode)), sockets)
  }
  const holders = await holdersBy((pid) => socketInodesIn(`/proc/${pid}/fd`), sockets)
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
  const unmasked = readCommandLine(pid).join(' ').replace(/\s+/g, ' ').trim()
  // A traced process may print its own arguments.
  rememberSecrets(unmasked)
  const command = maskCommand(unmasked)
  return command.length > COMMAND_CHARS_MAX
    ? `${command.slice(0, COMMAND_CHARS_MAX - 1)}…`
    : command
}

async function holdersBy(
  readInodes: (pid: number) => Promise<ReadonlySet<string>>,
  sockets: readonly BoundSocket[],
): Promise<Holder[]> {
  const holders: Holder[] = []
  for (const pid of listPids()) {
    const inodes = await readInodes(pid)
    const heldSockets = sockets.filter(({ inode }) => inodes.has(inode))
    if (heldSockets.length > 0)
      holders.push({ pid, command: await commandOf(pid), sockets: heldSockets })
  }
  return holders
}

async function threadSocketInodes(pid: number): Promise<ReadonlySet<string>> {
  if (!hasProc()) return new Set((await listSockets(pid)).map(({ inode }) => inode))
  const tids = await readdir(`/proc/${pid}/task`).catch(() => [])
  const sets = await Promise.all(tids.map((tid) => socketInodesIn(`/proc/${pid}/task/${tid}/fd`)))
  return new Set(sets.flatMap((inodes) => [...inodes]))
}

async function socketInodesIn(folder: string): Promise<ReadonlySet<string>> {
  const targets = await linksIn(folder)
  return new Set(targets.flatMap((target) => /^socket:\[(\d+)\]$/.exec(target)?.[1] ?? []))
}

async function linksIn(folder: string): Promise<string[]> {
  const names = await readdir(folder).catch(() => [])
  return Promise.all(names.map((name) => readlink(`${folder}/${name}`).catch(() => '')))
}
