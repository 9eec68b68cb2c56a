/** Distinguishes planned starts, leaves and restarts from failures. */

import { isGeneratedId } from '../../readers/member-labels.ts'
import { firstWhere } from '../../statistics/first-where.ts'
import type { Event, Signal, Span } from '../model/event.ts'
import { isRestart } from './episodes.ts'
import { append, burstsOf, only, overlaps, spanOf, widened } from './events.ts'
import type { History } from './history.ts'

/** Probes in flight fail for this long around a leave or a start. */
const SETTLE_S = 3
/** A departure this soon after a suspicion is a failure. */
const SUSPECTED_S = 40
/** A member that disappears this often is in a crash loop rather than under maintenance. */
const CRASH_LOOP_MIN = 3
/** With this many members leaving, leaves are routine. */
const CHURN_MIN = 3
/** memberlist's state sync interval on a LAN, for up to 64 members. */
const SYNC_S = 60
/** How long after a departure to look for failed attempts to reconnect to the member. */
const RECONNECTING_S = 300
/** This long after a member stops, its process has exited and its peers no longer probe it. */
const FORGOTTEN_S = 300
/** The longest gap between the restarts of two consecutive members in a rolling restart. */
const TURN_GAP_S = 300

/** A member's absence, from the first report that it is gone until its return (`end`). */
type Absence = { readonly reports: Event[]; end: Event | undefined }
type Restart = Span & { readonly member: string }

export class Lifecycle {
  /** Departures that could be failures or graceful leaves. */
  readonly unclear: readonly Event[]
  readonly #unclearAbsences: Absence[] = []
  /** Reported failures that may be graceful leaves whose leave intent was lost. */
  readonly #lostLeaves: Absence[] = []
  readonly #restarts: readonly Restart[]
  readonly #history: History
  /** How many members were seen to leave. */
  readonly #leaverCount: number
  readonly #plannedAbsences = new Map<string, Span[]>()
  readonly #failures = new Set<Event>()

