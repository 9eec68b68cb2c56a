/** Messages of grafana/dskit's memberlist store and TCP transport: Loki, Mimir, Tempo, Pyroscope and Cortex. */
import {
  bindFailure,
  HTTP_BYTES,
  hostOf,
  joinFailures,
  proxyFailure,
  streamFailure,
} from './go-errors.ts'
import {
  FOUND_NO_PEERS,
  harmless,
  joined,
  type MessageParser,
  type MessageTable,
  noAdvertiseAddress,
  seedsIn,
  selfEvent,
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

export const dskit: MessageTable = {
  product: 'dskit',
  hint: /tcp_transport|TCPTransport|WriteTo|queue full| codec|address found for|parse bind addr|lookup (?:IP|SRV|yielded)|KV Pair|latency beacon|link-local|(?:Loki|Tempo|Cortex) started|Starting (?:Loki|Tempo|Cortex|application)|mimir\.go.{0,80}Application started/,
  logger: LOGGER,
  gossipLogger: LOGGER,
  rows: [
    [
      /Using memberlist cluster (?:label and )?node name/,
      (_, { field }) => [
        { kind: 'started', subject: '' },
        { kind: 'self', subject: field('node') || field('name') },
      ],
    ],
    [
      /WriteTo failed to acquire a writer|notify queue full|notification to prefix watcher|high latency beacon|^value too long/,
      selfEvent('overload'),
    ],
    [
      /^FinalAdvertiseAddr/,
      (_, { field }) => ({
        kind: 'self',
        subject: '',
        address: field('advertiseaddr') || undefined,
      }),
    ],
    [/failed to create transport|failed to start (?:TLS )?TCP listener/, bindFailure],
    [
      /^joining memberlist cluster$/,
      (_, { field }) => ({ kind: 'self', subject: '', seeds: seedsIn(field('join_members')) }),
    ],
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
    [
      /(?:received value,|remote state:) unknown codec/,
      () => ({ kind: 'foreign-state', reason: 'codec', subject: '' }),
    ],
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
    [/^leaving memberlist cluster/, selfEvent('stopping')],
    [
      /^(?:Loki|Tempo|Cortex|Application) started$/,
      () => ({ kind: 'self', subject: '', isReady: true }),
    ],
    [/^using link-local address/, selfEvent('unroutable')],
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
