/** The timeline page of one case: its faults, and what members reported to their applications. */
import { memberViewsChart } from '../../charts/member-views.ts'
import { allEvents } from '../../conformance/events.ts'
import type { CaseResult } from '../../conformance/result.ts'
import { transitionsOf } from '../../conformance/views.ts'
import type { RunRecord } from '../../records/run-record.ts'
import {
  asideOf,
  type Block,
  chartsOf,
  type Document,
  part,
  presentOf,
  tableOf,
} from '../document.ts'
import { caseFacts, eventFact, LOOKS, repeatBlock, resultText } from './case-text.ts'

const EVENTS_MAX = 500

export function timelineDocument(result: CaseResult, record: RunRecord): Document {
  const { implementation, faults, timeline } = record
  const events = allEvents(faults, timeline?.reports ?? []).filter(({ atS }) => atS >= 0)
  const rows = events.slice(0, EVENTS_MAX).map(eventFact)
  return {
    command: 'check',
    title: `${result.name}: ${implementation.name} ${implementation.version ?? ''}`.trim(),
    verdict: {
      tone: LOOKS[result.result].tone ?? 'attention',
      text: resultText(result.result, result.runs),
    },
    about: [record.startedAt, `seed ${record.seed}`],
    blocks: presentOf<Block>([
      { kind: 'facts', facts: [['Case', result.summary], ...caseFacts(result)] },
      repeatBlock(result),
      part('answer', 'timeline', 'Timeline', [charts(record)]),
      part('answer', 'events', 'Events', [
        tableOf('Events', { columns: ['time', 'event'], rows }, { texts: [0, 1] }),
        asideOf(events.length > EVENTS_MAX ? 'Later events are in the run record.' : ''),
      ]),
    ]),
  }
}

function charts({ timeline, durationS, faults }: RunRecord): Block | undefined {
  if (timeline === undefined || timeline.reports.length === 0) return undefined
  const changes = transitionsOf(timeline, durationS).flatMap(({ atS, agent, member, after }) =>
    after === 'unknown'
      ? []
      : { atS, agent, member, status: after, incarnation: null, why: null, by: null },
  )
  const members = [...new Set(timeline.lives.map(({ member }) => member))]
  return chartsOf([memberViewsChart({ changes, members, durationS, faults })])
}
