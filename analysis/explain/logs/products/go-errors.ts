/** Classifies the inner error of a message: those of Go's net and tls packages, memberlist and merge delegates. */
import { isUnusable } from '../../../readers/member-labels.ts'
import type { Fact, Message } from './message-table.ts'

type Stream = Extract<Fact, { kind: 'stream' }>
type Reason = Extract<Fact, { kind: 'rejection' }>['reason']

/** The first letters of CONNECT, DELETE, GET, HEAD or HTTP, OPTIONS, and POST, PUT or PRI, read as a message type. */
export const HTTP_BYTES: readonly string[] = ['67', '68', '71', '72', '79', '80']
/** The source addresses from which Istio's sidecar forwards inbound connections. */
const SIDECAR_HOSTS: readonly string[] = ['127.0.0.6', '::6']
const PROXY_ERROR =
  /upstream connect error|no healthy upstream|status(?: code)?:? 50[23]\b|50[23] (?:Bad Gateway|Service Unavailable)/
/** The last alternative matches a non-HTTP connection to the usual ports of Consul's mesh gateway. */
const GATEWAY_ERROR =
  /Remote DC has no server currently reachable|No path to datacenter|no mesh gateways|does not encode a datacenter|^(?!.*"http).{0,400}(?:->|dial tcp )\S{1,60}:8?443: /i

/** Over TLS, the reply is not HTTP/2, or the other end does not offer it. The handshake has passed, or would have. */
const NOT_HTTP2 =
  /"https:.{0,300}http2: frame too large|http2: unexpected ALPN protocol|tls: no application protocol/
const SAME_NODE_ID =
  /Member '([^']+)' has conflicting node ID(?: '([^']*)' with (?:member '([^']+)'|(this agent)))?/

const REJECTIONS: readonly (readonly [RegExp, Reason])[] = [
  [
    /no installed keys|encryption is not configured|is not encrypted|encryption version|too small to decrypt|cannot decrypt|message authentication failed/i,
    'key',
  ],
  [/\btls: |x509: |HTTP response to HTTPS/, 'tls'],
  [/unacceptable label|unexpected double/, 'label'],
  [/wrong (?:datacenter|segment|partition)|is not a server/, 'datacenter'],
  [/is incompatible|version\(s\) are wrong|Vsn is not present/, 'version'],
  [/\d is not allowed/, 'cidr'],
  [new RegExp(`msgType \\((?:${HTTP_BYTES.join('|')})\\)`), 'http'],
  [
    /invalid msgType|unexpected msgType|decode label|label header cannot|msgpack|codec\.decoder|decompress/i,
    'garbage',
  ],
]

/** The sender used no encryption at all. */
const PLAINTEXT = /remote state is not encrypted|does not look like a TLS handshake/

const OUTCOMES: readonly (readonly [RegExp, Stream['outcome']])[] = [
  [/no such host|\blookup |failed to resolve|found no nodes to join/i, 'unresolved'],
  [/connection refused|actively refused/, 'refused'],
  [
    /no route to host|network is unreachable|host is (?:down|unreachable)|unreachable (?:host|network)/,
    'no-route',
  ],
  [/dial tcp.{0,200}(?:timeout|timed out|did not properly respond)/, 'connect-timeout'],
  [/(?:read|write) tcp.{0,200}(?:timeout|timed out)/, 'stalled'],
  [/\bEOF\b|connection reset|broken pipe|forcibly closed/, 'closed'],
]

const RESOURCES = [
  [/too many open files/, 'files'],
  [/no space left on device|disk quota exceeded|read-only file system/, 'disk'],
  [/cannot allocate memory/, 'memory'],
] as const

const SEED_FAILURE = /failed to (join|resolve) (\S{0,300}): ((?:(?!\* failed to ).)*)/gi

/** Removes the port from an address, for use where the port is ephemeral. */
export function hostOf(address: string): string {
  return /^\[(.+)\]/.exec(address)?.[1] ?? address.replace(/^([^:]*):\d+$/, '$1')
}

/** memberlist and Serf print IPv6 hosts without brackets, and in old versions IPv4 hosts as lists of bytes. */
export function standardAddress(address: string): string {
  return address
    .replace(/^\[(?:(?:0 ){10}255 255 )?(\d+) (\d+) (\d+) (\d+)\]/, '$1.$2.$3.$4')
    .replace(/^([\da-f]*:[\da-f:]+):(\d+)$/, '[$1]:$2')
}

/** The remote address in a socket error. */
export function remoteOf(error: string): string {
  return /(?:->|dial (?:tcp|udp)[46]? )([\w.:%[\]-]{1,300}:\d+)/.exec(error)?.[1] ?? ''
}

/** The address in memberlist's `from=` suffix. */
export function senderOf(text: string): string {
  return /\bfrom=([\w.:%[\]-]+)/.exec(text)?.[1] ?? ''
}

export function rejectionReason(error: string): Reason | undefined {
  return REJECTIONS.find(([pattern]) => pattern.test(error))?.[1]
}

/** Classifies an error that means that the observer has run out of a resource. */
export function exhaustion(error: string): Fact | undefined {
  const resource = RESOURCES.find(([pattern]) => pattern.test(error))?.[1]
  return resource && { kind: 'overload', resource, subject: '' }
}

/** Classifies a failed TCP connection with `subject`. Undefined if the error is not about the connection. */
export function streamFailure(
  purpose: Stream['purpose'],
  subject: string,
  error: string,
): Fact | undefined {
  const reason = rejectionReason(error)
  const proxyFact = proxyFailure(purpose, subject, error)
  if (proxyFact) return proxyFact
  if (purpose === 'join') {
    const problem =
      reason === 'http' ? 'not-gossip' : isUnusable(subject) ? 'malformed' : seedProblem(error)
    if (problem) return { kind: 'bad-seed', reason: problem, seed: subject, subject: '' }
  }
  // One incompatible member in the exchanged state causes the whole state sync to be rejected, so blame that member.
  const incompatibleMember = reason === 'version' && /Node '([^']+)'/.exec(error)?.[1]
  if (incompatibleMember)
    return { kind: 'rejection', reason: 'version', subject: incompatibleMember, isOutbound: false }
  if (reason && purpose === 'inbound' && PLAINTEXT.test(error))
    return { kind: 'rejection', reason, subject, isOutbound: false, isPlaintext: true }
  if (reason) return { kind: 'rejection', reason, subject, isOutbound: purpose !== 'inbound' }
  const [, duplicate, nodeId = '', member, self] = SAME_NODE_ID.exec(error) ?? []
  if (duplicate) {
    const twin = self === undefined ? member : ''
    return { kind: 'name-conflict', subject: duplicate, addresses: [], nodeId, twin }
  }
  const conflictingAddress = /name conflict with (\S+:\d+)/.exec(error)?.[1]
  if (conflictingAddress)
    return { kind: 'name-conflict', subject: '', addresses: [conflictingAddress] }
  if (/larger than limit|exceeds limit/.test(error)) return { kind: 'overload', subject: '' }
  if (
    /connect: (?:operation not permitted|permission denied|invalid argument|cannot assign|no buffer)/.test(
      error,
    )
  ) {
    return { kind: 'send-failure', subject }
  }
  const outcome = OUTCOMES.find(([pattern]) => pattern.test(error))?.[1]
  if (outcome === undefined && purpose === 'inbound') return undefined
  const stream = { kind: 'stream', purpose, subject, outcome: outcome ?? 'failed' } as const
  return outcome === 'stalled' && /write tcp/.test(error) ? { ...stream, isWrite: true } : stream
}

