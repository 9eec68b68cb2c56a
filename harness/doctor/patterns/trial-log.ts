/** What happened in a trial and what its members logged, and that log as a run would read it with given patterns. */
import { PeerReports } from '../../cluster/adapted/peer-reports.ts'
import { peerIn } from '../../subjects/log-patterns.ts'
import { type Example, type Examples, mentions, patternsOf } from '../draft-patterns.ts'

export type LogLine = { readonly member: string; readonly text: string; readonly atMs: number }

export type Stall = { readonly fromMs: number; readonly toMs: number }

/** The steps are in the order of their fields. The time of a step that has not been taken is infinite. */
export type TrialLog = {
  /** The seed comes first, the paused member second, and the victim last. */
  readonly members: readonly string[]
  readonly lines: readonly LogLine[]
  /** The machine's name, which no pattern may depend on. */
  readonly hostname: string
  readonly pausedAtMs: number
  readonly crashedAtMs: number
  readonly restartedAtMs: number
  readonly nowMs: number
  /** When the survivors were seen sending packets to the crashed victim. Empty without a packet capture. */
  readonly contactsAtMs: readonly number[]
  /** When `doctor` itself was too busy to read lines. */
  readonly stalls: readonly Stall[]
}

/** A line that a pattern matches, and what it then says about a peer. */
export type Report = LogLine & { readonly peer: string; readonly state: string }

/** Each candidate costs a replay. */
export const CANDIDATES_MAX = 40
/** Lines that arrive within this time were printed together. */
const BURST_MS = 20

export function replay({ members, lines }: TrialLog, examples: Examples): Report[] {
  const { ready, ...patterns } = patternsOf(examples)
  const addressById = new Map<string, string>()
  for (const { member, text } of examples.ready?.id === undefined ? [] : lines) {
    const id = ready?.exec(text)?.groups?.['id']
    if (id !== undefined && !addressById.has(id)) addressById.set(id, member)
  }
  const directory = {
    memberAt: (text: string) => members.find((member) => mentions(text, member)),
    addressOf: (id: string) => addressById.get(id),
  }
  const resolvers = new Map(members.map((member) => [member, new PeerReports(directory)]))
  return lines.flatMap((line) => {
    const reported = peerIn(line.text, patterns)
    const report = reported && resolvers.get(line.member)?.resolve(reported)
    if (report === undefined || report.peer === line.member) return []
    return { ...line, peer: report.peer, state: report.state }
  })
}

export function victimOf({ members }: TrialLog): string {
  return members.at(-1) ?? ''
}

export function pausedMemberOf({ members }: Pick<TrialLog, 'members'>): string {
  return members[1] ?? ''
}

export function beforeCrash({ lines, crashedAtMs }: TrialLog): LogLine[] {
  return lines.filter(({ atMs }) => atMs < crashedAtMs)
}

/** Whether a survivor logged the line between the crash and the restart. */
export function isDuringOutage(log: TrialLog, { member, atMs }: LogLine): boolean {
  return member !== victimOf(log) && atMs >= log.crashedAtMs && atMs < log.restartedAtMs
}

/** The members whose address is in the line, other than its writer. */
export function peersIn({ members }: TrialLog, { member, text }: LogLine): string[] {
  return members.filter((peer) => peer !== member && mentions(text, peer))
}

/** The lines that arrived together with this one, including itself. */
export function burstOf({ lines }: TrialLog, { member, atMs }: LogLine): LogLine[] {
  return lines.filter((one) => one.member === member && Math.abs(one.atMs - atMs) <= BURST_MS)
}

/** The words of a line that have no digit, and so are no time, address, counter or random id. */
export function fixedWords(text: string): string[] {
  return (text.match(/[\p{L}\p{N}_]+/gu) ?? []).filter((word) => !/\d/.test(word))
}

/** The first example of each wording. */
export function distinctExamples(examples: readonly Example[]): Example[] {
  const byWording = Map.groupBy(examples, ({ line }) => fixedWords(line).join(' '))
  return [...byWording.values()].flatMap((group) => group.slice(0, 1))
}
