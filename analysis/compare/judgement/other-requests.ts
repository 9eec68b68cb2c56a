/** An inferred RTT is of one kind of request. The other kinds get rows of their own, and a loss of pairs gets a warning. */
import { max, median } from 'simple-statistics'
import { formatDuration, formatPercent } from '../../formatting/format.ts'
import { MARGINS } from '../../judgement/margins.ts'
import { judgedRow } from '../../judgement/rule.ts'
import { isFrom } from '../../metrics/catalogue.ts'
import { PAIRS_MIN } from '../../metrics/inference/inferred-cycle.ts'
import {
  kindName,
  matchKinds,
  otherKindMetrics,
  usualKinds,
} from '../../metrics/inference/match-kinds.ts'
import type {
  CompareOptions,
  Comparison,
  Row,
  Side,
  SideFinding,
} from '../../records/comparison.ts'
import type { RunRecord } from '../../records/run-record.ts'
import { effectOf } from '../metrics/compare-metric.ts'

type Run = Pick<RunRecord, 'id' | 'requestKinds' | 'unpairedShare'>
type Runs = Readonly<Record<'base' | 'candidate', readonly Run[]>>

/** Two-sided. The eight blocks of the first look can just reach it. */
const P_MAX = 0.01
/** The gossip about a single suspicion moves the unpaired share of a short run by less than this. */
const UNPAIRED_RISE_MIN = 0.1

/** The median response time of each kind that both sides have, beside that of the RTT. */
export function otherRequestRows(runs: Runs, options: CompareOptions): Row[] {
  if (!judgesRtt(options)) return []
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

export function otherRequestFindings(
  { options }: Pick<Comparison, 'options'>,
  runs: Runs,
): SideFinding[] {
  return judgesRtt(options) ? unjudgedRequests(runs) : []
}

/** A long or irregular delay can make replies impossible to pair. It then shows only in what the candidate lacks. */
export function unjudgedRequests({ base, candidate }: Runs): SideFinding[] {
  const hasKinds = ({ requestKinds }: Run): boolean => requestKinds !== undefined
  const runs = { base: base.filter(hasKinds), candidate: candidate.filter(hasKinds) }
  if (runs.base.length === 0 || runs.candidate.length === 0) return []
  const message = lostKind(runs) ?? risenUnpairedShare(runs)
  const advice = 'If that is not intended, look for late or missing replies with run --packets.'
  return message === undefined ? [] : [{ code: 'requests-unjudged', message, advice }]
}

function judgesRtt({ primary }: Pick<CompareOptions, 'primary'>): boolean {
  return primary.some((id) => isFrom(id, 'rtt'))
}

function lostKind({ base, candidate }: Runs): string | undefined {
  const kinds = usualKinds(base)
  // A rare kind is missing from some runs by chance.
  const isLost = (isIn: (run: Run) => boolean): boolean =>
    base.every(isIn) && candidate.filter(isIn).length <= candidate.length / 4
  const vanished = kinds.findIndex(
    ({ count }, at) =>
      count >= PAIRS_MIN && isLost((run) => matchKinds(kinds, run)[at] !== undefined),
  )
  if (vanished >= 0)
    return `requests of ${kindName(kinds, vanished)} were answered in the base, but not in the candidate`
  if (isLost((run) => matchKinds(kinds, run)[0] === run.requestKinds?.[0]))
    return `the base's RTT is of requests of ${kindName(kinds, 0)}, but the candidate's of another kind`
  return undefined
}

function risenUnpairedShare({ base, candidate }: Runs): string | undefined {
  const sharesOf = (runs: readonly Run[]): number[] => runs.map((run) => run.unpairedShare ?? 0)
  const [before, after] = [median(sharesOf(base)), median(sharesOf(candidate))]
  if (after <= Math.max(before + UNPAIRED_RISE_MIN, max(sharesOf(base)))) return undefined
  return `${formatPercent(after)} of the candidate's messages had no reply, and ${formatPercent(before)} of the base's`
}
