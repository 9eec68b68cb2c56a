/** Compares an answer of `explain --json` with the faults that were planted. */
import type { Truth } from './collect.ts'
import { FAULTS, UNUSED_ADDRESS } from './faults.ts'
import { addressOf, nameOf } from './plan.ts'

type Finding = {
  readonly member?: string | null
  readonly aliases?: readonly string[]
  readonly cause: string
  readonly isCertain: boolean
}

export type Answer = { readonly status: string; readonly findings: readonly Finding[] }

/** From best to worst. A run with two faults gets the worse outcome. */
export const OUTCOMES = [
  'not observable',
  'right cause',
  'symptom only',
  'inconclusive',
  'wrong cause',
  'member missed',
  'false all-clear',
  'false alarm',
  'innocent blamed',
] as const
type Outcome = (typeof OUTCOMES)[number]

export type Judgement = {
  readonly outcome: Outcome
  /** Entries for the confusion table, one per planted fault. */
  readonly entries: readonly { readonly planted: string; readonly diagnosed: string }[]
}

type Planted = Pick<Truth['faults'][number], 'name' | 'victim' | 'partner' | 'missedObserver'>

/** `isObserverOnly`: the answer is based on the observer's log or capture alone. */
export function judge(
  planted: readonly Planted[],
  answer: Answer,
  isObserverOnly: boolean,
): Judgement {
  const faults = planted.filter(({ name }) => FAULTS[name].causes.length > 0)
  if (faults.length === 0) {
    const outcomes: Record<string, Outcome> = { healthy: 'right cause', problems: 'false alarm' }
    const diagnosed = answer.findings[0]?.cause ?? answer.status
    return {
      outcome: outcomes[answer.status] ?? 'inconclusive',
      entries: [{ planted: planted[0]?.name ?? 'none', diagnosed }],
    }
  }
  const results = faults.map((fault) => ({ fault, ...judgeFault(fault, answer, isObserverOnly) }))
  const blamesInnocent = answer.findings.some(
    (finding) =>
      finding.isCertain && finding.member && !faults.some((fault) => concerns(finding, fault)),
  )
  const worst = Math.max(...results.map(({ outcome }) => OUTCOMES.indexOf(outcome)))
  return {
    outcome: blamesInnocent ? 'innocent blamed' : (OUTCOMES[worst] as Outcome),
    entries: results.map(({ fault, diagnosed }) => ({ planted: fault.name, diagnosed })),
  }
}

function judgeFault(
  fault: Planted,
  { status, findings }: Answer,
  isObserverOnly: boolean,
): { outcome: Outcome; diagnosed: string } {
  const { causes, symptoms = [] } = FAULTS[fault.name]
  const named = findings.filter((finding) => concerns(finding, fault)).map(({ cause }) => cause)
  // Listing several causes earns nothing: one false cause makes the answer wrong.
  const wrong = named.find((cause) => ![...causes, ...symptoms, 'unknown'].includes(cause))
  if (wrong !== undefined) return { outcome: 'wrong cause', diagnosed: wrong }
  const right = named.find((cause) => causes.includes(cause))
  if (right !== undefined) return { outcome: 'right cause', diagnosed: right }
  if (named[0] !== undefined) return { outcome: 'symptom only', diagnosed: named[0] }
  if (isObserverOnly && fault.missedObserver) {
    return { outcome: 'not observable', diagnosed: 'not observable' }
  }
  if (status === 'problems') return { outcome: 'member missed', diagnosed: 'missed' }
  return { outcome: status === 'healthy' ? 'false all-clear' : 'inconclusive', diagnosed: status }
}

function concerns({ member, aliases = [], cause }: Finding, fault: Planted): boolean {
  const { involves, causes } = FAULTS[fault.name]
  // Neither side of a partition is the faulty one.
  if ((involves === 'cluster' || fault.name === 'partition') && causes.includes(cause)) return true
  const members = involves === 'partner' ? [fault.victim, fault.partner] : [fault.victim]
  const identities = members.flatMap((number) => [nameOf(number), addressOf(number)])
  if (fault.name === 'wrong-address') identities.push(UNUSED_ADDRESS)
  return [member ?? '', ...aliases].some((name) => identities.includes(name.replace(/:\d+$/, '')))
}
