/** Messages of grafana/dskit's memberlist store and TCP transport: Loki, Mimir, Tempo, Pyroscope and Cortex. */
import { hostOf, joinFailures, streamFailure } from './go-errors.ts'
import { harmless, joined, type MessageTable, own } from './message-table.ts'

const LOGGER = /memberlist_(?:logger|client)\.go|tcp_transport\.go|TCPTransport/

export const dskit: MessageTable = {
  product: 'dskit',
  hint: /tcp_transport|TCPTransport|WriteTo|queue full| codec|unhealthy instances/,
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
      /WriteTo failed to acquire a writer|notify queue full|notification to prefix watcher/,
      own('overload'),
    ],
    [
      /^FinalAdvertiseAddr/,
      (_, { field }) => ({
        kind: 'self',
        subject: '',
        address: field('advertiseaddr') || undefined,
      }),
    ],
    [/WriteTo failed/, (_, { field, text }) => streamFailure('packet', field('addr'), text)],
    [
      /joined memberlist cluster|joining memberlist cluster succeeded|memberlist fast-join finished/,
      joined,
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
      (_, { field }) => ({
        kind: 'rejection',
        // 22 is the first byte of a TLS handshake.
        reason: ['22', '\x16'].includes(field('msgtype')) ? 'tls' : 'garbage',
        subject: hostOf(field('remote')),
      }),
    ],
    [
      /(?:received value,|remote state:) unknown codec/,
      () => ({ kind: 'rejection', reason: 'version', subject: '' }),
    ],
    [
      /broadcast messages left (?:in|the) queue|skipped broadcasting|error when (?:leaving|shutting down) memberlist/,
      harmless,
    ],
  ],
  sharedRows: [[/^leaving memberlist cluster/, own('stopping')]],
}
