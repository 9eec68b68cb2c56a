/** Finds times at which every probe to and from a member failed. This needs captured or recorded probes. */
import { append, only, peersIn, runsOf, spanOf } from '../history/events.ts'
import { PROBE_S_MAX } from '../history/history.ts'
import type { Event, Span } from '../model/event.ts'
import { type Investigation, isFailure } from './investigation.ts'

type Streak = { readonly member: string; readonly probes: readonly Event[] }

const PROBES_MIN = 3
/** The accepted probability that random loss causes such a streak anywhere in the input. */
const CHANCE_MAX = 0.01

/**
 * Finds the blackouts and adds their failures to `symptoms`. The longest are processed first, because one member's long
 * blackout makes its peers appear to have short ones.
 */
export function takeBlackouts(
  investigation: Investigation,
  symptoms: Map<string, Event[]>,
): Map<string, Span[]> {
  const { history } = investigation
  const blackouts = new Map<string, Span[]>()
  const failedProbes = investigation
    .unexplained('probe:failed')
    .filter(({ traits }) => !traits.isLogged)
  // If successful probes were only sampled, the gaps in the sample would look like blackouts.
  if (failedProbes.length === 0 || history.successWeight > 1) return blackouts
  const streaks = [...new Set(failedProbes.map(({ subject }) => subject))]
    .flatMap((member) => streaksOf(member, history.of(member)))
    .sort((one, other) => other.probes.length - one.probes.length)
  const probes = history.events.filter(({ traits }) => traits.kind === 'probe').length
  const rescuedCount = investigation.unexplained('probe:indirect', 'probe:tcp-only').length
  const inStreaks = new Set(streaks.flatMap((streak) => streak.probes))
  const lossRate =
    (rescuedCount + failedProbes.filter((event) => !inStreaks.has(event)).length) / probes
  for (const { member, probes: streakProbes } of streaks) {
    const unexplainedProbes = streakProbes.filter((event) => investigation.isUnexplained(event))
    const probers = peersIn(
      unexplainedProbes.filter(({ subject }) => subject === member),
      member,
    )
    if (
      unexplainedProbes.length < PROBES_MIN ||
      probers.size < 2 ||
      probes * lossRate ** unexplainedProbes.length > CHANCE_MAX
    )
      continue
    const span = spanOf(streakProbes)
    const pairs = new Set(unexplainedProbes.map(pairOf))
    const events = investigation
      .failuresOf(member, { fromS: span.fromS, toS: span.toS + PROBE_S_MAX })
      .filter(isFailure)
      .filter(
        (event) =>
          event.atS <= span.toS || (event.traits.kind !== 'probe' && pairs.has(pairOf(event))),
      )
    investigation.explain(events)
    for (const event of events) append(symptoms, member, event)
    append(blackouts, member, span)
  }
  return blackouts
}

function streaksOf(member: string, events: readonly Event[]): Streak[] {
  const probes = only(events, 'probe:failed', 'probe:acked', 'probe:indirect', 'probe:tcp-only')
  return runsOf(probes, (earlier, later) => earlier.signal === later.signal)
    .filter((run) => run[0]?.signal === 'probe:failed' && run.length >= PROBES_MIN)
    .map((run) => ({ member, probes: run }))
}

function pairOf({ observer, subject }: Event): string {
  return `${observer} ${subject}`
}
