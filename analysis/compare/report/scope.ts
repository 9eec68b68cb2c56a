/** What a comparison measured, and what it did not. That is no warning, so it has no mark, and the summary gives it one line. */

import { namesOf, reachOf } from '../../cost/judgement/describe-coverage.ts'
import { formatDuration, listed, plural } from '../../formatting/format.ts'
import { EARLY_ACK_NOTE } from '../../metrics/latency/early-ack.ts'
import type { Comparison } from '../../records/comparison.ts'
import type { Cost } from '../../records/cost.ts'
import { isCostAlone } from '../judgement/comparison.ts'
import { isOnlyTimed, withoutTimedCode } from '../judgement/counted-stage.ts'
import { IDLE_NOTE } from './comparison-verdict.ts'

const LINE_CHARS_MAX = 78

const CAUSES_OF_LOWER_RTT = {
  awake: 'other traffic keeps the CPUs awake',
  realtime: 'members have real-time priority',
} as const
const UNRUN_PREFIXES = {
  function: '',
  statement: 'a statement in ',
  'error-return': 'an error return in ',
} as const

/** The stages that ran, for the title. Empty if none did. */
export function stagesText(comparison: Comparison): string {
  const { isStored, isIdentical, cost, metrics, isTraced } = comparison
  if (isStored) return 'stored results'
  if (isIdentical) return ''
  const isTimed = metrics.some(({ base, candidate }) => base.runs + candidate.runs > 0)
  return [cost && 'counted', isTimed && 'timed', isTraced && 'traced'].filter(Boolean).join(', ')
}

/** Sentences, of which the most specific to the commit comes first. */
export function scopeOf(comparison: Comparison): string[] {
  const { isIdentical, reason, unjudged = [], isIdle, isAckedEarly, cost } = comparison
  if (isIdentical || reason !== undefined) return []
  return [
    ...(isAckedEarly && !cost ? [EARLY_ACK_NOTE] : []),
    ...(cost ? coverageOf(cost, comparison) : []),
    ...(cost?.unjudged ?? []).map((text) => `Not judged: ${text}.`),
    ...(unjudged.length > 0 ? [`Add --all to judge ${listed(unjudged)}.`] : []),
    ...(unjudged.length === 0 && isIdle ? [`${IDLE_NOTE}.`] : []),
  ]
}

/** The default workload, which a user who passed no flag may not know. Empty for any other. */
export function workloadText(comparison: Comparison): string {
  const { steadyMembers, steadyDurationS, reason, failures } = comparison
  if (steadyMembers === undefined || reason !== undefined || failures) return ''
  const duration = steadyDurationS
    ? ` for ${Math.max(1, Math.round(steadyDurationS))} s per run`
    : ''
  return `Timed${duration} in healthy clusters of ${plural(steadyMembers, 'member')}, with no faults or added load.`
}

/** Why a reader who remembers the RTT of `run` finds a lower one here. Empty if they do not. */
export function lowerRttText({ lowerThanRun }: Comparison): string {
  if (lowerThanRun === undefined) return ''
  const causes = lowerThanRun.because.map((cause) => CAUSES_OF_LOWER_RTT[cause])
  return `RTT is below run's ${formatDuration(lowerThanRun.runP50S)}, because ${listed(causes)}.`
}

function coverageOf(cost: Cost, comparison: Comparison): string[] {
  const { changed = [] } = cost
  if (comparison.flaws?.some(({ kind }) => kind === 'cost-unreached')) return []
  const isTimed = !isCostAlone(comparison)
  const { notRun } = reachOf(isTimed ? withoutTimedCode(cost) : cost)
  const onlyTimed = isTimed ? changed.filter(isOnlyTimed) : []
  const uncounted = changed.some(({ ran }) => ran) ? [] : changed
  const groups = [
    ['Timed, but not counted: ', onlyTimed],
    [`Not run: ${UNRUN_PREFIXES[notRun[0]?.kind ?? 'function']}`, notRun],
    ['Run only at start-up: ', uncounted.filter(({ because }) => because === 'start-up')],
    ['Not in the member: ', uncounted.filter(({ because }) => because === 'absent')],
  ] as const
  return groups.flatMap(([start, functions]) =>
    functions.length > 0 ? lineOf(start, functions) : [],
  )
}

/** Names the first function. Its receiver and its folder are left out if the line would not fit a terminal. */
function lineOf(start: string, functions: Parameters<typeof namesOf>[0]): string {
  const line = `${start}${namesOf(functions, 1)}.`
  if (line.length <= LINE_CHARS_MAX) return line
  const bare = functions.map((one) => ({
    ...one,
    name: one.name.split(/\.|::/).at(-1) ?? one.name,
    file: one.file.split('/').at(-1) ?? one.file,
  }))
  return `${start}${namesOf(bare, 1)}.`
}
