/** Reports clinic doctor's conclusion. */

import { framedCapture } from '../capture/capture-frame.ts'
import {
  asideOf,
  asSentence,
  type Block,
  type Document,
  presentOf,
  textOf,
} from '../documents/document.ts'
import type { CaptureOf, ClinicConclusion } from '../records/capture-record.ts'

const CONCLUSIONS = new Map([
  ['none', 'detected no issue with the event loop, memory or handles'],
  ['gc', 'detected a potential garbage collection issue'],
  ['event-loop', 'detected a potential event loop issue'],
  ['io', 'detected a potential I/O issue'],
  ['data', 'is inconclusive: it had too little data'],
])
const NEXT_STEPS = new Map([
  ['gc', 'run swimbench clinic heapprofiler to see which functions allocate'],
  ['event-loop', 'run swimbench flamegraph to see which functions block the event loop'],
  ['io', 'run swimbench clinic bubbleprof to see what the agent waits for'],
  ['data', 'increase --duration'],
])
const METRICS = new Map([
  ['delay', 'event loop delay'],
  ['loopUtilization', 'event loop utilization'],
  ['handles', 'active handles'],
  ['rss', 'resident memory'],
  ['external', 'external memory'],
  ['heapTotal', 'heap size'],
  ['heapUsed', 'heap usage'],
])
const LOW_CPU =
  'its own page reports low CPU usage as an I/O issue, because it assumes a server under full load. That is normal for a member that waits between probes'

/** Only the conclusion is shown, because clinic's own HTML page has the details. */
export function clinicDocument(record: CaptureOf<'clinic'>): Document {
  const { view, conclusion } = record.clinic
  return framedCapture(record, `clinic ${view} for`, clinicBlocks(conclusion))
}

export function clinicBlocks(conclusion: ClinicConclusion | undefined): Block[] {
  if (conclusion === undefined) return []
  const flagged = conclusion.flagged.filter((metric) => metric !== 'cpu')
  const isOnlyLowCpu = conclusion.category === 'io' && flagged.length === 0
  const category = isOnlyLowCpu ? 'none' : conclusion.category
  const metrics = flagged.map((metric) => METRICS.get(metric) ?? metric).join(', ')
  return presentOf([
    textOf(
      `clinic doctor ${CONCLUSIONS.get(category) ?? 'detected an issue that it cannot classify'}`,
      metrics && `flagged: ${metrics}`,
      NEXT_STEPS.get(category),
    ),
    isOnlyLowCpu ? asideOf(`${asSentence(LOW_CPU)}.`) : undefined,
  ])
}
