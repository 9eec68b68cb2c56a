/** HashiCorp's products: Serf, and Consul and Nomad, which embed it. */
import { BLOCK_FIRST, GENERIC, type Profile, profileLike } from './profile.ts'

/** HashiCorp's Serf agent. */
export const serf: Profile = profileLike(GENERIC, {
  product: 'serf',
  hasTls: false,
  port: '7946',
  otherPorts: ['7373'],
  settings: {
    advertise: '-advertise',
    bind: '-bind',
    name: '-node',
    key: '-encrypt or -keyring-file',
    seeds: '-retry-join',
    tolerance: 'use -profile=wan',
    rotateKey: 'run serf keys -install, then -use, then -remove',
    separate: `${BLOCK_FIRST}. Only then give each cluster its own key (serf keys -install, -use, -remove)`,
    forget: 'run serf force-leave NAME',
    move: 'run serf leave before its address changes',
  },
})

/**
 * HashiCorp Consul. All agents are in a LAN pool, and servers are also in a WAN pool with its own port and settings.
 */
export const consul: Profile = profileLike(GENERIC, {
  product: 'consul',
  embeds: 'serf',
  traces: /:830[12]\b|conflicting node ID/,
  hasTls: false,
  port: '8301',
  otherPorts: ['8300', '8400', '8500', '8501', '8502', '8600'],
  pitfalls: {
    alone: 'With cloud auto-join, check the tag and the right to list instances',
    'udp-blocked':
      'If it began when its container restarted, delete the stale conntrack entries of that UDP port on the host',
  },
  settings: {
    advertise: 'advertise_addr',
    bind: 'bind_addr and ports.serf_lan',
    name: 'node_name and node ID (the file node-id in the data directory)',
    key: 'encrypt and serf/local.keyring in the data directory, which overrides it',
    seeds: 'retry_join',
    cluster: 'datacenter, the Consul version and serf_lan_allowed_cidrs',
    tolerance: 'raise gossip_lan.suspicion_mult, restarting servers one at a time,',
    chooseAddress: `set bind_addr to one address of its host, or to a template such as {{ GetInterfaceIP "eth0" }}`,
    runAlone:
      'set server = true and bootstrap_expect = 1. Never do that on a server of an existing cluster, which it would split',
    rotateKey: 'run consul keyring -install, then -use, then -remove',
    separate: `check consul operator raft list-peers first: if foreign servers are voters, separating them can lose the quorum. Then correct retry_join, ${BLOCK_FIRST}. Run consul force-leave -prune for those, and only then give each cluster its own gossip key (consul keyring -install, -use, -remove)`,
    forget:
      'run consul force-leave NODE. For a server, first check with consul operator raft list-peers that the others keep a quorum',
    forgetPeer: 'run consul operator raft remove-peer -address=ADDRESS',
    move: 'give servers fixed addresses, and set leave_on_terminate on clients',
  },
  wan: {
    port: '8302',
    settings: {
      advertise: `advertise_addr_wan`,
      bind: 'serf_wan and ports.serf_wan',
      key: 'encrypt and serf/remote.keyring in the data directory, which overrides it',
      seeds: 'retry_join_wan',
      cluster: 'the Consul version and serf_wan_allowed_cidrs',
      tolerance: 'raise gossip_wan.suspicion_mult, restarting servers one at a time,',
      forget:
        'run consul force-leave -wan NODE.DATACENTER (older versions lack -wan, and need only that name)',
    },
  },
})

/** HashiCorp Nomad. Only servers gossip, in one pool with WAN timing. */
export const nomad: Profile = profileLike(GENERIC, {
  product: 'nomad',
  embeds: 'serf',
  traces: /:4648\b|\w\.global\b(?!\.)/,
  hasTls: false,
  port: '4648',
  otherPorts: ['4646', '4647'],
  probeIntervalS: 5,
  settings: {
    advertise: 'advertise.serf',
    bind: 'bind_addr and ports.serf',
    name: 'name',
    key: 'server.encrypt and server/serf.keyring in the data directory, which overrides it',
    seeds: 'server.server_join.retry_join',
    cluster: 'region and the Nomad version',
    tolerance: undefined,
    chooseAddress:
      'set advertise.http, advertise.rpc and advertise.serf to an IP address of its host, and start it after the network is up',
    runAlone:
      'set server.bootstrap_expect = 1. Never do that on a server of an existing cluster, which it would split',
    move: 'give each server a fixed address in advertise.serf and advertise.rpc',
    rotateKey:
      'run nomad operator gossip keyring install, then use, then remove (before 1.4: nomad operator keyring)',
    separate: `check nomad operator raft list-peers first: if foreign servers are voters, separating them can lose the quorum. Then correct server.server_join.retry_join, ${BLOCK_FIRST}. Run nomad server force-leave for those, and only then give each cluster its own gossip key`,
    forgetPeer: 'run nomad operator raft remove-peer -peer-id=ID',
    forget:
      'run nomad server force-leave NAME.REGION. First check with nomad operator raft list-peers that the other servers keep a quorum',
  },
})
