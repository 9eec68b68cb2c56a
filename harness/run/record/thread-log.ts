/**
 * Keeps what is known about the members' threads: their own reports of stalls, and intervals read from /proc. A probe's
 * cycle can arrive long before or after this evidence, so the recent past is kept, and so is the time around the cycles
 * that are the slowest so far. Both kinds of entry cover a period, so a dropped entry leaves a gap that lookups notice.
 */
import type { StallsEvent } from '../../../agent/contract.ts'
import type {
  Period,
  ProcessInterval,
  ThreadHistory,
  Throttling,
} from '../../../analysis/metrics/latency/cause-observations.ts'
import { getOrInsert } from '../../../analysis/records/get-or-insert.ts'
import { firstWhere } from '../../../analysis/statistics/first-where.ts'

type Report = Period & Pick<StallsEvent, 'rows' | 'gc' | 'gcUntilNs'>
type ProcessEntries = { reports: Report[]; intervals: ProcessInterval[]; throttling: Throttling[] }

/** A probe whose evidence must not be dropped. */
export type KeptProbe = { readonly members: readonly string[]; readonly sentNs: number }

/** About 10 MB. */
const ROWS_MAX = 100_000
/** Longer than a probe takes, and than an idle agent takes to report the garbage collections during it. */
const KEPT_NS = 60e9

export class ThreadLog {
  readonly #keptProbes: () => readonly KeptProbe[]
  readonly #rowsMax: number
  readonly #byPid = new Map<number, ProcessEntries>()
  /** A member has several processes if it was restarted, and a process may host several members. */
  readonly #pidsOf = new Map<string, Set<number>>()
  #newRows = 0
  #latestNs = 0
  /** The end of the latest entry when entries were last dropped. */
  #trimmedAtNs = 0

  constructor(keptProbes: () => readonly KeptProbe[] = () => [], rowsMax: number = ROWS_MAX) {
    this.#keptProbes = keptProbes
    this.#rowsMax = rowsMax
  }

  /** Says which process hosts a member. */
  place(member: string, pid: number): void {
    getOrInsert(this.#pidsOf, member, () => new Set()).add(pid)
  }

  /** Whether a process reports on its own thread, so that /proc has nothing to add. */
  reportsStalls(pid: number): boolean {
    return (this.#byPid.get(pid)?.reports.length ?? 0) > 0
  }

  takeStalls(pid: number, { sinceNs, timeNs, rows, gc, gcUntilNs }: StallsEvent): void {
    this.#entriesOf(pid).reports.push({ fromNs: sinceNs, toNs: timeNs, rows, gc, gcUntilNs })
    this.#count(1 + rows.length + gc.length, timeNs)
  }

  takeInterval(pid: number, interval: ProcessInterval): void {
    this.#entriesOf(pid).intervals.push(interval)
    this.#count(1, interval.toNs)
  }

  takeThrottling(pid: number, throttling: Throttling): void {
    this.#entriesOf(pid).throttling.push(throttling)
    this.#count(1, throttling.toNs)
  }

  /** Undefined unless the member's reports cover the whole period. */
  readonly historyOf = (member: string, period: Period): ThreadHistory | undefined => {
    for (const { reports } of this.#processesOf(member)) {
      const chain = chainFrom(reports, period.fromNs, ({ gcUntilNs }) => gcUntilNs >= period.toNs)
      const last = chain.at(-1)
      if (last === undefined || last.toNs < period.toNs) continue
      const overlaps = ([fromNs, toNs]: readonly [number, number, ...unknown[]]): boolean =>
        fromNs < period.toNs && toNs > period.fromNs
      return {
        stalls: chain
          .flatMap(({ rows }) => rows.filter(overlaps))
          .map(([fromNs, toNs, ranNs, waitedNs, errorNs, wasInterrupted]) => {
            return { fromNs, toNs, ranNs, waitedNs, errorNs, wasInterrupted }
          }),
        collections: chain
          .flatMap(({ gc }) => gc.filter(overlaps))
          .map(([fromNs, toNs]) => ({ fromNs, toNs })),
        hasAllCollections: last.gcUntilNs >= period.toNs,
      }
    }
    return undefined
  }

  /** Undefined unless the member's intervals cover the whole period. */
  readonly intervalsOf = (member: string, period: Period): ProcessInterval[] | undefined => {
    const isLast = ({ toNs }: Period): boolean => toNs >= period.toNs
    return this.#processesOf(member)
      .map(({ intervals }) => chainFrom(intervals, period.fromNs, isLast))
      .find((chain) => chain.some(isLast))
  }

  readonly throttlingOf = (member: string, period: Period): Throttling[] =>
    this.#processesOf(member).flatMap(({ throttling }) =>
      chainFrom(throttling, period.fromNs, ({ toNs }) => toNs >= period.toNs),
    )

  #processesOf(member: string): ProcessEntries[] {
    return [...(this.#pidsOf.get(member) ?? [])].flatMap((pid) => this.#byPid.get(pid) ?? [])
  }

  #entriesOf(pid: number): ProcessEntries {
    return getOrInsert(this.#byPid, pid, () => ({ reports: [], intervals: [], throttling: [] }))
  }

  /** Whenever half of the limit has arrived, the half before it is dropped. */
  #count(rows: number, atNs: number): void {
    this.#newRows += rows
    this.#latestNs = Math.max(this.#latestNs, atNs)
    if (this.#newRows < this.#rowsMax / 2) return
    const probes = this.#keptProbes()
    for (const [pid, entries] of this.#byPid) {
      const own = probes.filter(({ members }) =>
        members.some((one) => this.#pidsOf.get(one)?.has(pid)),
      )
      const isKept = ({ fromNs, toNs }: Period): boolean =>
        toNs > this.#trimmedAtNs ||
        own.some(({ sentNs }) => toNs >= sentNs && fromNs <= sentNs + KEPT_NS)
      entries.reports = entries.reports.filter(isKept)
      entries.intervals = entries.intervals.filter(isKept)
      entries.throttling = entries.throttling.filter(isKept)
    }
    this.#trimmedAtNs = this.#latestNs
    this.#newRows = 0
  }
}

/** The entries that follow each other without a gap, from the one that covers `fromNs` up to the first that `isLast`. */
function chainFrom<Entry extends Period>(
  entries: readonly Entry[],
  fromNs: number,
  isLast: (entry: Entry) => boolean,
): Entry[] {
  const chain: Entry[] = []
  const first = firstWhere(0, entries.length, (at) => (entries[at] as Entry).toNs >= fromNs)
  let reachedNs = fromNs
  for (let at = first; at < entries.length; at++) {
    const entry = entries[at] as Entry
    if (entry.fromNs > reachedNs) break
    chain.push(entry)
    if (isLast(entry)) break
    reachedNs = entry.toNs
  }
  return chain
}
