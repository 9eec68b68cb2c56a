/**
 * Parses the lines that agents write. Every field is validated, because any implementation may have written them.
 * A line that is not a valid contract event is returned as a problem, and never throws.
 */
import { z } from 'zod'
import { type AgentEvent, VIOLATION_CODE } from '../../../agent/contract.ts'
import { MEMBER_REASONS, MEMBER_STATES, PROBE_OUTCOMES } from '../../../agent/protocol/event.ts'
import { isObject, parseJson } from '../../../analysis/readers/logs/fields.ts'
import { Announcements } from './announcements.ts'
import { areMemberRows, type MemberRow, type ReceivedProbes } from './member-rows.ts'

const count = z.number().int().nonnegative()
const timeNs = z.number().int()
const agent = z.string().min(1)
const id = z.union([z.string().min(1).max(256), z.number().transform(String)])
const common = { agent, timeNs }
const outcome = z.enum(PROBE_OUTCOMES)

const traffic = z.record(z.string(), z.object({ count, bytes: count }))
const counts = z.record(z.string(), count)
const levels = z.record(z.string(), z.number()).exactOptional()
const durations = z.object({ count, totalNs: count, maxNs: count })

const totals = {
  members: z.object({ alive: count, suspect: count, dead: count, left: count }),
  incarnation: count,
  localHealth: count,
  probesInFlight: count,
  counters: z.object({
    probesIntended: count,
    probesSkipped: count,
    probesSent: count,
    probesAcked: count,
    probesAckedIndirect: count,
    probesTimedOut: count,
    acksLate: count,
    acksStray: count,
    suspicionsStarted: count,
    suspicionsRefuted: count,
    suspicionsConfirmed: count,
    selfRefutations: count,
    exchangesCompleted: count,
    exchangesFailed: count,
  }),
  refused: counts.exactOptional(),
  messages: z.object({ sent: traffic, received: traffic, malformed: counts, sendErrors: counts }),
  telemetry: z.object({
    spansStarted: count,
    spansExported: count,
    spansDropped: count,
    eventsDropped: count,
  }),
  runtime: z
    .object({
      telemetryDelay: durations,
      gc: z.object({ protocol: durations, telemetry: durations }),
    })
    .exactOptional(),
}

const agentEvent: z.ZodType<AgentEvent> = z.discriminatedUnion('event', [
  z.object({
    event: z.literal('ready'),
    ...common,
    id: id.exactOptional(),
    contract: count.exactOptional(),
    pid: count.exactOptional(),
    implementation: z
      .object({ name: z.string(), version: z.string().exactOptional() })
      .exactOptional(),
    transport: z.string().exactOptional(),
    rttMethod: z.string().max(200).exactOptional(),
    settings: z.record(z.string(), z.union([z.number(), z.boolean()])).exactOptional(),
    updates: z.enum(['each', 'latest']).exactOptional(),
    exercise: z.boolean().exactOptional(),
  }),
  z.object({ event: z.literal('identity'), ...common, id }),
  z.object({ event: z.literal('joined'), ...common, seed: agent.exactOptional() }),
  z.object({
    event: z.literal('member'),
    ...common,
    peer: agent,
    state: z.enum(MEMBER_STATES),
    id: id.exactOptional(),
    replaces: id.exactOptional(),
    incarnation: count.exactOptional(),
    why: z.enum(MEMBER_REASONS).exactOptional(),
    by: agent.exactOptional(),
  }),
  z.object({
    event: z.literal('members'),
    ...common,
    peers: z.array(agent),
    rows: z.custom<readonly MemberRow[]>(areMemberRows, 'invalid member rows'),
  }),
  z.object({
    event: z.literal('suspicion'),
    ...common,
    peer: agent,
    incarnation: count,
    startedNs: timeNs,
    outcome: z.enum(['refuted', 'confirmed', 'superseded']),
    accusers: z.array(z.object({ by: agent, evidence: z.enum(['probe', 'gossip']) })),
  }),
  z.object({
    event: z.literal('probes'),
    ...common,
    targets: z.array(agent),
    rows: z.array(z.tuple([count, count, timeNs, timeNs, timeNs.nullable(), outcome])),
    arrivals: z.array(z.tuple([count, timeNs, timeNs]).nullable()).exactOptional(),
  }),
  z.object({
    event: z.literal('answers'),
    ...common,
    peers: z.array(agent),
    rows: z.array(z.tuple([count, count, timeNs, timeNs, timeNs])),
  }),
  z.object({
    event: z.literal('stalls'),
    ...common,
    sinceNs: timeNs,
    rows: z.array(z.tuple([timeNs, timeNs, count, count, count, z.boolean()])),
    gc: z.array(z.tuple([timeNs, timeNs])),
    gcUntilNs: timeNs,
  }),
  z.object({ event: z.literal('update'), ...common, payload: z.string() }),
  z.object({ event: z.literal('counters'), ...common, values: levels, gauges: levels }),
  z.object({ event: z.literal('stats'), ...common, ...totals }),
  z.object({ event: z.literal('left'), ...common }),
  z.object({ event: z.literal('summary'), ...common, ...totals }),
  z.object({
    event: z.literal('error'),
    ...common,
    code: z.string(),
    message: z.string(),
    fatal: z.boolean(),
  }),
])

