/** Says what the clusters that measure together are doing, and how long that will take. */
import { sum } from 'simple-statistics'
import { plural } from '../../../analysis/formatting/format.ts'
import type { Running } from '../../measurements/experiment/engine.ts'
import { roughly } from '../../measurements/experiment/progress.ts'
import type { Trial } from '../../measurements/experiment/trial.ts'
import type { RunProgress } from '../../run/run-options.ts'

/** The clusters wait for each other, so the earliest phase among them describes all. */
export function activityOf(running: Running<Trial>): string {
  const states = [...running.values()]
  const inPhase = (phase: RunProgress['phase']): RunProgress | undefined =>
    states.find((state) => state.phase === phase)
  const [trial] = running.keys()
  const durationMs = trial?.options.durationMs ?? 0
  const next = `then ${roughly(durationMs)} of timing`
  const members = plural(sum(states.map(({ agents }) => agents)), 'member')
  if (inPhase('starting')) return `starting the members; ${next}`
  if (inPhase('converging')) return `waiting for ${members} to find each other; ${next}`
  if (inPhase('warming-up')) return `warming up ${members}; ${next}`
  const leftMs = durationMs - (inPhase('measuring')?.elapsedMs ?? durationMs)
  if (leftMs <= 0) return 'collecting the results'
  return `timing ${members}; ${roughly(Math.max(1000, leftMs))} left`
}
