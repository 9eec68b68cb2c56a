/** Consul's banner, joins and the leader's view of members, in the formats before and after 1.7. */
import { hostOf, joinFailures } from './go-errors.ts'
import {
  FOUND_NO_PEERS,
  invalidKey,
  joined,
  type MessageParser,
  type MessageTable,
  membership,
  noAdvertiseAddress,
  seedsIn,
  selfEvent,
  versionIn,
} from './message-table.ts'

/** The RPC ports of Consul and Nomad. Other programs use the same Raft library without gossip. */
const RAFT_ADDRESS = /(?:[\d.]{7,15}|\[[\da-f:]{2,45}\]):(?:8300|4647)\b/

const raftPeer: MessageParser = (_, { text, field }) => {
  const [address] = RAFT_ADDRESS.exec(`${field('peer')} ${field('fallback')} ${text}`) ?? []
  if (address === undefined) return undefined
  const peer = { kind: 'raft-peer', subject: hostOf(address) } as const
  if (/connection refused/.test(text)) return { ...peer, isRefused: true }
  return /not find address for server/i.test(text) ? { ...peer, isUnlisted: true } : peer
}

export const consul: MessageTable = {
  product: 'consul',
  // Older versions print `bootstrap_expect` before their banner and without a timestamp. `hint` excludes that line.
  hint: /Starting Consul| {2}Version: |Datacenter: |Cluster Addr|marking health|deregistering|AN\) |starting leave|private IP|No known Consul|No cluster leader|(?:: |")bootstrap_expect|No servers (?:to join|available)|RPC byte|is reserved by node|(?:server|nomad)\.raft: no known peers|ailed to (?:heartbeat to|[aA]ppendEntries to|make [rR]equestVote)|address for ser?ver|has invalid key|in bootstrap mode, not adding|dvertise address cannot/,
  logger: /\bconsul\b|agent\.(?:server|client)/,
  // Nomad words these messages in the same way. Reconciling a member only updates the catalog.
  topic:
    /(?:agent|consul|nomad)[^\t]*\t.*(?:\b(?:(?<!reconcile )members?|serf|non-server|join(?:ing)?|conflicting)\b|bootstrap (?:mode|cluster)|(?:wrong|another|different) (?:datacenter|region)|(?:remove|add) (?:failed server|raft peer))/,
  rows: [
    [/Starting Consul agent(?! RPC)/, selfEvent('started')],
    [/^Datacenter: ['"]?([\w-]+)/, ([datacenter]) => ({ kind: 'self', subject: '', datacenter })],
    [
      /^Cluster Addr: (\S+) \(LAN: (\d+)(?:, WAN: (\d+))?/,
      ([host, port, wanPort]) => ({
        kind: 'self',
        subject: '',
        wanPort: wanPort || undefined,
        address: host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`,
      }),
    ],
    [
      /member (?:'([^']+)' )?(failed|joined), marking health/,
      ([name, event], { field }) =>
        membership(event === 'failed' ? 'dead' : 'alive', name || field('member')),
    ],
    [
      /member '([^']+)' (left|reaped), deregistering|deregistering member/,
      ([name, reason], { field }) =>
        membership(
          (reason || field('reason')) === 'left' ? 'left' : 'reaped',
          name || field('member'),
        ),
    ],
    [/\([LW]AN\) (?:couldn't join|joined: 0)/, joinFailures],
    [
      /\([LW]AN\) joining: (?:[lw]an_addresses=)?"?(\[.{1,2000}\])/,
      ([list]) => ({ kind: 'self', subject: '', seeds: seedsIn(list.replace(/[\\"]/g, '')) }),
    ],
    [/\([LW]AN\) joined/, joined],
    [
      /(?:Multiple|No) (?:private IPv4|public IPv6) address(?:es)? found|Multiple private IPs found|Advertise (?:WAN )?address cannot be/,
      noAdvertiseAddress,
    ],
    [
      /No known Consul servers|No servers to join|^No servers available$|^bootstrap_expect > 0: expecting (?:[2-9]|\d\d+) servers/,
      () => FOUND_NO_PEERS,
    ],
    [
      /Node name (\S+) is reserved by node/,
      ([subject]) => ({ kind: 'name-conflict', subject, addresses: [], isReserved: true }),
    ],
    [/encrypt has invalid key/, invalidKey],
  ],
  sharedRows: [
    // Nomad's banner has the same line.
    [/^Version: ('v?\d\S*'|[01]\.\d+\.\d+\S*)$/, ([version]) => versionIn(version)],
    [
      /[Ff]ailed to (?:heartbeat to|[aA]ppendEntries to|make [rR]equestVote)|[Uu]nable to get address for ser?ver/,
      raftPeer,
    ],
    // `hint` matches this line only from Consul and Nomad, because other programs use the same Raft library without
    // gossip.
    [/no known peers, aborting election/, () => FOUND_NO_PEERS],
    [
      /Only one node should be in bootstrap mode/,
      () => ({ kind: 'foreign-state', reason: 'bootstrap', subject: '' }),
    ],
    [/No cluster leader/, () => ({ kind: 'leaderless', subject: '' })],
    [/^(?:server|client) starting leave/, selfEvent('stopping')],
    // These bytes are memberlist's message types for compressed, encrypted and labelled streams, so gossip was sent to
    // the RPC port. Nomad logs this too.
    [
      /unrecognized RPC byte(?:: (\d+))?/,
      ([byte], { field }) =>
        ['9', '10', '244'].includes(byte || field('byte'))
          ? { kind: 'bad-seed', reason: 'rpc-port', seed: '', subject: '' }
          : undefined,
    ],
  ],
}
