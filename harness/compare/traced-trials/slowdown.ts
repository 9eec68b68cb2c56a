/** What the timed runs say about a higher median RTT, which decides how long its round trips are traced. */
import { median } from 'simple-statistics'
import type { MeasuredBlocks } from '../blocks/block-set.ts'
import { meanSampleRateOf } from '../blocks/sizing.ts'
import type { Slowdown } from './session.ts'

/** The added CPU time for each probe, as a multiple of the delay. A wait costs a little too, and much more is work beside the probes. */
const WORK = { min: 0.75, max: 2 }

export function slowdownOf(delayS: number, blocks: MeasuredBlocks['blocks']): Slowdown | undefined {
  if (delayS <= 0) return undefined
  const probesPerS = meanSampleRateOf(blocks.flatMap(({ candidate }) => candidate ?? []))
  const addedCores = blocks.flatMap(({ base, candidate }) =>
    base?.cpu.perAgent && candidate?.cpu.perAgent
      ? (candidate.cpu.perAgent - base.cpu.perAgent) * candidate.config.nodes
      : [],
  )
  const ratio = addedCores.length > 0 ? median(addedCores) / probesPerS / delayS : 0
  return { delayS, probesPerS, isWork: ratio > WORK.min && ratio < WORK.max }
}
