/**
 * The search of the random case, as a state machine: `next(search, input, nowMs)` updates the state and returns requests.
 * It has no clock, I/O or promises, and its random numbers come from the seed, so the same inputs give the same
 * requests. perform-search.ts carries them out. The state is in search-state.ts, and `takeRun` learns from each run.
 *
 * The search draws schedules and runs them on the commit. Each signature that they show becomes a suspect:
 *
 *     sighted --> screen --the base shows it--> known --its sightings have doubled--> screen again
 *                   |
 *                   v
 *                 pairs --> known, or undecided once they are no longer worth their time
 *                   |
 *                   v
 *                  new --> shrinking (shrinking.ts)
 *
 * A *screen* is one run of the base on a schedule that has shown the failure. It clears most of what both sides have.
 * The commit's own failure chose that schedule, so the blame usually needs *pairs*: two fresh runs of one schedule, one
 * on each side. `attribute` decides from their counts. A failure of many runs gets several screens at once, and is also
 * weighed by all runs of the search (`isNewOverall`). Without a base, every failure is shrunk at once.
 *
 * Runs are scarce, so nothing is planned ahead. Only a few runs wait for the machine, and whenever one of them starts,
 * `chooseRuns` picks the most valuable next one. That is a *control* until the base has a usable run, and then:
 *
 * 1. The first tests of a crash, and those of whatever the commit shows far more often: crashes, and then the
 *    largest lead. The other tests take turns by kind, and together leave most runs to new schedules.
 * 2. Shrinking, worst first, and before those turns. Without a base it leaves a third of the runs to new schedules.
 * 3. The tests of logged errors. Nearly all are ordinary, so together they get a tenth of the runs, unless one stands out.
 * 4. A new schedule, until a failure is blamed or only the reserve of the budget is left.
 * 5. More pairs for a crash that is still undecided, and a test for one that was taken as known without any.
 *
 * The search ends when there is no work left, or with the budget. Once something is blamed, the check is decided: errors
 * are no longer tested, and schedules that still run are given up as soon as the other failures are settled.
 */
import { chooseRuns } from './choose-runs.ts'
import type { Outcome } from './runner.ts'
import { isBlamed, type Purpose, type Request, type Search, wantsRuns } from './search-state.ts'
import { isError, type Suspect } from './suspect.ts'
import { takeRun } from './take-run.ts'

export type Input =
  | { readonly kind: 'begin' }
  /** The machine had room for this run. */
  | { readonly kind: 'started'; readonly id: number }
  /** There is no outcome if the run was cancelled. */
  | { readonly kind: 'ended'; readonly id: number; readonly outcome: Outcome | undefined }
  /** The budget has ended, or the user has interrupted the search. */
  | { readonly kind: 'stop' }

/** `nowMs` counts from the start of the search. The search has ended when `search.open` is empty after a call. */
export function next(search: Search, input: Input, nowMs: number): Request[] {
  const clock = { nowMs, leftMs: search.plan.budgetMs - nowMs }
  const requests: Request[] = []
  if (input.kind === 'stop') search.isOver = true
  else if (input.kind === 'started') {
    const run = search.open.get(input.id)
    if (run !== undefined) run.startedMs ??= nowMs
  } else if (input.kind === 'ended')
    requests.push(...takeRun(search, input.id, input.outcome, clock))
  const isWaiting = ({ startedMs }: { startedMs: number | undefined }): boolean =>
    startedMs === undefined
  while (!search.isOver && [...search.open.values()].filter(isWaiting).length < search.waitingMax) {
    const orders = chooseRuns(search, clock)
    if (orders.length === 0) break
    requests.push(...orders)
  }
  if (search.isOver || !isDecided(search)) return requests
  search.isOver = true
  return [...requests, { kind: 'cancel' }]
}

/** Whether something is blamed, and no run that is still open can change the report on a failure. */
function isDecided(search: Search): boolean {
  const matters = (suspect: Suspect): boolean =>
    !isError(suspect) && suspect.weight?.status !== 'new'
  const isNeeded = ({ purpose }: { readonly purpose: Purpose }): boolean =>
    purpose.kind === 'shrink' ||
    (purpose.kind === 'screen' && purpose.suspects.some(matters)) ||
    (purpose.kind === 'pair' && matters(purpose.pair.suspect))
  const isShrinking = ({ shrinking }: Suspect): boolean => (shrinking?.runsLeft ?? 0) > 0
  return (
    isBlamed(search) &&
    ![...search.open.values()].some(isNeeded) &&
    ![...search.suspects.values()].some(isShrinking) &&
    ![...search.suspects.values()].some((one) => matters(one) && wantsRuns(search, one, false))
  )
}
