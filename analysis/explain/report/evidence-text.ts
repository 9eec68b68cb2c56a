/** Formats events as counts, and as references to their location in the input. */

import { plural } from '../../formatting/format.ts'
import type { Reference } from '../../records/observation.ts'
import type { Diagnosis } from '../diagnose.ts'
import type { Event, Signal } from '../model/event.ts'
import { isoTime } from './time-text.ts'

export type EvidenceReference = Reference & {
  /** ISO 8601; null for runs and for lines without a timestamp. */
  readonly time: string | null
  /** Seconds since 1970, or since the start of a run. */
  readonly atS: number | null
  readonly observer: string
  readonly text: string
}

/** The noun for each signal. Its plural must be formed by appending "s". */
const NOUNS: Partial<Record<Signal, string>> = {
  suspicion: 'suspicion',
  'membership:dead': 'death',
  'membership:left': 'leave',
  'membership:gone': 'departure',
  'membership:alive': 'restart',
  started: 'restart',
  refutation: 'refuted "alive" message',
  stopping: 'shutdown',
  'listed:dead': '"failed" row',
  'terminated:oom': 'OOM kill',
  'terminated:error': 'container exit',
  degraded: 'local health warning',
  overload: 'overload warning',
  'send-failure': 'send error',
  'name-conflict': 'conflict report',
  misdirected: 'misdirected ping',
  unroutable: 'advertise address warning',
  advertises: 'source address difference',
  'port-closed': 'ICMP port-unreachable message',
  'late-ack': 'late ack',
  'ping-req': 'indirect ping request',
  'probe:failed': 'failed probe',
  'probe:no-direct-ack': 'missed direct ack',
  'probe:indirect': 'relay-only ack',
  'probe:tcp-only': 'TCP-only ack',
  'stream:refused': 'refused connection',
  'stream:no-route': '"no route to host" error',
  'stream:connect-timeout': 'connect timeout',
  'stream:stalled': 'stalled connection',
  'stream:closed': 'dropped connection',
  'stream:large-lost': 'lost large segment',
  'stream:unresolved': 'failed DNS lookup',
  'stream:failed': 'failed connection',
  'rejection:key': 'encryption error',
  'rejection:tls': 'TLS error',
  'rejection:label': 'wrong cluster label',
  'rejection:datacenter': 'wrong-datacenter error',
  'rejection:version': 'version error',
  'rejection:cidr': 'disallowed-address error',
  'rejection:http': 'HTTP request',
  'bind-failure:in-use': '"address already in use" error',
  'bind-failure:no-address': 'bind error',
  'bind-failure:other': 'bind error',
  'bad-seed:rpc-port': 'misdirected join',
  'bad-seed:no-port': '"missing port" error',
  'bad-seed:malformed': 'malformed-address error',
  'bad-seed:not-gossip': 'non-gossip answer',
  'proxy:gateway': 'gateway error',
  'proxy:http1': 'HTTP/2 error',
  'proxy:sidecar': 'proxy error',
  'ring:unhealthy': 'unhealthy-instance error',
  'ring:empty': '"empty ring" error',
  'ring:few-replicas': 'too-few-replicas error',
  'ring:unanswered': 'failed ring health check',
  'ring:store': 'ring store error',
  leaderless: '"no leader" error',
  'raft-peer': 'Raft connection error',
  'foreign-state:format': 'state decoding error',
  'foreign-state:codec': '"unknown codec" error',
  'foreign-state:service': '"unknown service" error',
  'foreign-state:instance': 'foreign instance',
  'foreign-state:key': '"unknown state key" warning',
  'cluster-size': 'one-member list',
  'listed:alive': 'listed member',
  'listed:suspect': 'listed member',
  identity: 'state sync',
  'rejection:garbage': 'undecodable message',
}

function nounOf({ signal, traits, value }: Event): string {
  if (traits.kind === 'probe' && value !== undefined) return 'late ack'
  // memberlist logs "Suspect …" after each failed probe, even if it already suspects that member.
  if (traits.kind === 'suspicion' && traits.isLogged) return 'failed probe'
  if (traits.kind === 'membership' && traits.isRestated) return '"still failed" report'
  return NOUNS[signal] ?? 'event'
}

/** Counts events by kind, such as `78 TCP-only acks, 2 failed probes`. */
export function countsText(events: readonly Event[]): string {
  return [...Map.groupBy(events, nounOf)]
    .sort(([, one], [, other]) => other.length - one.length)
    .map(([noun, group]) => plural(group.length, noun))
    .join(', ')
}

/** Up to `count` events: the first of each kind, then the first of each observer, then the earliest. */
export function referencesTo(
  events: readonly Event[],
  count: number,
  diagnosis: Diagnosis,
): EvidenceReference[] {
  const firstOfEach = (key: 'signal' | 'observer'): Event[] =>
    [...Map.groupBy(events, (event) => event[key]).values()].flatMap((group) => group.slice(0, 1))
  const examples = new Set([
    ...firstOfEach('signal'),
    ...firstOfEach('observer'),
    ...events.slice(0, count),
  ])
  return [...examples]
    .slice(0, count)
    .sort((one, other) => one.atS - other.atS)
    .map((event) => {
      const original = diagnosis.history.original(event)
      const atS = Number.isNaN(original.atS) ? undefined : event.atS
      const observer =
        event.signal === 'suspicion' && event.traits.kind === 'refutation'
          ? event.subject
          : event.observer
      const text = original.ref.text ?? `${nounOf(event)}: ${event.subject || observer}`
      return { ...original.ref, time: isoTime(atS, diagnosis), atS: atS ?? null, observer, text }
    })
}

/** Formats a location, such as `node-1.log:41` or `node-1.pcap, packet 41`. */
export function locationText({ source, line, packet }: Reference): string {
  if (line) return `${source}:${line}`
  return packet ? `${source}, packet ${packet}` : source
}

/** The event's line or packet in brackets, after a space. Empty if it has neither. */
export function citationOf(event: Event | undefined, { history }: Diagnosis): string {
  const ref = event && history.original(event).ref
  return ref?.line || ref?.packet ? ` (${locationText(ref)})` : ''
}

const NAMES_MAX = 3

export function namesText(names: readonly string[], max = NAMES_MAX): string {
  const omitted = names.length - max
  return omitted > 1 ? `${names.slice(0, max).join(', ')} and ${omitted} others` : names.join(', ')
}
