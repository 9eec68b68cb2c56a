/**
 * Finds members that do not probe although their peers do. Such a member detects no failure itself, and has no probe
 * that could time out, so every other metric makes it look healthy.
 */
import { median } from 'simple-statistics'
import type { Fault } from '../../records/fault.ts'
import { FAULTS } from '../../records/fault-kinds.ts'
import type { AgentRecord, RunRecord } from '../../records/run-record.ts'

export type PassiveMember = {
  readonly member: string
  readonly probes: number
  /** The number of probes that a typical peer sent in the time in which this member could have probed. */
  readonly expected: number
}

type Run = Pick<RunRecord, 'perAgent' | 'faults' | 'durationS' | 'measuredUnder'>

/** The minimum number of expected probes for a member to be flagged. Fewer could be missing because of timing alone. */
const EXPECTED_MIN = {
  undisturbed: 3,
  /** Applies if only acked requests are known, which are not necessarily sent on a timer. */
  answeredOnly: 5,
  /** Failed probes stretch a member's probe interval, up to ninefold with memberlist's and our defaults. */
  disturbed: 10,
}
/**
 * A member is passive if it sent at most this share of the expected probes. The limit is higher for inferred probes,
 * because inference can mistake pings that a member relays for its own probes.
 */
const SHARE_MAX = { observed: 0.1, inferred: 0.2 }

export function passiveMembers({
  perAgent,
  faults,
  durationS,
  measuredUnder,
}: Run): PassiveMember[] {
  const counts = perAgent.map(probesOf).filter((count) => count !== null && count > 0)
  if (counts.length === 0 || durationS <= 0) return []
  const typical = median(counts as number[])
  const shareMax = SHARE_MAX[measuredUnder.rttSource === 'inferred' ? 'inferred' : 'observed']
  return perAgent.flatMap((agent) => {
    const probes = probesOf(agent)
    // The last probes of a member that exited may never have been reported.
    if (probes === null || probes > shareMax * typical || agent.outcome === 'died') return []
    const expected = (typical * unaffectedS(agent.agent, faults, durationS)) / durationS
    const isPassive = expected >= expectedMin(agent, faults) && probes <= shareMax * expected
    return isPassive ? [{ member: agent.agent, probes, expected: Math.round(expected) }] : []
  })
}

function probesOf({ probes }: AgentRecord): number | null {
  return probes.sent ?? probes.acked
}

function expectedMin({ probes }: AgentRecord, faults: readonly Fault[]): number {
  if (faults.length > 0) return EXPECTED_MIN.disturbed
  return probes.sent === null ? EXPECTED_MIN.answeredOnly : EXPECTED_MIN.undisturbed
}

/**
 * The measured time during which no fault targeted this member. A fault counts as lasting until the cluster
 * reconverged, because a member that is running but knows no peer has nothing to probe. For the same reason, a cut of
 * the whole cluster affects every member.
 */
function unaffectedS(member: string, faults: readonly Fault[], durationS: number): number {
  const periods = faults
    .filter(({ kind, from, to }) =>
      from === null && to === null
        ? FAULTS[kind].cutsOff
        : from?.includes(member) || to?.includes(member),
    )
    .map(({ kind, startedAtS, agreedAtS }) => ({
      fromS: kind === 'join' ? 0 : Math.min(startedAtS, durationS),
      toS: Math.min(agreedAtS ?? durationS, durationS),
    }))
    .sort((a, b) => a.fromS - b.fromS)
  let [totalS, untilS] = [0, 0]
  for (const { fromS, toS } of periods) {
    totalS += Math.max(0, fromS - untilS)
    untilS = Math.max(untilS, toS)
  }
  return totalS + durationS - untilS
}
