/** Reports clinic doctor's conclusion. */
import type { ClinicConclusion } from '../../records/capture-record.ts'
import { type Block, presentOf, textOf } from '../document.ts'

const CONCLUSIONS = new Map([
  ['none', 'detected no issue'],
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
  ['cpu', 'low CPU usage'],
  ['delay', 'event loop delay'],
  ['loopUtilization', 'event loop utilization'],
  ['handles', 'active handles'],
  ['rss', 'resident memory'],
  ['external', 'external memory'],
  ['heapTotal', 'heap size'],
  ['heapUsed', 'heap usage'],
])
const LOW_CPU =
  'clinic assumes a server under full load; low CPU usage is normal for an agent that waits between probes'

export function clinicBlocks(conclusion: ClinicConclusion | undefined): Block[] {
  if (conclusion === undefined) return []
  const { category, flagged } = conclusion
  const metrics = flagged.map((metric) => METRICS.get(metric) ?? metric).join(', ')
  const isOnlyLowCpu = category === 'io' && flagged.every((metric) => metric === 'cpu')
  return presentOf([
    textOf(
      `clinic doctor ${CONCLUSIONS.get(category) ?? 'detected an issue that it cannot classify'}`,
      metrics && `flagged: ${metrics}`,
      flagged.includes('cpu') ? LOW_CPU : undefined,
      isOnlyLowCpu ? undefined : NEXT_STEPS.get(category),
    ),
  ])
}
