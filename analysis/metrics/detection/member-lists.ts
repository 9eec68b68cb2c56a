/** Replays what members reported to their applications, for `check` and `field`. */
import type { MemberStatus } from '../../records/run-record.ts'
import type { Life, StateReport, Timeline } from '../../records/timeline.ts'

/** A suspect is still a member: most implementations do not tell their application about suspicions. */
export function isListed(status: MemberStatus | 'unknown'): boolean {
  return status === 'alive' || status === 'suspect'
}

/** The member's most recent process lifetime that started at or before `atS`. */
export function lifeAt({ lives }: Timeline, member: string, atS: number): Life | undefined {
  return lives.findLast((life) => life.member === member && life.startedAtS <= atS)
}

export type Pair = { readonly agent: string; readonly member: string }

export type Status = MemberStatus | 'unknown'

/** A report, with the status of the peer's address before and after it. */
export type Transition = StateReport & { readonly before: Status; readonly after: Status }

export function runningAt({ lives }: Timeline, atS: number): string[] {
  return lives
    .filter(({ startedAtS, exit }) => startedAtS <= atS && (exit === null || exit.atS > atS))
    .map(({ member }) => member)
}

export function pairsOf(agents: readonly string[], members: readonly string[]): Pair[] {
  return agents.flatMap((agent) =>
    members.filter((member) => member !== agent).map((member) => ({ agent, member })),
  )
}

export function transitionsOf(timeline: Timeline, toS: number): Transition[] {
  return [...new Views(timeline, Number.NEGATIVE_INFINITY).advance(toS)]
}

/** The first time within the period that a running member removed a running peer from its list. */
export function firstRemoval(
  timeline: Timeline,
  fromS: number,
  toS: number,
): Transition | undefined {
  for (const one of new Views(timeline, fromS).advance(toS)) {
    if (!isListed(one.before) || isListed(one.after)) continue
    // A peer may notice an exit before the harness does, and a member that exits has a failure of its own.
    const isRunning = (member: string): boolean => {
      const exit = lifeAt(timeline, member, one.atS)?.exit
      return exit === null || (exit !== undefined && exit.outcome !== 'died' && exit.atS > one.atS)
    }
    if (isRunning(one.agent) && isRunning(one.member)) return one
  }
  return undefined
}

/** All members' views of their peers at a point in time, which can only be moved forward. */
export class Views {
  readonly #timeline: Timeline
  /** The latest report for each identity, by the observer's life and the peer's address. */
  readonly #latest = new Map<Life | undefined, Map<string, readonly StateReport[]>>()
  #next = 0
  #atS = Number.NEGATIVE_INFINITY

  constructor(timeline: Timeline, atS: number) {
    this.#timeline = timeline
    Array.from(this.advance(atS))
  }

  /** Applies the reports up to `toS`, yielding a transition after each. */
  *advance(toS: number): Generator<Transition> {
    for (const report of this.#timeline.reports.slice(this.#next)) {
      if (report.atS > toS) break
      this.#next++
      this.#atS = report.atS
      if (report.agent === report.member) continue
      const before = this.status(report)
      this.#apply(report)
      yield { ...report, before, after: this.status(report) }
    }
    this.#atS = toS
  }

  /** An address counts as alive if any member identity at that address is alive. */
  status(pair: Pair): Status {
    const statuses = this.#entries(pair).map(({ status }) => status)
    if (statuses.includes('alive')) return 'alive'
    return statuses.find(isListed) ?? statuses.at(-1) ?? 'unknown'
  }

  listedIdentities(pair: Pair): string[] {
    return this.#entries(pair).flatMap(({ status, identity }) =>
      isListed(status) && identity !== null ? identity : [],
    )
  }

  /** The candidates that list `member` and are listed by it. */
  peersOf(member: string, candidates: readonly string[]): string[] {
    return candidates.filter(
      (peer) =>
        isListed(this.status({ agent: peer, member })) &&
        isListed(this.status({ agent: member, member: peer })),
    )
  }

  #entries({ agent, member }: Pair): readonly StateReport[] {
    return this.#latest.get(lifeAt(this.#timeline, agent, this.#atS))?.get(member) ?? []
  }

  #apply(report: StateReport): void {
    const life = lifeAt(this.#timeline, report.agent, report.atS)
    // A report without an identity is about the whole address.
    const otherIdentities = this.#entries(report).filter(
      ({ identity }) =>
        report.identity !== null &&
        identity !== null &&
        identity !== report.identity &&
        identity !== report.replaces,
    )
    const view = this.#latest.get(life) ?? new Map<string, readonly StateReport[]>()
    this.#latest.set(life, view.set(report.member, [...otherIdentities, report]))
  }
}
