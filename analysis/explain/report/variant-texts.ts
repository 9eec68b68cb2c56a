/** For each variant, the texts that override the default texts of its cause. */
import type { Variant } from '../model/problem.ts'
import { pasteable } from './advice-context.ts'
import {
  type Amendment,
  CAUSE_TEXTS,
  comparison,
  connectionTest,
  REJOIN,
  seedText,
  steps,
} from './cause-texts.ts'

const SEPARATE_POOLS =
  'give each pool a port of its own, such as the defaults of 8301 for ports.serf_lan and 8302 for ports.serf_wan'

export const VARIANT_TEXTS: Readonly<Record<Variant, Amendment>> = {
  intermittent: () => ({ summary: 'intermittently unreachable, although it is running' }),
  outbound: ({ isJoinOnly, peers, here }) =>
    isJoinOnly
      ? {
          summary: `it cannot join through ${peers || 'its seeds'}`,
          confirm: `connect to the seed: a refusal means that nothing listens at that address and port, no answer a blocked path or a missing host, and a connection that the log of the seed has the reason; ${here('nc -vz -w 5 SEED-HOST SEED-PORT')}`,
        }
      : { summary: 'it fails to reach its peers' },
  silent: ({ exitCheck }) => ({
    summary: 'unreachable, and its own log ends there',
    confirm: `a process that still exists is paused; otherwise ${exitCheck}`,
  }),
  inbound: ({ portName, advertise, here, allow }) => ({
    summary: `running, but its peers' connections to ${portName} get no answer`,
    confirm: `if ${advertise} is one of its own addresses, or forwarded to one, a filter blocks it; if not, the address is wrong; ${here('ip addr')}`,
    fix: allow().replace('allow', 'allow inbound'),
  }),
  'slow-probes': ({ transport }) => ({
    summary: `its probes time out while its streams work; both use ${transport === 'http2' ? 'HTTP/2' : 'TCP'}, although the log mentions UDP`,
  }),
  'rpc-client': () => ({
    summary:
      'an HTTP client, such as a scraper, connects to the RPC port; this does no harm to membership',
    confirm: 'look for a scraper or health check at that address',
    fix: 'point it at the HTTP port instead',
  }),
  'hang-up': () => ({
    summary: 'gossip connections are accepted and then closed without an answer',
    confirm:
      'read the log of the member that accepts them: "unexpected node" means a wrong or reused address, a decryption or label error different settings, and no line at all a proxy',
  }),
  files: ({ isKubernetes, here }) => ({
    summary: 'it has run out of file descriptors',
    confirm: `look for a client that holds many connections; ${here('ss -tn')}`,
    fix: `raise its limit on open files (${isKubernetes ? 'in the container runtime' : 'systemd: LimitNOFILE'}) and restart it. If their number keeps growing, stop the client that leaks connections`,
  }),
  disk: () => ({
    summary: 'it cannot write to its disk',
    confirm: 'check the free space, free inodes and mount options of its data directory',
    fix: 'enlarge the volume or make it writable. Do not delete files in its data directory',
  }),
  memory: ({ loadCheck }) => ({
    summary: 'it cannot allocate memory',
    confirm: loadCheck,
    fix: 'raise its memory limit, or reduce the load on its host',
  }),
  isolated: ({ allow }) => ({
    summary: 'running, but cut off from its peers in one or both directions',
    fix: `restore its link or route, and ${allow()} in both directions`,
  }),
  link: ({ peers }) => ({
    summary: `no direct path to or from ${peers}; other members reach both`,
    fix: 'correct the route or firewall rule between these two members',
  }),
  reused: ({ member, peers, advertise, isKubernetes, exitCheck }) => ({
    summary: `its address is wrong or was reused; pings for it arrive at ${peers || 'a member with another name'}`,
    confirm: steps(
      `check whether ${member} still exists, and which address it advertises`,
      isKubernetes ? exitCheck : '',
    ),
    fix: `after a restart or rollout this passes by itself; if it persists, correct ${advertise}`,
  }),
  returned: ({ hosts, exitCheck, move }) => ({
    summary: `it stopped without leaving and returned at a new address${hosts && ` (${hosts})`}, which peers accepted`,
    confirm: exitCheck,
    fix: `none is needed now; so that peers do not report a failure, ${move}`,
  }),
  resets: () => ({
    summary: 'gossip connections are accepted and then closed, as by a sidecar or load balancer',
    confirm:
      'read the log of a peer for that time: a label or TLS error means different settings, and no line at all a proxy or service mesh',
  }),
  'few-peers': ({ seeds, configCheck }) => ({
    summary:
      'it lacks the peers that it needs: it knows no server, or fewer members than its configured minimum',
    confirm: steps('compare its member list with the members that should run', configCheck),
    fix: `start the missing members, or correct ${seeds} if they run`,
  }),
  'no-advertise': ({ advertise, chooseAddress }) => ({
    summary: 'gossip did not start, because it found no usable address to advertise',
    fix:
      chooseAddress ??
      `set ${advertise} to an IP address at which peers reach it; a host name does not work`,
  }),
  'local-network': ({ targets, advertise, here }) => ({
    summary: `members advertise addresses of a host-local or private network (${targets}), where their peers do not reach them`,
    confirm: `compare its addresses with those in the member list; ${here('ip addr')}`,
    fix: `on every member, set ${advertise} to the host's address and publish the gossip port, or use host networking`,
  }),
  'crash-loop': (context) => ({
    ...CAUSE_TEXTS.down(context),
    summary: `flapping; the process was down ${context.count} times, and restarted in between`,
  }),
  'false-deaths': ({ targets }) => ({
    summary: `it declares running members dead (${targets}), and each is back within seconds; they are not at fault`,
    confirm:
      'find the accuser: the logs of those members name it in "Refuting a dead message (from: NAME)", and its own log has "Marking … as failed". Run explain again with these logs added',
    fix: 'repair the member that declares them dead: it misses their acks, because it is short of CPU, loses packets or advertises a wrong address',
  }),
  listed: () => ({ summary: 'listed as failed' }),
  oom: ({ loadCheck }) => ({
    summary: 'its container ran out of memory and was killed',
    confirm: loadCheck,
    fix: 'raise the memory limit or reduce its load',
  }),
  exited: ({ exitCheck }) => ({
    summary: 'its container exited with an error or was killed',
    confirm: exitCheck,
    fix: 'remove the reason for the exit; if a liveness probe killed it, relax the probe',
  }),
  tls: (context) => ({
    summary: 'TLS mismatch; certificates differ, or TLS is enabled on one side only',
    confirm: comparison(context.tls, context),
    fix: `give all members the same certificate authority in ${context.tls}. Members with and without TLS reject each other, so the cluster is split until all have restarted`,
  }),
  'invalid-key': ({ key, configCheck }) => ({
    summary: 'gossip did not start, because its key is not valid',
    confirm: steps(`check the length of ${key}`, configCheck),
    fix: `correct ${key}: a key has 16, 24 or 32 bytes, usually written in base64 without quotes or a line break. A new key would cut it off from its peers, so copy theirs`,
  }),
  reserved: ({ member }) => ({
    summary:
      'name conflict; the catalog holds this name for another node ID, as after a rebuild with an empty data directory',
    confirm:
      'compare the ID in consul catalog nodes -detailed with the file node-id in its data directory',
    fix: `if the old node is gone, run consul force-leave -prune ${member}, and from then on keep the data directory or set node_id. If both run, give each its own node_name`,
  }),
  'node-id': ({ group }) => ({
    summary: `node ID conflict; ${group ? 'they have different names and one node ID' : 'a member with another name has its node ID'}, as after copying a data directory or a machine image`,
    confirm: 'compare node_id and the file node-id in the data directory on these hosts',
    fix: 'stop the one that came later, remove its file node-id or give it its own node_id, and start it again; for a server, first check that the others keep a quorum. Set disable_host_node_id = true if the hosts are clones or containers. If one member was only renamed, run consul force-leave -prune with its old name instead',
  }),
  'ring-address': ({ host, fromPeer, ringAddress }) => ({
    summary: 'it stays in the ring, and peers get no answer at the gRPC address that it has there',
    confirm: `connect to its port on the ring page: no answer means a wrong address or a filter, and a connection a slow process; ${fromPeer(`nc -vz -w 5 ${host} 9095`)}`,
    fix: `if the address is wrong, correct ${ringAddress}. If a filter or service mesh blocks it, allow TCP to its gRPC port. If it is slow, reduce its load`,
  }),
  raft: ({ forgetPeer = "remove it from Raft's peers" }) => ({
    summary:
      'it is no longer a gossip member but still a Raft peer, where it counts against the quorum',
    confirm: 'compare operator raft list-peers with the member list',
    fix: `start it again, or if it is gone for good, ${forgetPeer}. That needs a leader. Without one, stop all servers and recover with peers.json, which can lose the latest writes: back up the data directories first`,
  }),
  'ring-store': ({ seeds, seedExample, runAlone, configCheck }) => ({
    summary:
      'its ring is not kept in gossip but in a Consul on localhost, the default, which does not answer',
    confirm: steps('look for a ring without kvstore.store', configCheck),
    fix: `set kvstore.store to memberlist in every ring, and ${seeds} to its peers (${seedExample}); if it is meant to run alone, ${runAlone}. If Consul is meant, start it or correct kvstore.consul.host`,
  }),
  bootstrap: ({ separate }) => ({
    summary:
      'two servers in one gossip pool have each started a Raft cluster of their own, because both are in bootstrap mode',
    confirm: 'compare the Raft peers and the leader that each of the two servers reports',
    fix: `if they are meant to be one cluster, set bootstrap_expect to the number of servers instead of bootstrap mode, then stop the server whose data you can do without, move its data directory aside, and start it again. Keep that directory, because a snapshot may lack its keys, and leave the other server alone. Otherwise, ${separate}`,
  }),
  format: (context) => ({
    summary:
      "members gossip, but cannot decode each other's state; another version or another program has joined",
    confirm: steps(
      'look for foreign members in the member list, and compare the versions',
      context.configCheck,
    ),
    fix: `run the same version on all members. If another program has joined, ${context.separate}`,
  }),
  state: (context) => ({
    summary:
      "members gossip, but discard each other's state, which is for organizations or tenants that they do not have",
    confirm: steps(`compare ${context.cluster} on the members`, context.configCheck),
    fix: `if they are one installation, give them the same database; if not, correct ${context.seeds}, and ${context.separate}`,
  }),
  garbage: ({ port, fromPeer }) => ({
    summary: 'traffic on the gossip port cannot be decoded',
    confirm: `identify the sender: HTTP or empty connections come from a scraper, and other data from a member with other settings; ${fromPeer(`tcpdump -c 100 -Xni any port ${port}`)}`,
  }),
  dns: ({ seed, seeds, resolve, portName, here, isKubernetes }) => ({
    summary: `it cannot join, because ${seedText(seed)} does not resolve`,
    confirm: here(`nslookup ${pasteable(seed?.replace(/^\w+\+|:\d+$/g, ''), 'SEED')}`),
    fix:
      resolve ??
      `correct the name in ${seeds}, fully qualified and with ${portName}. ${isKubernetes ? 'It' : 'In Kubernetes it'} must be a headless service that selects these pods, with publishNotReadyAddresses: true; check its namespace and the cluster domain too. If lookups time out or fail for every name, repair DNS and allow port 53`,
  }),
  'no-port': ({ seed, seeds, port, seedExample }) => ({
    summary: `it cannot join, because ${seedText(seed)} has no port`,
    fix: `add the port in ${seeds}: ${seed === undefined || seed.includes(',') ? seedExample : `${pasteable(seed, 'HOST')}:${port}`}`,
  }),
  'wrong-port': ({ seed, seeds, portName }) => ({
    summary: `it cannot join, because ${seedText(seed)} is not a gossip port`,
    fix: `use ${portName} in ${seeds}; if the seed has that port already, a proxy answers in the member's place`,
  }),
  'no-address': ({ bind, advertise, here }) => ({
    summary: 'gossip did not start, because its host does not have the bind address',
    confirm: `compare its addresses with ${bind}; ${here('ip addr')}`,
    fix: `set ${bind} to an address of this host; a public or NAT address belongs in ${advertise}`,
  }),
  unopened: ({ bind, portName }) => ({
    summary: `gossip did not start, because it could not open ${portName}`,
    fix: `set ${bind} to an address of this host and a free port that it may open`,
  }),
  'own-port': ({ portName, bind, configCheck }) => ({
    summary: `gossip did not start, because its own HTTP or gRPC server has ${portName}`,
    confirm: steps(
      'compare server.http_listen_port and server.grpc_listen_port with memberlist.bind_port',
      configCheck,
    ),
    fix: `give that server another port, such as 9095 for gRPC, or choose a free port in ${bind}. Peers need a new gossip port in their seeds and firewall rules`,
  }),
  'shared-port': ({ portName }) => ({
    summary: `gossip did not start, because its LAN and WAN gossip both use ${portName}`,
    confirm: 'compare ports.serf_lan with ports.serf_wan, or -serf-lan-port with -serf-wan-port',
    fix: SEPARATE_POOLS,
  }),
  'pool-port': ({ port, portName, here }) => ({
    summary: `gossip did not start, because its other gossip pool or another process holds ${portName}`,
    confirm: steps(
      'check that ports.serf_lan and ports.serf_wan differ',
      here(`ss -lntup sport = :${port}`),
    ),
    fix: `if they are equal, ${SEPARATE_POOLS}. Otherwise move the port's holder, or choose a free port`,
  }),
  'late-lines': () => ({
    summary:
      'the process or its host stalled; its own log lines arrived late, and then its connections timed out',
  }),
  pair: ({ peers, advertise, allow }) => ({
    summary: `it and ${peers} joined each other over TCP, but probes pass in neither direction`,
    fix: `${allow()} in both directions, and check that ${advertise} is an address that the other member can reach`,
  }),
  http1: ({ targets, here }) => ({
    summary:
      'its peer, or a proxy before it, answers over TLS in HTTP/1.1, and gossip needs HTTP/2; certificates are not at fault',
    confirm: `the handshake must select h2; ${here(`openssl s_client -alpn h2 -connect ${pasteable(targets, 'HOST:PORT')}`)}`,
    fix: 'have members connect directly, or through a proxy that passes TLS on or speaks HTTP/2. Without a proxy, the peer does not offer HTTP/2: upgrade it, because Alloy 1.16.2 has that fault',
  }),
  unnamed: ({ forget, oneReplica }) => ({
    summary:
      'the ring has too few healthy instances: one stopped without leaving it, or there are fewer than the replication factor needs',
    confirm: 'on the ring page, count the instances and look for Unhealthy',
    fix: `if one is unhealthy, ${forget}. If there are too few, start more of the component whose ring it is, or for a single instance ${oneReplica}; with one copy, a crash can lose data`,
  }),
  gateway: ({ here }) => ({
    summary:
      'WAN gossip goes through mesh gateways, and it has no working gateway to the other datacenter',
    confirm: `check the health of the gateways in both datacenters; ${here('curl localhost:8500/v1/internal/federation-states/mesh-gateways')}`,
    fix: 'restore the mesh gateways and the route between them; in a secondary datacenter, correct primary_gateways. Server certificates need NODE.server.DATACENTER.consul, and node names must have no dots',
  }),
  running: (context) => ({
    summary:
      'it is running, but its peers get no heartbeats from it and list it as unhealthy in the ring',
    confirm: `no answer means a blocked path, and a connection a slow process or wrong seeds; ${connectionTest(context)}`,
    fix: `if the path is blocked, ${context.allow()}; otherwise check ${context.seeds} and its load. Do not forget a running instance: that can lose its unflushed data`,
  }),
  'empty-ring': (context) => ({
    summary:
      'its ring is empty: it has not joined the members that register there, or none of them runs',
    confirm: steps('compare the /memberlist and ring pages of two members', context.configCheck),
    fix: `start the ingesters, and give all components the same ${context.seeds} (${context.seedExample}) and the ring store memberlist`,
  }),
  'few-replicas': (context) => ({
    summary: 'its ring has fewer instances than the replication factor needs',
    confirm: steps('count the instances on the ring page', context.configCheck),
    fix: `start more ingesters, or correct ${context.seeds} if they run. For a single instance ${context.oneReplica}; with one copy, a crash can lose data. Older versions log this for an unhealthy instance too: if the ring page has one, ${context.forget}. ${REJOIN}`,
  }),
}
