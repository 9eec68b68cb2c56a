/** Replays no-op comparisons from recorded blocks and trials, through the real stopping rule and judgement. */
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { sampleStandardDeviation, shuffle } from 'simple-statistics'
import { trialChanges } from '../../../analysis/compare/changes/trial-changes.ts'
import { changesOf } from '../../../analysis/compare/judgement/rows.ts'
import { compareSides } from '../../../analysis/compare/metrics/compare-sides.ts'
import { DEFAULT_MARGIN } from '../../../analysis/compare/metrics/judge.ts'
import { usualMetrics } from '../../../analysis/metrics/catalogue.ts'
import { type Explanation, parseExplanation } from '../../../analysis/records/explanation.ts'
import { seededRandom } from '../../../analysis/statistics/seeded-random.ts'
import {
  type MeasuredBlock,
  readBlocks,
  storedPlan,
} from '../../../harness/compare/blocks/block-set.ts'
import { designOptions } from '../../../harness/compare/blocks/stopping.ts'
import { measuredSides } from '../../../harness/compare/measured-sides.ts'
import { reasonAfter } from '../../support/stopping.ts'

const RESAMPLES = 1000

/** Each replay draws blocks without replacement, and deals their runs and the untimed clusters to the sides at random. */
export async function resample(folders: readonly string[]): Promise<string> {
  const plans = await Promise.all(folders.map((folder) => storedPlan(folder, folder)))
  const measured = await Promise.all(plans.map(readBlocks))
  const explanations = await Promise.all(folders.map(readExplanation))
  const [template, set] = [measured[0], plans[0]?.set]
  if (template === undefined || set === undefined) return 'no recorded no-op comparison'
  const pool = measured.flatMap(({ blocks }) =>
    blocks.filter(({ base, candidate }) => base && candidate),
  )
  const random = seededRandom(1)
  const claims: string[][] = []
  let equivalent = 0
  for (let seed = 1; seed <= RESAMPLES; seed += 1) {
    const blocks: MeasuredBlock[] = []
    for (const one of shuffle(pool, random)) {
      const swapped = random() < 0.5 && { base: one.candidate, candidate: one.base }
      blocks.push({ ...one, ...swapped, block: blocks.length + 1 })
      if (await reasonAfter({ ...set, seed }, { blocks, failures: template.failures })) break
    }
    const { base, candidate } = measuredSides({ ...template, blocks })
    const judged = compareSides(
      base.side,
      candidate.side,
      {
        margin: DEFAULT_MARGIN,
        primary: usualMetrics(false),
        seed,
        normalizeBy: 'none',
        design: 'interleaved',
        ...designOptions(set, undefined, set.criteria?.bound),
      },
      {},
    )
    const trials = explanations[seed % explanations.length] as Explanation
    const clusters = shuffle([...trials.base, ...trials.candidate], random)
    const dealt = { ...trials, base: clusters.splice(0, trials.base.length), candidate: clusters }
    const changes = changesOf({ ...judged, changes: trialChanges(dealt) })
    if (changes.length > 0) claims.push(changes.map(({ name }) => name))
    if (judged.verdict === 'equivalent') equivalent += 1
  }
  const ratios = pool.map(({ base, candidate }) =>
    Math.log((candidate?.rtt?.p50 ?? 1) / (base?.rtt?.p50 ?? 1)),
  )
  const short = pool.filter(({ isShortOfCpu }) => isShortOfCpu).length
  const named = [...Map.groupBy(claims.flat(), String)].map(
    ([name, all]) => `${name} ${all.length}`,
  )
  return (
    `${RESAMPLES} replays of ${pool.length} blocks (${short} short of CPU, sd of the p50 ratio ${(100 * sampleStandardDeviation(ratios)).toFixed(1)} %): ` +
    `${equivalent} equivalent, ${claims.length} with a false claim (${named.join(', ') || 'none'})`
  )
}

async function readExplanation(folder: string): Promise<Explanation> {
  const stored = parseExplanation(await readFile(join(folder, 'explanation.json'), 'utf8'))
  if (!stored.ok) throw new Error(`${folder}: ${stored.problem}`)
  return stored.value
}
