/** An inferred RTT is of one kind of request. The other kinds get rows of their own. */
import { formatDuration } from '../../formatting/format.ts'
import { MARGINS } from '../../judgement/margins.ts'
import { judgedRow } from '../../judgement/rule.ts'
import { isFrom } from '../../metrics/catalogue.ts'
import { otherKindMetrics, usualKinds } from '../../metrics/inference/match-kinds.ts'
import type { CompareOptions, Row, Side } from '../../records/comparison.ts'
import type { RunRecord } from '../../records/run-record.ts'
import { effectOf } from '../metrics/compare-metric.ts'

type Run = Pick<RunRecord, 'id' | 'requestKinds'>
type Runs = Readonly<Record<'base' | 'candidate', readonly Run[]>>

/** Two-sided. The eight blocks of the first look can just reach it. */
const P_MAX = 0.01

/** The median response time of each kind that both sides have, beside that of the RTT. */
export function otherRequestRows(runs: Runs, options: CompareOptions): Row[] {
  if (!options.primary.some((id) => isFrom(id, 'rtt'))) return []
  const margin = Math.max(options.margin, MARGINS.otherRequests)
  return otherKindMetrics(usualKinds(runs.base)).flatMap((metric) => {
    const { id, title } = metric
    const sideOf = (label: keyof Runs): Side => ({
      label,
      runs: runs[label].map((run, block) => {
        const values = { [id]: metric.of(run) }
        return { id: run.id, block, values, startedAt: null, bareRttP50S: null }
      }),
    })
    const { effect, levels, transform } = effectOf(
      metric,
      sideOf('base'),
      sideOf('candidate'),
      options,
    )
    if (effect === undefined) return []
    const { estimate, interval, p } = effect
    return judgedRow(
      {
        id,
        name: 'Other RTT p50',
        note: title,
        unit: 'seconds',
        better: 'lower',
        scale: transform.scale,
        ...levels,
        change: transform.toChange(estimate),
        interval: interval && [transform.toChange(interval[0]), transform.toChange(interval[1])],
        margin,
        clause: `${title} are answered in ${formatDuration(levels.candidate)} instead of ${formatDuration(levels.base)}`,
      },
      p !== null && p <= P_MAX,
    )
  })
}
