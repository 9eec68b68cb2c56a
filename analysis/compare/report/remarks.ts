/**
 * Sorts what a comparison noticed beside its rows. The summary has its warnings and one line of scope, and repeats nothing
 * that the headline says. The rest of the scope and the limits of the method are in the details.
 */

import {
  asideOf,
  asSentence,
  type Block,
  type Part,
  part,
  presentOf,
  warningsOf,
} from '../../documents/document.ts'
import { asideWithAdvice, splitGrants } from '../../documents/notes.ts'
import { candidateExitsAtStart } from '../../judgement/failures/failed-runs.ts'
import { assumptionsText } from '../../metrics/latency/rtt-assumptions.ts'
import type { Comparison, ComparisonDecision } from '../../records/comparison.ts'
import { CAPTURE_KINDS } from '../../records/findings/capture-kinds.ts'
import { displayOf, type Finding, kindOf } from '../../records/findings/finding.ts'
import { isBesideThePoint } from '../judgement/without-rtt.ts'
import { caveatsOf } from './caveats.ts'
import { notesText } from './change-summary.ts'
import { fewRunsStatement } from './few-runs.ts'
import { lowerRttText, scopeOf, workloadText } from './scope.ts'

type Remarks = { readonly summary: readonly Block[]; readonly details: Part | undefined }

export function remarksOf(comparison: Comparison, decision: ComparisonDecision): Remarks {
  const { mark, sentence, details = [] } = decision
  const { warnings: stored, failures } = comparison
  const caveats = caveatsOf(comparison)
  const isInHeadline = ({ code, message }: Finding): boolean =>
    (code === 'too-few-runs' && fewRunsStatement(comparison) !== undefined) ||
    [sentence, ...details].some((text) => text.includes(message))
  // Counts, failures and traced changes give their answer with any number of blocks.
  const isRefuted = ({ code }: Finding): boolean => code === 'too-few-runs' && mark !== 'attention'
  const findings = [
    ...caveats,
    ...stored.filter((one) => !caveats.some(({ message }) => message === one.message)),
  ].filter((one) => !isInHeadline(one) && !isRefuted(one))
  const changesDefault = comparison.flaws?.some(({ kind }) => kind === 'default-changed')
  const onlyCandidateExits = failures?.base.failed === 0 && candidateExitsAtStart(failures)
  const placeOf = (finding: Finding): 'warning' | 'scope' | 'limit' => {
    // More counting could not undo a regression that the timings have shown.
    if (finding.code === 'cost-undecided' && mark === 'bad') return 'limit'
    if (caveats.includes(finding)) return 'warning'
    // The headline has quoted the exit that all of these runs share.
    if (onlyCandidateExits && finding.code === 'run-failed') return 'limit'
    // The settings differ because of the commit, and its caveat says so.
    if (changesDefault && finding.code.startsWith('different-settings-')) return 'limit'
    // A tool that could not name a function matters only if there is something to explain.
    if (Object.hasOwn(CAPTURE_KINDS, kindOf(finding.code)) && mark === 'good') return 'limit'
    // Another tool's files do not say how they were measured.
    if (finding.code === 'drift-not-excluded' && comparison.metrics[0]?.series) return 'limit'
    // Members that probe slowly have no p99, and the user did not ask for one.
    if (finding.code === 'primary-not-measured' && lacksOnlyBounded(comparison)) return 'limit'
    if (isBesideThePoint(finding, comparison.rttPreventedBy)) return 'limit'
    const display = displayOf(finding)
    // The intervals allow for a busy machine, and starved runs were repeated. So it matters only if there is no answer.
    if (display === 'machine' || finding.code === 'short-of-cpu')
      return mark === 'attention' ? 'warning' : 'limit'
    return display
  }
  const { warning = [], scope = [], limit = [] } = Object.groupBy(findings, placeOf)
  const ofFindings = scope.map(({ message }) => `${asSentence(message)}.`)
  // Beside a regression, only a missing explanation is worth the line.
  const lines = [...ofFindings, ...scopeOf(comparison)]
  // How a table was read comes first, and must not displace the names of removed benchmarks.
  const count =
    1 + scope.filter(({ code }) => ['table-layout', 'rows-pooled'].includes(code)).length
  const shown = (mark === 'bad' ? ofFindings : lines).slice(0, count)
  const [first = '', ...others] = shown
  const asides = [
    `${workloadText(comparison)} ${first}`.trim(),
    ...others,
    lowerRttText(comparison),
  ]
  return {
    summary: presentOf([
      asideOf(mark === 'bad' ? '' : notesText(comparison, sentence)),
      ...asides.map(asideOf),
      ...remedyBlocks(scope.slice(0, shown.length), warning),
      warningsOf(warning),
    ]),
    details: part('detail', 'limits', 'Scope and limits', [
      ...lines.slice(shown.length).map(asideOf),
      ...scope.flatMap(({ advice }) => asideWithAdvice('', advice)),
      ...limit.flatMap(({ message, advice }) => asideWithAdvice(`${asSentence(message)}.`, advice)),
      asideOf(assumptionsText(comparison)),
    ]),
  }
}

/** If the machine refused an instrument, the lines that allow it, unless a warning has them. */
function remedyBlocks(scope: readonly Finding[], warnings: readonly Finding[]): Block[] {
  const grantsRights = ({ advice }: Finding): boolean => splitGrants(advice ?? '').grants.length > 0
  const refused = warnings.some(grantsRights) ? undefined : scope.find(grantsRights)
  return refused === undefined ? [] : asideWithAdvice('', refused.advice)
}

function lacksOnlyBounded({ options: { primary, bounded = [] }, metrics }: Comparison): boolean {
  return primary.every((id) => bounded.includes(id) || metrics.some(({ metric }) => metric === id))
}