/** Gives each of two members with one node ID a fact of its own. */
export function withTwins(facts: readonly Fact[]): readonly Fact[] {
  if (!facts.some(({ kind }) => kind === 'name-conflict')) return facts
  return facts.flatMap((fact): Fact[] => {
    if (fact.kind !== 'name-conflict') return [fact]
    const { twin, ...conflict } = fact
    return twin === undefined ? [conflict] : [conflict, { ...conflict, subject: twin }]
  })
}

/** Classifies an unknown message of the gossip layer by its inner error, if that names the peer. */
export function innerFailure(text: string): Fact[] {
  const sender = hostOf(senderOf(text))
  const target = /dial tcp|write tcp/.test(text) && !/lookup /.test(text) ? remoteOf(text) : ''
  const fact =
    (sender || target) && streamFailure(sender ? 'inbound' : 'unknown', sender || target, text)
  return fact ? [fact] : []
}

export function proxyFailure(
  purpose: Stream['purpose'],
  subject: string,
  error: string,
): Fact | undefined {
  if (GATEWAY_ERROR.test(error)) return { kind: 'proxy', reason: 'gateway', subject }
  if (NOT_HTTP2.test(error)) return { kind: 'proxy', reason: 'http1', subject }
  // A member never answers a state sync or ping with HTTP, so a proxy did. Joins are excluded, because a seed may
  // simply have the wrong port.
  const isAnsweredInHttp = ['sync', 'ping'].includes(purpose) && rejectionReason(error) === 'http'
  if (isAnsweredInHttp || PROXY_ERROR.test(error))
    return { kind: 'proxy', reason: 'sidecar', subject }
  const isViaSidecar = purpose === 'inbound' && SIDECAR_HOSTS.includes(subject)
  const isExplained = ['key', 'label', 'http', 'datacenter'].includes(rejectionReason(error) ?? '')
  return isViaSidecar && !isExplained
    ? { kind: 'proxy', reason: 'sidecar', subject: '' }
    : undefined
}

