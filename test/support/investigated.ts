/** Runs the first stages of the diagnosis on a few observations, for tests of how failures are attributed. */
import { History } from '../../analysis/explain/history/history.ts'
import { Investigation } from '../../analysis/explain/locate/investigation.ts'
import { ObservationStore } from '../../analysis/explain/observation-store.ts'
import type { Observation } from '../../analysis/records/observation.ts'
import { ALIVE, type Fact, formed, logged, namesOf } from './planted-observations.ts'
import { captured } from './thresholds.ts'

export type Observations = (Observation | Observation[])[]

export const node = (number: number): string => `node-${number}`

/** The joins in the logs of the first `logs` members. The first log lasts until 2,000 s. */
export function cluster(size: number, logs = size): Observation[] {
  const writers = namesOf(logs)
  const joins = formed(namesOf(size)).filter(({ observer }) => writers.includes(observer))
  return [...joins, logged(2000, node(1), ALIVE, node(1))]
}

/** One observation per link, `gapS` apart. `1>2 3>2` means that members 1 and 3 report the fact about member 2. */
export function log(fact: Fact, links: string, fromS = 100, gapS = 1): Observation[] {
  return (links.match(/\S+/g) ?? []).map((link, at) => {
    const [observer, subject = ''] = link.split('>').map((number) => node(Number(number)))
    return logged(fromS + at * gapS, observer, fact, subject)
  })
}

export function capture(...given: Parameters<typeof log>): Observation[] {
  return log(...given).map(({ atS, observer, subject }) =>
    captured(atS, observer, given[0], subject),
  )
}

export function investigated(...observations: Observations): Investigation {
  const store = new ObservationStore()
  for (const observation of observations.flat()) store.add(observation)
  return new Investigation(new History(store.snapshot(), []))
}

/** Counts the entries of each member, as in `1:3 4:2`. */
export function tally(lists: Iterable<readonly [string, { readonly length: number }]>): string {
  const counts = Array.from(lists, ([member, { length }]) => `${member.slice(5)}:${length}`)
  return counts.sort().join(' ')
}
