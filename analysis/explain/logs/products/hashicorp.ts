/** Messages of HashiCorp's products: Serf, and Consul and Nomad, which embed it. */
import { HTTP_BYTES, hostOf, joinFailures, senderOf, standardAddress } from './go-errors.ts'
import {
  FOUND_NO_PEERS,
  harmless,
  invalidKey,
  joined,
  type MessageParser,
  type MessageTable,
  membership,
  noAdvertiseAddress,
  seedsIn,
  undecodableState,
  versionIn,
} from './message-table.ts'

const STATES = { Join: 'alive', Failed: 'dead', Leave: 'left', Reap: 'reaped' } as const

const memberEvent: MessageParser = ([event, name, address], { text }) => {
  const fact = membership(STATES[event as keyof typeof STATES], name, address)
  if (fact === undefined || !text.includes('Leave (forced)')) return fact
  // Serf logs a forced leave only for a member that it considers failed.
  return [{ kind: 'membership', state: 'dead', subject: name, isRestated: true }, fact]
}

/** Messages of the Serf library, which Consul and Nomad embed, and of the Serf agent. */
export const serf: MessageTable = {
  product: 'serf',
  hint: /[sS]erf|EventMember|Node name|(?:Bind|Advertise) addr|[jJ]oin|racefully shut|node removal/,
  gossipLogger: /[ .]serf(?:$| |\.[lw]an)/,
  rows: [
    // A name can contain spaces, so the address marks its end.
    [
      /EventMember(Join|Failed|Leave|Reap)(?: \(forced\))?: ([^"=\n]{1,256}?) (\d+\.\d+\.\d+\.\d+|[\da-f]*:[\da-f]*:[\da-f:.]+)/,
      memberEvent,
    ],
    [/EventMember(Join|Failed|Leave|Reap)(?: \(forced\))?: ([^\s"]+)/, memberEvent],
    [
      /Name conflict for '([^']+)' both (\S+) and (\S+)/,
      ([subject, ...addresses]) => ({
        kind: 'name-conflict',
        subject,
        addresses: addresses.map(standardAddress),
      }),
    ],
    [
      /name conflicts with another node at (\S+)\. /,
      ([address]) => ({ kind: 'name-conflict', addresses: [standardAddress(address)] }),
    ],
    [/minority in name conflict/, { kind: 'name-conflict', addresses: [] }],
    [
      /(?:Intent|Event|Query) queue depth|timed out broadcasting node removal/,
      { kind: 'overload', isBacklog: true },
    ],
    // The member is hundreds of events behind its peers.
    [/received old (?:event|query)/, { kind: 'overload' }],
    // Serf reconnects only to members that it considers failed.
    [
      /attempting reconnect to (\S.{0,255}?) (\S+:\d+)/,
      ([subject, address]) => ({
        kind: 'membership',
        state: 'dead',
        subject,
        address,
        isRestated: true,
      }),
    ],
    [
      /(?:^|serf: )(?:Error decoding \w|Received message of unknown type|Remote state (?:is zero|has bad)|Failed to decode (?:remote state|tags|coordinate)|Unsupported ping version)/,
      (_, { isGossipLogger }) => (isGossipLogger ? undecodableState : undefined),
    ],
    [/^joining: (\[\S.{0,2000}\]) replay: /, ([list]) => ({ kind: 'self', seeds: seedsIn(list) })],
    [/Re-joined to previously known node/, joined],
    [/Starting Serf agent\.|Serf agent starting/, { kind: 'started' }],
    [
      /Shutdown without a Leave|requesting (?:graceful leave from Serf|serf shutdown)/,
      { kind: 'stopping' },
    ],
    [/^Bind addr: ['"]?([^'"\s]+)/, ([bindAddress]) => ({ kind: 'self', bindAddress })],
    [/^Advertise addr: ['"]?([^'"\s]+)/, ([address]) => ({ kind: 'self', address })],
    // Failing to re-join known nodes is harmless, because a new member with an empty snapshot logs it too.
    [
      /Serf shutdown detected|re-join any previously known|waiting for (?:graceful leave|leave broadcast)|reply for non-running query|Ignoring snapshot coordinates|query reply ID mismatch|deliver query response|Rejected coordinate from/,
      harmless,
    ],
  ],
  notes: [
    [
      /Rejected coordinate from .{1,300} duration (?:0s|-\d)/,
      'coordinates were rejected because the clock is coarse or was set back; they only estimate RTTs, and do not affect membership',
    ],
  ],
  sharedRows: [
    [/(?:^Node name: |Node name: ['"])([^'"\s]+)/, ([subject]) => ({ kind: 'self', subject })],
    [
      /^Joining (?:\w+ )?cluster\.\.\.|^Retry join (?:\w+ )?is supported/,
      { kind: 'self', isJoining: true },
    ],
    [/^joined: [1-9]\d* nodes|^Join (?:\w+ )?completed/, joined],
    [
      /^error joining: |^[Jj]oin (?:\w+ )?failed|maximum retry join|max join.{0,5} retry exhausted/,
      joinFailures,
    ],
    [/Gracefully shutting down agent/, { kind: 'stopping' }],
  ],
}

/** The RPC ports of Consul and Nomad. Other programs use the same Raft library without gossip. */
const RAFT_ADDRESS = /(?:[\d.]{7,15}|\[[\da-f:]{2,45}\]):(?:8300|4647)\b/

const raftPeer: MessageParser = (_, { text, field }) => {
  const [address] = RAFT_ADDRESS.exec(`${field('peer')} ${field('fallback')} ${text}`) ?? []
  if (address === undefined) return undefined
  const peer = { kind: 'raft-peer', subject: hostOf(address) } as const
  if (/connection refused/.test(text)) return { ...peer, isRefused: true }
  return /not find address for server/i.test(text) ? { ...peer, isUnlisted: true } : peer
}

/** memberlist's message types for compressed, encrypted and labelled streams. */
const GOSSIP_BYTES = ['9', '10', '244']

/** The first byte of a connection to the RPC port shows which protocol the client speaks. */
const foreignRpc: MessageParser = ([inText], { field, text }) => {
  const byte = inText || field('byte')
  if (GOSSIP_BYTES.includes(byte)) return { kind: 'bad-seed', reason: 'rpc-port', seed: '' }
  const subject = hostOf(senderOf(text) || senderOf(field('conn')))
  if (!HTTP_BYTES.includes(byte) || subject === '') return undefined
  return { kind: 'rejection', reason: 'http', subject, isOutbound: false, isRpcPort: true }
}

/** Consul's banner, joins and the leader's view of members, in the formats before and after 1.7. */
export const consul: MessageTable = {
  product: 'consul',
  // Older versions print `bootstrap_expect` before their banner and without a timestamp. `hint` excludes that line.
  // It looks behind for the logger of a Raft message, because that is cheaper than starting with it.
  hint: /Starting Consul| {2}Version: |Datacenter: |Cluster Addr|marking health|deregistering|AN\) |starting leave|private IP|No known Consul|No cluster leader|leader (?:elected|not found in server)|leadership acquired|raft: [Ee]lection (?:timeout|won)(?<=(?:server\.|nomad\.|\] {1,2})raft: .{12,16})|ailed to contact quorum(?<=(?:server\.|nomad\.|\] {1,2})raft: .{24})|(?:: |")bootstrap_expect|No servers (?:to join|available)|RPC byte|is reserved by node|(?:server|nomad)\.raft: no known peers|ailed to (?:heartbeat to|[aA]ppendEntries to|make [rR]equestVote)|address for ser?ver|has invalid key|in bootstrap mode, not adding|dvertise address cannot/,
  logger: /\bconsul\b|agent\.(?:server|client)/,
  // Nomad words these messages in the same way. Reconciling a member only updates the catalog.
  topic:
    /(?:agent|consul|nomad)[^\t]*\t.*(?:\b(?:(?<!reconcile )members?|serf|non-server|join(?:ing)?|conflicting)\b|bootstrap (?:mode|cluster)|(?:wrong|another|different) (?:datacenter|region)|(?:remove|add) (?:failed server|raft peer))/,
  rows: [
    [/Starting Consul agent(?! RPC)/, { kind: 'started' }],
    [/^Datacenter: ['"]?([\w-]+)/, ([datacenter]) => ({ kind: 'self', datacenter })],
    [
      /^Cluster Addr: (\S+) \(LAN: (\d+)(?:, WAN: (\d+))?/,
      ([host, port, wanPort]) => ({
        kind: 'self',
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
      ([list]) => ({ kind: 'self', seeds: seedsIn(list.replace(/[\\"]/g, '')) }),
    ],
    [/\([LW]AN\) joined/, joined],
    [
      /(?:Multiple|No) (?:private IPv4|public IPv6) address(?:es)? found|Multiple private IPs found|Advertise (?:WAN )?address cannot be/,
      noAdvertiseAddress,
    ],
    [
      /No known Consul servers|No servers to join|^No servers available$|^bootstrap_expect > 0: expecting (?:[2-9]|\d\d+) servers/,
      FOUND_NO_PEERS,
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
    [/no known peers, aborting election/, FOUND_NO_PEERS],
    [/Only one node should be in bootstrap mode/, { kind: 'foreign-state', reason: 'bootstrap' }],
    [
      /No cluster leader|Raft leader not found in server lookup|^(?:raft: )?(?:Election timeout reached|[Ff]ailed to contact quorum)/,
      { kind: 'leaderless' },
    ],
    [
      /^New leader elected|^cluster leadership acquired|^(?:raft: )?[Ee]lection won/,
      { kind: 'self', hasLeader: true },
    ],
    [/^(?:server|client) starting leave/, { kind: 'stopping' }],
    // Nomad logs this too.
    [/unrecognized RPC byte(?:: (\d+))?/, foreignRpc],
  ],
}

/** Nomad's own messages. Only its servers gossip, through Serf. */
export const nomad: MessageTable = {
  product: 'nomad',
  hint: /Starting Nomad|retry join|advertise to localhost/,
  logger: /\bnomad\b/,
  rows: [
    [/Starting Nomad agent/, { kind: 'started' }],
    [
      /Failed to (?:resolve|parse) Serf advertise address|Defaulting advertise to localhost is unsafe/,
      noAdvertiseAddress,
    ],
    [
      /^starting retry join/,
      (_, { field }) => {
        if (field('agent_mode') === 'client') return undefined
        // Cloud auto-join lists the settings of its provider instead of addresses.
        const servers = field('servers').includes('=') ? '' : field('servers')
        return { kind: 'self', isJoining: true, seeds: servers ? seedsIn(servers) : undefined }
      },
    ],
    [
      /retry join completed/,
      (groups, message) =>
        message.field('agent_mode') === 'client' ? undefined : joined(groups, message),
    ],
  ],
}
