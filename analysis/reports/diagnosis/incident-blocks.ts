/** What only the HTML page shows: a lane per member, and which member reaches which. */
import { memberLanesChart } from '../../charts/member-lanes.ts'
import { shortNames } from '../../charts/short-names.ts'
import type { Diagnosis } from '../../diagnosis/diagnose.ts'
import { hasPurpose, MISSED_PINGS } from '../../diagnosis/history/events.ts'
import type { Event } from '../../diagnosis/model/event.ts'
import { formatCount } from '../../figures/format.ts'
import { asideOf, type Block, type Cell, chartsOf, part, presentOf, tableOf } from '../document.ts'
import { timeText } from './time-text.ts'

const LANES_MAX = 32
const MATRIX_MAX = 12

/** Whether an event shows that a protocol worked or failed; undefined if it shows neither. */
type Judge = (event: Event) => boolean | undefined

const byProbe: Judge = ({ signal, traits }) => {
  if (signal === 'probe:acked') return true
  return MISSED_PINGS.includes(signal) || (traits.kind === 'suspicion' && traits.isLogged)
    ? false
    : undefined
}
const byConnection: Judge = ({ signal, traits }) => {
  if (signal === 'probe:tcp-only' || signal === 'stream:ok') return true
  return traits.kind === 'stream' ? false : undefined
}

export function incidentBlocks(diagnosis: Diagnosis): Block[] {
  const { history, findings, episodes, members, clock } = diagnosis
  const ranked = [
    ...new Set([...[...findings, ...episodes].flatMap(({ member }) => member ?? []), ...members]),
  ]
  const first = (count: number): string[] =>
    ranked.slice(0, count).sort((one, other) => one.localeCompare(other, 'en', { numeric: true }))
  const omitted = (count: number): string =>
    ranked.length > count
      ? `Showing ${count} of ${ranked.length} members, affected ones first. `
      : ''
  const lanes =
    clock === 'none' || ranked.length === 0
      ? undefined
      : memberLanesChart(diagnosis, first(LANES_MAX), (atS) => timeText(atS, diagnosis))
  const matrices = presentOf([
    matrix(history.products.has('dskit') ? 'Probes' : 'UDP', byProbe, first(MATRIX_MAX), diagnosis),
    matrix('TCP', byConnection, first(MATRIX_MAX), diagnosis),
  ])
  const legend = `${omitted(MATRIX_MAX)}Rows are senders, columns are targets. ✓ counts successes and ✗ reports of failure, highlighted if a finding rests on them; · means no evidence. Logs omit most successes.`
  return presentOf([
    lanes && part('detail', 'lanes', 'Timeline', [chartsOf([lanes]), asideOf(omitted(LANES_MAX))]),
    part(
      'detail',
      'reachability',
      'Reachability',
      matrices.length === 0 ? [] : [asideOf(legend), ...matrices],
    ),
  ])
}

function matrix(
  protocol: string,
  judge: Judge,
  members: readonly string[],
  { history, findings }: Diagnosis,
): Block | undefined {
  const symptoms = new Set(findings.flatMap((finding) => finding.symptoms))
  const cellOf = (events: readonly Event[] = []): Cell => {
    const failures = events.filter((event) => judge(event) === false)
    const successes = events
      .filter(judge)
      .reduce(
        (sum, { signal }) => sum + (signal === 'probe:tcp-only' ? 1 : history.successWeight),
        0,
      )
    if (failures.length + successes === 0) return '·'
    const text = [
      successes > 0 && `✓ ${formatCount(successes)}`,
      failures.length > 0 && `✗ ${formatCount(failures.length)}`,
    ]
      .filter(Boolean)
      .join(' ')
    return { text, tone: failures.some((event) => symptoms.has(event)) ? 'bad' : undefined }
  }
  const rows = members.map((sender): Cell[] => {
    const byTarget = Map.groupBy(history.of(sender), (event) =>
      hasPurpose(event, 'inbound') ? event.observer : event.subject,
    )
    return [
      sender,
      ...members.map((target) => (target === sender ? '·' : cellOf(byTarget.get(target)))),
    ]
  })
  if (rows.every((row) => row.slice(1).every((cell) => cell === '·'))) return undefined
  return tableOf(`Reachability: ${protocol}`, {
    columns: [protocol, ...members.map(shortNames(members))],
    rows,
  })
}
