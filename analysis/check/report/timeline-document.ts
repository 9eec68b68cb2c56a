/** The timeline page of one case: its faults, and what members reported to their applications. */

import {
  asideOf,
  type Block,
  chartsOf,
  type Document,
  part,
  presentOf,
  tableOf,
} from '../../documents/document.ts'
import type { RunRecord } from '../../records/run-record.ts'
import { markOfCase } from '../decision.ts'
import { allEvents } from '../events.ts'
import type { CaseResult } from '../result.ts'
import { caseFacts, eventFact, repeatBlock, resultText } from './case-text.ts'
import { commandBlocks, failureFacts } from './random-text.ts'
import { sentTrafficChart } from './sent-traffic.ts'
import { viewLanesChart } from './view-lanes.ts'

const EVENTS_MAX = 500

export function timelineDocument(result: CaseResult, record: RunRecord): Document {
  const { implementation, faults, timeline } = record
  const events = allEvents(faults, timeline?.reports ?? []).filter(({ atS }) => atS >= 0)
  const rows = events.slice(0, EVENTS_MAX).map(eventFact)
  const failure = result.random?.failures[0]
  const facts = failure ? failureFacts(failure) : caseFacts({ ...result, events: [] })
  const isAboutTraffic = result.reason === 'flood' || result.reason === 'leak'
  return {
    command: 'check',
    title: `${result.name}: ${implementation.name} ${implementation.version ?? ''}`.trim(),
    verdict: {
      tone: markOfCase(result.result),
      text: resultText(result.result, result.runs),
      ...(failure && { text: failure.observed, quote: failure.quote }),
    },
    about: [record.startedAt, `seed ${record.seed}`],
    blocks: presentOf<Block>([
      { kind: 'facts', facts: [['Case', result.summary], ...facts] },
      tableOf(
        'Key events',
        { columns: ['time', 'key event'], rows: result.events.map(eventFact) },
        { texts: [0, 1] },
      ),
      ...(failure ? commandBlocks(failure) : [repeatBlock(result)]),
      part('answer', 'timeline', 'Timeline', [
        chartsOf([
          isAboutTraffic ? sentTrafficChart(timeline?.traffic ?? [], record.durationS) : undefined,
        ]),
        chartsOf([
          timeline?.reports.length
            ? viewLanesChart(timeline, record, result.wrongViews)
            : undefined,
        ]),
      ]),
      part('answer', 'events', 'Events', [
        tableOf('Events', { columns: ['time', 'event'], rows }, { texts: [0, 1] }),
        asideOf(events.length > EVENTS_MAX ? 'Later events are in the run record.' : ''),
      ]),
    ]),
  }
}