  constructor(history: History) {
    this.#history = history
    this.#leaverCount = new Set(
      only(history.events, 'membership:left').map(({ subject }) => subject),
    ).size
    this.#restarts = history.isTimed ? gracefulRestarts(history) : []
    for (const member of history.members) {
      const events = history.of(member)
      const hasLeft = only(events, 'stopping', 'membership:left', 'membership:gone').length > 0
      const absences = hasLeft || this.#restarts.length > 0 ? absencesOf(member, events) : []
      const starts = absences.map(({ reports }) => reports[0] as Event)
      const looping = burstsOf(starts, 600).filter(({ length }) => length >= CRASH_LOOP_MIN)
      const inLoop = new Set(looping.flat())
      for (const absence of absences)
        this.#recordAbsence(member, absence, inLoop.has(absence.reports[0] as Event))
    }
    this.unclear = this.#lostLeaves
      .concat(isRollingRestart(this.#unclearAbsences) ? [] : this.#unclearAbsences)
      .flatMap(({ reports }) => reports.slice(0, 1))
  }

  /** Whether the member had been stopped on purpose at that time. */
  isAway(member: string, atS: number): boolean {
    const absences = this.#plannedAbsences.get(member) ?? []
    return absences.some(({ fromS, toS }) => fromS <= atS && atS <= toS)
  }

  /** Whether a departure was classified as a failure. Applies to departures whose log line gives no reason. */
  isFailure(departure: Event): boolean {
    return this.#failures.has(departure)
  }

  #recordAbsence(member: string, absence: Absence, isInLoop: boolean): void {
    const first = absence.reports[0] as Event
    const kind = this.#kindOf(member, absence, isInLoop)
    if (kind === 'failure') {
      for (const report of only(absence.reports, 'membership:gone')) this.#failures.add(report)
      return
    }
    if (kind === 'unclear') this.#unclearAbsences.push(absence)
    if (kind === 'lost-leave') this.#lostLeaves.push(absence)
    const endS = absence.end?.atS ?? Number.POSITIVE_INFINITY
    const afterForgotten = { fromS: first.atS + FORGOTTEN_S, toS: endS - SETTLE_S }
    const toS = this.#isActive(member, afterForgotten) ? afterForgotten.fromS : endS
    append(this.#plannedAbsences, member, widened({ fromS: first.atS, toS }, SETTLE_S))
  }

  /** Whether the logs show activity by or toward the member. An excerpt can omit the lines that show its return. */
  #isActive(member: string, span: Span): boolean {
    return this.#history.of(member, span).some(({ observer, traits }) => {
      if (traits.kind === 'self' || !traits.isLogged) return false
      return observer === member || ['probe', 'suspicion', 'misdirected'].includes(traits.kind)
    })
  }

  /** Whether a reported failure was really a graceful leave. Serf reports a failure until the leave intent arrives. */
  #isLateLeave({ subject, traits, atS }: Event, reports: readonly Event[]): boolean {
    if (traits.kind !== 'membership' || traits.isRestated || traits.isTimeout) return false
    // The leave intent can arrive as late as the next state sync. Wait that long only if leaves are routine in this
    // cluster; otherwise such a late leave is more likely a force-leave of a failed member.
    const isRoutine = this.#leaverCount >= CHURN_MIN && countFirstReports(reports).deaths === 1
    const toS = atS + (isRoutine ? SYNC_S : SETTLE_S)
    const nearbyEvents = this.#history.about(subject, { fromS: atS - SUSPECTED_S, toS })
    const hasLeft = only(nearbyEvents, 'membership:left').some((leave) => leave.atS >= atS)
    return this.#history.isTimed && hasLeft && only(nearbyEvents, 'suspicion').length === 0
  }

  /**
   * Whether a reported failure may be a graceful leave whose intent never arrived. That is plausible for a member that
   * was never suspected and that took its turn in a rolling restart, but it could also have been killed.
   */
  #mayBeLostLeave(member: string, { reports, end }: Absence): boolean {
    const fromS = reports[0]?.atS
    const isGossiped = reports.every(
      ({ traits }) => traits.kind === 'membership' && traits.isLogged && !traits.isTimeout,
    )
    if (fromS === undefined || end === undefined || !isGossiped) return false
    const before = this.#history.of(member, { fromS: fromS - SUSPECTED_S, toS: fromS })
    if (only(before, 'suspicion').some(({ subject }) => subject === member)) return false
    // If the member's own log is in the input, a graceful shutdown would appear there.
    if (this.#history.writers.has(member)) return false
    const restarts = this.#restarts
    const next = firstWhere(0, restarts.length, (index) => (restarts[index]?.fromS ?? 0) >= fromS)
    const nearbySpan = widened({ fromS, toS: end.atS }, 2 * TURN_GAP_S)
    const turns = restarts
      .slice(Math.max(0, next - 2), next + 2)
      .filter((turn) => turn.member !== member && overlaps(turn, nearbySpan))
    return (
      new Set(turns.map((turn) => turn.member)).size >= 2 &&
      turns.some((turn) => end.atS - fromS <= 3 * (turn.toS - turn.fromS + SETTLE_S))
    )
  }

  /** Whether the member's host stopped answering and, unlike in a rollout, no new member replaced it. */
  #hasVanished(member: string, { observer, atS }: Event): boolean {
    const after = { fromS: atS, toS: atS + RECONNECTING_S }
    const attempts = only(
      this.#history.of(member, after),
      'stream:no-route',
      'stream:connect-timeout',
    )
    return (
      attempts.length >= 3 &&
      only(this.#history.of(observer, after), 'membership:alive').length === 0
    )
  }

  #kindOf(
    member: string,
    { reports, end }: Absence,
    isInLoop: boolean,
  ): 'planned' | 'failure' | 'unclear' | 'lost-leave' {
    const first = reports[0] as Event
    if (first.signal === 'membership:dead') {
      if (this.#isLateLeave(first, reports) || isSeenLeaving(reports)) return 'planned'
      return !isInLoop && this.#mayBeLostLeave(member, { reports, end }) ? 'lost-leave' : 'failure'
    }
    if (first.signal === 'membership:left') return 'planned'
    const isSelfReported = reports.some(
      ({ observer, atS }) => observer === member && atS < first.atS + 2,
    )
    if (isSelfReported) {
      const wasDeclaredDead =
        only(reports, 'membership:dead').length > 0 && countFirstReports(reports).leaves === 0
      return wasDeclaredDead && (end === undefined || isInLoop) ? 'failure' : 'planned'
    }
    const before = this.#history.of(member, { fromS: first.atS - SUSPECTED_S, toS: first.atS + 1 })
    const alarms = only(before, 'suspicion', 'membership:dead')
    if (isInLoop || alarms.some(({ subject }) => subject === member)) return 'failure'
    if (end === undefined) return this.#hasVanished(member, first) ? 'failure' : 'unclear'
    const [oldId, newId] = [first, end].map((event) => this.#history.original(event).subject)
    if (isRestart(end) || oldId !== newId) return 'planned'
    // A process that has left does not come back with the id that it generated at its start.
    return isGeneratedId(oldId ?? '') ? 'failure' : 'unclear'
  }
}

/** Counts the peers whose first report of an absence was a leave, and those for which it was a death. */
function countFirstReports(reports: readonly Event[]): { leaves: number; deaths: number } {
  const firstReports = [...Map.groupBy(reports, ({ observer }) => observer).values()].flatMap(
    (reportsOfPeer) => (reportsOfPeer[0]?.traits.isLogged ? reportsOfPeer[0] : []),
  )
  const count = (signal: Signal): number => only(firstReports, signal).length
  return { leaves: count('membership:left'), deaths: count('membership:dead') }
}

/**
 * Whether at least as many peers first reported a graceful leave as a failure. A peer that misses the leave intent
 * reports a failure, so some failure reports are expected. With a force-leave, every peer reports a failure first.
 */
function isSeenLeaving(reports: readonly Event[]): boolean {
  const { fromS } = spanOf(reports)
  const { leaves, deaths } = countFirstReports(
    reports.filter(({ atS }) => atS <= fromS + SUSPECTED_S),
  )
  return leaves > 0 && leaves >= deaths
}

/**
 * Whether the absences form a rolling restart: several members were each absent once, one after the other, without
 * being suspected.
 */
function isRollingRestart(absences: readonly Absence[]): boolean {
  const turns = absences
    .map(({ reports, end }) => ({ gone: reports[0] as Event, end }))
    .sort((one, other) => one.gone.atS - other.gone.atS)
  return (
    turns.length >= 2 &&
    new Set(turns.map(({ gone }) => gone.subject)).size === turns.length &&
    turns.every(
      ({ end }, index) => end !== undefined && end.atS <= (turns[index + 1]?.gone.atS ?? end.atS),
    )
  )
}

/** Returns every graceful leave that was followed by a return, in time order. */
function gracefulRestarts(history: History): Restart[] {
  const members = new Set(only(history.events, 'membership:left').map(({ subject }) => subject))
  return [...members]
    .flatMap((member) =>
      absencesOf(member, history.of(member)).flatMap(({ reports, end }) => {
        const [leave] = only(reports, 'membership:left')
        return leave && end ? { member, fromS: leave.atS, toS: end.atS } : []
      }),
    )
    .sort((one, other) => one.fromS - other.fromS)
}

function absencesOf(member: string, events: readonly Event[]): Absence[] {
  const absences: Absence[] = []
  const knownSinceS = new Map([[member, Number.NEGATIVE_INFINITY]])
  for (const event of events) {
    const { signal, observer, subject } = event
    if ((event.traits.kind === 'membership' ? subject : observer) !== member) continue
    if ('mayContinue' in event.traits && event.traits.mayContinue) continue
    const last = absences.at(-1)
    const ongoingAbsence = last?.end === undefined ? last : undefined
    if (!knownSinceS.has(observer)) knownSinceS.set(observer, event.atS)
    const isNewcomer = event.atS - (knownSinceS.get(observer) as number) < 1
    // A newly joined peer can log a join for a member that is already leaving. That is not the member's return.
    const isStale =
      isNewcomer &&
      event.traits.isLogged &&
      !isRestart(event) &&
      ongoingAbsence?.reports.some(
        (one) => one.signal === 'membership:left' && event.atS - one.atS <= SUSPECTED_S,
      )
    switch (signal) {
      case 'stopping':
      case 'membership:left':
      case 'membership:gone':
      case 'membership:dead':
        if (ongoingAbsence === undefined) absences.push({ reports: [event], end: undefined })
        else ongoingAbsence.reports.push(event)
        break
      case 'started':
      case 'membership:alive':
        if (ongoingAbsence !== undefined && !isStale) ongoingAbsence.end = event
    }
  }
  return absences
}
