/** Messages of the cluster service in Grafana Alloy and Grafana Agent, and of ckit, its gossip library. */
import { areSeparateInstallations } from '../../products/installations.ts'
import { bindFailure, joinFailures } from './go-errors.ts'
import {
  FOUND_NO_PEERS,
  harmless,
  type MessageParser,
  type MessageTable,
  noAdvertiseAddress,
  seedsIn,
  undecodableState,
} from './message-table.ts'

/** Parses a change of peers. Alloy truncates a long peer list with an ellipsis. */
const peersChanged: MessageParser = (_, { field }) => {
  const names = (field('peers') || field('new_peers')).split(',').filter((name) => name !== '')
  const size = Number(field('peers_count')) || names.length
  const sizeFact = { kind: 'cluster-size', size } as const
  return areSeparateInstallations(names)
    ? [sizeFact, { kind: 'foreign-state', reason: 'instance' }]
    : sizeFact
}

export const alloy: MessageTable = {
  product: 'alloy',
  hint: /cluster node|peers|join address|service\W{1,3}cluster|SRV.{0,2} records|failed to listen on/,
  field: ['service', 'cluster'],
  rows: [
    [/^could not find advertise address using network interfaces/, { kind: 'unroutable' }],
    [
      /^starting cluster node/,
      (_, { field }) => [
        { kind: 'started' },
        {
          kind: 'self',
          // Without clustering, Alloy advertises its loopback HTTP address.
          address:
            field('peers') === '' && field('advertise_addr').startsWith('127.')
              ? undefined
              : field('advertise_addr') || undefined,
          seeds: seedsIn(field('peers')),
        },
      ],
    ],
    [/^peers changed|^minimum cluster size reached/, peersChanged],
    [
      /^minimum cluster size requirements are not met|^deadline passed, marking cluster as ready/,
      (_, { field }) => ({ ...FOUND_NO_PEERS, size: Number(field('peers_count')) || 1 }),
    ],
    // Alloy's HTTP server carries the gossip.
    [
      /failed to listen on \S+:(\d+)/,
      (groups, message) =>
        message.field('service') === 'http' || groups[0] === '12345'
          ? bindFailure(groups, message)
          : undefined,
    ],
    [
      /^failed to (?:get peers to join at startup|connect to peers; bootstrapping)/,
      (groups, message) => [FOUND_NO_PEERS, ...joinFailures(groups, message)],
    ],
    [/^failed to (?:refresh|rejoin) list of peers|^failed to get peers to join/, joinFailures],
    [
      /^failed to resolve provided join address/,
      (_, { field }) => ({
        kind: 'stream',
        purpose: 'join',
        outcome: 'unresolved',
        subject: field('addr'),
      }),
    ],
    [/failed to find any valid join addresses|^failed to resolve SRV records: /, joinFailures],
    [/^found no peers to join|^failed to bootstrap a fresh cluster/, FOUND_NO_PEERS],
    [/failed to (?:read|lookup|parse) advertise (?:address|port|ip\b)/, noAdvertiseAddress],
    [
      /^failed to (?:parse gossip message|decode state message)|^unexpected gossip message/,
      undecodableState,
    ],
    [
      /^failed to (?:change state to Terminating|gracefully stop node|broadcast leave message)/,
      { kind: 'stopping' },
    ],
    [
      /^(?:rejoining|discovered) peers|^failed to wait for rate limiter on peers update|^failed to register (?:minimum )?cluster/,
      harmless,
    ],
  ],
}
