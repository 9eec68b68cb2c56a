/** Converts one agent's protocol events to contract events. Probe cycles are buffered until `takeProbes`. */
import type {
  AgentEvent,
  AnswersEvent,
  ArrivalRow,
  MemberLine,
  MembersEvent,
  ProbeRow,
  ProbesEvent,
  StatsEvent,
  UpdateEvent,
} from '../contract.ts'
import { UPDATE_ID_CHARS } from '../contract.ts'
import type { MemberEvent, ProbeCycleEvent, ProtocolEvent } from '../protocol/event.ts'
import { LIMITS, type Limit } from '../protocol/limits.ts'
import type { Address } from '../protocol/message.ts'
import { AddressList } from './address-list.ts'
import type { HostTotals } from './agent-host.ts'
import type { Answers } from './answer-log.ts'
import { nanoseconds } from './clock.ts'
import type { MemberRows } from './member-log.ts'

const ADVICE = 'Look for members that you did not start.'
/** The warning shown when an agent reaches one of its resource limits. */
const LIMIT_ADVICE: Readonly<Record<Limit, string>> = {
  members: `reached the limit of ${LIMITS.members} members and accepts no more. ${ADVICE}`,
  exchange: `received thousands of new members in one state sync and ignored most of them. ${ADVICE}`,
  strangers: `ignored newly announced members that do not respond. ${ADVICE}`,
  news: 'dropped membership updates because its gossip queue is full. State sync will repair the gaps.',
  relays: 'refused indirect probe requests because too many were in flight.',
  unheard: `refused to ping members from which it has never received a message. ${ADVICE}`,
  questions: 'postponed verifying some members because too many checks were in flight.',
  incarnations: `received implausible incarnation numbers and queried those members directly. ${ADVICE}`,
}

export class ContractLines {
  readonly agent: Address
  #rows: ProbeRow[] = []
  /** One entry per row. The list is written only if at least one arrival time is known. */
  #arrivals: (ArrivalRow | null)[] = []
  #targets = new AddressList()
  /** What was printed of each peer's latest metadata. */
  readonly #updateIds = new Map<Address, string>()

  constructor(agent: Address) {
    this.agent = agent
  }

  /** Returns the contract event to write immediately, if any. */
  take(event: ProtocolEvent): AgentEvent | undefined {
    const { agent } = this
    switch (event.kind) {
      case 'joined': {
        const seed = event.seed === undefined ? {} : { seed: event.seed }
        return { event: 'joined', agent, timeNs: nanoseconds(event.atMs), ...seed }
      }
      case 'member':
        return {
          event: 'member',
          agent,
          timeNs: nanoseconds(event.atMs),
          peer: event.member,
          state: event.status,
          incarnation: event.incarnation,
          why: event.why,
          ...(event.by === undefined ? {} : { by: event.by }),
        }
      case 'suspicion':
        return {
          event: 'suspicion',
          agent,
          timeNs: nanoseconds(event.endedMs),
          peer: event.member,
          incarnation: event.incarnation,
          startedNs: nanoseconds(event.startedMs),
          outcome: event.outcome,
          accusers: event.accusers.map(({ by, evidence }) => ({ by, evidence })),
        }
      case 'limit-reached':
        return {
          event: 'error',
          agent,
          timeNs: nanoseconds(event.atMs),
          code: `limit-${event.limit}`,
          message: LIMIT_ADVICE[event.limit],
          fatal: false,
        }
      case 'probe-cycle':
        this.#rows.push(this.#probeRow(event, this.#targets.indexOf(event.target)))
        this.#arrivals.push(arrivalOf(event))
        return undefined
      default:
        return undefined
    }
  }

  /** An `update` event if the peer's metadata is new. Every state change repeats the metadata. */
  update({ member, status, metadata, atMs }: MemberEvent): UpdateEvent | undefined {
    if (status === 'reaped') this.#updateIds.delete(member)
    // A published payload is printed whole, so that damage shows. Other metadata stays out of the output.
    const payload = /^[0-9a-f]{8}:/.test(metadata ?? '')
      ? metadata
      : metadata?.slice(0, UPDATE_ID_CHARS)
    if (payload === undefined || payload === this.#updateIds.get(member)) return undefined
    this.#updateIds.set(member, payload)
    return { event: 'update', agent: this.agent, timeNs: nanoseconds(atMs), payload }
  }

  /** Membership state changes: a `member` event for one change, a `members` event for several. */
  members(atMs: number, { peers, rows }: MemberRows): MemberLine | MembersEvent {
    const { agent } = this
    const [first, second] = rows
    if (first === undefined || second !== undefined) {
      return { event: 'members', agent, timeNs: nanoseconds(atMs), peers, rows }
    }
    const [timeNs, peer, state, incarnation, why, by] = first
    const line = { event: 'member', agent, timeNs, peer: peers[peer] as Address } as const
    const reporter = by === undefined ? {} : { by: peers[by] as Address }
    return { ...line, state, incarnation, why, ...reporter }
  }

  /** An unbuffered `probes` event for a single cycle. */
  probe(event: ProbeCycleEvent): ProbesEvent {
    const timeNs = nanoseconds(event.endedMs)
    const rows = [this.#probeRow(event, 0)]
    return { event: 'probes', agent: this.agent, timeNs, targets: [event.target], rows }
  }

  /** The probe cycles since the last call; undefined when there were none. */
  takeProbes(atMs: number): ProbesEvent | undefined {
    if (this.#rows.length === 0) return undefined
    const line: ProbesEvent = {
      event: 'probes',
      agent: this.agent,
      timeNs: nanoseconds(atMs),
      targets: this.#targets.all,
      rows: this.#rows,
      ...(this.#arrivals.some((row) => row !== null) && { arrivals: this.#arrivals }),
    }
    this.#rows = []
    this.#arrivals = []
    this.#targets = new AddressList()
    return line
  }

  answers(atMs: number, answers: Answers): AnswersEvent {
    return { event: 'answers', agent: this.agent, timeNs: nanoseconds(atMs), ...answers }
  }

  stats(
    atMs: number,
    totals: HostTotals,
    processTotals: Pick<StatsEvent, 'telemetry' | 'runtime'>,
  ): StatsEvent {
    const { newsQueued: _, ...contractTotals } = totals
    return {
      event: 'stats',
      agent: this.agent,
      timeNs: nanoseconds(atMs),
      ...contractTotals,
      ...processTotals,
    }
  }

  #probeRow(event: ProbeCycleEvent, target: number): ProbeRow {
    return [
      event.cycle,
      target,
      nanoseconds(event.intendedMs),
      nanoseconds(event.sentMs),
      event.ackMs === undefined ? null : nanoseconds(event.ackMs),
      event.outcome,
    ]
  }
}

function arrivalOf({ sequence, arrival }: ProbeCycleEvent): ArrivalRow | null {
  if (arrival === undefined) return null
  return [sequence, nanoseconds(arrival.kernelMs), nanoseconds(arrival.awakeMs)]
}
