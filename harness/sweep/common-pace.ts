/**
 * The pace of a sweep's rollouts. A single rollout is faster in a larger cluster, but a trend needs runs that differ only in
 * their size. What gossip carries depends on the subject's messages, so a pilot run of a few seconds finds it out.
 */
import { carriedEveryMs } from '../../analysis/metrics/capacity/pace.ts'
import { REPLACED_MIN } from '../../analysis/metrics/catalogue.ts'
import { temporaryFolder } from '../machine/files/temporary-folder.ts'
import { type Context, runPlan } from '../measurements/experiment/engine.ts'
import type { Executor } from '../measurements/experiment/executors.ts'
import type { Trial, TrialOptions } from '../measurements/experiment/trial.ts'
import { defaultEveryMs } from '../run/scenarios/peer-scenarios.ts'
import { churn } from '../run/scenarios/restarts.ts'

type Point = {
  readonly side: string
  readonly settings: Readonly<Record<string, string>>
  readonly options: TrialOptions
}
type Rollout = Pick<
  TrialOptions,
  'peers' | 'scenario' | 'scenarioOptions' | 'durationMs' | 'untilRest'
>

/** Two replacements, in a cluster that forms quickly. At its size, the logarithm in every retransmit limit is close to 3. */
const PILOT = {
  peers: 900,
  nodes: 1,
  scenarioOptions: { every: 100, awayFor: 0 },
  durationMs: 200,
  warmupMs: 0,
  updates: undefined,
  weather: undefined,
} as const
const PILOT_MAGNITUDE = 3
/** The load at the largest size. */
const LOAD = 0.7
/** A rollout makes the member list grow, because departed peers stay in it for a while. */
const GROWTH = 1.1
/** At most this share of the smallest cluster is away at once. */
const AWAY_SHARE_MAX = 0.2

/** The `--every` for all points that `atPace` applies to. Undefined if they have one size, or the pilot was interrupted. */
export async function commonPace(
  points: readonly Point[],
  context: Context & { readonly executor: Executor },
): Promise<number | undefined> {
  const rollouts = points.filter(({ options }) => lacksPace(options))
  const sizes = rollouts.map(({ options }) => options.peers ?? 0)
  if (new Set(sizes).size < 2) return undefined
  const [smallest, largest] = [Math.min(...sizes), Math.max(...sizes)]
  const capacities = await pilotCapacities(rollouts, context)
  if (context.signal.aborted) return undefined

  const scale = PILOT_MAGNITUDE / Math.ceil(Math.log10(GROWTH * (largest + 2)))
  // If no pilot worked, the runs will report why. They get the slowest default.
  const carriedMs =
    capacities.length > 0
      ? carriedEveryMs(scale * Math.min(...capacities), LOAD)
      : defaultEveryMs(smallest)
  const awayMs = Math.max(...rollouts.map(({ options }) => awayForMs(options)))
  const everyMs = Math.ceil(
    Math.max(carriedMs, defaultEveryMs(largest), awayMs / (AWAY_SHARE_MAX * smallest)),
  )
  context.observer.note(`All sizes replace a peer every ${everyMs} ms. --every sets another pace.`)
  return everyMs
}

export function atPace<Options extends Rollout>(options: Options, everyMs?: number): Options {
  if (everyMs === undefined || !lacksPace(options)) return options
  // Unless the user gave a duration, a slow pace lengthens the runs, so that the cost of each replacement shows.
  const durationMs = Math.max(options.durationMs, options.untilRest ? REPLACED_MIN * everyMs : 0)
  return { ...options, durationMs, scenarioOptions: { ...options.scenarioOptions, every: everyMs } }
}

function lacksPace({ peers, scenario, scenarioOptions }: Rollout): boolean {
  return peers !== undefined && scenario === 'churn' && scenarioOptions['every'] === undefined
}

function awayForMs({ scenarioOptions }: Rollout): number {
  return scenarioOptions['awayFor'] ?? churn.options?.awayFor.default ?? 0
}

/** One pilot for each combination of a side and the other settings. Their records are not kept. */
async function pilotCapacities(
  rollouts: readonly Point[],
  context: Context & { readonly executor: Executor },
): Promise<number[]> {
  const bySeries = new Map(
    rollouts.map((one) => [JSON.stringify([one.side, { ...one.settings, peers: '' }]), one]),
  )
  const groups = [...bySeries.values()].map(({ side, options }, index): Trial[] => {
    const { untilRest: _, ...ofOneLength } = options
    const name = `pilot-${index + 1}`
    return [{ name, label: `a pilot of ${side}`, options: { ...ofOneLength, ...PILOT } }]
  })
  await using folder = await temporaryFolder()
  const capacities: number[] = []
  await runPlan(
    {
      groups,
      resultsDir: `${folder.path}/results`,
      tracesDir: `${folder.path}/traces`,
      reuses: false,
      // The capacity is computed, so nothing that disturbs a run changes it.
      problemOf: () => undefined,
      finished(results) {
        capacities.push(...results.flatMap(({ record }) => record?.peers?.capacityPerSecond ?? []))
        return undefined
      },
    },
    context,
  )
  return capacities
}
