/** For each variant, the texts that override the default texts of its cause. */
import type { Variant } from '../../diagnosis/model/finding.ts'
import { shellWord } from '../../formatting/shell-word.ts'
import {
  type Amendment,
  CAUSE_TEXTS,
  comparison,
  connectionTest,
  REJOIN,
  seedCheck,
  seedText,
  steps,
} from './cause-texts.ts'

export const VARIANT_TEXTS: Readonly<Record<Variant, Amendment>> = {
  intermittent: ({ host, allow, loadCheck, fromPeer }) => ({
    summary: 'intermittently unreachable; it is running, but slow or losing packets',
    confirm: steps(loadCheck, fromPeer(`ping -c 100 ${host}`)),
    fix: `give it more CPU, or repair its network link. If only some peers miss it, ${allow()} between it and every other member`,
  }),
  outbound: (context) =>
    context.isJoinOnly
      ? {
          summary: `it cannot join through ${context.peers || 'its seeds'}`,
          confirm: context.here('nc -vz SEED-HOST SEED-PORT'),
          fix: `start the seeds if they are down, ${context.allow()} in both directions, and ${seedCheck(context)}`,
        }
      : {
          summary: 'it fails to reach its peers; it is slow or cut off',
          confirm: steps(
            context.loadCheck,
            'check its firewall, and whether its peers reach each other',
          ),
          fix: `give it more CPU, or ${context.allow()} in both directions, and check that peers can reach its ${context.advertise.replace(/^the /, '')}`,
        },
  silent: ({ exitCheck }) => ({
    summary: 'unreachable, and its own log ends there; the process or its host is down or frozen',
    confirm: exitCheck,
  }),
  inbound: (context) => ({
    summary: `running, but its peers' connections to ${context.portName} get no answer`,
    confirm: steps(
      connectionTest(context),
      `${context.here('ip addr')}, and compare with ${context.advertise}`,
    ),
    fix: `${context.allow().replace('allow', 'allow inbound')}, or correct ${context.advertise}`,
  }),
  'slow-probes': ({ loadCheck, portName, transport }) => ({
    summary: `its probes time out while its streams work; both use ${transport === 'http2' ? 'HTTP/2' : 'TCP'}, although the log mentions UDP`,
    confirm: steps(loadCheck, `check for a proxy or service mesh in front of ${portName}`),
    fix: `give it more CPU, and have members connect directly on ${portName}, without a proxy`,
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
  resets: ({ cluster, portName }) => ({
    summary: 'gossip connections are accepted and then closed, as by a sidecar or load balancer',
    confirm: `check for a proxy or service mesh in front of ${portName}. Without one, compare ${cluster} and the TLS settings on the members, and read the peers' logs`,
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
    confirm: `${here('ip addr')}, and compare with the addresses in the member list`,
    fix: `on every member, set ${advertise} to the host's address and publish the gossip port, or use host networking`,
  }),
  'crash-loop': (context) => ({
    ...CAUSE_TEXTS.down(context),
    summary: `flapping; the process was down ${context.count} times, and restarted in between`,
  }),
  listed: () => ({ summary: 'listed as failed; it is down, stalled or cut off' }),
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
    fix: `if the old node is gone, run consul force-leave -prune ${shellWord(member)}, and from then on keep the data directory or set node_id. If both run, give each its own node_name`,
  }),
  'ring-address': ({ host, fromPeer, exitCheck }) => ({
    summary: 'it stays in the ring, and peers get no answer at the gRPC address that it has there',
    confirm: steps(`${fromPeer(`nc -vz ${host} 9095`)}, or the port on the ring page`, exitCheck),
    fix: "set the ring's instance_addr (address under ingester.lifecycler) to an address that peers reach, and allow TCP to its gRPC port, also through a service mesh. If it is overloaded, give it more CPU",
  }),
  raft: ({ forgetPeer = "remove it from Raft's peers" }) => ({
    summary:
      'it is no longer a gossip member but still a Raft peer, where it counts against the quorum',
    confirm: 'compare operator raft list-peers with the member list',
    fix: `start it again, or if it is gone for good, ${forgetPeer}. That needs a leader. Without one, stop all servers and recover with raft/peers.json, which can lose the latest writes: back up the data directories first`,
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
    fix: `if they are meant to be one cluster, set bootstrap_expect to the number of servers instead of bootstrap mode, then restart one of the two with an empty data directory. That loses its data: save a snapshot first. Otherwise, ${separate}`,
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
    confirm: `${fromPeer(`tcpdump -Xni any port ${port}`)}, to identify the sender`,
    fix: 'point health checks and scrapers at another port; if it is a member, compare keys and versions',
  }),
  dns: ({ seed, seeds, resolve, portName, here, isKubernetes }) => ({
    summary: `it cannot join, because ${seedText(seed)} does not resolve`,
    confirm: here(`nslookup ${shellWord(seed?.replace(/^\w+\+|:\d+$/g, '') ?? 'SEED')}`),
    fix:
      resolve ??
      `correct the name in ${seeds}, fully qualified and with ${portName}. ${isKubernetes ? 'It' : 'In Kubernetes it'} must be a headless service that selects these pods, with publishNotReadyAddresses: true; check its namespace and the cluster domain too. If lookups time out or fail for every name, repair DNS and allow port 53`,
  }),
  'no-port': ({ seed, seeds, port, seedExample }) => ({
    summary: `it cannot join, because ${seedText(seed)} has no port`,
    fix: `add the port in ${seeds}: ${seed === undefined || seed.includes(',') ? seedExample : `${seed}:${port}`}`,
  }),
  'wrong-port': ({ seed, seeds, portName }) => ({
    summary: `it cannot join, because ${seedText(seed)} is not a gossip port`,
    fix: `use ${portName} in ${seeds}; if the seed has that port already, a proxy answers in the member's place`,
  }),
  'no-address': ({ bind, advertise, here }) => ({
    summary: 'gossip did not start, because its host does not have the bind address',
    confirm: `${here('ip addr')}, and compare with ${bind}`,
    fix: `set ${bind} to an address of this host; a public or NAT address belongs in ${advertise}`,
  }),
  unopened: ({ bind, portName }) => ({
    summary: `gossip did not start, because it could not open ${portName}`,
    fix: `set ${bind} to an address of this host and a free port that it may open`,
  }),
  unnamed: ({ forget, replicas }) => ({
    summary:
      'the ring has too few healthy instances: one stopped without leaving it, or there are fewer than the replication factor needs',
    confirm: 'on the ring page, count the instances and look for Unhealthy',
    fix: `if one is unhealthy, ${forget}. If there are too few, start more of the component whose ring it is, or for a single instance set ${replicas}: 1; with one copy, a crash can lose data`,
  }),
  gateway: ({ here }) => ({
    summary:
      'WAN gossip goes through mesh gateways, and it has no working gateway to the other datacenter',
    confirm: `${here('curl localhost:8500/v1/internal/federation-states/mesh-gateways')}, and check the health of the gateways in both datacenters`,
    fix: 'restore the mesh gateways and the route between them; in a secondary datacenter, correct primary_gateways. Server certificates need NODE.server.DATACENTER.consul, and node names must have no dots',
  }),
  running: (context) => ({
    summary:
      'it is running, but its peers get no heartbeats from it and list it as unhealthy in the ring',
    confirm: steps(context.loadCheck, connectionTest(context)),
    fix: `restore its gossip: ${context.allow()}, check ${context.seeds}, and give it enough CPU. Do not forget a running instance: that can lose its unflushed data`,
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
    fix: `start more ingesters, or correct ${context.seeds} if they run. For a single instance set ${context.replicas}: 1; with one copy, a crash can lose data. Older versions log this for an unhealthy instance too: if the ring page has one, ${context.forget}. ${REJOIN}`,
  }),
}
