/**
 * The table of each agent's measurements and resource use. CPU and memory are measured per process, and are split
 * equally among agents that share one, as in the headline numbers.
 */

import {
  type Cell,
  numberColumn,
  type Table,
  tableOfItems,
  textColumn,
} from '../../documents/document.ts'
import {
  formatBytes,
  formatCount,
  formatDuration,
  formatDurationShort,
  formatPercent,
} from '../../formatting/format.ts'
import { timedNouns } from '../../metrics/latency/rtt-assumptions.ts'
import { processOf } from '../../metrics/process-of.ts'
import type { AgentRecord } from '../../records/run-record.ts'

/** With more agents than this, the table is sorted slowest first and a terminal shows only the top rows. */
const AGENTS_IN_ORDER_MAX = 16
const SLOWEST_SHOWN = 8

type Traffic = NonNullable<AgentRecord['messages']>['sent']
type ValueOf = (agent: AgentRecord) => number | null

/** Omits the columns for rare events that did not occur. */
export function agentTable(agents: readonly AgentRecord[], nouns = timedNouns()): Table {
  const agentsByProcess = Map.groupBy(agents, processOf)
  const shareOf = (agent: AgentRecord, cost: number | null) =>
    cost === null ? null : cost / (agentsByProcess.get(processOf(agent))?.length ?? 1)
  const ifAny = (name: string, value: ValueOf) =>
    agents.some((agent) => (value(agent) ?? 0) > 0) ? [column(name, 11, formatCount, value)] : []
  const isMany = agents.length > AGENTS_IN_ORDER_MAX
  const label = isMany ? 'Agents, slowest first' : 'Agents'
  const table = tableOfItems(label, isMany ? agents.toSorted(slowestFirst) : agents, [
    textColumn('agent', 0, ({ agent }, index) => ({ text: agent, sortBy: index })),
    column(`${nouns.probe}s`, 3, formatCount, ({ probes }) => probes.sent),
    column('timed out', 1, formatCount, ({ probes }) => probes.timedOut),
    column('p50', 0, formatDuration, ({ rtt }) => rtt?.p50 ?? null),
    column('p99', 4, formatDuration, ({ rtt }) => rtt?.p99 ?? null),
    column('max', 0, formatDuration, ({ rtt }) => rtt?.max ?? null),
    column('jitter', 7, formatDuration, ({ rtt }) => rtt?.jitter ?? null),
    column('sent late (max)', 8, formatDuration, ({ lag }) => lag?.max ?? null),
    column('sent', 9, formatCount, ({ messages }) => total(messages?.sent)),
    column('received', 10, formatCount, ({ messages }) => total(messages?.received)),
    ...ifAny('refutations', ({ selfRefutations }) => selfRefutations),
    ...ifAny('local health max', ({ localHealthMax }) => localHealthMax),
    column('CPU', 5, formatPercent, (agent) => shareOf(agent, agent.cpuCores)),
    column('memory', 6, formatBytes, (agent) => shareOf(agent, agent.rssBytes)),
    textColumn('exit', 2, exitCell),
  ])
  return { ...table, rowsShort: isMany ? SLOWEST_SHOWN : AGENTS_IN_ORDER_MAX, isSortable: true }
}

function column(name: string, rank: number, format: (of: number | null) => string, value: ValueOf) {
  return numberColumn<AgentRecord>(name, rank, (agent) => ({
    text: format(value(agent)),
    sortBy: value(agent) ?? undefined,
  }))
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
