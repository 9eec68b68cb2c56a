/** The traffic of a process that has a network namespace to itself. */
import { readText } from './process-info.ts'

/** Totals since the namespace was created. Bytes include all headers. */
export type NetworkCounters = {
  readonly sentBytes: number
  readonly sentPackets: number
  readonly receivedPackets: number
}

const ETHERNET_BYTES = 14

export function readNetworkCounters(pid: number): NetworkCounters {
  return parseNetworkCounters(readText(`/proc/${pid}/net/dev`), readText(`/proc/${pid}/net/snmp6`))
}

/**
 * Each interface has eight columns for what it received and eight for what it sent. Loopback is left out, and so is IPv6
 * multicast, with which the kernel looks for a router now and then.
 */
export function parseNetworkCounters(text: string, ipv6 = ''): NetworkCounters {
  const rows = [...text.matchAll(/^\s*(\S+):\s*(\d.*)$/gm)]
    .filter(([, name]) => name !== 'lo')
    .map(([, , columns = '']) => columns.trim().split(/\s+/).map(Number))
  const total = (column: number): number => rows.reduce((sum, row) => sum + (row[column] ?? 0), 0)
  const multicast = (name: string): number =>
    Number(new RegExp(`^Ip6OutMcast${name}\\s+(\\d+)`, 'm').exec(ipv6)?.[1] ?? 0)
  return {
    sentBytes: total(8) - multicast('Octets') - ETHERNET_BYTES * multicast('Pkts'),
    sentPackets: total(9) - multicast('Pkts'),
    receivedPackets: total(1),
  }
}
