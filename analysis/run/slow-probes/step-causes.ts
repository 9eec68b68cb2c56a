/**
 * Finds a slow probe's cause in the steps of its round trip. Each step's time counts for what was observed in it, less the usual
 * time. A cause is named only if it has more than half of the delay.
 */
import { sum } from 'simple-statistics'
import { formatDuration } from '../../formatting/format.ts'
import { lengthOf, unknownCause } from '../../metrics/latency/cause-observations.ts'
import type { CauseKind, Observed, SlowCause } from '../../records/slow-cause.ts'
import { type DividedTrip, mayLackCpu, type Step } from '../../round-trips/divider.ts'
import type { TripTimes } from '../../round-trips/typical.ts'

type Share = { readonly observed: Observed; readonly member: string; readonly timeNs: number }

/** Each text follows "the thread of MEMBER". */
const MEANINGS: Readonly<Record<Observed, readonly [kind: CauseKind, text: string]>> = {
  running: ['busy', 'was running'],
  'behind-rival': ['busy', 'had no CPU, because another of its threads used it,'],
  queued: ['cpu-wait', 'was runnable but had no CPU'],
  stolen: ['cpu-wait', 'had a virtual CPU that its host did not run'],
  'slow-wake-up': ['cpu-wait', 'was idle, and waited for its CPU to wake up'],
  asleep: ['blocked', 'was asleep'],
  'asleep-beside-rival': ['blocked', 'was asleep while another of its threads ran'],
  'asleep-already': ['blocked', 'stayed in a wait that the packet did not end'],
  'not-running': ['unknown', 'was asleep or waited for a CPU'],
}

/**
 * A thread may stay off the CPU after a packet has arrived, without being in a run queue. Either it is blocked elsewhere, or its
 * CPU is slow to wake, as a virtual one often is. These limits on how long it had slept before, in multiples of that delay, tell
 * the two apart: a packet seldom arrives just after an idle wait began, or just before a long block ends by itself.
 */
const SLEPT_BEFORE = { blockedMax: 1, idleMin: 10 }

export function causeInSteps(
  { steps, networkNs }: DividedTrip,
  usual: TripTimes,
  delayNs: number,
): SlowCause {
  if (networkNs - usual.network > delayNs / 2) {
    const evidence = `the packets were in transit for ${formatDuration(networkNs / 1e9)}`
    return { kind: 'network', member: null, evidence }
  }
  const shares = largestFirst(excessesOf(steps, usual), (one) => `${one.observed} ${one.member}`)
  const kindOf = ({ observed }: Share): CauseKind => MEANINGS[observed][0]
  const [total] = largestFirst(shares, kindOf)
  const describe = ({ observed, member, timeNs }: Share): string =>
    `the thread of ${member} ${MEANINGS[observed][1]} for ${Math.min(100, Math.round((100 * timeNs) / delayNs))} %`
  if (total === undefined || total.timeNs <= delayNs / 2) {
    const parts = shares.filter(({ timeNs }) => timeNs > delayNs / 5).map(describe)
    return unknownCause(['no single cause accounts for half of the delay', ...parts].join('; '))
  }
  const kind = kindOf(total)
  const ofKind = shares.filter((share) => kindOf(share) === kind)
  const [main = total] = largestFirst(ofKind, ({ member }) => member)
  const member = main.timeNs > delayNs / 2 ? main.member : null
  const named = ofKind.filter(({ timeNs }, index) => index === 0 || timeNs > delayNs / 10)
  const evidence = `${named.map(describe).join(', and ')} of the delay`
  const cause =
    kind === 'unknown' ? unknownCause(evidence, member ?? undefined) : { kind, member, evidence }
  return { ...cause, observed: total.observed }
}

/** The usual time of a state is taken from its steps in proportion. */
function excessesOf(steps: readonly Step[], usual: TripTimes): Share[] {
  return [...Map.groupBy(steps, ({ role, state }) => `${role} ${state}`).values()].flatMap(
    (group) => {
      const totalNs = sum(group.map(lengthOf))
      return group.map((step) => ({
        observed: observedIn(step),
        member: step.member,
        timeNs: lengthOf(step) * Math.max(0, 1 - usual[step.role][step.state] / totalNs),
      }))
    },
  )
}

function observedIn(step: Step): Observed {
  const { state, withoutCpuNsMax, earlierNs, rival } = step
  if (state === 'running') return mayLackCpu(step) ? 'stolen' : 'running'
  const withoutCpu = rival?.hasCpu ? 'behind-rival' : 'queued'
  if (state === 'preempted') return withoutCpu
  const mayBeQueued = mayLackCpu(step)
  if (state === 'asleep') {
    if (rival !== undefined) return 'asleep-beside-rival'
    return mayBeQueued ? 'not-running' : 'asleep'
  }
  // A packet normally wakes its thread, so here a count that is large enough suffices.
  if (mayBeQueued) return Number.isFinite(withoutCpuNsMax) ? withoutCpu : 'not-running'
  if (rival !== undefined) return 'asleep-beside-rival'
  if (earlierNs <= SLEPT_BEFORE.blockedMax * lengthOf(step)) return 'asleep-already'
  return earlierNs >= SLEPT_BEFORE.idleMin * lengthOf(step) ? 'slow-wake-up' : 'not-running'
}

/** Adds up the shares that have the same key. Each sum has the other fields of its first share. */
function largestFirst(shares: readonly Share[], keyOf: (share: Share) => string): Share[] {
  return [...Map.groupBy(shares, keyOf).values()]
    .map((group) => ({ ...(group[0] as Share), timeNs: sum(group.map(({ timeNs }) => timeNs)) }))
    .sort((one, other) => other.timeNs - one.timeNs)
}
