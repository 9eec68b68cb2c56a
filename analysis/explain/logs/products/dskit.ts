/** Messages of grafana/dskit, which Loki, Mimir, Tempo, Pyroscope and Cortex embed. */

import { productNamedIn } from '../../products/registry.ts'
import {
  bindFailure,
  HTTP_BYTES,
  hostOf,
  joinFailures,
  proxyFailure,
  streamFailure,
} from './go-errors.ts'
import {
  type Fact,
  FOUND_NO_PEERS,
  harmless,
  joined,
  type MessageParser,
  type MessageTable,
  noAdvertiseAddress,
  seedsIn,
  undecodableState,
  versionIn,
} from './message-table.ts'

const LOGGER =
  /memberlist_(?:logger|client)\.go|propagation_tracker\.go|tcp_transport\.go|TCPTransport/

/** The type is one byte, which is logged as a number, as a character, or in JSON as base64. */
function byteOf(type: string): string {
  if (/^[\w+/]{2}==$/.test(type)) return `${Buffer.from(type, 'base64')[0]}`
  return /^\D$/.test(type) ? `${type.charCodeAt(0)}` : type
}

const unknownType: MessageParser = (_, { field, text }) => {
  const [type, subject] = [byteOf(field('msgtype')), hostOf(field('remote'))]
  // The first byte of a TLS handshake.
  const isTls = type === '22'
  if (HTTP_BYTES.includes(type)) return { kind: 'rejection', reason: 'http', subject }
  return (
    proxyFailure('inbound', subject, text) ?? {
      kind: 'rejection',
      reason: isTls ? 'tls' : 'garbage',
      subject,
    }
  )
}

