/** Any product on Grafana's dskit. All have the same `memberlist:` block in YAML; only some have flags for it. */
import { GENERIC, type Profile, profileLike } from './profile.ts'

const SERVICE =
  'In Kubernetes, the headless service of the seeds must select every component and have publishNotReadyAddresses: true, and with Istio appProtocol: tcp'
const SIDECAR =
  'With a service mesh, exclude the gossip port from the sidecar. On a slow network, raise memberlist.packet_dial_timeout'

export const dskit: Profile = profileLike(GENERIC, {
  product: 'dskit',
  transport: 'tcp',
  embeds: 'memberlist',
  // Matches a pod name of one of these products with dskit's random suffix, or an error from its memberlist module.
  traces:
    /\b(?:loki|mimir|tempo|cortex|ingester|distributor|querier|compactor)-(?:[\w-]{1,80}-)?[\da-f]{8}(?![\w.-])|memberlist-kv|failed: failed to create memberlist/,
  port: '7946',
  otherPorts: ['80', '3100', '3200', '8080', '9009', '9095'],
  probeIntervalS: 5,
  // Its retries back off, and are not periodic.
  joinRetriesS: [],
  hasRandomSuffix: true,
  pitfalls: {
    'empty-ring': SERVICE,
    'few-replicas': SERVICE,
    unreachable: SIDECAR,
    outbound: SIDECAR,
    dns: 'With memberlist.rejoin_interval, a member joins even if its seeds resolve only later',
    'stale-member':
      'To prevent it, give ingesters a termination grace period that lets them leave the ring',
    reused:
      'If the name belongs to another installation, the two can merge: give each its own memberlist.cluster_label, first with cluster_label_verification_disabled on all members, or the cluster splits',
    running:
      "If its ring address is a loopback address, set the ring's instance_addr to one that peers reach. Clocks that differ by over a minute look the same",
  },
  settings: {
    advertise: 'memberlist.advertise_addr',
    bind: 'memberlist.bind_addr and memberlist.bind_port',
    name: 'memberlist.node_name',
    key: 'memberlist.tls_enabled',
    tls: 'memberlist.tls_enabled and memberlist.tls_ca_path',
    seeds: 'memberlist.join_members',
    seedExample: 'dns+HEADLESS-SERVICE:PORT',
    cluster: 'memberlist.cluster_label',
    queue:
      'raise the limit that the message is about: memberlist.max_concurrent_writes (writer), received_messages_queue_size (handler queue) or processed_messages_queue_size (notify queue). Older versions lack these',
    chooseAddress:
      "set memberlist.bind_addr, or else memberlist.advertise_addr, and each ring's instance_addr (address under ingester.lifecycler) to its IP address, or name its interface in instance_interface_names. In Kubernetes, take it from status.podIP through an environment variable, with -config.expand-env=true. For IPv6, also set instance_enable_ipv6: true (enable_inet6 under ingester.lifecycler)",
    runAlone: 'set the ring store to inmemory',
    tolerance: undefined,
    separate:
      'give each cluster its own memberlist.cluster_label. Changing it in one step splits a running cluster, so roll out three times: set memberlist.cluster_label_verification_disabled: true, then set the label, then enable verification again. Afterwards forget foreign instances on the ring pages. Members log rejected labels for a few more minutes, until they have declared the foreign ones dead',
    forget: forgetOn('its ring page'),
    move: 'keep memberlist.randomize_node_name: true, or set memberlist.dead_node_reclaim_time',
    replicas: "the ring's replication_factor",
  },
})

/** Advice for the products that have the `readiness_check_ring_health` setting. */
export const RING_READINESS =
  'To prevent it, give ingesters a termination grace period that lets them leave the ring. With ingester.lifecycler.readiness_check_ring_health off, the others become ready regardless'

/**
 * Returns the advice for removing an instance from the ring. `automatic` says how to have the product do this itself.
 */
export function forgetOn(page: string, automatic?: string): string {
  const later = automatic === undefined ? '' : `. From then on, ${automatic}`
  return `press Forget on ${page}. That can lose the data that an ingester has not flushed: first start it again with its volume, and forget it only if it is gone for good${later}`
}
