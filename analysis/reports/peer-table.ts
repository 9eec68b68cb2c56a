/** How the members of a cluster were doing, as the pings to them tell. */
import type { Story } from '../figures/explaining/explain.ts'
import { ABSENT, formatCount, formatDuration, formatPercent } from '../figures/format.ts'
import { PROBE_OUTCOMES } from '../records/probe-table.ts'
import { type Cell, type Table, tableOf } from './document.ts'

const TIMED_OUT = PROBE_OUTCOMES.indexOf('timed-out')
const ACKED = PROBE_OUTCOMES.indexOf('acked')
const ROWS_SHORT = 5

/** Whoever answered least comes first; none where no pings are known. `by`: only what this member knows of them. */
export function peerTable({ probes, changes }: Story, by?: string): Table | undefined {
  if (probes === undefined) return undefined
  const { addresses, agent, target, outcome, answerS } = probes.table
  const own = by === undefined ? changes : changes.filter((change) => change.agent === by)
  const states = new Map(own.map(({ member, status }) => [member, status]))
  const pings = [...target.keys()].filter(
    (row) => by === undefined || addresses[agent[row] ?? 0] === by,
  )
  const peers = [...Map.groupBy(pings, (row) => target[row] as number)].map(([number, rows]) => {
    const member = addresses[number] ?? ''
    const unanswered = rows.filter((row) => outcome[row] === TIMED_OUT).length
    const rttsS = rows
      .filter((row) => outcome[row] === ACKED)
      .map((row) => answerS[row] as number)
      .sort((one, other) => one - other)
    return { member, pings: rows.length, lost: unanswered / rows.length, rttsS }
  })
  peers.sort((one, other) => other.lost - one.lost)
  const rows = peers.map(({ member, pings, lost, rttsS }): Cell[] => {
    const medianS = rttsS[rttsS.length >> 1]
    return [
      member,
      { text: formatCount(pings), sortBy: pings },
      { text: formatPercent(lost), sortBy: lost },
      { text: medianS === undefined ? ABSENT : formatDuration(medianS), sortBy: medianS },
      states.get(member) ?? 'alive',
    ]
  })
  const columns = ['peer', 'pings', 'unanswered', 'round trip', 'last said to be']
  const look = { texts: [0, 4], ranks: [0, 1, 0, 0, 0], rowsShort: ROWS_SHORT }
  return tableOf('Peers', { columns, rows }, look)
}
