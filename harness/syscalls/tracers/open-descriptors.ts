/**
 * Lists the open descriptors of processes, in strace's notation: `UDP:[127.0.0.1:9000]`, `anon_inode:[eventpoll]`,
 * `/srv/log`.
 */
import { readdir, readlink } from 'node:fs/promises'
import { boundSockets } from '../../machine/port-owner.ts'
import { addressOf, type BoundSocket } from '../../machine/socket-table.ts'

export type OpenDescriptor = { readonly pid: number; readonly fd: number; readonly what: string }

/** Omits processes that have exited, or that this user may not inspect. */
export async function openDescriptors(pids: readonly number[]): Promise<OpenDescriptor[]> {
  // Members in the virtual network and processes in containers have socket tables of their own.
  const tables = new Map<string, Promise<BoundSocket[]>>()
  const descriptorLists = pids.map(async (pid) => {
    const namespace = await readlink(`/proc/${pid}/ns/net`).catch(() => `of ${pid}`)
    const table = tables.get(namespace) ?? boundSockets(pid)
    tables.set(namespace, table)
    const sockets = new Map((await table).map((one) => [one.inode, one]))
    const folder = `/proc/${pid}/fd`
    const names = await readdir(folder).catch(() => [])
    const targets = names.map((name) => readlink(`${folder}/${name}`).catch(() => ''))
    return (await Promise.all(targets)).flatMap((target, at) =>
      target === '' ? [] : [{ pid, fd: Number(names[at]), what: nameOf(target, sockets) }],
    )
  })
  return (await Promise.all(descriptorLists)).flat().sort((one, other) => one.fd - other.fd)
}

function nameOf(target: string, sockets: ReadonlyMap<string, BoundSocket>): string {
  const socket = sockets.get(/^socket:\[(\d+)\]$/.exec(target)?.[1] ?? '')
  if (socket === undefined) return target
  const family = socket.host.includes(':') ? 'v6' : ''
  const remote = socket.peer === undefined ? '' : `->${socket.peer}`
  return `${socket.protocol.toUpperCase()}${family}:[${addressOf(socket)}${remote}]`
}
