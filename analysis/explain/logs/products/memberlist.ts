/** Messages of hashicorp/memberlist, in any program that embeds it. */
import {
  bindFailure,
  HTTP_BYTES,
  hostOf,
  joinFailures,
  proxyFailure,
  rejectionReason,
  remoteOf,
  senderOf,
  standardAddress,
  streamFailure,
} from './go-errors.ts'
import {
  type Fact,
  harmless,
  invalidKey,
  type MessageParser,
  type MessageTable,
  noAdvertiseAddress,
} from './message-table.ts'

/** Invalid message types that are really the first byte of a TLS handshake, a cluster label or an HTTP message. */
const FOREIGN_TYPES: Readonly<Record<string, 'tls' | 'label' | 'http'>> = {
  22: 'tls',
  244: 'label',
  ...Object.fromEntries(HTTP_BYTES.map((byte) => [byte, 'http'] as const)),
}

/** Default gossip ports that no other protocol uses. */
const GOSSIP_PORTS: readonly string[] = ['7946', '8301', '8302', '4648']

const inbound: MessageParser = (_, { text }) =>
  streamFailure('inbound', hostOf(senderOf(text) || remoteOf(text)), text)

const sendFailure: MessageParser = ([target], { text }) => {
  const subject = remoteOf(text) || target || senderOf(text)
  if (/use of closed network connection|transport is shut/.test(text)) return []
  const proxyFact = proxyFailure('packet', subject, text)
  if (proxyFact !== undefined) return proxyFact
  // Some transports carry packets over TCP, where an error is about the peer.
  if (/\btcp\b|tls: |x509: |\bEOF\b|\bhttp[s2]?:|rpc error|context deadline/.test(text))
    return streamFailure('packet', subject, text)
  // An ICMP error for an earlier packet.
  if (/connection refused/.test(text)) return { kind: 'probe', outcome: 'no-direct-ack', subject }
  return { kind: 'send-failure', subject }
}

function identity(subject: string, address: string): Fact[] {
  return subject && address ? [{ kind: 'identity', subject, address }] : []
}

