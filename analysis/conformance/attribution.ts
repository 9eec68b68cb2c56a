/** Decides whether a case's failure is new, from its runs at a commit and at the commit's base. */
import { mayBeRenamed } from '../metrics/flaws/signature.ts'
import { fisherP, type Proportion } from '../statistics/fisher.ts'
import type { Attribution, Judgement } from './result.ts'

type Runs = readonly Pick<Judgement, 'result' | 'signature'>[]

export type Attributed = {
  /** Undefined if there is nothing to report. Until `runsWanted` is undefined, it is provisional. */
  readonly attribution: Attribution | undefined
  /** The runs that each side needs before the next look. */
  readonly runsWanted: number | undefined
}

/** Per look. Fisher's test is conservative, so a flaky case is blamed in well under 1 % of checks, over all looks. */
const ALPHA = 0.005
const RUNS = { blame: 6, unrepeated: 12, max: 24 }

/** `firstRuns` is the number of runs per side before any repeat. Inconclusive runs are not counted. */
export function attribute(runs: Runs, ofBase: Runs, firstRuns = 1): Attributed {
  const baseRuns = renamed(
    ofBase,
    runs.flatMap(({ signature }) => signature ?? []),
  )
  const tried = Math.min(runs.length, baseRuns.length)
  const compare = (signature?: string) => {
    const [commit, base] = [countOf(runs, signature), countOf(baseRuns, signature)]
    return { signature: signature ?? null, commit, base, p: fisherP(commit, base) }
  }
  const all = compare()
  const answer = (
    status: Attribution['status'],
    { p: _, ...counts } = all,
    runsWanted?: number,
  ) => ({
    attribution: { status, ...counts },
    runsWanted,
  })
  if (all.commit.failed === 0) {
    if (fisherP(all.base, all.commit) <= ALPHA) return answer('fixed')
    const mayBeFixed =
      all.commit.runs > 0 && all.base.failed > 0 && all.base.failed === all.base.runs
    return {
      attribution: undefined,
      runsWanted: mayBeFixed && tried < RUNS.blame ? RUNS.blame : undefined,
    }
  }
  const failures = runs.filter(({ result }) => result === 'failed')
  const kinds = [...new Set(failures.map(({ signature }) => signature))]
    .map(compare)
    .sort((a, b) => a.p - b.p)
  // One bug can fail in several ways, each of them too rare to be blamed alone.
  const blamed = [...kinds, all].find(({ p }) => p <= ALPHA)
  if (blamed !== undefined) return answer('new', blamed)
  const isLast =
    tried >= Math.max(RUNS.max, 4 * firstRuns) || (tried >= RUNS.blame && all.base.runs === 0)
  const unknown = kinds.filter(
    ({ commit, base }) =>
      base.failed === 0 || !(isLast || (tried >= RUNS.blame && commit.failed <= base.failed)),
  )
  // A rename is only a guess, so it excuses the commit and does not clear it.
  const guess = kinds.find(({ signature }) => countOf(ofBase, signature ?? undefined).failed === 0)
  if (unknown.length === 0) return answer(guess ? 'flaky' : 'known', guess ?? kinds[0])
  const open = unknown.find(
    ({ commit, base }) =>
      commit.failed > 1 || Math.min(commit.runs, base.runs) < RUNS.unrepeated || tried <= firstRuns,
  )
  if (open === undefined) return answer('flaky', unknown[0])
  return answer('inconclusive', open, isLast ? undefined : Math.max(RUNS.blame, 2 * tried))
}

/** A failure that only the base has takes the commit's signature, if it may be the same bug under an earlier name. */
function renamed(baseRuns: Runs, signatures: readonly string[]): Runs {
  return baseRuns.map(({ result, signature: own }) => {
    const isGone = own !== undefined && !signatures.includes(own)
    return { result, signature: signatures.find((one) => isGone && mayBeRenamed(own, one)) ?? own }
  })
}

/** Without a signature, every failure counts. */
function countOf(runs: Runs, signature: string | undefined): Proportion {
  const decided = runs.filter(({ result }) => result !== 'inconclusive')
  const failed = decided.filter(
    (run) => run.result === 'failed' && (signature === undefined || run.signature === signature),
  )
  return { runs: decided.length, failed: failed.length }
}
