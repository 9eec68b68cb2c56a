/** The "Hosts" section of a multi-host run: resource use per host, and RTT and false positives between hosts. */

import {
  type Block,
  type Cell,
  numberColumn,
  part,
  type Table,
  tableOf,
  tableOfItems,
  textColumn,
  textOf,
} from '../../documents/document.ts'
import { formatBytes, formatCount, formatDuration, formatPercent } from '../../formatting/format.ts'
import { rttBetweenHosts } from '../../metrics/latency/rtt-between-hosts.ts'
import type { ProbeTable } from '../../records/probe-table.ts'
import type { AgentRecord, RunRecord } from '../../records/run-record.ts'

/** A matrix of more hosts would be unreadable. */
const MATRIX_HOSTS_MAX = 16

type Host = NonNullable<RunRecord['hosts']>[number]
type CellOf = (from: string, to: string) => Cell

export function hostsPart(record: RunRecord, probes: ProbeTable | undefined): Block | undefined {
  const { hosts, accusations } = record
  if (hosts === null) return undefined
  const hostByMember = new Map(
    hosts.flatMap(({ name, members }) => members.map((one) => [one, name])),
  )
  const hostOf = (member: string) => hostByMember.get(member) ?? member
  const hostNames = hosts.map(({ name }) => name)
  const rtts = probes && rttBetweenHosts(probes, hostOf)
  const byHostPair = Map.groupBy(accusations, ({ by, member }) => `${hostOf(by)} ${hostOf(member)}`)
  const matrixPart = (id: string, label: string, corner: string, cell: CellOf) => {
    if (hosts.length > MATRIX_HOSTS_MAX) return undefined
    const rows = hostNames.map((from) => [from, ...hostNames.map((to) => cell(from, to))])
    return part('detail', id, label, [tableOf(label, { columns: [corner, ...hostNames], rows })])
  }
  const rttCell: CellOf = (from, to) => formatDuration(rtts?.get(from)?.get(to)?.p50)
  const accusationCell: CellOf = (from, to) => {
    const count = byHostPair.get(`${from} ${to}`)?.length ?? 0
    return count === 0 ? '' : { text: formatCount(count), tone: 'attention' }
  }
  const byHost = Map.groupBy(record.perAgent, ({ agent }) => hostOf(agent))
  const boundS = Math.max(...hosts.map(({ clockBoundS }) => clockBoundS))
  return part('detail', 'hosts', 'Hosts', [
    hostTable(hosts, byHost),
    textOf(
      `timestamps from different hosts agree within ${formatDuration(boundS)}; each RTT is measured on a single clock`,
    ),
    rtts?.size
      ? matrixPart('host-round-trips', 'RTT p50 between hosts', 'from \\ to', rttCell)
      : undefined,
    accusations.length === 0
      ? undefined
      : matrixPart(
          'host-accusations',
          'False positives by host',
          'reporter \\ suspect',
          accusationCell,
        ),
  ])
}

function hostTable(hosts: readonly Host[], byHost: ReadonlyMap<string, AgentRecord[]>): Table {
  const membersOf = ({ name }: Host) => byHost.get(name) ?? []
  // Members that share a process each report the whole process's usage, so it is counted once.
  const usageOf = (host: Host, key: 'cpuCores' | 'rssBytes') =>
    sumOf([...new Map(membersOf(host).map((member) => [member.pid, member[key]])).values()])
  const table = tableOfItems('Hosts', hosts, [
    textColumn('host', 0, ({ name }) => name),
    textColumn('address', 1, ({ address }) => address),
    numberColumn('members', 0, (host) => formatCount(membersOf(host).length)),
    numberColumn('died', 2, (host) => {
      const died = membersOf(host).filter(({ outcome }) => outcome === 'died').length
      return died === 0 ? '' : { text: formatCount(died), tone: 'bad' }
    }),
    numberColumn('CPU of members', 1, (host) => formatPercent(usageOf(host, 'cpuCores'))),
    numberColumn('memory', 2, (host) => formatBytes(usageOf(host, 'rssBytes'))),
    numberColumn('cores', 3, ({ environment }) => formatCount(environment.cores)),
    textColumn('kernel', 4, ({ environment }) => environment.kernel),
    numberColumn('clock', 3, ({ clockBoundS }) => `± ${formatDuration(clockBoundS)}`),
  ])
  return { ...table, rowsShort: MATRIX_HOSTS_MAX, isSortable: true }
}

function sumOf(values: readonly (number | null)[]): number | null {
  const presentValues = values.filter((value) => value !== null)
  return presentValues.length === 0 ? null : presentValues.reduce((sum, value) => sum + value, 0)
}
