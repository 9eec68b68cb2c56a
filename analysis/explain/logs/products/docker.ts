/** Messages of dockerd's NetworkDB. A member gets a new id with every start. */
import { joinFailures, streamFailure } from './go-errors.ts'
import {
  harmless,
  type MessageTable,
  membership,
  noAdvertiseAddress,
  undecodableState,
} from './message-table.ts'

export const docker: MessageTable = {
  product: 'docker',
  hint: /NetworkDB|gossip|nodes? list|change state|: Node |ulk sync|new incarnation|address to advertise|Manager shut down|Processing signal|remote network state|push pull message|event message/,
  logger: /\bdockerd\b/,
  // Failures to write a service's entry in NetworkDB are routine, and say nothing about members.
  topic:
    /\bNetworkDB\b(?! \w+Entry)|bulk sync|send node (?:join|leave)|network state|node to move|not present in the list|reapTime|(?:node broadcast|node table) event|\): unknown message type|message type \S+ received from remote|decode compound request|error in agentInit/,
  rows: [
    [
      /memberlist node - Node:(\S+) will use memberlist nodeID:(\w+)(?:.{0,400} AdvertiseAddr:(\S+))?/,
      ([subject, id, address]) => [
        { kind: 'started' },
        { kind: 'self', subject, id, address: address || undefined },
      ],
    ],
    [
      /NetworkDB stats ([^\s(]+)\((\w+)\) - healthscore/,
      ([subject, id]) => [{ kind: 'self', subject, id }, { kind: 'degraded' }],
    ],
    [/NetworkDB stats - healthscore/, { kind: 'degraded' }],
    // The count is that of one overlay network, which need not span the cluster.
    [
      /NetworkDB stats ([^\s(]+)\((\w+)\).{0,200} netPeers:([2-9]|\d\d+)\b/,
      ([subject, id, size]) => [
        { kind: 'self', subject, id },
        { kind: 'cluster-size', size: Number(size) },
      ],
    ],
    [/NetworkDB stats ([^\s(]+)\((\w+)\)/, ([subject, id]) => ({ kind: 'self', subject, id })],
    [
      /^([\w.-]+)\((\w+)\): (?:Node (?:join|leave) event|Initiating)/,
      ([subject, id]) => ({ kind: 'self', subject, id }),
    ],
    [
      /Node ([^\s/]+)\/([\w.:]+), joined gossip cluster/,
      ([id, address]) => membership('alive', id, address),
    ],
    [
      /Node ([^\s/]+)\/([\w.:]+), added to failed nodes list/,
      ([id, address]) => membership('dead', id, address),
    ],
    [
      /Node ([^\s/]+)\/([\w.:]+), (?:left gossip|added to|is the new incarnation)/,
      ([subject, address]) => ({ kind: 'identity', subject, address }),
    ],
    [
      /Node (\S+) change state NodeActive --> Node(Failed|Left)/,
      ([id, state]) => membership(state === 'Failed' ? 'dead' : 'left', id),
    ],
    [
      /Bulk sync to node (\S+) timed out/,
      ([subject]) => ({ kind: 'stream', purpose: 'sync', outcome: 'failed', subject }),
    ],
    [
      /bulk sync (?:to|from|failed on) node (\S+?)(?: failed)?: (.*)/,
      ([subject, error]) => streamFailure('sync', subject, error),
    ],
    [/could not choose an IP address to advertise/, noAdvertiseAddress],
    [/Failed to join memberlist \[|Error in joining gossip cluster/, joinFailures],
    [
      /Error (?:decoding (?:gossip|bulk sync|\w+ event)|unmarshalling push pull) message|(?:decode|zero byte) remote network state/,
      undecodableState,
    ],
    // The last two patterns mean that a member's message arrived before its join or after its leave.
    [
      /rejoinClusterBootstrap unable to find|is unknown to memberlist|not found in the node lists/,
      harmless,
    ],
  ],
  sharedRows: [
    // A manager that is only demoted also logs "Manager shut down".
    [
      /^Manager shut down$|^Processing signal '(?:terminated|interrupt)'$/,
      { kind: 'stopping', mayContinue: true },
    ],
  ],
}
