/** Turns a seed into runs: for each product, every fault it supports, healthy runs and pairs of faults. */
import { seededRandom } from '../../../agent/runtime/random.ts'
import { FAULTS, type FaultName } from './faults.ts'
import { PRODUCTS, type ProductName } from './products.ts'

/** Members are numbered from 1. */
export type PlannedFault = {
  readonly name: FaultName
  readonly victim: number
  readonly partner: number
  /** Measured from the moment when the cluster has formed. */
  readonly atMs: number
  readonly severity: number
}

export type Plan = {
  /** The run's directory, which says nothing about its faults. */
  readonly id: string
  readonly product: ProductName
  readonly size: number
  readonly observer: number
  readonly isEncrypted: boolean
  readonly logLevel: 'info' | 'debug'
  readonly faults: readonly PlannedFault[]
}

const PAIRS_PER_PRODUCT = 3

export const nameOf = (member: number): string => `node-${member}`
export const addressOf = (member: number): string => `10.88.0.${member}`

export function planRuns(seed: number): Plan[] {
  const random = seededRandom(seed, 0)
  const runs = (Object.keys(PRODUCTS) as ProductName[]).flatMap((product) =>
    faultSets(product, random).map((names) => planRun(product, names, random)),
  )
  return shuffled(runs, random).map((run, index) => ({ id: `${seed}-${index + 1}`, ...run }))
}

function faultSets(product: ProductName, random: () => number): FaultName[][] {
  const supported = (Object.keys(FAULTS) as FaultName[]).filter((name) => {
    const { needs } = FAULTS[name]
    return needs === undefined || PRODUCTS[product].features.includes(needs)
  })
  const local = supported.filter((name) => FAULTS[name].involves !== 'cluster')
  const pairs = Array.from({ length: PAIRS_PER_PRODUCT }, () => shuffled(local, random).slice(0, 2))
  return [[], [], ...supported.map((name) => [name]), ...pairs]
}

function planRun(product: ProductName, names: FaultName[], random: () => number): Omit<Plan, 'id'> {
  const between = (min: number, max: number): number => min + Math.floor(random() * (max - min + 1))
  const size = between(names.length > 1 ? 6 : 4, 16)
  const unused = Array.from({ length: size }, (_, index) => index + 1)
  const draw = (): number => unused.splice(between(0, unused.length - 1), 1)[0] as number
  return {
    product,
    size,
    observer: draw(),
    isEncrypted: random() < 0.5 && PRODUCTS[product].features.includes('key'),
    logLevel: random() < 0.5 ? 'info' : 'debug',
    faults: names.map((name) => ({
      name,
      victim: draw(),
      partner: draw(),
      atMs: between(5000, 25_000),
      severity: random(),
    })),
  }
}

function shuffled<T>(items: readonly T[], random: () => number): T[] {
  const ranked = items.map((item) => ({ item, rank: random() }))
  return ranked.sort((a, b) => a.rank - b.rank).map(({ item }) => item)
}
