/** The four kinds of network that members can get, imitated on a machine that allows namespaces, and a member for all of them. */
import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import type { Loopback } from '../../analysis/records/traffic.ts'

export type NetworkRow = {
  readonly name: string
  readonly loopback: Loopback | undefined
  /** The member's arguments. */
  readonly words: string
  /** A wrapper for swimbench. */
  readonly under: readonly string[]
}

export const PORT_MEMBER = join(import.meta.dirname, '../fixtures/c/port-member.c')

/** What Docker gives root by default, apart from NET_RAW. */
const CONTAINER_CAPABILITIES =
  'chown dac_override fowner fsetid kill setgid setuid setpcap net_bind_service sys_chroot mknod audit_write setfcap'

/** Like a container, it has a loopback interface of its own, and these capabilities beside the default ones. */
export function inContainer(...capabilities: string[]): string[] {
  const kept = [...CONTAINER_CAPABILITIES.split(' '), ...capabilities].map((name) => `+${name}`)
  return [
    ...['unshare', '--net', ...(process.geteuid?.() === 0 ? [] : ['--map-root-user'])],
    ...['sh', '-c', 'PATH=$PATH:/usr/sbin ip link set lo up && exec "$@"', 'sh'],
    ...['setpriv', '--inh-caps=-all', `--bounding-set=-all,${kept.join()}`],
  ]
}

export const NETWORK_ROWS: readonly NetworkRow[] = [
  { name: 'a namespace each', loopback: undefined, words: '{address} {seeds}', under: [] },
  { name: 'one private namespace', loopback: 'private', words: '{port} {seedPorts}', under: [] },
  {
    name: 'a default container',
    loopback: 'captured',
    words: '{address} {seeds}',
    under: inContainer('net_raw'),
  },
  {
    name: 'no capture either',
    loopback: 'uncaptured',
    words: '{address} {seeds}',
    under: inContainer(),
  },
]

/** Returns the path of the executable. `defines` are listed in the source. */
export function compilePortMember(folder: string, name: string, ...defines: string[]): string {
  const path = join(folder, name)
  execFileSync('cc', ['-O1', '-g', ...defines.map((one) => `-D${one}`), '-o', path, PORT_MEMBER])
  return path
}
