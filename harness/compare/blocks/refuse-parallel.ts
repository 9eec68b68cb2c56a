/** Refuses `--jobs` for measurements that parallel runs cannot answer, before anything is built. */
import { usualMetrics } from '../../../analysis/figures/comparison/metrics.ts'
import { needsSerialRuns } from '../../../analysis/figures/parallel-run.ts'
import { UserError } from '../../machine/errors.ts'
import { findScenario } from '../../run/scenarios/find-scenario.ts'
import { type BlockRunOptions, isParallel } from './block-run-options.ts'

type Question = {
  /** The metrics that decide the verdict; undefined for the scenario's defaults. */
  readonly metrics: readonly string[] | undefined
  readonly isNormalized?: boolean
  readonly hasLivePage?: boolean
}

const DISTORTED = "clusters that run at once distort each other's RTT and CPU use"

export async function refuseParallel(
  options: Pick<BlockRunOptions, 'jobs' | 'scenario' | 'hosts'>,
  { metrics, isNormalized, hasLivePage }: Question,
): Promise<void> {
  if (!isParallel(options)) return
  if (options.hosts !== undefined)
    refuse('--hosts: it cannot measure CPU shortage on other machines')
  if (hasLivePage) refuse('--ui: the live page shows one cluster')
  if (isNormalized) refuse(`--normalize: ${DISTORTED}`)
  if (options.scenario === 'steady') {
    refuse(
      `the steady scenario: ${DISTORTED}`,
      'Add --scenario crash to compare failure detection, or remove --jobs.',
    )
  }
  const { crashMs } = await findScenario(options.scenario)
  const serial = (metrics ?? usualMetrics(crashMs !== undefined)).find(needsSerialRuns)
  if (serial === undefined) return
  refuse(
    `the metric ${serial}: ${DISTORTED}`,
    'Remove --jobs, or choose a metric such as detection.all or falsePositives.deaths with --primary (bisect: --metric).',
  )
}

function refuse(conflict: string, suggestion = 'Remove one of the two flags.'): never {
  throw new UserError(`--jobs cannot be used with ${conflict}`, { suggestion, exitCode: 2 })
}
