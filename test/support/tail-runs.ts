/** Seeded RTTs with a known tail. */
import { tailBinsOf } from '../../analysis/metrics/latency/tail-bins.ts'
import type { RttTail } from '../../analysis/records/tail.ts'
import { seededRandom } from '../../analysis/statistics/seeded-random.ts'

export type TailModel = {
  readonly medianS?: number
  /** This share of the probes takes `delayS` longer. */
  readonly share?: number
  readonly delayS?: number
  /** The typical share that the machine delays by 0.3 to 10 ms. It varies between runs by the factor `spread`. */
  readonly noise?: number
  readonly spread?: number
}

function modelTail(model: TailModel, random: () => number): RttTail {
  const { medianS = 150e-6, share = 0, delayS = 1e-3, noise = 0.005, spread = 1.5 } = model
  const normal = () => Math.sqrt(-2 * Math.log(1 - random())) * Math.cos(2 * Math.PI * random())
  const [ownMedianS, ownNoise] = [medianS * 1.04 ** normal(), noise * spread ** normal()]
  const rttS = () =>
    ownMedianS * 1.25 ** normal() +
    (random() < ownNoise ? 3e-4 * 33 ** random() : 0) +
    (random() < share ? delayS : 0)
  return { bins: tailBinsOf(Array.from({ length: 400 }, () => [rttS(), 1] as const)) }
}

export function modelPairs(base: TailModel, candidate: TailModel, count = 8, seed = 1) {
  const random = seededRandom(seed)
  return Array.from({ length: count }, () => ({
    base: modelTail(base, random),
    candidate: modelTail(candidate, random),
  }))
}
