/**
 * Finds members that do not probe although their peers do, or that nobody probes. The first kind detects no failure, and the crash
 * of the second would go unnoticed. Every other metric makes both look healthy.
 */
import { median, sum } from 'simple-statistics'
import type { Fault } from '../../records/fault.ts'
import { FAULTS } from '../../records/fault-kinds.ts'
import type { AgentRecord, RunRecord } from '../../records/run-record.ts'

export type IdleMember = {
  readonly member: string
  readonly probes: number
  /** The number of probes that a typical peer had in the time in which this member took part. */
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
  /** Targets may be drawn at random. One member in a hundred million then gets a tenth of this. */
  received: 25,
}
/**
 * A member is idle with at most this share of the expected probes. The limit is higher for inferred probes,
 * because inference can mistake pings that a member relays for its own probes.
 */
const SHARE_MAX = { observed: 0.1, inferred: 0.2 }

export function passiveMembers(run: Run): IdleMember[] {
  return idleMembers(
    run,
    ({ probes }) => probes.sent ?? probes.acked,
    ({ probes }) => {
      if (run.faults.length > 0) return EXPECTED_MIN.disturbed
      return probes.sent === null ? EXPECTED_MIN.answeredOnly : EXPECTED_MIN.undisturbed
    },
  )
}

/** `total` counts all probes, including those whose target is unknown. */
export function unprobedMembers(run: RunRecord, total: number): IdleMember[] {
  // Nobody probes a member that it does not know, or takes for dead. Other findings say that.
  const areViewsFull = run.convergenceS !== null || run.world === 'simulated'
  if (!areViewsFull || run.falsePositives.deaths) return []
  // A probe with an unknown target may have gone to any member.
  const unknown = total - sum(run.perAgent.map(({ probed = 0 }) => probed))
  return idleMembers(
    run,
    ({ probed = 0 }) => probed + unknown,
    () => EXPECTED_MIN.received,
  )
}

function idleMembers(
  { perAgent, faults, durationS, measuredUnder }: Run,
  probesOf: (agent: AgentRecord) => number | null,
  expectedMinOf: (agent: AgentRecord) => number,
): IdleMember[] {
  const counts = perAgent.flatMap((agent) => probesOf(agent) || [])
  if (counts.length === 0 || durationS <= 0) return []
  const typical = median(counts)
  const shareMax = SHARE_MAX[measuredUnder.rttSource === 'inferred' ? 'inferred' : 'observed']
  return perAgent.flatMap((agent) => {
    const probes = probesOf(agent)
    // The last probes of a member that exited may never have been reported.
    if (probes === null || probes > shareMax * typical || agent.outcome === 'died') return []
    const expected = (typical * unaffectedS(agent.agent, faults, durationS)) / durationS
    const isIdle = expected >= expectedMinOf(agent) && probes <= shareMax * expected
    return isIdle ? [{ member: agent.agent, probes, expected: Math.round(expected) }] : []
  })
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
