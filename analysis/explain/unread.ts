/** Groups the warnings and errors that no rule understood by message, across all logs. */

import { UNKNOWN_WRITER } from '../records/observation.ts'
import type { Harmless } from './harmless.ts'
import { compareText, only } from './history/events.ts'
import type { History } from './history/history.ts'
import type { SourceCoverage, UnreadLines } from './model/coverage.ts'
import type { Problem } from './model/problem.ts'

export type Unread = Pick<UnreadLines, 'count' | 'example' | 'isGossip'> & {
  /** The member that logged it most often, and wrote the example. Undefined if the lines do not say. */
  readonly member: string | undefined
  /** A member's log ends with this error. */
  readonly isFatal: boolean
}

/** A process that ends logs its last lines within this time. */
const EXIT_S = 10
/** The most groups that are listed of gossip warnings, and of other ones. */
const GROUPS_MAX = 100

/** Returns the groups, fatal errors first and then by frequency, and the number of lines, listed or not. */
export function unreadIn(
  history: History,
  coverage: readonly SourceCoverage[],
  accountedFor: readonly (Problem | Harmless)[],
): { readonly groups: readonly Unread[]; readonly count: number } {
  const raftErrors = unusedRaftErrors(history, accountedFor)
  const entries = coverage
    .flatMap((source) =>
      (source.unread ?? []).map((lines) => {
        const writer = history.identities.writerOf(lines.writer)
        return { ...lines, writer, isFatal: endsLog(lines, writer, source, history) }
      }),
    )
    .concat(raftErrors.map((lines) => ({ ...lines, isFatal: false })))
  const byMessage = Map.groupBy(entries, (one) => `${one.isFatal}${one.isGossip}${one.shape}`)
  const groups = [...byMessage.values()].map((sameMessage): Unread => {
    const [byWriter = []] = [...Map.groupBy(sameMessage, ({ writer }) => writer)]
      .sort(([one, a], [other, b]) => countOf(b) - countOf(a) || compareText(one, other))
      .map(([, own]) => own.sort((a, b) => compareText(a.example.text, b.example.text)))
    const { writer, example, isGossip, isFatal } = byWriter[0] as (typeof entries)[number]
    const member = writer === UNKNOWN_WRITER ? undefined : writer
    return { example, count: countOf(sameMessage), member, isGossip, isFatal }
  })
  groups.sort(
    (a, b) =>
      +b.isFatal - +a.isFatal || b.count - a.count || compareText(a.example.text, b.example.text),
  )
  const listed = [0, 0]
  const logged = coverage.map(({ unreadCount = 0 }) => ({ count: unreadCount }))
  return {
    groups: groups.filter(({ isGossip }) => (listed[+isGossip] as number)++ < GROUPS_MAX),
    count: countOf([...logged, ...raftErrors]),
  }
}

/**
 * Keeps one fatal error for each member, and drops the lines that repeat its reason. Every layer of a program wraps and
 * logs the error again, so the shortest is nearest to the cause. A service manager only says that it ended.
 */
export function withoutEchoes(groups: readonly Unread[]): Unread[] {
  const lengthOf = ({ example: { text } }: Unread): number =>
    text.length + (/Main process exited|failed services/.test(text) ? 1000 : 0)
  const reasonOf = ({ example }: Unread): string => example.text.split(': ').slice(-2).join(': ')
  const fatal = groups.filter(({ isFatal }) => isFatal).sort((a, b) => lengthOf(a) - lengthOf(b))
  return groups.filter((group) => {
    const own = fatal.filter(({ member }) => member === group.member)
    const isEcho = group.isFatal || own.some((one) => reasonOf(one) === reasonOf(group))
    return group === own[0] || !isEcho
  })
}

function countOf(entries: readonly { readonly count: number }[]): number {
  return entries.reduce((sum, { count }) => sum + count, 0)
}

/** Whether the lines include a fatal error after which their writer logged nothing more. */
function endsLog(
  { fatalAtS, writer, example }: UnreadLines,
  member: string,
  source: SourceCoverage,
  history: History,
): boolean {
  if (fatalAtS === undefined) return false
  const exitS = fatalAtS + EXIT_S
  if (source.assumedWriter === writer && (source.toS ?? exitS) > exitS) return false
  const offsetS = history.clockOffsets.get(member) ?? 0
  const fromS = fatalAtS - EXIT_S - offsetS
  const sinceExit = history.by(member, { fromS, toS: Number.POSITIVE_INFINITY })
  // Consul and Nomad exit with status 1 if they are told to stop without leaving.
  if (example.text.includes('code=exited') && only(sinceExit, 'stopping').length > 0) return false
  return !sinceExit.some(({ atS }) => atS + offsetS > exitS)
}

/** Raft's errors are read only as evidence for other problems. Those that no problem used are quoted. */
function unusedRaftErrors(
  history: History,
  accountedFor: readonly (Problem | Harmless)[],
): UnreadLines[] {
  const errors = only(history.events, 'raft-peer', 'leaderless')
  if (errors.length === 0) return []
  const used = new Set(accountedFor.flatMap((one) => ('events' in one ? one.events : one.evidence)))
  const unused = errors.filter((error) => !used.has(error))
  const groups = Map.groupBy(unused, ({ signal, observer }) => `${signal} ${observer}`)
  return [...groups.values()].flatMap((events) =>
    events.slice(0, 1).map((event) => {
      const { ref } = history.original(event)
      const example = { ...ref, text: ref.text ?? '' }
      const count = events.length
      return { shape: event.signal, writer: event.observer, example, count, isGossip: false }
    }),
  )
}
