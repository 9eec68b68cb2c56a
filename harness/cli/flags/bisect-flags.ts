/** The flags of `bisect`, and the request they make. */

import { Errors, Flags, type Interfaces } from '@oclif/core'
import { BLOCKS_MIN } from '../../../analysis/figures/comparison/judge.ts'
import { METRICS, usualMetrics } from '../../../analysis/figures/comparison/metrics.ts'
import { currentName } from '../../../analysis/records/former-names.ts'
import type { BisectObserver, BisectRequest } from '../../compare/bisect/bisect-request.ts'
import { ableToMeasure } from '../../compare/blocks/block-run-options.ts'
import { refuseParallel } from '../../compare/blocks/refuse-parallel.ts'
import { findScenario } from '../../run/scenarios/find-scenario.ts'
import { settingsFrom } from './cluster-flags.ts'
import { withFormerNames } from './former-options.ts'
import { blockRunOptionsFrom, measureFlags } from './measure-flags.ts'
import { marginFlag } from './share-flag.ts'

/** Enough to tell 10 % under a usual spread, with the certainty that a whole bisection asks for. */
const BLOCKS_MAX = 24

export const bisectFlags = {
  metric: Flags.option({
    char: 'm',
    summary: 'Metric to bisect (default: rtt.p50, or detection.first if members crash).',
    options: withFormerNames(METRICS.map(({ id }) => id)),
    parse: async (id) => currentName(id),
    helpValue: '<metric>',
  })(),
  margin: marginFlag({
    summary: 'The smallest change between GOOD and BAD that matters.',
    default: 0.05,
    defaultHelp: async () => '5%',
  }),
  blocks: Flags.integer({
    summary: `Maximum number of blocks per commit. Each commit starts with ${BLOCKS_MIN}.`,
    default: BLOCKS_MAX,
    min: BLOCKS_MIN,
    max: 1000,
    helpValue: '<n>',
  }),
  ...measureFlags,
}

export async function bisectRequestFrom(
  { good, bad }: { readonly good: string; readonly bad: string },
  flags: Interfaces.InferredFlags<typeof bisectFlags>,
  signal: AbortSignal,
  observer: BisectObserver,
): Promise<BisectRequest> {
  const { crashMs } = await findScenario(flags.scenario)
  const [usual] = usualMetrics(crashMs !== undefined)
  const metric = METRICS.find(({ id }) => id === (flags.metric ?? usual))
  if (metric === undefined) throw new Errors.CLIError(`unknown metric ${flags.metric}`)
  const runOptions = ableToMeasure(await blockRunOptionsFrom(flags), [metric.id])
  await refuseParallel(runOptions, { metrics: [metric.id] })
  return {
    good,
    bad,
    metric,
    margin: flags.margin,
    blocks: flags.blocks,
    seed: flags.seed,
    runOptions,
    settingsFor: (implementation) => settingsFrom(flags, implementation),
    ...(flags.resume !== undefined && { resumeFrom: flags.resume }),
    signal,
    observer,
  }
}