function seedProblem(error: string): 'no-port' | 'malformed' | 'not-gossip' | undefined {
  // Alloy lists an error for each way it tried to interpret a seed. Only the last one, the DNS lookup, is relevant.
  if (/failed to resolve \S+ records/.test(error)) return undefined
  if (/missing port in address/.test(error)) return 'no-port'
  if (
    /too many colons|invalid port|unknown port|ParseUint|unexpected '[[\]]'|invalid lookup scheme/.test(
      error,
    )
  )
    return 'malformed'
  // A gRPC port replies with an HTTP/2 frame, whose first byte memberlist reads as a ping (type 0). The other patterns
  // are Alloy's errors.
  return /invalid msgType \(0\), expected pushPullMsg|"http:.{0,300}http2: frame too large|404 Not Found/.test(
    error,
  )
    ? 'not-gossip'
    : undefined
}

/** Classifies a failure to open the gossip port. */
export function bindFailure(_groups: unknown, { text }: Message): Fact | undefined {
  const [, port, error = ''] = /(?::(\d+): )?(?:bind|socket): (.*)/.exec(text) ?? []
  if (/address already in use|Only one usage/.test(error)) {
    // Only a Consul server writes the pool in capitals.
    const hasPools = /start [LW]AN Serf/.test(text)
    return {
      kind: 'bind-failure',
      reason: 'in-use',
      port,
      subject: '',
      ...(hasPools && { poolPorts: 'unknown' }),
    }
  }
  if (/assign requested address|not valid in its context|address family not supported/.test(error))
    return { kind: 'bind-failure', reason: 'no-address', port, subject: '' }
  return / listener(?: on |\. )|obtain an address|parse bind addr|listen (?:tcp|udp)|listen address/.test(
    text,
  )
    ? { kind: 'bind-failure', reason: 'other', port, subject: '' }
    : undefined
}

/** One fact for each seed that a failed join lists, or one for the join as a whole. */
export function joinFailures(_groups: unknown, { text, field }: Message): Fact[] {
  const seeds = [...text.matchAll(SEED_FAILURE)].filter(
    ([, , seed]) => !/^(?:cluster|members|memberlist|peers)$/.test(seed ?? ''),
  )
  const failures = seeds.map(([fullMatch, , seed = '', error = '']) =>
    // The socket in a DNS error is that of the name server.
    streamFailure('join', (!/lookup /.test(error) && remoteOf(error)) || seed, fullMatch),
  )
  const seed = seedProblem(text) ? field('addrs') || field('addr') : ''
  if (seeds.length === 0) {
    const name = /lookup ([^\s:]{0,300})/.exec(text)?.[1]
    failures.push(streamFailure('join', seed || (name ?? remoteOf(text)), text))
  }
  return failures.filter((fact) => fact !== undefined)
}
