/** Reads sockets with `lsof`, on machines without /proc. Only root sees those of other users. */
import { runCommand } from './command.ts'
import type { BoundSocket } from './socket-table.ts'

/** A socket, and one process that holds it. */
export type HeldSocket = BoundSocket & { readonly pid: number }

const ENDPOINT = /^\[?(.+?)\]?:(\d+)$/

/** Lists the sockets of one process, or of all. Empty if there is no `lsof`. */
export async function listSockets(pid?: number): Promise<HeldSocket[]> {
  const selection = pid === undefined ? [] : ['-a', '-p', String(pid)]
  const args = ['-n', '-P', '-w', ...selection, '-i', '-F', 'puftdPnT']
  return parseLsof((await runCommand('lsof', args).catch(() => undefined))?.stdout ?? '')
}

/** Each line is a field, named by its first letter. `p` begins a process, and `f` one of its descriptors. */
function parseLsof(text: string): HeldSocket[] {
  return text.split(/^(?=p)/m).flatMap((ofProcess) => {
    const [head = '', ...descriptors] = ofProcess.split(/^(?=f)/m)
    const [pid, uid] = [Number(field(head, 'p')), Number(field(head, 'u'))]
    return descriptors.flatMap((fields) => {
      const protocol = field(fields, 'P').toLowerCase()
      const [local = '', peer] = field(fields, 'n').split('->')
      const [, name, port] = ENDPOINT.exec(local) ?? []
      if (name === undefined || (protocol !== 'udp' && protocol !== 'tcp')) return []
      const wildcard = field(fields, 't') === 'IPv6' ? '::' : '0.0.0.0'
      const host = name === '*' ? wildcard : name.replace(/^::(?:ffff:)?(?=\d+\.)/, '')
      const isListening = protocol === 'udp' || field(fields, 'TST=') === 'LISTEN'
      // The device is the kernel's number for the socket, which all its holders share.
      const inode = field(fields, 'd')
      return { pid, uid, protocol, host, port: Number(port), inode, isListening, peer } as const
    })
  })
}

function field(fields: string, name: string): string {
  return new RegExp(`^${name}(.*)$`, 'm').exec(fields)?.[1] ?? ''
}
