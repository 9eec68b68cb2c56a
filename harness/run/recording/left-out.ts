/** Warns when a long run's tables and captures are sampled. Its metrics still cover the whole run. */

import { formatCount, formatPercent } from '../../../analysis/formatting/format.ts'
import { AGENTS_MAX } from '../../../analysis/metrics/latency/cycle-figures.ts'
import type { Warning } from '../../../analysis/records/run-record.ts'
import type { Measurement } from './measurement.ts'

/** `capturesShare`: the share of the raw captures that was dropped. */
export function leftOut({ cycles, views, agents }: Measurement, capturesShare: number): Warning[] {
  const { all, heard, isCutOff } = views.table.agents
  const rows = cycles.table.length
  const omissions = [
    rows === cycles.figures.count
      ? []
      : `probes.csv.gz has ${formatCount(rows)} rows for ${formatCount(cycles.figures.count)} cycles, including each of the slowest`,
    isCutOff ? 'views.csv ends before the run did' : [],
    heard === all ? [] : `views.csv covers ${formatCount(heard)} of ${formatCount(all)} agents`,
    agents <= AGENTS_MAX
      ? []
      : `only the first ${formatCount(AGENTS_MAX)} of ${formatCount(agents)} agents have per-agent metrics`,
    capturesShare === 0 ? [] : `${formatPercent(capturesShare)} of the raw captures were left out`,
  ].flat()
  if (omissions.length === 0) return []
  return [
    {
      code: 'details-left-out',
      message: `the metrics cover the whole run, but some details were sampled: ${omissions.join('; ')}`,
      advice: capturesShare === 0 ? null : 'Raise --traces-max to keep more raw captures.',
    },
  ]
}
