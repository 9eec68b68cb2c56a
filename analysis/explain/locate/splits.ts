/** Finds partitions: times at which the cluster split into two groups of running members. */

import { UNKNOWN_WRITER } from '../../records/observation.ts'
import { durationOf, type Episode, isRestart } from '../history/episodes.ts'
import {
  append,
  byTime,
  compareText,
  during,
  only,
  REFUSALS,
  spanOf,
  widened,
} from '../history/events.ts'
import type { History } from '../history/history.ts'
import type { Event, Span } from '../model/event.ts'
import { BULK } from './hubs.ts'
import type { Investigation } from './investigation.ts'

export type Split = {
  /** The smaller side, or the far side if the input covers only one. */
  readonly group: readonly string[]
  /** Logs from inside the group whose writers are known only by a label. */
  readonly labels?: readonly string[]
  readonly span: Span
  readonly isCertain: boolean
}

/** In probe intervals: the longest gap between the deaths that one partition causes. */
const WAVE_GAP_INTERVALS = 20
/** A member that receives a suspicion refutes it within this time. */
const LASTING_S = 3
/** The minimum number of lost members. Fewer could all be on one side of some failure domain's boundary by chance. */
const PLACE_LOST_MIN = 3

export function splitsOf(investigation: Investigation): Split[] {
  return wavesOf(investigation).flatMap((wave) => {
    const lostMembers = new Set(wave.map(({ member }) => member))
    if (lostMembers.size < 2) return []
    const endsS = wave.map((one) => durationOf(one).toS).sort((one, other) => one - other)
    const cut = { fromS: (wave[0] as Episode).fromS, toS: (endsS[0] as number) - 2 }
    const failures = [...lostMembers].flatMap((member) =>
      investigation.failuresOf(member, cut).filter(({ subject }) => subject === member),
    )
    if (only(failures, ...REFUSALS).length > 0) return []
    const { history } = investigation
    const probes = failures.filter(
      (event) =>
        event.signal === 'probe:failed' ||
        (event.signal === 'suspicion' && history.isFirstHand(event)),
    )
    const sides = probes.some(({ observer }) => lostMembers.has(observer))
      ? (splitFromProbes(probes, lostMembers, history) ??
        splitAlongPlace(lostMembers, cut, history))
      : (splitAlongPlace(lostMembers, cut, history) ?? splitSeenFromOneSide(wave, investigation))
    const span = widened({ fromS: cut.fromS, toS: endsS.at(-1) as number }, 5)
    return sides === undefined ? [] : { ...sides, span }
  })
}

/** Groups long episodes into waves: episodes that began close together, before any of them ended. */
function wavesOf(investigation: Investigation): Episode[][] {
  const waves: Episode[][] = []
  let [quietS, healedS] = [Number.NEGATIVE_INFINITY, Number.NEGATIVE_INFINITY]
  for (const episode of investigation.episodes) {
    const { death, fromS, end, suspicions } = episode
    const report = death ?? (end && suspicions[0])
    if (report === undefined || !investigation.isUnexplained(report)) continue
    if (end !== undefined && (isRestart(end) || end.atS < fromS + LASTING_S)) continue
    if (fromS > Math.min(quietS, healedS)) {
      waves.push([])
      healedS = Number.POSITIVE_INFINITY
    }
    waves.at(-1)?.push(episode)
    quietS = Math.max(
      quietS,
      report.atS + WAVE_GAP_INTERVALS * investigation.history.probeIntervalS(report),
    )
    healedS = Math.min(healedS, durationOf(episode).toS)
  }
  return waves
}

