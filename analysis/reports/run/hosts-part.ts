/** The "Hosts" section of a multi-host run: resource use per host, and RTT and false positives between hosts. */

import { formatBytes, formatCount, formatDuration, formatPercent } from '../../formatting/format.ts'
import { rttBetweenHosts } from '../../metrics/latency/rtt-between-hosts.ts'
import type { ProbeTable } from '../../records/probe-table.ts'
import type { AgentRecord, RunRecord } from '../../records/run-record.ts'
import { type Block, type Cell, part, type Table, tableOf, textOf } from '../document.ts'

/** A matrix of more hosts would be unreadable. */
const MATRIX_HOSTS_MAX = 16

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
  const boundS = Math.max(...hosts.map(({ clockBoundS }) => clockBoundS))
  return part('detail', 'hosts', 'Hosts', [
    hostTable(
      hosts,
      Map.groupBy(record.perAgent, ({ agent }) => hostOf(agent)),
    ),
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

function hostTable(
  hosts: NonNullable<RunRecord['hosts']>,
  membersOf: ReadonlyMap<string, readonly AgentRecord[]>,
): Table {
  return {
    kind: 'table',
    label: 'Hosts',
    columns: [
      { name: 'host', holds: 'text', rank: 0 },
      { name: 'address', holds: 'text', rank: 1 },
      { name: 'members', holds: 'number', rank: 0 },
      { name: 'died', holds: 'number', rank: 2 },
      { name: 'CPU of members', holds: 'number', rank: 1 },
      { name: 'memory', holds: 'number', rank: 2 },
      { name: 'cores', holds: 'number', rank: 3 },
      { name: 'kernel', holds: 'text', rank: 4 },
      { name: 'clock', holds: 'number', rank: 3 },
    ],
    rows: hosts.map(({ name, address, environment, clockBoundS }): Cell[] => {
      // Members that share a process each report the whole process's usage, so it is counted once.
      const members = membersOf.get(name) ?? []
      const processes = [...new Map(members.map((member) => [member.pid, member])).values()]
      const died = members.filter(({ outcome }) => outcome === 'died').length
      return [
        name,
        address,
        formatCount(members.length),
        died === 0 ? '' : { text: formatCount(died), tone: 'bad' },
        formatPercent(sumOf(processes.map(({ cpuCores }) => cpuCores))),
        formatBytes(sumOf(processes.map(({ rssBytes }) => rssBytes))),
        formatCount(environment.cores),
        environment.kernel,
        `± ${formatDuration(clockBoundS)}`,
      ]
    }),
    rowsShort: MATRIX_HOSTS_MAX,
    isSortable: true,
  }
}

function sumOf(values: readonly (number | null)[]): number | null {
  const presentValues = values.filter((value) => value !== null)
  return presentValues.length === 0 ? null : presentValues.reduce((sum, value) => sum + value, 0)
}
