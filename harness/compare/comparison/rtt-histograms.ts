/** Reads the histograms of round trips that the runs of both sides left on disk. */
import { join } from 'node:path'
import type { RttHistograms } from '../../../analysis/charts/comparison-distribution.ts'
import type { RunHistogram } from '../../../analysis/figures/comparison/shift-function.ts'
import { systemCode } from '../../machine/errors.ts'
import { readText } from '../../machine/files/read.ts'
import type { StoredRun } from '../../records/store/store.ts'
import type { ComparedSide } from './recorded-sides.ts'

/** Undefined where a side has none. */
export async function rttHistograms(
  base: ComparedSide,
  candidate: ComparedSide,
): Promise<RttHistograms | undefined> {
  const [bases, candidates] = await Promise.all([histogramsOf(base), histogramsOf(candidate)])
  return bases.length === 0 || candidates.length === 0
    ? undefined
    : { base: bases, candidate: candidates }
}

async function histogramsOf({ side, stored }: ComparedSide): Promise<RunHistogram[]> {
  const texts = await readHistograms(stored)
  return texts.flatMap((encoded, index) =>
    encoded === undefined ? [] : [{ encoded, block: side.runs[index]?.block }],
  )
}

/** In the order of the runs; undefined where there is none. */
async function readHistograms(runs: readonly StoredRun[]): Promise<(string | undefined)[]> {
  const texts = await Promise.all(
    runs.map(({ folder, record }) =>
      record.parallel
        ? ''
        : readText(join(folder, 'rtt.hdr')).catch((error: unknown) => {
            if (systemCode(error) === 'ENOENT') return ''
            throw error
          }),
    ),
  )
  return texts.map((text) => text.trim() || undefined)
}