/** Two-colours the members so that every failed probe crosses from one side to the other. */
function splitFromProbes(
  probes: readonly Event[],
  lostMembers: ReadonlySet<string>,
  history: History,
): Omit<Split, 'span'> | undefined {
  const failedPeers = new Map<string, string[]>()
  for (const { observer, subject } of probes) {
    append(failedPeers, observer, subject)
    append(failedPeers, subject, observer)
  }
  const [first = ''] = [...failedPeers.keys()].sort(compareText)
  const isFar = new Map([[first, false]])
  for (const [member, side] of isFar) {
    for (const peer of failedPeers.get(member) ?? []) {
      if (isFar.get(peer) === side) return undefined
      isFar.set(peer, !side)
    }
  }
  const sideOf = (side: boolean): string[] =>
    [...isFar.keys()].filter((member) => isFar.get(member) === side).sort(compareText)
  const [near, far] = [sideOf(false), sideOf(true)]
  const reporters = new Set(probes.map(({ observer }) => observer))
  const isRunningGroup = (side: readonly string[]): boolean =>
    side.filter((member) => lostMembers.has(member) && reporters.has(member)).length >= 2
  if (!isRunningGroup(near) || !isRunningGroup(far)) return undefined
  const acks = only(
    during(history.events, widened(spanOf(probes.toSorted(byTime)), -1)),
    'probe:acked',
    'probe:indirect',
    'probe:tcp-only',
  )
  const crosses = ({ observer, subject }: Event): boolean =>
    isFar.has(subject) && isFar.get(observer) === !isFar.get(subject)
  if (acks.some(crosses)) return undefined
  const isCertain = near.length !== far.length && isFar.size === history.members.size
  return { group: near.length < far.length ? near : far, isCertain }
}

/**
 * Finds a partition along the boundary of a failure domain, using deaths. When only a few logs are available they
 * contain few failed probes, but each side still declares the other dead.
 */
function splitAlongPlace(
  lostMembers: ReadonlySet<string>,
  cut: Span,
  history: History,
): Omit<Split, 'span'> | undefined {
  if (lostMembers.size < PLACE_LOST_MIN) return undefined
  const deaths = [...lostMembers].flatMap((member) =>
    only(history.about(member, cut), 'membership:dead', 'membership:gone'),
  )
  const deathsByUnnamedLog = Map.groupBy(
    deaths.filter(({ observer }) => observer !== UNKNOWN_WRITER && !history.members.has(observer)),
    ({ observer }) => observer,
  )
  const candidates = history.places.flatMap(({ members }) => {
    const labels = labelsInside(members, deathsByUnnamedLog)
    const inside = new Set([...members, ...labels])
    const crossing = deaths.filter((one) => inside.has(one.observer) !== inside.has(one.subject))
    const outsideCount = history.members.size - members.size
    const lostOutside = new Set(
      crossing.map(({ subject }) => subject).filter((one) => !members.has(one)),
    )
    const lostInside = new Set(crossing.map(({ subject }) => subject)).size - lostOutside.size
    // If no outside member reported losing the inside, the outside members may simply have been terminated. That is
    // less likely if they are the majority. If the outside lost only one inside member, that member alone was cut off.
    const isConclusive =
      lostInside > 0
        ? lostInside > 1 && lostOutside.size >= PLACE_LOST_MIN
        : lostOutside.size > members.size
    const fits =
      members.size <= outsideCount && crossing.length >= BULK * deaths.length && isConclusive
    return fits ? { group: [...members], labels, isCertain: false } : []
  })
  return candidates.sort((one, other) => other.group.length - one.group.length)[0]
}

/**
 * Returns the labels of the logs that were written inside a failure domain: those that report (almost) only outside
 * members as dead. This requires that other logs report deaths inside the domain.
 */
function labelsInside(
  place: ReadonlySet<string>,
  deathsByLabel: ReadonlyMap<string, readonly Event[]>,
): string[] {
  const labels = [...deathsByLabel].flatMap(([label, deaths]) =>
    deaths.filter(({ subject }) => !place.has(subject)).length >= BULK * deaths.length ? label : [],
  )
  return labels.length <= place.size && labels.length < deathsByLabel.size ? labels : []
}

/**
 * Finds a partition seen from one side: several members vanished together and, on returning, considered this side dead.
 */
function splitSeenFromOneSide(
  wave: readonly Episode[],
  { history }: Investigation,
): Omit<Split, 'span'> | undefined {
  const group = [...new Set(wave.map(({ member }) => member))].sort(compareText)
  const isConfirmed = wave.some((one) => one.confirmations > 0 || one.suspicions.length !== 1)
  if (!isConfirmed || wave.some(({ death, end }) => !death || !end)) return undefined
  const wasMutual = wave.some(({ death, end }) => {
    const [{ observer }, { atS }] = [death as Event, end as Event]
    return only(history.by(observer, widened({ fromS: atS, toS: atS }, 5)), 'refutation').length > 0
  })
  return wasMutual ? { group, isCertain: false } : undefined
}
