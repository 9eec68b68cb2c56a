/** Applies one diagnosis rule in isolation to synthetic observations of a five-member cluster. */
import { Investigation } from '../../analysis/explain/locate/investigation.ts'
import { memberFailuresOf } from '../../analysis/explain/locate/member-failures.ts'
import type { Cause } from '../../analysis/explain/model/problem.ts'
import { RULES } from '../../analysis/explain/rules/registry.ts'
import type { Observation } from '../../analysis/records/observation.ts'
import {
  ALIVE,
  diagnosed,
  type Fact,
  formed,
  logged,
  namesOf,
  outage,
} from './planted-observations.ts'
import { captured, probe, times } from './thresholds.ts'

export const NAMES = namesOf(5)
export const [ME, PEERS] = ['node-1', NAMES.slice(1)]
export const [NO, MAYBE, YES] = ['no', 'unconfirmed', 'confirmed']
export const TCP_ONLY = probe('tcp-only')
export const STARTED = { kind: 'started' } as const
export const peer = (index: number): string => PEERS[index % PEERS.length] as string

/** Reports by the peers in turn. */
export const inbound = (count: number, fact: Fact, fromS = 100, gapS = 1): Observation[] =>
  times(count, (index) => logged(fromS + index * gapS, peer(index), fact, ME))
export const outbound = (count: number, fact: Fact, fromS = 100, gapS = 1): Observation[] =>
  times(count, (index) => logged(fromS + index * gapS, ME, fact, peer(index)))
/** One captured probe a second, from the peers in turn. */
export const probes = (...facts: (Fact | Fact[])[]): Observation[] =>
  facts.flat().map((fact, index) => captured(100 + index, peer(index), fact, ME))
export const many = (count: number, fact: Fact): Fact[] => times(count, () => fact)
export const [ACK, FAILED] = [probe('acked', 0.001), probe('failed')]
export const deadUntil = (backS: number, fromS = 100): Observation[] => [
  ...outage(ME, PEERS, fromS),
  ...inbound(4, ALIVE, backS, 0),
]

export function ruleOf(cause: Cause, names = NAMES) {
  const investigate = (observations: Observation[]): Investigation =>
    new Investigation(diagnosed([...formed(names), ...observations]).history)
  const rule = RULES.find((one) => one.cause === cause)
  const classify = (...observations: (Observation | Observation[])[]) => {
    const investigation = investigate(observations.flat())
    const outages = investigation.episodes.filter(({ member, death }) => member === ME && death)
    const faults = {
      symptoms: new Map([[ME, investigation.unexplained()]]),
      episodes: new Map([[ME, outages]]),
      blackouts: new Map(),
    }
    return rule?.classify?.(memberFailuresOf(ME, faults, investigation.history))
  }
  const word = (found?: { isCertain: boolean }): string =>
    found ? (found.isCertain ? YES : MAYBE) : NO
  return {
    classify,
    says: (...observations: (Observation | Observation[])[]) => word(classify(...observations)),
    holds: (...observations: (Observation | Observation[])[]) =>
      classify(...observations) !== undefined,
    detects: (observations: Observation[]) => word(rule?.detect?.(investigate(observations))[0]),
  }
}