export const memberlist: MessageTable = {
  product: 'memberlist',
  hint: /ember[lL]ist|uspect |Refuting|Was able|ailed to (?:join|resolve|receive|send)| ping|ush.?\/[pP]ull|Conflicting|unacceptable|Decrypt|msgType|(?:TCP|UDP) listener|network transport|tream connection|private IP|advertise address|remote state failed|TLS listener|key size must|:(?:7946|830[12]|4648): bind: /,
  gossipLogger: /[mM]ember[lL]ist/,
  rows: [
    [
      /[Ff]ailed to start (?:TCP|UDP|TLS) listener(?: on|\. )|[Cc]ould not set up network transport/,
      bindFailure,
    ],
    [
      /listen (?:tcp|udp)[46]? \S*:(\d+): bind: /,
      (groups, message) =>
        message.isGossipLogger || GOSSIP_PORTS.includes(groups[0])
          ? bindFailure(groups, message)
          : undefined,
    ],
    [/Suspect (\S.{0,255}?) has failed/, ([subject]) => ({ kind: 'suspicion', subject })],
    [
      /Marking (\S.{0,255}?) as failed, suspect(?: timeout reached \((\d+) peer)?/,
      ([subject, count]) => ({
        kind: 'membership',
        state: 'dead',
        isTimeout: true,
        confirmations: count === '' ? undefined : Number(count),
        subject,
      }),
    ],
    [
      /Refuting a (suspect|dead) message(?: \(from: ([^)]{0,256})\))?/,
      ([of, subject]) => ({ kind: 'refutation', of: of === 'dead' ? of : 'suspect', subject }),
    ],
    [
      /Refuting an alive message(?: for '([^']+)')?/,
      ([name]) => [
        { kind: 'refutation', of: 'alive' },
        ...(name ? [{ kind: 'self', subject: name } as const] : []),
      ],
    ],
    [
      /Was able to (?:connect to|reach) (\S.{0,255}?) (?:over TCP|via TCP|but)/,
      ([subject]) => ({ kind: 'probe', outcome: 'tcp-only', subject }),
    ],
    [
      /Failed (?:UDP )?ping: (\S.{0,255}?) \(timeout/,
      ([subject]) => ({ kind: 'probe', outcome: 'no-direct-ack', subject }),
    ],
    [
      /Failed (?:TCP )?fallback (?:TCP )?ping/,
      (_, { text }) => streamFailure('ping', remoteOf(text), text),
    ],
    [
      /Push\/Pull with (\S.{0,255}?) failed(.*)/,
      ([subject, error]) => {
        const failure = streamFailure('sync', subject, error)
        // Behind a gateway, the remote address belongs to the gateway and does not identify the member.
        return [
          failure ?? [],
          failure?.kind === 'proxy' ? [] : identity(subject, remoteOf(error)),
        ].flat()
      },
    ],
    [
      /Initiating push\/pull sync with: +(?:(\S+) (?=\S+:\d))?(\S+)/,
      // During a join, the peer's name is not known yet, so the address is a seed.
      ([subject, address]) =>
        subject === ''
          ? { kind: 'self', subject, seeds: [address], isSync: true }
          : { kind: 'identity', subject, address, isSync: true },
    ],
    [
      /Updating address for left or failed node (\S+) from \S+ to (\S+)/,
      ([subject, address]) => ({
        kind: 'identity',
        subject,
        address: standardAddress(address),
        hasMoved: true,
      }),
    ],
    [
      /ping for unexpected node '?([^'\s]+)/,
      ([subject], { text }) => ({
        kind: 'misdirected',
        subject,
        sender: hostOf(senderOf(text)) || undefined,
      }),
    ],
    [/ must be 16, 24 or 32 bytes/, invalidKey],
    [
      /Conflicting address for (\S+)\. Mine: (\[[\d ]+\]:\d+|\S+) Theirs: (\[[\d ]+\]:\d+|\S+)/,
      ([subject, ...addresses], { text }) => ({
        kind: 'name-conflict',
        subject,
        // memberlist's state 0 is alive; 1 to 3 are suspect, dead and left.
        isOldSilent: /Old state: [1-3]/.test(text) || undefined,
        addresses: addresses.map(standardAddress),
      }),
    ],
    [
      /failed to join [\d[]\S{0,60}: |^failed to resolve \S{0,300}: lookup |\* failed to (?:join|resolve) \S{0,300}: |^failed to join \S{0,300}: (?:dial|no installed keys) /i,
      joinFailures,
    ],
    [
      /^failed to (?:join|resolve) \S{0,300}: /i,
      (groups, message) => (message.isGossipLogger ? joinFailures(groups, message) : undefined),
    ],
    [/handler queue full|Too many pending push\/pull|Remote node state size/, { kind: 'overload' }],
    [
      /Decrypt packet failed/,
      (_, { text }) => ({ kind: 'rejection', reason: 'key', subject: senderOf(text) }),
    ],
    [
      /discarding packet with unacceptable label|unexpected double packet/,
      (_, { text }) => ({ kind: 'rejection', reason: 'label', subject: senderOf(text) }),
    ],
    [/discarding stream with|unexpected double stream|Failed push\/pull merge/, inbound],
    [
      /[Ii]gnoring (?:an )?alive message for '([^']+)'/,
      ([subject], { text }) => streamFailure('inbound', subject, text),
    ],
    [
      /Rejected (?:IP update from \S+ to \S+ for )?node ([^\s:]+).{0,200} not allowed/,
      ([subject]) => ({ kind: 'rejection', reason: 'cidr', subject }),
    ],
    // The error of a join, as a command prints it.
    [
      /received invalid msgType \(\d+\), expected pushPullMsg|^Reading remote state failed: /,
      (_, { text }) =>
        streamFailure(
          'join',
          senderOf(text) || remoteOf(text) || (/tcp (\S+:\d+): /.exec(text)?.[1] ?? ''),
          text,
        ),
    ],
    [
      /Received invalid msgType \((\d+)\)|(?:msg|Message) type \((\d+)\) not supported/,
      ([stream, packet], { text }) => {
        const [reason = 'garbage', subject] = [
          FOREIGN_TYPES[stream || packet],
          hostOf(senderOf(text)),
        ]
        return proxyFailure('inbound', subject, text) ?? { kind: 'rejection', reason, subject }
      },
    ],
    [
      /missing message type byte|UDP packet too short|invalid checksum for UDP|Compound request had|Failed to decompress payload|cannot decode label; packet|Failed to decode (?:ping|indirect|n?ack|suspect|alive|dead|compound)/,
      (_, { text }) => ({
        kind: 'rejection',
        reason: rejectionReason(text) ?? 'garbage',
        subject: hostOf(senderOf(text)),
      }),
    ],
    [
      /(?:^|memberlist: )failed to receive(?::| and remove)|Failed to (?:receive user message|(?:read|receive) remote state|push local state|send error)/,
      inbound,
    ],
    [
      /Failed to (?:send|forward) (?:indirect |UDP |TCP |compound ){0,3}(?:ping|n?ack|gossip)(?: and suspect message)?(?: to (\S+))?: /,
      sendFailure,
    ],
    [
      /[Ff]ailed to get (?:final )?advertise address|[Nn]o private IP address found/,
      noAdvertiseAddress,
    ],
    [
      /(?:Error accepting TCP|Error reading UDP).{0,200}use of closed|(?:Stream|TCP) connection from|public address without encryption|not in the node map|Failed to shutdown transport|[Ff]ailed to resize UDP buffer/,
      harmless,
    ],
  ],
}
