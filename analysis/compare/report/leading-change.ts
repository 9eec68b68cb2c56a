/** Chooses the one change outside the primary metrics that a comparison's headline names. */

import type { Change, Comparison } from '../../records/comparison.ts'
import { leaningOf } from '../metrics/leaning.ts'
import { caveatsOf } from './caveats.ts'
import { secondaryChanges } from './change-summary.ts'

export type LeadingChange = {
  readonly change: Change
  /** Nothing more important is established, so the headline starts with this change. */
  readonly isFirst: boolean
}

/** Metrics of what the cluster does, as opposed to what it costs. */
const BEHAVIOUR = /^(?:detection|falsePositives|probes)\.|^updates\.(?:missed|incomplete)$/

export function leadingChange(comparison: Comparison): LeadingChange | undefined {
  const { verdict, changes, metrics, failures } = comparison
  if (hasOneProgram(comparison)) return undefined
  const ranked = secondaryChanges(changes, metrics).toSorted((a, b) => rankOf(a) - rankOf(b))
  const primary = metrics.filter(({ role }) => role === 'primary')
  const hasChanged = [{ verdict }, ...primary].some(
    (one) => one.verdict === 'regression' || one.verdict === 'improvement',
  )
  const worse = ranked.find((change) => change.verdict === 'regression')
  // Another statistic would only repeat a regression, whereas a function or system call explains it.
  if (verdict === 'regression') return causeAmong(ranked, 'regression')
  if (worse) return { change: worse, isFirst: !hasChanged && !failures?.candidate.failed }
  // A saving is no headline while the candidate may be slower, or may be doing less work.
  const isDoubtful =
    failures !== undefined ||
    caveatsOf(comparison).length > 0 ||
    comparison.reason !== undefined ||
    comparison.sections?.some((section) => section.verdict === 'inconclusive') ||
    primary.some((metric) => metric.verdict === 'inconclusive' && leaningOf(metric) === 'worse')
  if (isDoubtful) return undefined
  if (hasChanged) return causeAmong(ranked, 'improvement')
  return ranked[0] && { change: ranked[0], isFirst: true }
}

/** Whether both sides ran one program, so that any difference is chance. */
function hasOneProgram({ isSelf, flaws = [] }: Comparison): boolean {
  return isSelf === true || flaws.some(({ kind }) => kind === 'identical-programs')
}

/** Behaviour matters more than cost, and a function says most about a cost. Changes of one kind are sorted by size. */
function rankOf({ kind, name }: Change): number {
  if (kind === 'metric' && BEHAVIOUR.test(name)) return 0
  return kind === 'function' ? 1 : 2
}

function causeAmong(
  changes: readonly Change[],
  verdict: Change['verdict'],
): LeadingChange | undefined {
  const ofKind = (kind: Change['kind']) =>
    changes.find((one) => one.kind === kind && one.verdict === verdict)
  const change = ofKind('function') ?? ofKind('syscall')
  return change && { change, isFirst: false }
}
