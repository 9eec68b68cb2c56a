/** For each cause: what it means, how to confirm it and how to fix it. */
import type { Cause } from '../model/problem.ts'
import type { AdviceContext } from './advice-context.ts'

/**
 * `confirm` ends with its command, so that the rest of the line can be pasted. A symptom has neither `confirm` nor
 * `fix`, because they depend on its candidates.
 */
export type CauseText = {
  readonly summary: string
  readonly confirm?: string
  readonly fix?: string
}
export type Amendment = (context: AdviceContext) => Partial<CauseText>

/** The largest ICMP payload in a 1,500-byte packet. */
const PING_BYTES = { ipv4: 1472, ipv6: 1452 }

/** Advice for a member that dropped out of gossip. dskit joins only at startup, unless it has a rejoin interval. */
export const REJOIN =
  'If the instances run and other members list them as healthy, the member that logged this has dropped out of gossip: restart it, and set memberlist.rejoin_interval'

export const CAUSE_TEXTS: Readonly<Record<Cause, (context: AdviceContext) => CauseText>> = {
  down: ({ exitCheck }) => ({
    summary: 'the process was down',
    confirm: exitCheck,
    fix: 'remove the reason for the exit and restart it; before a planned stop, leave gracefully',
  }),
  stalled: ({ loadCheck, tolerance }) => ({
    summary: 'the process was alive but paused or too slow to answer',
    confirm: loadCheck,
    fix: `give it more CPU or memory if it is short of them${tolerance === undefined ? '' : `. To tolerate pauses, ${tolerance} on all members, which also delays the detection of real failures`}`,
  }),
  unreachable: () => ({ summary: 'unreachable' }),
  flapping: ({ count }) => ({
    summary: `flapping; declared dead ${count} times, and back in between`,
  }),
  'packet-loss': (context) => ({
    summary: 'packet loss; some probes fail and others succeed',
    confirm: lossTest(context),
    fix: 'repair the link, or enlarge the receive buffer or conntrack table that overflows',
  }),
  partition: (context) => ({
    summary: `network partition between ${context.group} and the other members`,
    confirm: `connect from the other side; ${connectionTest(context)}`,
    fix: `restore the route between the groups, and ${context.allow()} in both directions${context.isWan ? `; check that the other datacenters can reach its ${context.advertise}, or that the mesh gateways work if they carry the gossip` : ''}`,
  }),
  'udp-blocked': ({ port, portName, hasTimeouts, here, allow, isKubernetes }) => ({
    summary: `UDP is blocked on ${portName}; ${hasTimeouts ? 'some TCP connections time out too' : 'TCP works'}`,
    confirm: `a block shows as no packets, or packets in one direction only; ${here(`tcpdump -c 100 -ni any udp port ${port}`)}`,
    fix: `${allow('UDP')} in both directions, including ${isKubernetes ? 'NetworkPolicies, which default to TCP, and node firewalls' : 'NAT and container port mappings'}`,
  }),
  'tcp-blocked': (context) => ({
    summary: `TCP is blocked on ${context.portName}${context.transport === 'udp' ? '; UDP works' : ''}`,
    confirm: `connect in both directions; ${connectionTest(context)}`,
    fix: `${context.allow('TCP')} in both directions${context.isKubernetes ? ', including NetworkPolicies and node firewalls' : ''}`,
  }),
  mtu: ({ host, isIpv6, transport, fromPeer }) => ({
    summary: 'large packets are dropped (MTU); connections open, but state syncs stall',
    confirm: `check whether full-size pings get lost while smaller ones pass; ${fromPeer(`ping -c 5 -M do -s ${isIpv6 ? PING_BYTES.ipv6 : PING_BYTES.ipv4} ${host}`)}`,
    fix: `lower the interface MTU to the path MTU, and let ${isIpv6 ? 'ICMPv6 "packet too big"' : 'ICMP "fragmentation needed"'} through${transport === 'tcp' ? '. Then restart it: connections that are stuck on a large packet otherwise last two more minutes' : ''}`,
  }),
  'send-failure': ({ here, isIpv6 }) => ({
    summary: 'its own host refuses to send its packets',
    confirm: `check its outbound firewall rules, dmesg and routes; ${here(isIpv6 ? 'ip -6 route' : 'ip route')}`,
    fix: `correct the interface, route, bind address or firewall rule; enlarge a full ${isIpv6 ? 'neighbour' : 'ARP'} table (net.${isIpv6 ? 'ipv6' : 'ipv4'}.neigh.default.gc_thresh3) or conntrack table`,
  }),
  'key-mismatch': (context) => ({
    summary: 'gossip key mismatch, or encryption is enabled on one side only',
    confirm: comparison(context.key, context),
    fix:
      context.matchKey ??
      `give it the same value as its peers in ${context.key}, and restart it. Changing the key of running members one by one splits the cluster; to rotate it, ${context.rotateKey}${context.isPlaintext ? `. If it is not a member, it is a scraper or health check: point it away from ${context.portName}` : ''}`,
  }),
  'name-conflict': ({ hosts, name, configCheck }) => ({
    summary: `name conflict; more than one address claims this name${hosts && ` (${hosts})`}`,
    confirm: steps(`compare ${name} on these hosts`, configCheck),
    fix: `give each member a unique ${name.replace(/^the /, '')}, changing only the one that came later, and do not copy data directories between hosts`,
  }),
  'address-change': ({ hosts, isOver, move }) => ({
    summary: `it returned at a new address${hosts && ` (${hosts})`}, which peers refused ${isOver ? 'until' : 'while'} they ${isOver ? 'gave up' : 'still hold'} the old one`,
    confirm: 'check that nothing runs at the old address',
    fix: `${isOver ? 'none is needed now' : 'wait until the old address has been declared dead and forgotten'}; to avoid the delay, ${move}`,
  }),
  'wrong-address': ({ advertise, here, isKubernetes }) => ({
    summary: 'it advertises an address at which peers cannot reach it',
    confirm: `compare its addresses with ${advertise}; ${here('ip addr')}`,
    fix: `set ${advertise} to an IP address that all peers can reach${isKubernetes ? ', such as status.podIP' : ''}`,
  }),
  'foreign-cluster': (context) => ({
    summary: `rejected as a member of another cluster${context.sentLabel ? `, with the label "${context.sentLabel}"` : ''}`,
    confirm: comparison(context.cluster, context),
    fix: `if it belongs to this cluster, give it the same ${context.cluster.replace(/^the /, '')} as its peers. If not, the rejection protects both clusters: leave those settings, and correct its ${context.seeds.replace(/^the /, '')}`,
  }),
  'merged-clusters': ({ separate, configCheck }) => ({
    summary:
      'two clusters that should be separate gossip with each other, as happens when one reuses an address of the other',
    confirm: steps('look for foreign members in the member list', configCheck),
    fix: separate,
  }),
  'stale-member': ({ forget, exitCheck }) => ({
    summary:
      'it stopped sending heartbeats but is still in the ring, which fails requests or keeps other members from becoming ready',
    confirm: steps('look for Unhealthy on the ring page', exitCheck),
    fix: `${forget}. ${REJOIN}`,
  }),
  proxy: ({ port, portName, here, isKubernetes }) => ({
    summary: 'a sidecar or load balancer breaks its gossip connections',
    confirm: `look for HTTP answers or resets; ${here(`tcpdump -c 100 -Xni any tcp port ${port}`)}`,
    fix: `have members connect directly on ${portName}${isKubernetes ? ', through a headless service' : ''}. With Istio, set appProtocol: tcp on that service port, or list ${port} in the annotations traffic.sidecar.istio.io/excludeInboundPorts and excludeOutboundPorts, which also exempts it from mutual TLS`,
  }),
  'stray-traffic': ({ port, portName, isKubernetes, isPlaintext, fromPeer }) => ({
    summary: `a scraper, health check or scanner connects to ${portName}; this does no harm to membership`,
    confirm: `identify the client at a member that logged it; ${fromPeer(`tcpdump -c 100 -Xni any tcp dst port ${port}`)}`,
    fix: `point it at the HTTP port instead of ${portName}${isKubernetes ? ': select that port by name in the probe, PodMonitor or scrape configuration' : ''}${isPlaintext ? '. If it is a member after all, it lacks the encryption of its peers' : ''}`,
  }),
  alone: ({ seeds, seedExample, runAlone, configCheck }) => ({
    summary: 'clustering is on, but it has no peers',
    confirm: steps(`check that ${seeds} names the other members`, configCheck),
    fix: `set ${seeds} to its peers (${seedExample}); if it is meant to run alone, ${runAlone}`,
  }),
  'bad-seed': ({ seed, seeds, seedExample, configCheck }) => ({
    summary: `it cannot join, because ${seedText(seed)} is malformed`,
    confirm: steps(`check ${seeds}`, configCheck),
    fix: `correct ${seeds}: each entry has the form ${seedExample}, with an IPv6 address in brackets`,
  }),
  'bind-failure': ({ port, portName, bind, freePort, here }) => ({
    summary: `gossip did not start, because another process holds ${portName}`,
    confirm: here(`ss -lntup sport = :${port}`),
    fix:
      freePort ??
      `stop that process, or choose a free port in ${bind}. Peers need the new port in their seeds and firewall rules`,
  }),
  overload: ({ loadCheck, queue }) => ({
    summary: 'overloaded; gossip queues are backed up or the state is too large',
    confirm: steps(loadCheck, 'check the rate of joins, leaves and events'),
    fix: `give it more CPU, and ${queue}`,
  }),
  unknown: () => ({ summary: 'repeated failures, and the input does not show their cause' }),
}

