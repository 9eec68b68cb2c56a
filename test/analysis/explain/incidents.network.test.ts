/** The thresholds for faults of a place or the whole network, for second-hand reports, and for the end of an incident. */
import { describe } from 'node:test'
import { isFailure } from '../../../analysis/explain/locate/investigation.ts'
import { widespreadIn } from '../../../analysis/explain/locate/widespread.ts'
import { networkCause } from '../../../analysis/explain/rules/network.ts'
import type { Observation } from '../../../analysis/records/observation.ts'
import {
  ALIVE,
  diagnosed,
  type Fact,
  formed,
  logged,
  namesOf,
  REFUTE,
  SUSPECT,
} from '../../support/planted-observations.ts'
import { captured, probe, stream, threshold, times } from '../../support/thresholds.ts'
import {
  byAll,
  causes,
  explain,
  kill,
  lossTo,
  NAMES,
  node,
  OBSERVERS,
  type Parts,
  roster,
  scopes,
  TCP_ONLY,
  udpBlocked,
  VICTIM,
  zone,
} from '../../support/zoned-cluster.ts'

function failuresIn(parts: Parts) {
  const { history } = diagnosed(parts.flat())
  return { history, symptoms: history.events.filter(isFailure) }
}

describe('the cause of scattered failures', () => {
  /** Spread evenly over this time, in which the three observers send three probes a second. */
  const over = (spanS: number, count: number, fact: Fact): Observation[] =>
    times(count, (index) =>
      logged(
        100 + (index * spanS) / (count - 1),
        OBSERVERS[index % 3] as string,
        fact,
        node(4 + (index % 26)),
      ),
    )
  const causeOf = (...parts: Parts): string | undefined => {
    const { history, symptoms } = failuresIn([roster(), ...parts])
    return networkCause({ place: undefined, symptoms, linkShare: 1 }, history, false)?.cause
  }
  threshold('TCP-only acks in a minute', (count) => causeOf(over(60, count, TCP_ONLY)), {
    9: undefined,
    10: 'packet-loss',
    90: 'packet-loss',
    91: 'udp-blocked',
  })
  threshold('TCP-only acks in 1,000 s', (count) => causeOf(over(1000, count, TCP_ONLY)), {
    59: undefined,
    60: 'packet-loss',
  })
  threshold(
    'connect timeouts beside five suspicions',
    (count) => causeOf(over(60, count, stream('connect-timeout')), over(60, 5, SUSPECT)),
    { 20: 'unknown', 21: 'tcp-blocked' },
  )
  const twoMembers = (count: number): Observation[] =>
    times(count, (index) =>
      [10, 12].map((one) => logged(100 + index, node(index), SUSPECT, node(one))),
    )
  threshold('failed probes each of two members', (count) => scopes(roster(), twoMembers(count)), {
    4: 'cluster',
    5: 'member,member',
  })
})

describe('widespread failures', () => {
  const found = (...parts: Parts): number[] => {
    const { history, symptoms } = failuresIn(parts)
    return widespreadIn(symptoms, history).map((fault) => fault.symptoms.length)
  }
  const everywhere = (size: number): Observation[] => {
    const names = namesOf(size)
    const links = names.flatMap((one) =>
      names.filter((other) => other !== one).map((other) => [one, other] as const),
    )
    return [
      ...formed(names),
      ...links.map(([one, other], index) => logged(100 + index, one, SUSPECT, other)),
    ]
  }
  const later = (afterS: number): Observation[] =>
    lossTo(zone(2), 11, 10).map((one) => ({ ...one, atS: one.atS + afterS }))
  threshold('members', (size) => found(everywhere(size)).length, { 5: 0, 6: 1 })
  threshold(
    'failures on random links',
    (count) => found(roster(), lossTo(NAMES.slice(4), count)).length,
    { 9: 0, 10: 1 },
  )
  threshold(
    'quiet seconds between two periods of loss',
    (gapS) => found(roster(), later(0), later(100 + gapS)).length,
    { 180: 1, 181: 2 },
  )
  const twice = (gapS: number): Observation[] =>
    lossTo(zone(2), 3, 10).flatMap((one) => [one, { ...one, atS: one.atS + gapS }])
  threshold(
    'seconds between two reports of three links',
    (gapS) => found(roster(), twice(gapS)).length,
    { 5: 0, 6: 1 },
  )
  threshold(
    'failures towards a zone of half the members',
    (count) =>
      found(
        roster(OBSERVERS, (index) => `10.0.${index >= 15 ? 1 : 0}.${index + 1}`),
        lossTo(NAMES.slice(15), count, 10),
      ).length,
    { 6: 0, 7: 1 },
  )
  const ofVictim = (count: number): Observation[] =>
    times(count, (index) =>
      logged(103 + 7 * index, OBSERVERS[index % 3] as string, SUSPECT, VICTIM),
    )
  threshold(
    'further failures of one member amid 400',
    (count) => found(roster(), lossTo(NAMES.slice(4, 29), 400, 2), ofVictim(count))[0],
    { 40: 440, 50: 400 },
  )
  const killedIn = (members: string[]): Observation[] => members.flatMap((one) => kill(100, one))
  threshold(
    'members of the subnet in which three fail together',
    (size) =>
      JSON.stringify(
        explain(
          roster(OBSERVERS, (index) => `10.0.${index >= 30 - size ? 1 : 0}.${index + 1}`),
          killedIn(NAMES.slice(27)),
        ).incidents[0]?.scope,
      ).includes('subnet'),
    { 11: true, 12: false },
  )
  threshold(
    'observers that confirm loss towards a zone',
    (count) =>
      explain(roster(), lossTo(zone(2), 40, 7, OBSERVERS.slice(0, count))).incidents[0]?.isCertain,
    { 2: false, 3: true },
  )
})

describe('second-hand reports long after a fault', () => {
  const refuted = (count: number, gapS: number): string =>
    causes(
      udpBlocked(100, 190),
      times(count, (index) => logged(2000 + index * gapS, node(0), REFUTE, node(10 + index))),
    )
  threshold('refutations in a row', (count) => refuted(count, 5).includes('unreachable'), {
    4: false,
    5: true,
  })
  threshold('separate refutations', (count) => refuted(count, 60).includes('unreachable'), {
    2: false,
    3: true,
  })
})

describe('the end of an incident', () => {
  const hasEnded = (...parts: Parts): boolean =>
    explain(roster(), ...parts).incidents[0]?.endedAtS !== null
  const hasStopped = (...parts: Parts): boolean =>
    diagnosed([roster(), ...parts].flat()).incidents[0]?.isOngoing === false && !hasEnded(...parts)
  const until = (atS: number): Observation[] => byAll(atS, ALIVE, 'node-31')
  threshold(
    'quiet seconds after a few failures',
    (quietS) => hasStopped(udpBlocked(100, 120), until(120 + quietS)),
    { 299: false, 300: true },
  )
  threshold(
    'quiet seconds after steady failures',
    (quietS) => hasStopped(udpBlocked(100, 190), until(190 + quietS)),
    { 99: false, 100: true },
  )
  threshold(
    'acks since',
    (count) =>
      hasEnded(
        udpBlocked(100, 120),
        times(count, (index) => captured(160 + index, node(0), probe('acked', 0.001), VICTIM)),
      ),
    { 9: false, 10: true },
  )
})
