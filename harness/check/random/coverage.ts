/** What the drawn schedules have covered, and whether that is enough for a pass. */

import { inconclusive } from '../../../analysis/check/judge.ts'
import { endingOf } from '../../../analysis/check/random/judge-run.ts'
import type { Judgement, UnjudgedRuns } from '../../../analysis/check/result.ts'
import { asSentence } from '../../../analysis/documents/document.ts'
import { plural } from '../../../analysis/formatting/format.ts'
import type { RunFinding } from '../../../analysis/judgement/findings/assess-run.ts'
import { commonFindings } from '../../../analysis/judgement/findings/common-findings.ts'
import type { Outcome } from './runner.ts'

export type Coverage = {
  /** The runs that were judged in full. */
  judged: number
  /** The runs that a crash or a flood has ended early. */
  ended: number
  /** Why each of the other finished runs was not judged. */
  readonly doubts: Judgement[]
  /** A description for each run in which a running member was removed without a fault. */
  readonly removals: string[]
  /** The findings that deny a ✓, for each finished run. */
  readonly denying: (readonly RunFinding[])[]
  readonly exercised: Record<string, number>
  readonly features: Record<string, number>
  /** How many steps had no effect, and the first of them in words. */
  readonly skipped: { steps: number; first: string | undefined }
  /** How long the schedules took, and how long those had run that the end of the search cut short. */
  readonly timesMs: Record<'finished' | 'cut', number[]>
}

/** A pass needs this share of the runs to be judged, in full or until a failure ended them. */
const JUDGED_SHARE_MIN = 0.25
const BROKEN_SHARE_MAX = 0.1
/** Fewer schedules are likely to miss a failure that one in ten of them shows. */
const JUDGED_MIN = 20
/** One removal among many runs may be a stall of the machine that was too short to notice. */
const REMOVALS_MIN = 2
/** A run has stalled if it takes longer than both. */
const STALLED = { ms: 30_000, factor: 4 }

export function newCoverage(): Coverage {
  return {
    judged: 0,
    ended: 0,
    doubts: [],
    removals: [],
    denying: [],
    exercised: {},
    features: {},
    skipped: { steps: 0, first: undefined },
    timesMs: { finished: [], cut: [] },
  }
}

/** `tookMs` is undefined if the run's start was not seen. */
export function cover(
  coverage: Coverage,
  outcome: Outcome | undefined,
  tookMs: number | undefined,
): void {
  if (tookMs !== undefined) coverage.timesMs[outcome ? 'finished' : 'cut'].push(tookMs)
  if (outcome === undefined) return
  const { doubt, removal, exercised, schedule, skipped = [] } = outcome
  if (doubt !== undefined) coverage.doubts.push(doubt)
  else coverage[endingOf(outcome) ? 'ended' : 'judged']++
  if (removal !== undefined) coverage.removals.push(removal)
  coverage.denying.push(outcome.denying ?? [])
  for (const name of exercised) coverage.exercised[name] = (coverage.exercised[name] ?? 0) + 1
  if (doubt?.reason === 'not-formed') return
  for (const name of Object.keys(schedule.features))
    coverage.features[name] = (coverage.features[name] ?? 0) + 1
  coverage.skipped.steps += skipped.length
  coverage.skipped.first ??= skipped[0]
}

/** The schedules that were drawn and started. */
export function schedulesOf({ judged, ended, doubts, timesMs }: Coverage): number {
  return judged + ended + doubts.length + timesMs.cut.length
}

/** The schedules that were not judged in full, by cause. */
export function unjudgedOf({ ended, doubts, timesMs }: Coverage): UnjudgedRuns {
  const cpuShortage = doubts.filter(({ reason }) => reason === 'cpu-shortage').length
  const incomplete = doubts.length - cpuShortage
  return { failed: ended, cpuShortage, incomplete, outOfTime: timesMs.cut.length }
}

/** Why the case is inconclusive. */
export function doubtAbout(coverage: Coverage): Judgement | undefined {
  const { judged, ended, doubts, timesMs } = coverage
  const schedules = schedulesOf(coverage)
  if (judged + ended >= Math.max(1, JUDGED_SHARE_MIN * schedules)) return undefined
  const [commonest = []] = [...Map.groupBy(doubts, ({ reason }) => reason).values()].sort(
    (a, b) => b.length - a.length,
  )
  const cause =
    (commonest.length > timesMs.cut.length && commonest[0]) ||
    inconclusive('incomplete', 'the others did not end within the --budget')
  return {
    ...cause,
    observed: `only ${judged} of ${plural(schedules, 'run')} could be judged in full: ${cause.observed}`,
  }
}

/**
 * Why a pass has no ✓. Runs that fail slowly, or that never get going, must not leave one to the others. `replays` is the
 * number of runs of a given schedule, all of whose steps must then have been performed.
 */
export function caveatOf(coverage: Coverage, replays: number | undefined): string | undefined {
  const { judged, ended, doubts, removals, timesMs, skipped } = coverage
  if (removals.length >= Math.min(REMOVALS_MIN, replays ?? REMOVALS_MIN))
    return `In ${plural(removals.length, 'random run')}, a running member was removed although no fault explains it: ${removals[0]}. Look for a member that freezes or keeps a wrong member list`
  const [finding] = commonFindings(coverage.denying)
  if (finding !== undefined) return asSentence(finding.message)
  const stalled = stalledRuns(timesMs)
  if (stalled > 0)
    return `${plural(stalled, 'random run')} still waited for a deadline when the --budget ended`
  const broken = doubts.filter(({ reason }) => reason !== 'cpu-shortage')
  if (broken.length > BROKEN_SHARE_MAX * (judged + ended))
    return `${plural(broken.length, 'random run')} could not be judged: ${broken[0]?.observed}`
  if (replays !== undefined && skipped.first !== undefined)
    return `The schedule was not performed in full: ${skipped.first}`
  // A search needs complete runs. A replay has made its point also in a run that a failure has ended.
  const hasEnoughRuns = replays === undefined ? judged >= JUDGED_MIN : judged + ended >= replays
  if (hasEnoughRuns) return undefined
  const cause = ended > 0 ? `, because failures ended ${ended} early` : ' within the --budget'
  const runs = judged === 0 ? 'No random run' : `Only ${plural(judged, 'random run')}`
  return `${runs} could be judged in full${cause}`
}

/** The runs that the end of the search cut short after they had taken far longer than the median run. */
function stalledRuns({ finished, cut }: Coverage['timesMs']): number {
  const medianMs = finished.toSorted((a, b) => a - b)[Math.floor(finished.length / 2)] ?? 0
  return cut.filter((ms) => ms > Math.max(STALLED.ms, STALLED.factor * medianMs)).length
}
