/** Runs random scenarios, and shrinks the first failing one for a limited time. */
import * as fc from 'fast-check'
import { runDetails } from '../../support/run-details.ts'
import { type Happened, perform } from './perform.ts'
import { randomScenario } from './scenario.ts'

/** Shrinking needs a limit: a scenario of several minutes has tens of thousands of smaller variants that also fail. */
const SHRINKING_MS = 120_000

export type Search = {
  readonly seeds: number
  readonly durationMs: number
  readonly members: number
  readonly seed: number
}

export async function search({ seeds, durationMs, members, seed }: Search): Promise<{
  /** Undefined if every scenario passed. */
  readonly problem: string | undefined
  /** Event counts summed over all scenarios. */
  readonly seen: Readonly<Record<keyof Omit<Happened, 'agreedMs'>, number>>
}> {
  const seen = { acts: 0, lies: 0, suspicions: 0, deaths: 0, refutations: 0, cycles: 0 }
  const property = fc.property(randomScenario(members, durationMs), async (scenario) => {
    const happened = await perform(scenario)
    for (const what of Object.keys(seen) as (keyof typeof seen)[]) seen[what] += happened[what]
  })
  const found = await runDetails(property, { numRuns: seeds, seed, endOnFailure: true })
  if (!found.failed) return { problem: undefined, seen }
  const seenUntilThen = { ...seen }
  const smaller = await runDetails(property, {
    seed,
    path: found.counterexamplePath ?? '',
    plugins: [fc.interruptAfterTimeLimit(SHRINKING_MS)],
  })
  const { counterexample, errorInstance: error } = smaller.failed ? smaller : found
  const why = error instanceof Error ? error.message : String(error)
  return { problem: `${why}\n${JSON.stringify(counterexample?.[0])}`, seen: seenUntilThen }
}