/** The memberlist store and its TCP transport. */
export const dskit: MessageTable = {
  product: 'dskit',
  hint: /tcp_transport|TCPTransport|WriteTo|queue full| codec|address found for|parse bind addr|lookup (?:IP|SRV|yielded)|KV Pair|latency beacon|link-local|listening on addresses|(?:Loki|Tempo|Cortex) started|Starting (?:Loki|Tempo|Cortex|application)|mimir\.go.{0,80}Application started/,
  logger: LOGGER,
  gossipLogger: LOGGER,
  rows: [
    [
      /Using memberlist cluster (?:label and )?node name/,
      (_, { field }) => [
        { kind: 'started' },
        { kind: 'self', subject: field('node') || field('name') },
      ],
    ],
    [
      /WriteTo failed to acquire a writer|notify queue full|notification to prefix watcher|high latency beacon|^value too long/,
      { kind: 'overload' },
    ],
    [
      /^FinalAdvertiseAddr/,
      (_, { field }) => ({ kind: 'self', address: field('advertiseaddr') || undefined }),
    ],
    [/failed to create transport|failed to start (?:TLS )?TCP listener/, bindFailure],
    [
      /^joining memberlist cluster$/,
      (_, { field }) => ({ kind: 'self', seeds: seedsIn(field('join_members')) }),
    ],
    [/^memberlist fast-join starting/, { kind: 'self', isJoining: true }],
    [/WriteTo failed/, (_, { field, text }) => streamFailure('packet', field('addr'), text)],
    [
      /joined memberlist cluster|joining memberlist cluster succeeded|memberlist fast-join finished/,
      joined,
    ],
    [
      /failed to join memberlist cluster on startup/,
      (groups, message) => [FOUND_NO_PEERS, ...joinFailures(groups, message)],
    ],
    [
      /fast-join(?:ing node)? failed|failed to (?:fast-join|resolve members|(?:re-)?join memberlist cluster)|joining memberlist cluster(?::| failed)/,
      joinFailures,
    ],
    [
      /failed to read message type|error while reading (?:node address|packet data)/,
      (_, { field, text }) => streamFailure('inbound', hostOf(field('remote')), text),
    ],
    [
      /^(?:TCPTransport: )?(?:unknown message type|not enough data received|packet digest mismatch)/,
      unknownType,
    ],
    [/(?:received value,|remote state:) unknown codec/, { kind: 'foreign-state', reason: 'codec' }],
    [
      /(?:unmarshal received|received an invalid|failed to parse) KV Pair|enough data left for \w+ KV Pair/,
      undecodableState,
    ],
    [
      /broadcast messages left (?:in|the) queue|skipped broadcasting|error when (?:leaving|shutting down) memberlist|stopping propagation delay tracker|waiting for watch goroutine/,
      harmless,
    ],
  ],
  sharedRows: [
    [/^Starting (?:Loki|Tempo|Cortex|application)$/, (_, { field }) => versionIn(field('version'))],
    [
      /^server listening on addresses/,
      (_, { field }) => ({
        kind: 'self',
        serverPorts: ['http', 'grpc'].flatMap((name) => /:(\d+)$/.exec(field(name))?.[1] ?? []),
      }),
    ],
    [/^leaving memberlist cluster/, { kind: 'stopping' }],
    [/^(?:Loki|Tempo|Cortex|Application) started$/, { kind: 'self', isReady: true }],
    [/^using link-local address/, { kind: 'unroutable' }],
    // Alloy quotes this error, and starts anyway.
    [
      /^(?!could not find advertise).*[Nn]o (?:useable )?address found for (?:interfaces )?\[/,
      noAdvertiseAddress,
    ],
    // This is the only message logged when a dns+ seed fails to resolve. Lookups of other services log the same
    // message, so the host name is checked.
    [
      /^failed to lookup (?:IP addresses|SRV records)|^IP address lookup yielded no results/,
      (_, { field }) =>
        /memberlist|gossip/.test(field('host'))
          ? { kind: 'stream', purpose: 'join', outcome: 'unresolved', subject: field('host') }
          : undefined,
    ],
  ],
}

const INSTANCES_MAX = 20

/** The grace period for a starting ingester, which replays its write-ahead log before it becomes active. */
const STARTING_S = 600
/** The grace period for a stopping instance: twice the default heartbeat timeout, after which it gets no requests. */
const STOPPING_S = 120

const unhealthy = (address: string): Fact => ({
  kind: 'ring',
  reason: 'unhealthy',
  // The ring lists the instance's gRPC port rather than its gossip port, so keep only the host.
  subject: hostOf(address),
})

const tooFewReplicas: MessageParser = (_, { text }) => {
  const listedInstances = /unhealthy instances: ([\w.:[\],-]+)/.exec(text)?.[1]?.split(',') ?? []
  // Older versions do not list the unhealthy instances, so infer them from the counts. "Could only find 0" implies
  // unhealthy instances, because an empty ring has a different error. So does a quorum above 2: it is rarely
  // configured, but those versions raise the quorum for each instance that is not active.
  if (listedInstances.length === 0 && /could only find 0|at least [3-9] live/.test(text))
    return unhealthy('')
  if (listedInstances.length === 0) return { kind: 'ring', reason: 'few-replicas' }
  return listedInstances.filter(Boolean).slice(0, INSTANCES_MAX).map(unhealthy)
}

/** Errors of dskit's hash ring. Any request can report them, so they appear inside all kinds of messages. */
export const ring: MessageTable = {
  product: 'dskit',
  hint: /unhealthy in(?:stances|gesters)|in the ring|empty ring|(?:replicas?|ingesters) required|heartbeat timeout|\d in state [JLP]|from the ring|unknown service|the ring's|failed ingesters|InstancesCount|failing healthcheck|active partition|:8500\/v1\/kv\//,
  topic:
    /lifecycler\w*\.go|\b(?:partition_)?ring(?:_?watcher|_?manager)?\.go|\t.*(?:\bring\b(?! buffer)|unhealthy instances|autoforget)/,
  rows: [
    [/(?:instance|ingester) (\S+) past heartbeat timeout/, ([address]) => unhealthy(address)],
    [
      /problem in the ring.{0,300}instance (\S+) in state (?:LEAVING|LEFT)/,
      ([address]) => unhealthy(address),
    ],
    // A readiness check reports these states during every rollout.
    [
      /instance (\S+:\d+) in state (JOINING|PENDING|LEAVING)/,
      ([address, state]) => ({
        kind: 'ring',
        reason: 'unhealthy',
        subject: hostOf(address),
        graceS: state === 'LEAVING' ? STOPPING_S : STARTING_S,
      }),
    ],
    [
      /^removing (?:(?:pattern-)?ingester|(?:store|index)-gateway|metrics-generator|\w{1,40}_pool) failing healthcheck/,
      (_, { field }) => ({
        kind: 'ring',
        reason: 'unanswered',
        subject: hostOf(field('addr')),
        graceS: STOPPING_S,
      }),
    ],
    // If no key-value store is configured for a ring, it defaults to Consul on localhost.
    [
      /(?:localhost|127\.0\.0\.1):8500\/v1\/kv\/(?:collectors|rulers|alertmanagers|\w{0,20}ring)\b.{0,300}(?:refused|cannot assign)/,
      { kind: 'ring', reason: 'store' },
    ],
    [/(?:live|healthy) (?:replicas?|ingesters) required/, tooFewReplicas],
    [
      /too many (?:unhealthy instances in the ring|failed ingesters)|(?:instance|ingester)\(s\) with a problem in the ring|autoforget have seen [1-9]/,
      unhealthy(''),
    ],
    [
      /(?<!found |in an |from )\bempty ring\b|InstancesCount ?<= ?0|no active partition found/,
      { kind: 'ring', reason: 'empty' },
    ],
    // An instance of another product is in the ring, and gets this product's requests.
    [
      /unknown service (?:logproto|cortex|tempopb)\.(?:Pusher|Querier|Ingester)\b/,
      { kind: 'foreign-state', reason: 'service' },
    ],
    // Only Loki logs this.
    [
      /autoforget removed ingester (\S+)/,
      ([name]) =>
        ['mimir', 'tempo', 'cortex'].includes(productNamedIn(name) ?? '') && !name.includes('loki')
          ? { kind: 'foreign-state', reason: 'instance' }
          : [],
    ],
    // A single Loki ingester warns that it has seen no unhealthy ones.
    [/instance (?:not found|is missing|found) in (?:the )?ring|autoforget have seen 0/, harmless],
    // A first start has no tokens file, and a planned stop has no instance to hand over to.
    [
      /loading tokens from file.{0,300}no such file|transfer chunks.{0,80}transfers disabled|^not tracking metrics for zone/,
      harmless,
    ],
  ],
}
