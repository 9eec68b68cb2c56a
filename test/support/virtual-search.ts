/** Drives the search's state machine on virtual time, with runs that a list of planted bugs decides. */
import { seededRandom } from '../../agent/runtime/random.ts'
import { inconclusive } from '../../analysis/check/judge.ts'
import { reportedSuspects } from '../../harness/check/random/random-case.ts'
import { next } from '../../harness/check/random/search.ts'
import { newSearch } from '../../harness/check/random/search-state.ts'
import { statusOf } from '../../harness/check/random/suspect.ts'
import { REPERTOIRE } from './random-schedules.ts'

const RUN_MS = 8000
const KINDS = { exited: 'exit', thread: 'thread-crash', race: 'race', error: 'logged-error' }

/**
 * A side is a list of `[signature, condition, rate]`. The signature's label gives its kind, and a crash has a stack if
 * it names a function. `no calls` ignores that load, `unformed` forms no cluster, and `unjudged` is short of CPU.
 * `width` runs are made at once, and `runMs` has their mean length by side.
 */
export function virtualSearch(commit, base, options = {}) {
  const { seed = 1, budgetMs = 180_000, width = 8, replay, callNames, lastDamage } = options
  const repertoire = { ...REPERTOIRE, ...options.repertoire }
  const sideOf = (bugs) => bugs && { bugs, run: {}, repertoire, callNames }
  const plan = { commit: sideOf(commit), base: sideOf(base), seed, budgetMs, replay }
  const search = newSearch(plan, 2)
  const random = seededRandom(seed, 7)
  const [requests, waiting, running] = [[], [], []]
  let [nowMs, isCancelled] = [0, false]
  const feed = (input) => {
    const added = next(search, input, nowMs)
    requests.push(...added)
    waiting.push(...added.filter(({ kind }) => kind === 'run'))
    isCancelled ||= added.some(({ kind }) => kind === 'cancel')
  }
  feed({ kind: 'begin' })
  while (search.open.size > 0 && !isCancelled) {
    while (running.length < width && waiting.length > 0) {
      const order = waiting.shift()
      running.push({
        order,
        endsMs: nowMs + (options.runMs?.[order.side] ?? RUN_MS) * (0.5 + random()),
      })
      feed({ kind: 'started', id: order.id })
    }
    const { order, endsMs } = running.sort((one, other) => one.endsMs - other.endsMs).shift()
    if (endsMs > budgetMs) break
    nowMs = endsMs
    const outcome = outcomeOf(order, plan[order.side].bugs, random, options.durationS)
    feed({
      kind: 'ended',
      id: order.id,
      outcome: { ...outcome, lastDamage: lastDamage?.(order.schedule) },
    })
  }
  feed({ kind: 'stop' })
  for (const id of [...search.open.keys()]) feed({ kind: 'ended', id, outcome: undefined })
  const statusesOf = (suspects) =>
    Object.fromEntries([...suspects].map((one) => [one.failure.signature, statusOf(one)]))
  return {
    search,
    requests,
    runs: requests.filter(({ kind }) => kind === 'run'),
    tookMs: nowMs,
    statuses: statusesOf(search.suspects.values()),
    reported: statusesOf(reportedSuspects(search)),
  }
}

function outcomeOf({ id, schedule }, bugs, random, durationS = RUN_MS / 1000) {
  const shown = bugs
    .filter(([, isMet, rate = 1]) => isMet(schedule) && random() < rate)
    .map(([signature]) => signature)
  const found = shown
    .filter(
      (signature) => !signature.startsWith('no ') && !['unformed', 'unjudged'].includes(signature),
    )
    .map((signature) => ({
      signature,
      kind: KINDS[signature.split(':')[0]] ?? 'violation',
      hasStack: signature.includes(' in '),
    }))
  const isLogged = ({ kind }) => kind === 'logged-error'
  return {
    schedule,
    record: { id: `run${id}`, durationS },
    hasFormed: !shown.includes('unformed'),
    ...(shown.includes('unjudged') && { doubt: inconclusive('cpu-shortage', 'short of CPU') }),
    bySignature: new Map(found.map((one) => [one.signature, one])),
    failures: found.filter((one) => !isLogged(one)),
    errors: found
      .filter(isLogged)
      .map(({ signature }) => ({ signature: signature.replace('error: ', ''), count: 1 })),
    exercised: schedule.steps
      .map(({ kind }) => kind)
      .filter((kind) => !shown.includes(`no ${kind}`)),
  }
}
