/** Refuses, before anything is built, metrics that the planned runs cannot judge. */
import { DEFAULT_MARGIN, optionsProblem } from '../../../analysis/compare/metrics/judge.ts'
import { METRICS, needs } from '../../../analysis/metrics/catalogue.ts'
import type { Undecidable } from '../../../analysis/metrics/undecidable.ts'
import { closest } from '../../machine/closest.ts'
import { refuse } from '../../machine/option.ts'
import type { BlockRunOptions } from '../../measurements/block-run-options.ts'

type Runs = Pick<BlockRunOptions, 'scenario' | 'updates' | 'bareRtt'>

/** `primary` must name one to three different metrics of the catalogue. */
export function refuseInvalidPrimary(primary: readonly string[]): void {
  const problem = optionsProblem({ margin: DEFAULT_MARGIN, primary })
  if (problem === undefined) return
  const ids = METRICS.map(({ id }) => id)
  const unknown = primary.find((id) => !ids.includes(id))
  const similar = unknown && closest(unknown, ids)
  refuse(
    problem,
    `${similar ? `Did you mean ${similar}? ` : ''}--primary takes one to three metrics, named as for --threshold (see swimbench run --help).`,
  )
}

/** Refuses if the runs can have none of the metrics. Otherwise the rest decide, and each missing one gets a warning. */
export function refuseUnmeasurable(
  metrics: readonly string[],
  runs: Runs,
  note?: (text: string) => void,
): void {
  const missing = metrics.flatMap((id) => whyMissing(id, runs) ?? [])
  const [first] = missing
  if (first !== undefined && missing.length === metrics.length) refuse(first.problem, first.advice)
  for (const { problem, advice } of missing) note?.(`Warning: ${problem}. ${advice}`)
}

function whyMissing(id: string, { scenario, updates, bareRtt }: Runs): Undecidable | undefined {
  if (needs(id, 'load') && updates === undefined) {
    const advice = 'Add a rate, such as --updates 10.'
    return { problem: `${id} is measured only under load`, advice }
  }
  if (needs(id, 'crashes') && scenario === 'steady')
    return { problem: `${id} is measured only if members crash`, advice: 'Add --scenario crash.' }
  if (needs(id, 'baseline') && !bareRtt)
    return { problem: 'these runs have no baseline RTT', advice: 'Leave out --no-bare-rtt.' }
  return undefined
}