/** One direct ack, from a member that knows nothing about its other probes. It counts only if `ready` has `"acks": true`. */
const ack = z.object({ event: z.literal('ack'), ...common, peer: agent, rttNs: count })

export type ParsedLine =
  | { readonly ok: true; readonly event: AgentEvent }
  | { readonly ok: false; readonly problem: string }

const PROBLEM_TEXT_CHARS = 160

/** Values for fields that a line may omit: the agent, if its process hosts only one, and the line's arrival time. */
export type LineDefaults = { readonly agent?: string; readonly timeNs?: number }

/** Reads one line of an agent's stdout. Pass the same `announcements` for all lines of a process: it remembers `ready`. */
export function parseAgentLine(
  line: string,
  defaults: LineDefaults = {},
  announcements: Announcements = new Announcements(),
): ParsedLine {
  const value = parseJson(line)
  if (value === undefined) return { ok: false, problem: `not JSON: ${excerpt(line)}` }
  if (isObject(value) && value['event'] === 'ready') announcements.takeReady(value)
  if (isObject(value) && value['event'] === 'violation')
    Object.assign(value, { event: 'error', code: VIOLATION_CODE, fatal: false })
  const completed = isObject(value) ? withDefaults(value, defaults) : value
  if (isObject(value) && value['event'] === 'ack' && announcements.hasAcks) {
    const { data } = ack.safeParse(completed)
    if (data !== undefined) return { ok: true, event: cycleOf(data, announcements.nextCycle()) }
  }
  const parsed = parseEvent(completed)
  if (!parsed.success) {
    const [issue] = parsed.error.issues
    const where = issue?.path.join('.') ?? ''
    const reason = where === 'event' ? 'missing or unknown' : (issue?.message ?? 'invalid')
    return { ok: false, problem: `${where}: ${reason}: ${excerpt(line)}` }
  }
  const event = parsed.data
  if (event.event === 'probes' && event.rows.some((row) => row[1] >= event.targets.length)) {
    return { ok: false, problem: `a row names a target that is not listed: ${excerpt(line)}` }
  }
  if (
    event.event === 'probes' &&
    (event.arrivals?.length ?? event.rows.length) !== event.rows.length
  ) {
    return { ok: false, problem: `arrivals and rows differ in number: ${excerpt(line)}` }
  }
  const isUnlisted =
    (event.event === 'answers' && event.rows.some((row) => row[0] >= event.peers.length)) ||
    (event.event === 'members' &&
      event.rows.some(({ 1: peer, 5: by = 0 }) => Math.max(peer, by) >= event.peers.length))
  if (isUnlisted) {
    return { ok: false, problem: `a row names a peer that is not listed: ${excerpt(line)}` }
  }
  return { ok: true, event }
}

/** The same cycle as a match of `patterns.rtt` gives. */
function cycleOf(
  { agent, timeNs, peer, rttNs }: z.infer<typeof ack>,
  cycle: number,
): ReceivedProbes {
  const sentNs = timeNs - rttNs
  const rows = [[cycle, 0, sentNs, sentNs, timeNs, 'acked']] as const
  return {
    event: 'probes',
    agent,
    timeNs,
    targets: [peer],
    rows,
    source: 'log',
    isAnsweredOnly: true,
  }
}

/** Changes `line`, because a merged copy is slow at the rate of update events. */
function withDefaults(line: { agent?: unknown; timeNs?: unknown }, defaults: LineDefaults): object {
  if (line.agent === undefined && 'agent' in defaults) line.agent = defaults.agent
  if (line.timeNs === undefined && 'timeNs' in defaults) line.timeNs = defaults.timeNs
  return line
}

/**
 * An optional field whose value we cannot use is left out, so that the event still counts. It may be an
 * unknown reason, or an unset identity that is serialized as null or "".
 */
function parseEvent(line: unknown): z.ZodSafeParseResult<AgentEvent> {
  const parsed = agentEvent.safeParse(line)
  if (parsed.success || !isObject(line) || !('event' in line)) return parsed
  const unusable = parsed.error.issues.map(({ path: [field] }) => field)
  const rest = Object.entries(line).filter(([field]) => !unusable.includes(field))
  const retried = agentEvent.safeParse(Object.fromEntries(rest))
  return retried.success ? retried : parsed
}

export function excerpt(line: string): string {
  const short = line.length > PROBLEM_TEXT_CHARS ? `${line.slice(0, PROBLEM_TEXT_CHARS)}…` : line
  return JSON.stringify(short)
}