/** Overrides for a cause's text when the problem concerns a group of members or the whole cluster. */
export const NETWORK_TEXTS: Readonly<Partial<Record<Cause, Amendment>>> = {
  'packet-loss': (context) =>
    context.isGroup
      ? {
          summary: 'packet loss between them and the other members',
          confirm: `find the lossy hop from the other side; ${context.fromPeer(`mtr -rc 100 ${context.host}`)}`,
          fix: 'repair the link, gateway or tunnel between the two sides; the members are not at fault',
        }
      : {
          summary: 'packet loss on many links; no single member is at fault',
          fix: 'repair what all members share: the overlay network, a switch, or a limit on buffers or conntrack',
        },
}

export function steps(...all: readonly string[]): string {
  return all.filter((step) => step !== '').join('; ')
}

function lossTest({ host, fromPeer }: AdviceContext): string {
  return `lost pings confirm it; without any, look for dropped UDP packets in netstat -s; ${fromPeer(`ping -c 100 ${host}`)}`
}

export function connectionTest({ host, port, fromPeer }: AdviceContext): string {
  return fromPeer(`nc -vz -w 5 ${host} ${port}`)
}

export function comparison(setting: string, { member, configCheck }: AdviceContext): string {
  return steps(`compare ${setting} on ${member} and on a peer`, configCheck)
}

export function seedText(seed: string | undefined): string {
  return seed === undefined ? 'a seed' : `the seed ${seed}`
}
