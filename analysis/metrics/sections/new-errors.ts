/** Finds the errors that more of the candidate's runs log. Errors under faults are ordinary, so only a difference counts. */
import type { MemberError } from '../../records/member-errors.ts'
import { fisherP } from '../../statistics/fisher.ts'
import type { Stage } from './checks.ts'
import type { Blocks } from './judge-metrics.ts'

/** How many runs of each side had an event, in the stage or stages that show the difference best. */
export type Excess = {
  readonly stage: Stage
  readonly base: number
  readonly candidate: number
  readonly runs: number
  /** Fisher's one-sided p-value. */
  readonly p: number
}

export type NewError = Excess & Pick<MemberError, 'signature'>
type Logged = { readonly errors?: readonly MemberError[] }
type Stages<Run = Logged> = ReadonlyMap<Stage, Readonly<Record<keyof Blocks, readonly Run[]>>>

/** Tests each stage and all stages together, because an event may need a crash or a load, or be rare everywhere. */
export function excessOf<Run>(stages: Stages<Run>, hasEvent: (record: Run) => boolean): Excess {
  const counts = [...stages].map(([stage, { base, candidate }]) => ({
    stage,
    base: base.filter(hasEvent).length,
    candidate: candidate.filter(hasEvent).length,
    runs: candidate.length,
  }))
  const total = (key: 'base' | 'candidate' | 'runs'): number =>
    counts.reduce((sum, one) => sum + one[key], 0)
  const { stage = 'steady' } = counts.toSorted((a, b) => b.candidate - a.candidate)[0] ?? {}
  return [
    { stage, base: total('base'), candidate: total('candidate'), runs: total('runs') },
    ...counts,
  ]
    .map((one) => {
      const { runs, base, candidate } = one
      return { ...one, p: fisherP({ runs, failed: candidate }, { runs, failed: base }) }
    })
    .reduce((best, one) => (one.p < best.p ? one : best))
}

/** The candidate's signatures, most significant excess first. One that replaces a vanished signature is left out. */
export function newErrors(stages: Stages): NewError[] {
  const [before, after] = [errorsIn(stages, 'base'), errorsIn(stages, 'candidate')]
  const vanished = [...before].filter(([signature]) => !after.has(signature))
  const added = [...after].filter(([signature]) => !before.has(signature))
  const pairs = added
    .flatMap(([to, now]) => vanished.map(([from, earlier]) => ({ from, to, now, earlier })))
    .filter(
      ({ from, to, now, earlier }) =>
        isAsFrequent(now, earlier) &&
        (now[0]?.level === earlier[0]?.level || sharedWords(from, to) > 1),
    )
    .sort((a, b) => sharedWords(b.from, b.to) - sharedWords(a.from, a.to))
  const paired = new Set<string>()
  for (const { from, to } of pairs)
    if (!paired.has(from) && !paired.has(to)) paired.add(from).add(to)
  return [...after]
    .filter(([signature]) => !paired.has(signature))
    .map(([signature]) => ({
      signature,
      ...excessOf(stages, ({ errors = [] }) => errors.some((one) => one.signature === signature)),
    }))
    .sort((a, b) => a.p - b.p)
}

/** By signature, one entry for each run that has it. Output with neither a level nor an error's wording is no error. */
function errorsIn(stages: Stages, side: keyof Blocks): Map<string, MemberError[]> {
  const errors = [...stages.values()].flatMap((blocks) =>
    blocks[side].flatMap((run) => run.errors ?? []),
  )
  return Map.groupBy(
    errors.filter(({ level }) => level !== 'unknown'),
    ({ signature }) => signature,
  )
}

/** A reworded message occurs in about as many runs, and about as often in each. */
function isAsFrequent(one: readonly MemberError[], other: readonly MemberError[]): boolean {
  const lines = (errors: readonly MemberError[]): number =>
    errors.reduce((sum, { count }) => sum + count, 0)
  const isWithin = (factor: number, a: number, b: number): boolean =>
    a <= factor * b && b <= factor * a
  return isWithin(2, one.length, other.length) && isWithin(3, lines(one), lines(other))
}

function sharedWords(one: string, other: string): number {
  const [words, others] = [one, other].map((text) => new Set(text.toLowerCase().match(/\p{L}+/gu)))
  return [...(words ?? [])].filter((word) => others?.has(word)).length
}
