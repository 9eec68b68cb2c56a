/** For each cause: what it means, how to confirm it and how to fix it. */
import type { Cause } from '../../diagnosis/model/finding.ts'
import type { AdviceContext } from './advice-context.ts'

export type CauseText = { readonly summary: string; readonly confirm: string; readonly fix: string }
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
    fix: `give it more CPU or memory${tolerance === undefined ? '' : `, or ${tolerance}`}`,
  }),
  unreachable: (context) => ({
    summary: 'unreachable; it was down, stalled or cut off',
    confirm: steps(
      context.hasOwnLog || context.isKubernetes
        ? context.exitCheck
        : `add the log of ${context.member} for that time`,
      connectionTest(context),
    ),
    fix: `restart it if it is down; otherwise ${context.allow()} in both directions, and ${addressCheck(context)}${context.transport === 'udp' ? `. If it is gone for good, ${context.forget}` : ''}${context.isJoinOnly ? `. Also ${seedCheck(context)}` : ''}`,
  }),
  flapping: (context) => ({
    summary: `flapping; declared dead ${context.count} times, and back in between`,
    confirm: steps(context.exitCheck, context.loadCheck),
    fix: `stop the crash loop or the overload. If it has neither, ${context.allow()} between it and every other member, and ${addressCheck(context)}. A longer suspicion timeout only hides it`,
  }),
  'packet-loss': ({ host, here, fromPeer }) => ({
    summary: 'packet loss; some probes fail and others succeed',
    confirm: steps(fromPeer(`ping -c 100 ${host}`), here('netstat -s')),
    fix: 'repair the link, or enlarge the receive buffer or conntrack table that overflows',
  }),
  partition: (context) => ({
    summary: `network partition between ${context.group} and the other members`,
    confirm: `${connectionTest(context)}, on the other side; then traceroute ${context.host}`,
    fix: `restore the route between the groups, and ${context.allow()} in both directions${context.isWan ? `; ${addressCheck(context)}` : ''}`,
  }),
  'udp-blocked': ({ port, portName, hasTimeouts, here, allow, isKubernetes }) => ({
    summary: `UDP is blocked on ${portName}; ${hasTimeouts ? 'some TCP connections time out too' : 'TCP works'}`,
    confirm: here(`tcpdump -ni any udp port ${port}`),
    fix: `${allow('UDP')} in both directions, including ${isKubernetes ? 'NetworkPolicies, which default to TCP, and node firewalls' : 'NAT and container port mappings'}`,
  }),
  'tcp-blocked': (context) => ({
    summary: `TCP is blocked on ${context.portName}${context.transport === 'udp' ? '; UDP works' : ''}`,
    confirm: `${connectionTest(context)}, then the same in the other direction`,
    fix: `${context.allow('TCP')} in both directions${context.isKubernetes ? ', including NetworkPolicies and node firewalls' : ''}`,
  }),
  mtu: ({ host, isIpv6, transport, fromPeer }) => ({
    summary: 'large packets are dropped (MTU); connections open, but state syncs stall',
    confirm: `${fromPeer(`ping -M do -s ${isIpv6 ? PING_BYTES.ipv6 : PING_BYTES.ipv4} ${host}`)}, then smaller sizes`,
    fix: `lower the interface MTU to the path MTU, and let ${isIpv6 ? 'ICMPv6 "packet too big"' : 'ICMP "fragmentation needed"'} through${transport === 'tcp' ? '. Then restart it: connections that are stuck on a large packet otherwise last two more minutes' : ''}`,
  }),
  'send-failure': ({ here, isIpv6 }) => ({
    summary: 'its own host refuses to send its packets',
    confirm: `${here(isIpv6 ? 'ip -6 route' : 'ip route')}; check its interfaces, outbound firewall rules and dmesg`,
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
    fix: `give each member a unique ${name.replace(/^the /, '')}, and do not copy data directories between hosts`,
  }),
  'address-change': ({ hosts, isOver, exitCheck, move }) => ({
    summary: `it returned at a new address${hosts && ` (${hosts})`}, which peers refused ${isOver ? 'until' : 'while'} they ${isOver ? 'gave up' : 'still hold'} the old one`,
    confirm: steps('check that nothing runs at the old address', exitCheck),
    fix: `${isOver ? 'none is needed now' : 'wait until the old address has been declared dead and forgotten'}; to avoid the delay, ${move}`,
  }),
  'wrong-address': ({ advertise, here, isKubernetes }) => ({
    summary: 'it advertises an address at which peers cannot reach it',
    confirm: `${here('ip addr')}, and compare with ${advertise}`,
    fix: `set ${advertise} to an IP address that all peers can reach${isKubernetes ? ', such as status.podIP' : ''}`,
  }),
  'foreign-cluster': (context) => ({
    summary: 'rejected as a member of another cluster',
    confirm: comparison(context.cluster, context),
    fix: `if it belongs to this cluster, give it the same ${context.cluster.replace(/^the /, '')} as its peers. If not, the rejection protects both clusters: leave those settings, and correct its ${context.seeds.replace(/^the /, '')}`,
  }),
  'merged-clusters': ({ cluster, separate, configCheck }) => ({
    summary:
      'two clusters that should be separate gossip with each other, as happens when one reuses an address of the other',
    confirm: steps(
      `look for foreign members in the member list, and for an empty or equal ${cluster}`,
      configCheck,
    ),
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
    confirm: `${here(`tcpdump -Xni any tcp port ${port}`)}, and look for HTTP answers or resets`,
    fix: `have members connect directly on ${portName}${isKubernetes ? ', through a headless service' : ''}. With Istio, set appProtocol: tcp on that service port, or list ${port} in the annotations traffic.sidecar.istio.io/excludeInboundPorts and excludeOutboundPorts`,
  }),
  'stray-traffic': ({ port, portName, isKubernetes, isPlaintext, fromPeer }) => ({
    summary: `a scraper, health check or scanner connects to ${portName}; this does no harm to membership`,
    confirm: `${fromPeer(`tcpdump -Xni any tcp dst port ${port}`).replace('from a peer', 'on a member that logged it')}, to identify the client`,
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
  unknown: ({ port, portName, cluster, here }) => ({
    summary: 'repeated failures, and the input does not show their cause',
    confirm: `collect debug logs from several members, or capture packets (${here(`tcpdump -i any -w gossip.pcap port ${port}`)})`,
    fix: `rule out packet loss, CPU starvation, a proxy in front of ${portName}, and a difference in ${cluster} or encryption`,
  }),
}

/** Overrides for a cause's text when the finding concerns a group of members or the whole cluster. */
export const NETWORK_TEXTS: Readonly<Partial<Record<Cause, Amendment>>> = {
  'packet-loss': ({ isGroup, host, here, fromPeer }) =>
    isGroup
      ? {
          summary: 'packet loss between them and the other members',
          confirm: `${fromPeer(`mtr -rc 100 ${host}`)}, on the other side`,
          fix: 'repair the link, gateway or tunnel between the two sides; the members are not at fault',
        }
      : {
          summary: 'packet loss on many links; no single member is at fault',
          confirm: steps(fromPeer(`ping -c 100 ${host}`), here('netstat -s')),
          fix: 'repair what all members share: the overlay network, a switch, or a limit on buffers or conntrack',
        },
}

export function steps(...all: readonly string[]): string {
  return all.filter((step) => step !== '').join('; ')
}

function addressCheck({ advertise, isWan }: AdviceContext): string {
  return isWan
    ? `check that the other datacenters can reach its ${advertise}, or that the mesh gateways work if they carry the gossip`
    : `check that peers can reach its ${advertise.replace(/^the /, '')}`
}

export function seedCheck({ seeds }: AdviceContext): string {
  return `check ${seeds} for an outdated address, or a port that differs from the seed's gossip port. A seed that is bound to a loopback or another interface refuses too`
}

export function connectionTest({ host, port, fromPeer }: AdviceContext): string {
  return fromPeer(`nc -vz ${host} ${port}`)
}

export function comparison(setting: string, { member, configCheck }: AdviceContext): string {
  return steps(`compare ${setting} on ${member} and on a peer`, configCheck)
}

export function seedText(seed: string | undefined): string {
  return seed === undefined ? 'a seed' : `the seed ${seed}`
}
