/** Messages of Alertmanager's cluster package, with go-kit (up to 0.27) and slog (from 0.28). */
import {
  bindFailure,
  hostOf,
  joinFailures,
  rejectionReason,
  remoteOf,
  streamFailure,
} from './go-errors.ts'
import {
  harmless,
  joined,
  type MessageTable,
  membership,
  noAdvertiseAddress,
  seedsIn,
  startedWithVersion,
  undecodableState,
} from './message-table.ts'

/**
 * The largest queue overflow that indicates a member without peers rather than overload. The queue is pruned every 15
 * minutes, and a peer would drain this many messages in seconds.
 */
const IDLE_EXCESS_MAX = 500

export const alertmanager: MessageTable = {
  product: 'alertmanager',
  hint: /Starting Alertmanager|component\W{1,9}cluster|Notify[JL]|gossip|SIGTERM|unknown state key|too many are queued|resolve peers|(?:decode|merge) broadcast|merge remote state/,
  logger: / cluster (?:cluster|delegate)\.go/,
  gossipLogger: / cluster (?:cluster|delegate|channel|tls_\w+)\.go| cluster$/,
  rows: [
    [/Starting Alertmanager(?:$|")/, startedWithVersion],
    [
      /^Notify(Join|Leave)/,
      ([event], { field }) =>
        membership(event === 'Join' ? 'alive' : 'gone', field('node'), field('addr')),
    ],
    [
      /^setting advertise address explicitly/,
      (_, { field }) => ({ kind: 'self', address: field('addr') || undefined }),
    ],
    [/^using TLS for gossip/, { kind: 'self', isTcpOnly: true }],
    [
      /^resolved peers to following addresses/,
      (_, { field }) => ({ kind: 'self', seeds: seedsIn(field('peers')) }),
    ],
    [/initialize gossip mesh.{0,80}(?:final|invalid) advertise address/, noAdvertiseAddress],
    [/initialize gossip mesh.{0,80}listen address/, bindFailure],
    [
      /resolve peers: (?:split host\/port|IP Addr lookup) for peer (\S+): /,
      ([seed], { text }) => streamFailure('join', seed, text),
    ],
    [
      /deduce an advertise address|advertises itself on an unroutable|will be unreachable in the cluster|provide --cluster\.advertise/,
      { kind: 'unroutable' },
    ],
    [
      /^(?:refresh|reconnect)\b|^(?:failure|success) (?:refresh|reconnect)/,
      (groups, message) => {
        const subject = message.field('addr')
        if (subject === '') return undefined
        // A peer that has a name was a member, and has departed since.
        const peer = /^[\dA-Z]{26}$/.exec(message.field('peer'))?.[0]
        const gone = {
          kind: 'membership',
          state: 'gone',
          address: subject,
          isRestated: true,
        } as const
        if (message.field('err'))
          return [...joinFailures(groups, message), ...(peer ? [{ ...gone, subject: peer }] : [])]
        // Alertmanager uses a seed's host name for a join only if the DNS lookup failed, so a name means "unresolved".
        const failure = /^[\w.-]*[a-z][\w.-]*:\d+$/i.test(subject) ? 'unresolved' : 'failed'
        const outcome = message.field('result') === 'failure' ? failure : 'ok'
        return { kind: 'stream', purpose: 'join', outcome, subject }
      },
    ],
    [/^unable to join gossip mesh/, joinFailures],
    [
      /Found conflicting peer IDs/,
      (_, { field }) => ({ kind: 'name-conflict', subject: field('peer'), addresses: [] }),
    ],
    [
      /because too many are queued/,
      (_, { field }) => {
        const excess = Number.parseInt(field('current'), 10) - Number.parseInt(field('limit'), 10)
        return { kind: 'overload', isIdle: excess <= IDLE_EXCESS_MAX || undefined }
      },
    ],
    [/oversized gossip channel full/, { kind: 'overload' }],
    [
      /^error reading from connection/,
      (_, { text }) =>
        rejectionReason(text) === 'tls'
          ? streamFailure('inbound', hostOf(remoteOf(text)), text)
          : undefined,
    ],
    [
      /^gossip not settled/,
      (_, { field }) =>
        field('now') === '' ? [] : { kind: 'cluster-size', size: Number(field('now')) },
    ],
    [/^Waiting for gossip to settle/, { kind: 'self', isStarting: true }],
    [/gossip to settle|^gossip (?:looks )?settled/, harmless],
    [/^(?:decode|merge) broadcast|^merge remote state/, undecodableState],
    [/unknown state key/, { kind: 'foreign-state', reason: 'key' }],
  ],
  sharedRows: [
    [/^failed to send reliable: /, (_, { text }) => streamFailure('sync', remoteOf(text), text)],
    [/^failed to join cluster/, joinFailures],
    [/^joined cluster$/, joined],
    [/^leaving cluster$|^Received SIGTERM, exiting gracefully/, { kind: 'stopping' }],
  ],
}
