/** Synthetic observations of a 30-member cluster in three zones, for tests of incident grouping. */

import { type ExplainResult, explainResult } from '../../analysis/explain/report/explain-result.ts'
import type { Observation } from '../../analysis/records/observation.ts'
import {
  ALIVE,
  DEAD,
  diagnosed,
  type Fact,
  logged,
  namesOf,
  outage,
  SUSPECT,
} from './planted-observations.ts'
import { probe, stream, times } from './thresholds.ts'

export type Parts = (Observation | Observation[])[]

export const NAMES = namesOf(30)
export const node = (index: number): string => NAMES[index % 30] as string
export const zone = (number: number): string[] => NAMES.filter((_, index) => index % 3 === number)
export const [VICTIM, OBSERVERS] = [node(29), [node(0), node(1), node(3)]]
export const TCP_ONLY = probe('tcp-only')
export const LEFT = { ...ALIVE, state: 'left' } as const
export const GOSSIPED = { ...DEAD, isTimeout: false }

export const roster = (
  writers: readonly string[] = OBSERVERS,
  addressOf = (index: number) => `10.0.${index % 3}.${index + 1}`,
): Observation[] =>
  writers.flatMap((writer) =>
    NAMES.map((name, index) => logged(0, writer, { ...ALIVE, address: addressOf(index) }, name)),
  )
export const byAll = (atS: number, fact: Fact, member = VICTIM): Observation[] =>
  OBSERVERS.map((one) => logged(atS, one, fact, member))
export const pause = (atS: number, member = VICTIM): Observation[] => [
  ...outage(member, OBSERVERS, atS),
  ...byAll(atS, stream('stalled', 'ping'), member),
  ...byAll(atS + 40, ALIVE, member),
]
export const kill = (atS: number, member = VICTIM): Observation[] => [
  ...outage(member, OBSERVERS, atS),
  ...byAll(atS, stream('refused', 'ping'), member),
]
export const udpBlocked = (fromS: number, toS: number): Observation[] =>
  times((toS - fromS) / 10 + 1, (index) => byAll(fromS + 10 * index, TCP_ONLY))
/** The observers take turns at failing to reach the targets. */
export const lossTo = (
  targets: readonly string[],
  count = 24,
  gapS = 7,
  observers = OBSERVERS,
): Observation[] =>
  times(count, (index) =>
    logged(
      100 + gapS * index,
      observers[index % observers.length] as string,
      index % 2 ? TCP_ONLY : SUSPECT,
      targets[(index * 7) % targets.length],
    ),
  )

export const explain = (...parts: Parts): ExplainResult => explainResult(diagnosed(parts.flat()))
export const causes = (...parts: Parts): string =>
  explain(roster(), ...parts)
    .incidents.map(({ cause }) => cause)
    .join()
export const scopes = (...parts: Parts): string =>
  explain(...parts)
    .incidents.map(({ scope }) => scope.kind)
    .join()
