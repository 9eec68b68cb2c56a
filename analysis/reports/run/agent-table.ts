/**
 * The table of each agent's measurements and resource use. CPU and memory are measured per process, and are split
 * equally among agents that share one, as in the headline numbers.
 */
import {
  formatBytes,
  formatCount,
  formatDuration,
  formatDurationShort,
  formatPercent,
} from '../../formatting/format.ts'
import { processOf } from '../../metrics/process-of.ts'
import type { AgentRecord } from '../../records/run-record.ts'
import type { Cell, Table } from '../document.ts'

/** With more agents than this, the table is sorted slowest first and a terminal shows only the top rows. */
const AGENTS_IN_ORDER_MAX = 16
const SLOWEST_SHOWN = 8

type Traffic = NonNullable<AgentRecord['messages']>['sent']

type Column = {
  readonly name: string
  /** Whether the column is omitted when its value is zero for every agent. */
  readonly rare?: boolean
  /** `sharing` is the number of agents in this agent's process. */
  value(agent: AgentRecord, sharing: number): number | null
  readonly format: (value: number | null) => string
  readonly rank: number
}

const COLUMNS: readonly Column[] = [
  { name: 'probes', value: ({ probes }) => probes.sent, format: formatCount, rank: 3 },
  { name: 'timed out', value: ({ probes }) => probes.timedOut, format: formatCount, rank: 1 },
  { name: 'p50', value: ({ rtt }) => rtt?.p50 ?? null, format: formatDuration, rank: 0 },
  { name: 'p99', value: ({ rtt }) => rtt?.p99 ?? null, format: formatDuration, rank: 4 },
  { name: 'max', value: ({ rtt }) => rtt?.max ?? null, format: formatDuration, rank: 0 },
  { name: 'jitter', value: ({ rtt }) => rtt?.jitter ?? null, format: formatDuration, rank: 7 },
  { name: 'lag max', value: ({ lag }) => lag?.max ?? null, format: formatDuration, rank: 8 },
  { name: 'sent', value: ({ messages }) => total(messages?.sent), format: formatCount, rank: 9 },
  {
    name: 'received',
    value: ({ messages }) => total(messages?.received),
    format: formatCount,
    rank: 10,
  },
  {
    name: 'refutations',
    rare: true,
    value: (agent) => agent.selfRefutations,
    format: formatCount,
    rank: 11,
  },
  {
    name: 'local health max',
    rare: true,
    value: (agent) => agent.localHealthMax,
    format: formatCount,
    rank: 11,
  },
  {
    name: 'CPU',
    value: ({ cpuCores }, sharing) => perAgent(cpuCores, sharing),
    format: formatPercent,
    rank: 5,
  },
  {
    name: 'memory',
    value: ({ rssBytes }, sharing) => perAgent(rssBytes, sharing),
    format: formatBytes,
    rank: 6,
  },
]

/** Omits the columns for rare events that did not occur. */
export function agentTable(agents: readonly AgentRecord[]): Table {
  const columns = COLUMNS.filter(
    ({ rare, value }) => rare !== true || agents.some((agent) => (value(agent, 1) ?? 0) > 0),
  )
  const agentsByProcess = Map.groupBy(agents, processOf)
  const agentsInProcess = (agent: AgentRecord) => agentsByProcess.get(processOf(agent))?.length ?? 1
  const isMany = agents.length > AGENTS_IN_ORDER_MAX
  return {
    kind: 'table',
    label: isMany ? 'Agents, slowest first' : 'Agents',
    columns: [
      { name: 'agent', holds: 'text', rank: 0 },
      ...columns.map(({ name, rank }) => ({ name, holds: 'number' as const, rank })),
      { name: 'exit', holds: 'text', rank: 2 },
    ],
    rows: (isMany ? agents.toSorted(slowestFirst) : agents).map((agent, index): Cell[] => [
      { text: agent.agent, sortBy: index },
      ...columns.map(({ value, format }) => {
        const cellValue = value(agent, agentsInProcess(agent))
        return { text: format(cellValue), sortBy: cellValue ?? undefined }
      }),
      exitCell(agent),
    ]),
    rowsShort: isMany ? SLOWEST_SHOWN : AGENTS_IN_ORDER_MAX,
    isSortable: true,
  }
}

function perAgent(cost: number | null, sharing: number): number | null {
  return cost === null ? null : cost / sharing
}

function slowestFirst(one: AgentRecord, other: AgentRecord): number {
  return (other.rtt?.p50 ?? 0) - (one.rtt?.p50 ?? 0)
}

/** Empty for a normal stop. The signal or exit code is shown only for an agent that died unexpectedly. */
function exitCell({ outcome, exit }: AgentRecord): Cell {
  if (outcome === 'stopped') return ''
  const when = exit === null ? '' : ` at ${formatDurationShort(exit.atS)}`
  if (outcome === 'killed') return `killed${when}`
  const cause = exit?.signal ?? (typeof exit?.code === 'number' ? `code ${exit.code}` : undefined)
  return { text: `died${when}${cause === undefined ? '' : ` (${cause})`}`, tone: 'bad' }
}

function total(traffic: Traffic | undefined): number | null {
  if (traffic === undefined) return null
  return Object.values(traffic).reduce((sum, { count }) => sum + count, 0)
}
