/** HashiCorp Nomad. Only servers gossip, in one pool with WAN timing. */
import { BLOCK_FIRST, GENERIC, type Profile, profileLike } from './profile.ts'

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
